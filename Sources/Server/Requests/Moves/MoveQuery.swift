public import Payments
public import Primitives
public import Records
import Vault

/// A question about imported ids, or a call for the service that talks to Stripe. The move itself
/// is a `MerchantQuery.record`, and its findings are `objects`.
public enum MoveQuery: Sendable {
    /// Foreign ids. Answered with `resolved`.
    case resolve([String])
    /// The same for a change, with the claim that it has if it is passed on. Answered with
    /// `located`. From version 26 of the cluster on.
    case locate([String], IdempotencyClaim?, at: Timestamp)
    /// Stems with the mark. Answered with `names`.
    case names([IdentifierStem])
    /// Answered with `answered` or `refused`.
    case pass(PassedRequest)
    /// An event from Stripe. Answered with `answered`, whose status goes back to Stripe.
    case relay(signature: String, body: [UInt8])

    /// Whether it needs the service, and not only rows.
    public var reachesSource: Bool {
        switch self {
        case .resolve, .locate, .names: false
        case .pass, .relay: true
        }
    }

    /// The ids of one query. They fit an ask, and their aliases an answer.
    public static let idCountMax = 400
}

/// A shop's request that Stripe has to answer.
public struct PassedRequest: Hashable, Sendable {
    public let method: String
    /// Path and query, percent-encoded.
    public let target: String
    public let body: [UInt8]
    /// The caller's `Stripe-Version`.
    public var version: String?
    /// The idempotency key for Stripe; nil for a read.
    public var key: String?
    /// The copied customer that it is about.
    public var customer: CustomerID?
    /// Of the caller's idempotency key, with a fingerprint of only the method and the path. From
    /// version 26 of the cluster on.
    public var claim: IdempotencyClaim?

    public init(method: String, target: String, body: [UInt8]) {
        self.method = method
        self.target = target
        self.body = body
    }
}

public struct ResolvedID: Hashable, Sendable {
    public let foreign: String
    public let native: String
    /// The customer that is or has the object, while Stripe bills it.
    public var customerAtSource: CustomerID?

    public init(foreign: String, native: String) {
        self.foreign = foreign
        self.native = native
    }
}

/// The side that has taken an idempotency key.
public enum KeySide: UInt8, Sendable, CaseIterable {
    case neither, here, source
}

public enum MoveReply: Sendable {
    /// Without the unknown ids.
    case resolved([ResolvedID], hasMove: Bool)
    /// `unpayable` has the copied methods that only Stripe can charge.
    case located([ResolvedID], hasMove: Bool, KeySide, unpayable: [String])
    /// Without the stems that have no alias.
    case names([Alias])
    case answered(status: Int, body: [UInt8])
    case refused(MoveRefusal)
}

extension MerchantMode {
    package var text: String { merchant.stem.text(prefix: "", suffix: isLive ? ":live" : ":test") }

    /// The name of the row for a text that the merchant chose. The digest is cryptographic, so
    /// that no merchant can take the row of another.
    package func stem(of name: String) -> IdentifierStem {
        let slot = merchant.stem.text.utf8.prefix(3)
        let digits = sha256Digest(of: Array("\(text):\(name)".utf8))
            .prefix(IdentifierStem.characterCount - slot.count)
            .map { Base62.alphabet[Int($0) % 62] }
        guard let stem = IdentifierStem(utf8: Array(slot) + digits) else {
            preconditionFailure("a slot and digits of base 62 are no stem")
        }
        return stem
    }

    /// The stem of an imported object and of its alias. It needs no read, and is the same in every
    /// run and in a restored cluster. The mark is last, as renewals' ids copy a stem's beginning.
    ///
    /// Stripe's ids begin with their time, long ones behind a digit. Two such characters follow the
    /// slot, so that the rows of a list or a file in that order share their pages.
    public func stem(ofImported foreign: String) -> IdentifierStem {
        var characters = Array(stem(of: "imported:\(foreign)").text.utf8)
        characters.replaceSubrange(
            (characters.count - Alias.mark.utf8.count)..., with: Alias.mark.utf8)
        let body = foreign.utf8.drop { $0 != UInt8(ascii: "_") }.dropFirst()
        for (place, byte) in body.dropFirst(body.count > 14 ? 1 : 0).prefix(2).enumerated()
        where Base62.value(of: byte) != nil {
            characters[3 + place] = byte
        }
        guard let stem = IdentifierStem(utf8: characters) else {
            preconditionFailure("a stem with other digits of base 62 is no stem")
        }
        return stem
    }

    public var moveID: RecordID { RecordID(.move, stem(of: "move")) }
}

// MARK: Binary forms

extension MoveQuery: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .resolve(let text): writer.fields(0, text)
        case .names(let stem): writer.fields(1, stem)
        case .pass(let request):
            guard let claim = request.claim else { return writer.fields(2, request) }
            writer.fields(4, request, claim)
        case .locate(let texts, let claim, let now): writer.fields(5, texts, claim, now)
        case .relay(let signature, let body): writer.fields(3, signature, body)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .resolve(try reader.field())
        case 1: self = .names(try reader.field())
        case 2: self = .pass(try reader.field())
        case 3: self = .relay(signature: try reader.field(), body: try reader.field())
        case 4:
            var request: PassedRequest = try reader.field()
            request.claim = try reader.field(IdempotencyClaim.self)
            self = .pass(request)
        case 5: self = .locate(try reader.field(), try reader.field(), at: try reader.field())
        default: throw .invalid(what: "move query", offset: start)
        }
    }
}

extension PassedRequest: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(method, target, body, version)
        writer.fields(key, customer)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        method = try reader.field()
        target = try reader.field()
        body = try reader.field()
        version = try reader.field()
        key = try reader.field()
        customer = try reader.field()
    }
}

extension ResolvedID: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(foreign, native, customerAtSource)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        foreign = try reader.field()
        native = try reader.field()
        customerAtSource = try reader.field()
    }
}

extension MoveReply: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .resolved(let id, let hasMove): writer.fields(0, id, hasMove)
        case .names(let alias): writer.fields(1, alias)
        case .answered(let status, let body): writer.fields(2, status, body)
        case .refused(let refusal): writer.fields(3, refusal)
        case .located(let ids, let hasMove, let side, let unpayable):
            writer.fields(4, ids, hasMove)
            writer.fields(side.rawValue, unpayable)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .resolved(try reader.field(), hasMove: try reader.field())
        case 1: self = .names(try reader.field())
        case 2: self = .answered(status: try reader.field(), body: try reader.field())
        case 3: self = .refused(try reader.field())
        case 4:
            self = .located(
                try reader.field(), hasMove: try reader.field(), try reader.readEnum(),
                unpayable: try reader.field())
        default: throw .invalid(what: "move reply", offset: start)
        }
    }
}
