public import Primitives

/// A payer's permission to debit an account. A payment method has at most one, and every debit
/// keeps a copy.
public struct Mandate: Hashable, Sendable {
    /// The name on the payer's statement: up to 35 characters of SEPA's set.
    public package(set) var reference: String
    public let accepted: Timestamp
    /// Nil for a mandate on paper, and empty once erased, as the user agent is.
    public let ipAddress: String?
    public let userAgent: String?
    public package(set) var isMultiUse: Bool
    /// The creditor identifier under which an imported mandate was given, until a debit has told
    /// the payer's bank of the change. From version 24 of the cluster on.
    public package(set) var formerCreditor: String?

    public init(
        reference: String, accepted: Timestamp, ipAddress: String? = nil, userAgent: String? = nil,
        isMultiUse: Bool = false, formerCreditor: String? = nil
    ) {
        self.reference = reference
        self.accepted = accepted
        self.ipAddress = ipAddress
        self.userAgent = userAgent
        self.isMultiUse = isMultiUse
        self.formerCreditor = formerCreditor
    }

    /// The random characters that end a reference: 80 bits, which no creditor meets twice.
    package static let randomCharacterCount = 16

    /// The mandate under the terms of the intent that it was accepted for.
    func under(_ terms: MethodTerms?, isMultiUse: Bool) -> Mandate {
        var copy = self
        // A longer one has the prefix that came with the confirmation.
        if reference.utf8.count <= Self.randomCharacterCount {
            copy.reference = (terms?.options.mandatePrefix ?? "") + reference
        }
        copy.isMultiUse = isMultiUse
        return copy
    }

    var erased: Mandate {
        Mandate(
            reference: reference, accepted: accepted, ipAddress: ipAddress.map { _ in "" },
            userAgent: userAgent.map { _ in "" }, isMultiUse: isMultiUse,
            formerCreditor: formerCreditor)
    }
}

extension Mandate: BinaryCodable {
    /// In the byte of `isMultiUse`: the former creditor follows.
    private static let creditorFlag: UInt8 = 2

    public func encode(to writer: inout ByteWriter) {
        writer.fields(reference, accepted, ipAddress, userAgent)
        writer.fields((isMultiUse ? 1 : 0) | (formerCreditor == nil ? 0 : Self.creditorFlag))
        if let formerCreditor { writer.fields(formerCreditor) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            reference: try reader.field(), accepted: try reader.field(),
            ipAddress: try reader.field(), userAgent: try reader.field())
        let start = reader.offset
        let flags = try reader.readByte()
        guard flags <= 1 | Self.creditorFlag else { throw .invalid(what: "flag", offset: start) }
        isMultiUse = flags & 1 != 0
        if flags & Self.creditorFlag != 0 { formerCreditor = try reader.field(String.self) }
    }
}
