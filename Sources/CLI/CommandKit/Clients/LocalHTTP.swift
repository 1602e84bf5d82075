package import Environment

/// Requests to the admin ports of nodes on this machine, blocking.
package enum LocalHTTP {
    package enum Failure: Error {
        /// There is no listener, or it fell silent.
        case noAnswer
        case malformed
    }

    package struct Answer {
        package let status: Int
        package let body: [UInt8]
    }

    /// - Parameter seconds: how long each step may take.
    package static func get(
        _ path: String, from address: SocketAddress, seconds: Int = 5
    ) throws(Failure) -> Answer {
        try exchange("GET", path, "", with: address, seconds: seconds)
    }

    /// A node needs up to ten seconds to find that a change cannot be decided, and
    /// as long to find that it cannot be logged: the timeout is longer.
    package static func post(
        _ path: String, to address: SocketAddress, headers: [(name: String, value: String)] = [],
        body: String = ""
    ) throws(Failure) -> Answer {
        try call("POST", path, body, to: address, headers: headers)
    }

    /// A request of a merchant's program, with a body as of a form.
    package static func call(
        _ method: String, _ path: String, _ body: String, to address: SocketAddress,
        headers: [(name: String, value: String)]
    ) throws(Failure) -> Answer {
        let fields = headers.map { "\($0.name): \($0.value)\r\n" }.joined()
        let request =
            "\(method) \(path) HTTP/1.1\r\nHost: \(address)\r\n\(fields)"
            + "Content-Length: \(body.utf8.count)\r\nConnection: close\r\n\r\n" + body
        // The API answers within 25 seconds.
        guard let bytes = LocalSocket.exchange(request, with: address, seconds: 40) else {
            throw .noAnswer
        }
        return try answer(in: bytes)
    }

    /// Gives the lines of an answer of 200 to `onLine` as they come, and returns the status.
    package static func getLines(
        _ path: String, from address: SocketAddress, seconds: Int = 30,
        _ onLine: ([UInt8]) -> Void
    ) throws(Failure) -> Int {
        var lines = AnswerLines()
        let request =
            "GET \(path) HTTP/1.1\r\nHost: \(address)\r\nConnection: close\r\n\r\n"
        let isWhole = LocalSocket.exchange(request, with: address, seconds: seconds) {
            lines.take($0, onLine)
        }
        guard isWhole, let status = lines.status, lines.hasEnded || status != 200 else {
            throw .noAnswer
        }
        return status
    }

    private static func exchange(
        _ method: String, _ path: String, _ fields: String, with address: SocketAddress,
        seconds: Int
    ) throws(Failure) -> Answer {
        let request =
            "\(method) \(path) HTTP/1.1\r\nHost: \(address)\r\n\(fields)"
            + "Connection: close\r\n\r\n"
        guard let bytes = LocalSocket.exchange(request, with: address, seconds: seconds) else {
            throw .noAnswer
        }
        return try answer(in: bytes)
    }

    private static func answer(in bytes: [UInt8]) throws(Failure) -> Answer {
        let separator = Array("\r\n\r\n".utf8)
        guard let end = bytes.firstRange(of: separator) else { throw .noAnswer }
        let head = String(decoding: bytes[..<end.lowerBound], as: UTF8.self).lowercased()
        let words = head.prefix { $0 != "\r\n" }.split(separator: " ")
        guard words.count >= 2, let status = Int(words[1]) else { throw .malformed }
        let body = bytes[end.upperBound...]
        guard head.contains("transfer-encoding: chunked") else {
            return Answer(status: status, body: Array(body))
        }
        return Answer(status: status, body: try unchunked(body))
    }

    /// RFC 9112, section 7.1, without extensions and trailers.
    private static func unchunked(_ bytes: ArraySlice<UInt8>) throws(Failure) -> [UInt8] {
        var rest = bytes
        var body: [UInt8] = []
        while let line = rest.firstRange(of: Array("\r\n".utf8)) {
            let digits = String(decoding: rest[..<line.lowerBound], as: UTF8.self)
            guard let count = Int(digits, radix: 16), count >= 0 else { throw .malformed }
            if count == 0 { return body }
            rest = rest[line.upperBound...]
            guard rest.count >= count + 2 else { throw .malformed }
            body += rest.prefix(count)
            rest = rest.dropFirst(count + 2)
        }
        // The sender broke off: half a list must not be taken for the whole.
        throw .noAnswer
    }
}

/// Cuts an answer in chunks (RFC 9112, section 7.1) into lines as its bytes come.
private struct AnswerLines {
    private enum Place {
        case head
        /// Before a chunk's size.
        case size
        case chunk(rest: Int)
        /// The line end behind a chunk.
        case end
        case over
    }

    private var place = Place.head
    private var pending: [UInt8] = []
    private var line: [UInt8] = []
    private(set) var status: Int?

    var hasEnded: Bool { if case .over = place { true } else { false } }

    mutating func take(_ bytes: [UInt8], _ onLine: ([UInt8]) -> Void) {
        pending += bytes
        while step(onLine) {}
    }

    /// False when more bytes are needed.
    private mutating func step(_ onLine: ([UInt8]) -> Void) -> Bool {
        switch place {
        case .head:
            guard let end = pending.firstRange(of: Array("\r\n\r\n".utf8)) else { return false }
            let head = String(decoding: pending[..<end.lowerBound], as: UTF8.self)
            status = head.split(separator: " ").dropFirst().first.flatMap { Int($0) }
            pending.removeFirst(end.upperBound)
            place = status == 200 ? .size : .over
        case .size:
            guard let end = pending.firstRange(of: Array("\r\n".utf8)) else { return false }
            let digits = String(decoding: pending[..<end.lowerBound], as: UTF8.self)
            guard let count = Int(digits, radix: 16), count >= 0 else { return false }
            pending.removeFirst(end.upperBound)
            place = count == 0 ? .over : .chunk(rest: count)
        case .chunk(let rest):
            guard !pending.isEmpty else { return false }
            let count = min(rest, pending.count)
            takeLines(pending[..<count], onLine)
            pending.removeFirst(count)
            place = rest == count ? .end : .chunk(rest: rest - count)
        case .end:
            guard pending.count >= 2 else { return false }
            pending.removeFirst(2)
            place = .size
        case .over:
            return false
        }
        return true
    }

    private mutating func takeLines(
        _ bytes: ArraySlice<UInt8>, _ onLine: ([UInt8]) -> Void
    ) {
        var rest = bytes
        while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
            line += rest[..<end]
            if !line.isEmpty { onLine(line) }
            line.removeAll(keepingCapacity: true)
            rest = rest[(end + 1)...]
        }
        line += rest
    }
}
