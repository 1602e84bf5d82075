public import Primitives

/// The party that a processor pays.
public enum Payee: UInt8, Sendable, CaseIterable {
    /// The gateway, by the link's credential. It keeps the merchant's balance, and pays out.
    case gateway = 0
    /// The merchant, by its own credential. The gateway never pays that money out again.
    case merchant

    public var name: String {
        switch self {
        case .gateway: "gateway"
        case .merchant: "merchant"
        }
    }
}

/// The part of an attempt's references that tells a restored cluster whose money it is.
public enum ReferenceNaming: Hashable, Sendable {
    /// None: before version 21 of the cluster, and where a reference has no room.
    case unnamed
    /// Enough of the merchant's id to tell it from the others.
    case merchant
    /// The ids of merchant and payment. An attempt that was adopted into another payment has the
    /// id of the lost one here.
    case payment(PaymentID?)
}

/// The way of an attempt at a processor that is reached over HTTPS, fixed at its start. With a
/// card it is always a hold. From version 9 of the cluster on.
public struct Arrangement: Hashable, Sendable {
    public var payee: Payee
    /// The processor's object is made, and its id committed, before any money is asked for.
    public var prepares: Bool
    /// The customer pays on the processor's page, which the preparation makes.
    public var usesPage: Bool
    /// The processor has to authenticate the cardholder, whatever the issuer requires.
    public var asksForChallenge: Bool
    /// Only for a regional attempt, whose money may come after the payment's currency has changed.
    /// From version 12 on.
    public var currency: Currency?
    public var naming = ReferenceNaming.unnamed
    /// The number of keys that the payment has used up at this link. Nil where the key of the call
    /// that asks for money follows from its trace. From version 21 on.
    public var keyTurn: Int?
    /// Whether it was adopted from its merchant's own account, whose references that merchant
    /// writes. Only that account then finds it by its reference. From version 21 on.
    public var isIndexedByAccount = false

    public init(
        payee: Payee = .gateway, prepares: Bool = false, usesPage: Bool = false,
        asksForChallenge: Bool = false
    ) {
        self.payee = payee
        self.prepares = prepares
        self.usesPage = usesPage
        self.asksForChallenge = asksForChallenge
    }
}

/// The names that others have given to an attempt.
public struct ProcessorFacts: Hashable, Sendable {
    /// The processor's id, by which later messages name the attempt.
    public let id: String
    /// The card scheme's id, with which a stored card pays later, at any processor.
    public let networkTransactionID: String?
    /// The end of its hold, where the processor has one. From version 20 of the cluster on.
    public var captureBefore: Timestamp?
    /// The card that the payer has entered on the processor's page. From version 22 on.
    public var card: ProcessorCard?

    /// Stripe's ids have at most 255 characters.
    public static let byteCountMax = 255

    /// Nil unless the id is a word that is safe in a path. Any other network id is left out.
    public init?(id: String, networkTransactionID: String? = nil, captureBefore: Timestamp? = nil) {
        guard Self.isWord(id) else { return nil }
        self.captureBefore = captureBefore
        self.id = id
        self.networkTransactionID = networkTransactionID.flatMap { Self.isWord($0) ? $0 : nil }
    }

    package static func isWord(_ text: String) -> Bool {
        (1...byteCountMax).contains(text.utf8.count)
            && text.utf8.allSatisfy { Base62.value(of: $0) != nil || $0 == 0x2D || $0 == 0x5F }
    }
}

/// A step of the customer at a processor: a challenge, a page, or a code to scan.
public struct CustomerAction: Hashable, Sendable {
    /// Empty with a code.
    public let url: String
    /// The URL-encoded fields that the browser has to post there; nil for a plain redirect.
    public let form: String?
    /// The text of a QR code. From version 12 of the cluster on.
    public private(set) var code: String?
    /// With a code, the processor's page on which a tester pays.
    public private(set) var testPage: String?

    /// The fields of a challenge have some kilobytes.
    public static let byteCountMax = 16 << 10

    /// Nil for an address that is not one of the web, as a browser is sent there.
    public init?(url: String, form: String? = nil) {
        guard url.utf8.starts(with: "https://".utf8) || url.utf8.starts(with: "http://".utf8),
            url.utf8.allSatisfy({ (0x21...0x7E).contains($0) }),
            url.utf8.count + (form?.utf8.count ?? 0) <= Self.byteCountMax
        else { return nil }
        self.url = url
        self.form = form
    }

    /// Twice the longest code of Pix.
    public static let codeByteCountMax = 1024

