import Glibc
import NIOCore

/// Reads answers of HTTP/1.1 in place, without allocating.
enum HTTPBytes {
    private static let success: [UInt8] = Array("HTTP/1.1 200".utf8)
    private static let headEnd: [UInt8] = Array("\r\n\r\n".utf8)
    /// As Hummingbird and Go write it.
    private static let lengthField: [UInt8] = Array("\nContent-Length: ".utf8)

    /// Consumes one answer, and returns whether it is a 200 whose body `isExpected`; nil while it
    /// is incomplete.
    static func readAnswer(
        from buffer: inout ByteBuffer, isExpected: (UnsafeRawBufferPointer) -> Bool
    ) -> Bool? {
        buffer.readWithUnsafeReadableBytes { bytes -> (Int, Bool?) in
            guard let start = end(of: headEnd, in: bytes) else { return (0, nil) }
            let head: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: bytes[..<start])
            guard var place = end(of: lengthField, in: head) else { return (bytes.count, false) }
            var length: Int = 0
            while head[place] >= 0x30, head[place] <= 0x39, length < 1 << 30 {
                length = length * 10 + Int(head[place] - 0x30)
                place += 1
            }
            guard bytes.count >= start + length else { return (0, nil) }
            let body = UnsafeRawBufferPointer(rebasing: bytes[start..<start + length])
            return (start + length, has(success, at: 0, in: head) && isExpected(body))
        }
    }

    /// The place behind the first `word`.
    static func end(of word: [UInt8], in bytes: UnsafeRawBufferPointer) -> Int? {
        guard let base = bytes.baseAddress else { return nil }
        var place: Int = 0
        while let found = memchr(base + place, Int32(word[0]), bytes.count - place) {
            place = UnsafeRawPointer(found) - base
            if has(word, at: place, in: bytes) { return place + word.count }
            place += 1
        }
        return nil
    }

    /// The place behind the last `word`.
    static func end(ofLast word: [UInt8], in bytes: UnsafeRawBufferPointer) -> Int? {
        var place: Int = bytes.count - word.count
        while place >= 0 {
            if bytes[place] == word[0], has(word, at: place, in: bytes) {
                return place + word.count
            }
            place -= 1
        }
        return nil
    }

    static func has(_ word: [UInt8], at place: Int, in bytes: UnsafeRawBufferPointer) -> Bool {
        guard let base = bytes.baseAddress, place + word.count <= bytes.count else { return false }
        return memcmp(base + place, word, word.count) == 0
    }
}

/// Sends prepared requests in turn, and expects a word in each answer.
final class PreparedClient: LoadClient {
    private let requests: [[UInt8]]
    private let word: [UInt8]
    private var number: Int

    init(_ requests: [[UInt8]], expecting word: String) {
        self.requests = requests
        self.word = Array(word.utf8)
        number = Int.random(in: requests.indices)
    }

    func writeRequest(into bytes: inout ByteBuffer) {
        number = (number + 1) % requests.count
        bytes.writeBytes(requests[number])
    }

    func readAnswer(from bytes: inout ByteBuffer, reply: inout ByteBuffer) -> Bool? {
        HTTPBytes.readAnswer(from: &bytes) { HTTPBytes.end(of: word, in: $0) != nil }
    }
}
