/// The name of a signed file, such as a pack or a risk model: the first 64 bits of the SHA-256 of
/// the text that is signed.
public struct PackID: Hashable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    public init(digest: [UInt8]) { rawValue = digest.prefix(8).reduce(0) { $0 << 8 | UInt64($1) } }

    /// Reads `description`.
    public init?(_ text: String) {
        guard text.utf8.count == 16, let value = UInt64(text, radix: 16) else { return nil }
        rawValue = value
    }

    /// Sixteen hexadecimal digits.
    public var description: String {
        let digits = String(rawValue, radix: 16)
        return String(repeating: "0", count: 16 - digits.utf8.count) + digits
    }
}

extension PackID: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.writeFixed(rawValue) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        rawValue = try reader.readFixed(UInt64.self)
    }
}

/// An operator's signature in such a file.
public struct PackSignature: Hashable, Sendable {
    /// In PEM.
    public let certificate: [UInt8]
    public let value: [UInt8]

    public init(certificate: [UInt8], value: [UInt8]) {
        self.certificate = certificate
        self.value = value
    }
}

extension PackSignature: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(certificate, value) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(certificate: try reader.field(), value: try reader.field())
    }
}