    /// Nil for a text that is empty, too long, or has control characters. A test page that is no
    /// address of the web is left out.
    public init?(code: String, testPage: String? = nil) {
        guard (1...Self.codeByteCountMax).contains(code.utf8.count),
            code.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F })
        else { return nil }
        (url, form) = ("", nil)
        self.code = code
        self.testPage = testPage.flatMap { CustomerAction(url: $0)?.url }
    }
}

/// A processor has taken an attempt, and the customer or a bank decides it later.
public struct Acceptance: Hashable, Sendable {
    /// Nil when only a notice is awaited.
    public let action: CustomerAction?
    /// The time at which the attempt is closed.
    public let deadline: Timestamp
    /// The page on which a tester plays the payer. From version 12 of the cluster on.
    public let testPage: String?

    public init(action: CustomerAction?, deadline: Timestamp, testPage: String? = nil) {
        self.testPage = testPage.flatMap { CustomerAction(url: $0)?.url }
        self.action = action
        self.deadline = deadline
    }
}

extension ReferenceNaming: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .unnamed: writer.fields(0)
        case .merchant: writer.fields(1)
        case .payment(let lost): writer.fields(2, lost)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .unnamed
        case 1: self = .merchant
        case 2: self = .payment(try reader.field())
        default: throw .invalid(what: "naming of references", offset: start)
        }
    }
}

extension Arrangement: BinaryCodable {
    /// Stands first, with the naming and the key's turn.
    private static let namingTag: UInt8 = 21
    /// Stands before that, and alone.
    private static let accountTag: UInt8 = 22

    public func encode(to writer: inout ByteWriter) {
        if isIndexedByAccount { writer.fields(Self.accountTag) }
        if naming != .unnamed || keyTurn != nil {
            writer.fields(Self.namingTag, naming, keyTurn != nil)
            if let keyTurn { writer.fields(keyTurn) }
        }
        writer.writeRegionalPrefix(currency)
        writer.fields(payee.rawValue, prepares, usesPage, asksForChallenge)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        var (ahead, naming, turn) = (reader, ReferenceNaming.unnamed, Int?.none)
        let isIndexedByAccount = try ahead.readByte() == Self.accountTag
        if isIndexedByAccount { reader = ahead } else { ahead = reader }
        if try ahead.readByte() == Self.namingTag {
            reader = ahead
            naming = try reader.field()
            if try reader.field(Bool.self) { turn = try reader.readIndex() }
        }
        let currency = try reader.readRegionalPrefix(Currency.self)
        self.init(
            payee: try reader.readEnum(), prepares: try reader.field(),
            usesPage: try reader.field(), asksForChallenge: try reader.field())
        (self.currency, self.naming, keyTurn) = (currency, naming, turn)
        self.isIndexedByAccount = isIndexedByAccount
    }
}

extension ProcessorFacts: BinaryCodable {
    /// Stands first, with the card. No id has this character.
    private static let cardMark = "*"

    public func encode(to writer: inout ByteWriter) {
        // No id is empty.
        if let card { writer.fields(Self.cardMark, card) }
        if let captureBefore { writer.fields("", captureBefore) }
        writer.fields(id, networkTransactionID)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        var (id, end) = (try reader.field(String.self), Timestamp?.none)
        let card = id == Self.cardMark ? try reader.field(ProcessorCard.self) : nil
        if card != nil { id = try reader.field() }
        if id.isEmpty { (end, id) = (try reader.field(Timestamp.self), try reader.field()) }
        let network: String? = try reader.field()
        guard let facts = ProcessorFacts(id: id, networkTransactionID: network, captureBefore: end),
            facts.networkTransactionID == network
        else { throw .invalid(what: "processor's id", offset: start) }
        self = facts
        self.card = card
    }
}

extension CustomerAction: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        if let code { writer.fields(url, testPage, code) } else { writer.fields(url, form) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let (url, text): (String, String?) = (try reader.field(), try reader.field())
        let action =
            url.isEmpty
            ? CustomerAction(code: try reader.field(), testPage: text)
            : CustomerAction(url: url, form: text)
        guard let action, action.form ?? action.testPage == text else {
            throw .invalid(what: "customer's action", offset: start)
        }
        self = action
    }
}

extension Acceptance: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeRegionalPrefix(testPage)
        writer.fields(action, deadline)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let page = try reader.readRegionalPrefix(String.self)
        self.init(action: try reader.field(), deadline: try reader.field(), testPage: page)
        guard testPage == page else { throw .invalid(what: "test page", offset: start) }
    }
}
