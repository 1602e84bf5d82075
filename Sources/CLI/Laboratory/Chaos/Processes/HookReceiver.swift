import CommandKit
import ConfigText
import Foundation
import Glibc
import Simulator
import Synchronization

/// The shop's server for events: takes them over HTTP, unless it is told to fail.
final class HookReceiver: Sendable {
    enum Trouble {
        case failing, hanging
    }

    private struct State {
        var trouble: Trouble?
        var troubledCount = 0
    }

    let server: LocalServer
    private let state = Mutex(State())
    private let inbox: ThreadInbox
    private let book: InboxBound<EventBook>

    init(_ book: EventBook, at host: String, inbox: ThreadInbox) throws(CommandFailure) {
        self.inbox = inbox
        self.book = InboxBound(book)
        server = try LocalServer(host: host)
        server.start { [self] descriptor, _ in serve(descriptor) }
    }

    func set(_ trouble: Trouble?) { state.withLock { $0.trouble = trouble } }
    var troubledCount: Int { state.withLock { $0.troubledCount } }

    /// Takes messages of one connection until the node closes it.
    private func serve(_ descriptor: Int32) {
        var received: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        while true {
            let count = recv(descriptor, &buffer, buffer.count, 0)
            guard count > 0 else { return }
            received += buffer[..<count]
            guard let (message, rest) = HookMessage.read(received) else { continue }
            received = rest
            let trouble = state.withLock { state in
                if state.trouble != nil { state.troubledCount += 1 }
                return state.trouble
            }
            switch trouble {
            // The node gives up after 20 s.
            case .hanging?:
                while state.withLock({ $0.trouble == .hanging }) { usleep(100_000) }
                return
            case .failing?: answer(descriptor, "500 Internal Server Error")
            case nil:
                inbox.post { [book] in
                    book.value.receive(message.number, message.previous, message.body)
                }
                answer(descriptor, "200 OK")
            }
        }
    }

    private func answer(_ descriptor: Int32, _ status: String) {
        _ = LocalSocket.sendAll(
            descriptor, Array("HTTP/1.1 \(status)\r\nContent-Length: 0\r\n\r\n".utf8))
    }
}

/// One event as a node sends it.
private struct HookMessage: Sendable {
    let number: UInt64
    let previous: UInt64
    let body: [UInt8]

    /// The first message and what follows it; nil while it is not complete.
    static func read(_ bytes: [UInt8]) -> (HookMessage, rest: [UInt8])? {
        guard let end = bytes.firstRange(of: Array("\r\n\r\n".utf8)) else { return nil }
        var fields: [String: UInt64] = [:]
        for line in String(decoding: bytes[..<end.lowerBound], as: UTF8.self).split(
            separator: "\r\n")
        {
            let parts = line.split(separator: ":", maxSplits: 1)
            guard parts.count == 2 else { continue }
            fields[parts[0].lowercased()] = UInt64(parts[1].filter { $0 != " " })
        }
        let length = Int(fields["content-length"] ?? 0)
        guard bytes.count >= end.upperBound + length else { return nil }
        let body = Array(bytes[end.upperBound..<(end.upperBound + length)])
        return (
            HookMessage(
                number: fields["sunny-event-number"] ?? 0,
                previous: fields["sunny-previous-event-number"] ?? 0, body: body),
            Array(bytes[(end.upperBound + length)...])
        )
    }
}
