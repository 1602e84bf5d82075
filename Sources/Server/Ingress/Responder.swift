import Glibc
import HTTPTypes
import HummingbirdCore
import Logging
import NIOCore
import NIOHTTP1
import NIOPosix
import Primitives
import ServiceLifecycle
import Synchronization

/// Answers the requests of one listener.
protocol Responder: Sendable {
    func respond(to request: Request, context: ConnectionContext) async throws -> Response
}

/// The connection's properties that a responder needs.
struct ConnectionContext: Sendable {
    let channel: any Channel
    let connection: ClientConnection

    init(_ channel: any Channel) {
        guard let connection = ClientConnection.current else {
            preconditionFailure("the server library answers outside the connection's task")
        }
        self.connection = connection
        self.channel = channel
    }
}

extension HTTPServerBuilder {
    /// Listens until the task's graceful shutdown. An error of `respond` is answered with 500.
    func serve(
        _ configuration: ServerConfiguration, logger: Logger,
        onListening: @escaping @Sendable (_ port: Int?) -> Void,
        respond: @escaping @Sendable (Request, any Channel) async throws -> Response
    ) async throws {
        let server: any Service = try buildServer(
            configuration: configuration, eventLoopGroup: MultiThreadedEventLoopGroup.singleton,
            logger: logger
        ) { (request, writer: consuming ResponseWriter, channel) in
            var response: Response
            do {
                response = try await respond(request, channel)
            } catch let error as HTTPParserError {
                // The library answers this with 400.
                throw error
            } catch {
                response = Response(status: .internalServerError)
            }
            response.headers[.date] = DateHeader.now
            do {
                try await writer.write(response: response.head, body: response.body)
            } catch is HTTPParserError {
                throw MalformedAfterAnswer()
            }
        } onServerRunning: {
            onListening($0.localAddress?.port)
        }
        try await server.run()
        guard Task.isShuttingDownGracefully || Task.isCancelled else { throw ListenerEnded() }
    }
}

/// The library logs why it has stopped accepting, and returns as after a shutdown.
private struct ListenerEnded: Error, CustomStringConvertible {
    var description: String { "a listener has stopped accepting connections" }
}

/// Closes the connection. The parser's own error would make the library write a second answer.
private struct MalformedAfterAnswer: Error {}

/// The value of `Date`, formatted once a second.
enum DateHeader {
    private static let latest = Mutex<(second: Int, text: String)>((-1, ""))

    static var now: String {
        let second: Int = time(nil)
        return latest.withLock { latest in
            if latest.second != second {
                latest = (second, WebTime.header(Timestamp(milliseconds: Int64(second) * 1000)))
            }
            return latest.text
        }
    }
}
