public import Payments
public import Primitives

/// A change that a team member asked for, in the audit log. It names objects by their ids alone:
/// the log is never erased.
public struct TeamAction: Hashable, Sendable {
    public let merchant: MerchantID
    public let member: TeamMemberID
    public let email: String
    /// The address that the request came from.
    public let address: String
    /// Such as `refund.create`.
    public let name: String
    public let object: String?
    /// Nil where the mode does not matter.
    public let isLive: Bool?

    public init(
        by member: TeamMember, from address: String, _ name: String, object: String?,
        isLive: Bool?
    ) {
        merchant = member.merchant
        self.member = member.id
        email = member.email
        self.address = address
        self.name = name
        self.object = object
        self.isLive = isLive
    }
}

extension TeamAction: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(merchant, member, email, address)
        writer.fields(name, object, isLive)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        merchant = try reader.field()
        member = try reader.field()
        email = try reader.field()
        address = try reader.field()
        name = try reader.field()
        object = try reader.field()
        isLive = try reader.field()
    }
}
