import ConfigText
package import Environment
import Glibc
import HTTPClient
import NIOPosix
import WebWire

/// A command's requests to nodes, without TLS. Every call blocks.
package enum LocalHTTP {
    /// There is no listener, or it fell silent or broke off.
    package struct Failure: Error {
        let reason: HTTPFailure
    }

    package struct Answer {
        package let status: Int
        package let body: [UInt8]
    }

    /// Far more than any page; longer answers are read by `getLines`.
    private static let bodyByteCountMax = 1 << 30

    /// - Parameter seconds: how long each step may take.
    package static func get(
        _ path: String, from address: SocketAddress, seconds: Int = 5,
        headers: [(name: String, value: String)] = []
    ) throws(Failure) -> Answer {
        try send(HTTPRequest("GET", target(path), headers: headers), to: address, seconds: seconds)
    }

    package static func post(
        _ path: String, to address: SocketAddress, headers: [(name: String, value: String)] = [],
        body: String = "", seconds: Int? = nil
    ) throws(Failure) -> Answer {
        try call("POST", path, body, to: address, headers: headers, seconds: seconds)
    }

    package static func call(
        _ method: String, _ path: String, _ body: String, to address: SocketAddress,
        headers: [(name: String, value: String)], seconds: Int? = nil
    ) throws(Failure) -> Answer {
        let request = HTTPRequest(method, target(path), headers: headers, body: Array(body.utf8))
        // The API answers within 25 seconds. An operator's change takes up to ten to be decided,
        // and as long to be logged.
        return try send(request, to: address, seconds: seconds ?? 40)
    }

    /// Gives the lines of an answer of 200 to `onLine` as they come. Any other keeps its body.
    package static func getLines(
        _ path: String, from address: SocketAddress, seconds: Int = 30,
        headers: [(name: String, value: String)] = [], _ onLine: ([UInt8]) -> Void
    ) throws(Failure) -> Answer {
        let request = HTTPRequest("GET", target(path), headers: headers)
        var line: [UInt8] = []
        do throws(HTTPFailure) {
            let status = try origin(address, seconds).stream(request) {
                var rest = $1[...]
                while $0 == 200, let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
                    line += rest[..<end]
                    if !line.isEmpty { onLine(line) }
                    line.removeAll(keepingCapacity: true)
                    rest = rest[(end + 1)...]
                }
                line += rest
            }
            return Answer(status: status, body: line)
        } catch {
            throw Failure(reason: error)
        }
    }

    private static func send(
        _ request: HTTPRequest, to address: SocketAddress, seconds: Int
    ) throws(Failure) -> Answer {
        do throws(HTTPFailure) {
            let answer = try origin(address, seconds).sendAndWait(request)
            return Answer(status: answer.status, body: answer.body)
        } catch {
            throw Failure(reason: error)
        }
    }

    /// Escapes the bytes that a URL cannot have: a mistyped id gets the node's error.
    static func target(_ path: String) -> String {
        path.unicodeScalars.map {
            ":/?#[]@!$&'()*+,;=%".unicodeScalars.contains($0)
                ? String($0) : PercentCoding.encoded(String($0))
        }.joined()
    }

    private static func origin(_ address: SocketAddress, _ seconds: Int) -> HTTPOrigin {
        origin(HTTPURL(host: address.host, port: Int(address.port)), seconds, tls: nil)
    }

    static func origin(_ url: HTTPURL, _ seconds: Int, tls: ClientTLS?) -> HTTPOrigin {
        // A machine that is off refuses no connection, and the next address is waiting.
        var options = HTTPOrigin.Options(
            connectTimeout: .seconds(min(seconds, 10)), answerTimeout: .silence(.seconds(seconds)),
            bodyByteCountMax: bodyByteCountMax)
        options.loops = loop
        options.tls = tls
        return HTTPOrigin(url, options)
    }

    /// One thread that takes no signal, as a command may begin to wait for `Signals` later.
    static let loop: MultiThreadedEventLoopGroup = {
        // swift-nio has the process ignore SIGPIPE from its first socket on.
        Console.replaceBrokenPipeSignal()
        var (all, before) = (sigset_t(), sigset_t())
        sigfillset(&all)
        pthread_sigmask(SIG_SETMASK, &all, &before)
        defer { pthread_sigmask(SIG_SETMASK, &before, nil) }
        return MultiThreadedEventLoopGroup(numberOfThreads: 1)
    }()
}
