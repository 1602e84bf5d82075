public import Payments
public import Primitives

/// A change that a move is about to make at Stripe, in the audit log. It names objects by their ids
/// alone: the log is never erased.
public struct SourceChange: Hashable, Sendable {
    public let owner: MerchantMode
    /// The starter of the run; nil for a step that the gateway takes by itself.
    public let maker: Maker?
    /// Such as `move.subscription.mark`.
    public let name: String
    /// Their ids at Stripe.
    public let objects: [String]

    public init(owner: MerchantMode, maker: Maker?, name: String, objects: [String]) {
        self.owner = owner
        self.maker = maker
        self.name = name
        self.objects = objects
    }

    public var actor: String { maker.map { "\($0.kindName) \($0.id)" } ?? "Sunny" }
}

// MARK: Binary forms

extension SourceChange: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(owner, maker, name, objects)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        maker = try reader.field()
        name = try reader.field()
        objects = try reader.field()
    }
}
