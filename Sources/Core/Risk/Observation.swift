public import Primitives

/// The kinds of things that have a profile.
public enum Subject: UInt8, CaseIterable, Hashable, Sendable {
    case card, customer, address, device, merchant
}

/// One attempt to pay, as scoring sees it. Subjects are keyed digests; nil is not known.
public struct Observation: Hashable, Sendable {
    /// In minor units.
    public var amount: Int64
    /// Any number that stands for the currency: amounts are compared within one only.
    public var currency: UInt32
    public var card: UInt64?
    public var customer: UInt64?
    public var address: UInt64?
    public var device: UInt64?
    public var merchant: UInt64?
    /// Any number that stands for the card's expiry date: enumeration guesses it.
    public var expiry: UInt64?
    /// `Rhythm.robotLikeness`.
    public var rhythm: Int?
    public var signals = Signals()
    /// The card's name at all merchants of its jurisdiction; nil where it has no shared history.
    public var historyKey: UInt64?
    public var isTest = false

    public init(
        amount: Int64, currency: UInt32 = 0, card: UInt64? = nil, customer: UInt64? = nil,
        address: UInt64? = nil, device: UInt64? = nil, merchant: UInt64? = nil,
        expiry: UInt64? = nil, rhythm: Int? = nil
    ) {
        self.amount = amount
        self.currency = currency
        self.card = card
        self.customer = customer
        self.address = address
        self.device = device
        self.merchant = merchant
        self.expiry = expiry
        self.rhythm = rhythm
    }

    public subscript(subject: Subject) -> UInt64? {
        switch subject {
        case .card: card
        case .customer: customer
        case .address: address
        case .device: device
        case .merchant: merchant
        }
    }

    /// The digest whose distinct values a subject counts: cards, and for a card its expiry dates.
    func partner(of subject: Subject) -> UInt64? {
        subject == .card ? expiry : card
    }
}

extension Observation: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(amount, UInt64(currency), expiry, rhythm.map { min(max($0, 0), 100) })
        func write(_ digest: UInt64?) { writer.writeOptional(digest) { $0.writeFixed($1) } }
        write(card)
        write(customer)
        write(address)
        write(device)
        write(merchant)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        amount = try reader.field()
        currency = try reader.readInteger(UInt32.self)
        expiry = try reader.field()
        rhythm = try reader.field()
        func read() throws(DecodingError) -> UInt64? {
            try reader.field(Bool.self) ? try reader.readFixed(UInt64.self) : nil
        }
        card = try read()
        customer = try read()
        address = try read()
        device = try read()
        merchant = try read()
    }
}
