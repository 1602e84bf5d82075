/// A text that is stored and copied far more often than it is read. Up to 28 characters of ASCII
/// lie in the value itself, where a string needs an object from 16 on. Its binary form is a
/// string's.
public struct InlineText: Hashable, Sendable, CustomStringConvertible {
    /// The bytes in the order of memory, and zeros behind them.
    private struct Letters: Hashable {
        var words: (UInt64, UInt64, UInt64, UInt32) = (0, 0, 0, 0)
        var count: UInt8 = 0

        /// Nil for bytes that do not fit.
        init?(_ bytes: UnsafeBufferPointer<UInt8>) {
            guard bytes.count <= MemoryLayout.size(ofValue: words) else { return nil }
            count = UInt8(bytes.count)
            withUnsafeMutableBytes(of: &words) { $0.copyMemory(from: .init(bytes)) }
            let joined = words.0 | words.1 | words.2 | UInt64(words.3)
            guard joined & 0x8080_8080_8080_8080 == 0 else { return nil }
        }

        func withBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
            withUnsafeBytes(of: words) { body(.init(rebasing: $0[..<Int(count)])) }
        }

        static func == (left: Letters, right: Letters) -> Bool {
            left.words == right.words && left.count == right.count
        }

        func hash(into hasher: inout Hasher) { withBytes { hasher.combine(bytes: $0) } }
    }

    private enum Form: Hashable {
        case inline(Letters)
        case other(String)
    }

    private let form: Form

    public init(_ text: consuming String) {
        form = text.withUTF8 { Letters($0) }.map { .inline($0) } ?? .other(text)
    }

    public var text: String {
        switch form {
        case .inline(let letters): letters.withBytes { String(decoding: $0, as: UTF8.self) }
        case .other(let text): text
        }
    }

    public var description: String { text }
}

extension InlineText: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch form {
        case .inline(let letters): letters.withBytes { writer.write(counted: $0) }
        case .other(let text): writer.write(text)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.position
        if let letters = try reader.readInPlace({ Letters($0) }) {
            form = .inline(letters)
        } else {
            reader.position = start
            form = .other(try reader.readString())
        }
    }
}
