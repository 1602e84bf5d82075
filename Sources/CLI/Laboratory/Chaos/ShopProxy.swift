import CommandKit
import ConfigText
import Environment
import Foundation
import Glibc
import Synchronization

/// Passes a shop's requests on to a node, and orders a fault for some of them.
final class ShopProxy: Sendable {
    let server: LocalServer
    private let node: SocketAddress
    private let state = Mutex(State())

    private struct State {
        var fault: String?
        var requestCount = 0
    }

    init(to node: SocketAddress, port: UInt16?) throws(CommandFailure) {
        self.node = node
        server = try LocalServer(port: port)
        server.start { [self] client, _ in serve(client) }
    }

    /// Requests that change something get this fault from now on, until there is another.
    func order(_ fault: String?) { state.withLock { $0.fault = fault } }

    var requestCount: Int { state.withLock { $0.requestCount } }

    /// One request a connection, which the answer says: programs open another.
    private func serve(_ client: Int32) {
        guard let request = readRequest(client),
            let target = LocalSocket.connect(to: node, seconds: 5)
        else { return }
        defer { Glibc.close(target) }
        LocalSocket.waitForever(target)
        guard LocalSocket.sendAll(target, request) else { return }
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        while case let count = recv(target, &buffer, buffer.count, 0), count > 0 {
            guard LocalSocket.sendAll(client, Array(buffer[..<count])) else { return }
        }
    }

    private func readRequest(_ client: Int32) -> [UInt8]? {
        var received: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        var head: Range<Int>?
        while head == nil {
            let count = recv(client, &buffer, buffer.count, 0)
            guard count > 0, received.count < 1 << 20 else { return nil }
            received += buffer[..<count]
            head = received.firstRange(of: Array("\r\n\r\n".utf8))
        }
        guard let head else { return nil }
        var lines = String(decoding: received[..<head.lowerBound], as: UTF8.self)
            .split(separator: "\r\n").map(String.init)
        let length =
            lines.lazy.compactMap { line -> Int? in
                let parts = line.lowercased().split(separator: ":", maxSplits: 1)
                return parts.count == 2 && parts[0] == "content-length"
                    ? Int(parts[1].filter { $0 != " " }) : nil
            }.first ?? 0
        var body = Array(received[head.upperBound...])
        while body.count < length {
            let count = recv(client, &buffer, buffer.count, 0)
            guard count > 0 else { return nil }
            body += buffer[..<count]
        }
        lines.removeAll { $0.lowercased().hasPrefix("connection:") }
        lines.append("Connection: close")
        let fault = state.withLock { state in
            state.requestCount += 1
            return state.fault
        }
        if lines[0].hasPrefix("POST "), let fault { lines.append("Sunny-Fault: \(fault)") }
        return Array((lines.joined(separator: "\r\n") + "\r\n\r\n").utf8) + body
    }
}
