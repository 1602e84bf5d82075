public import Primitives

/// The reason to reject a command about billing, in the words of the public API's error.
public struct BillingRefusal: Error, Hashable, Sendable {
    public enum Kind: String, Sendable, BinaryCodable {
        /// Status 400.
        case invalid
        /// Status 404: the address names nothing.
        case missing
        /// Status 402, as a card error.
        case unpaid
        /// Another change waits for its payment. The shard answers `lockTimeout`.
        case busy
    }

    public let kind: Kind
    public let message: String
    public let code: String?
    public let param: String?

    public init(_ kind: Kind, _ message: String, code: String? = nil, param: String? = nil) {
        (self.kind, self.message, self.code, self.param) = (kind, message, code, param)
    }

    /// - Parameter param: the parameter that names the object; nil for an address.
    public static func noSuch(_ name: String, _ id: String, param: String? = nil) -> Self {
        Self(
            param == nil ? .missing : .invalid, "No such \(name): '\(id)'",
            code: "resource_missing", param: param ?? "id")
    }
}

extension BillingRefusal: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(kind, message, code, param)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        kind = try reader.field()
        message = try reader.field()
        code = try reader.field()
        param = try reader.field()
    }
}
