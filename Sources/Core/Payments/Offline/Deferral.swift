public import Primitives

// All of this needs version 17 of the cluster, unless it names a later one.

/// When and where a card was taken without an issuer's answer. An object, as every confirmation
/// has room for one.
public final class OfflineFacts: Hashable, Sendable {
    public let storedAt: Timestamp
    /// The id of the device that queued it; nil where the gateway did.
    public let device: String?
    /// The number of that device's record.
    public let number: UInt64

    public init(storedAt: Timestamp, device: String? = nil, number: UInt64 = 0) {
        self.storedAt = storedAt
        self.device = device
        self.number = number
    }

    public static func == (left: OfflineFacts, right: OfflineFacts) -> Bool {
        left.storedAt == right.storedAt && left.device == right.device
            && left.number == right.number
    }

    public func hash(into hasher: inout Hasher) { hasher.combine(storedAt) }
}

/// A screened confirmation that waits for a link. An object, as events and states share it.
public final class Deferral: Hashable, Sendable {
    /// The reason why a deferral has ended without an issuer's answer.
    public enum End: UInt8, Sendable, CaseIterable {
        case expired = 0
        /// It is from before a restore: the original cluster may have sent or canceled it.
        case restored

        /// The `code` of the payment's error.
        public var code: String {
            switch self {
            case .expired: "offline_payment_expired"
            case .restored: "offline_payment_restored"
            }
        }
    }

    public let method: PaymentMethodSnapshot
    public let presence: ConfirmationContext
    /// The shard's stamp at its beginning, which no test clock moves.
    public let stamp: Timestamp
    public let expires: Timestamp

    public init(
        method: PaymentMethodSnapshot, presence: ConfirmationContext, stamp: Timestamp,
        expires: Timestamp
    ) {
        self.method = method
        self.presence = presence
        self.stamp = stamp
        self.expires = expires
    }

    public static func == (left: Deferral, right: Deferral) -> Bool {
        left.method == right.method && left.presence == right.presence && left.stamp == right.stamp
            && left.expires == right.expires
    }

    public func hash(into hasher: inout Hasher) { hasher.combine(stamp) }
}

/// The gateway's own commands about a deferral.
public enum DeferralInput: Hashable, Sendable {
    /// Defer a confirmation that is within its merchant's terms.
    case begin(PaymentMethodSnapshot, ConfirmationContext, stamp: Timestamp, ageSeconds: Int64)
    /// Start an attempt, under the present ruling of the rule packs.
    case send(AppliedLaw?)
    case end(Deferral.End)
    /// A processor has confirmed the close of an attempt after that was given up.
    case proveClose(attempt: Int)
    /// Wait for another day in place of expiring.
    case extend
}

public enum DeferralEvent: Hashable, Sendable {
    case begun(Deferral)
    /// An attempt has ended without the issuer's decision: the payment waits again.
    case continued(at: Timestamp)
    case ended(Deferral.End, at: Timestamp)
    /// An unproven close has its proof after all. This and the next cases need version 18.
    case closeProven(effect: Int, at: Timestamp)
    /// An operator has found nothing at the processor, and has the payment sent again.
    case closeWaived(effect: Int, at: Timestamp)
    /// Its time is over while a close or a restore is in doubt: it waits for another day.
    case extended(at: Timestamp)
}

extension OfflineFacts: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(storedAt, device, number) }

    public convenience init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            storedAt: try reader.field(), device: try reader.field(), number: try reader.field())
    }
}

extension ByteReader {
    /// The value behind `Deferral.mark`; nil where another byte follows.
    mutating func readOfflinePrefix<Value: BinaryCodable>(
        _ type: Value.Type
    ) throws(DecodingError) -> Value? {
        try readTag(Deferral.mark) ? try field(type) : nil
    }
}

extension Deferral: BinaryCodable {
    /// In front of a payment its deferral follows, in front of a confirmation its offline facts.
    static let mark: UInt8 = 135

    public func encode(to writer: inout ByteWriter) {
        writer.fields(method, presence, stamp, expires)
    }

    public convenience init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            method: try reader.field(), presence: try reader.field(), stamp: try reader.field(),
            expires: try reader.field())
    }
}

extension DeferralInput: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .begin(let method, let presence, let stamp, let ageSeconds):
            writer.fields(0, method, presence)
            writer.fields(stamp, ageSeconds)
        case .send(let law): writer.fields(1, law)
        case .end(let end): writer.fields(2, end.rawValue)
        case .proveClose(let attempt): writer.fields(3, attempt)
        case .extend: writer.fields(4)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0:
            self = .begin(
                try reader.field(), try reader.field(), stamp: try reader.field(),
                ageSeconds: try reader.field())
        case 1: self = .send(try reader.field())
        case 2: self = .end(try reader.readEnum())
        case 3: self = .proveClose(attempt: try reader.readIndex())
        case 4: self = .extend
        default: throw .invalid(what: "deferral input", offset: start)
        }
    }
}

extension DeferralEvent: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .begun(let deferral): writer.fields(0, deferral)
        case .continued(let at): writer.fields(1, at)
        case .ended(let end, let at): writer.fields(2, end.rawValue, at)
        case .closeProven(let effect, let at): writer.fields(3, effect, at)
        case .closeWaived(let effect, let at): writer.fields(4, effect, at)
        case .extended(let at): writer.fields(5, at)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .begun(try reader.field())
        case 1: self = .continued(at: try reader.field())
        case 2: self = .ended(try reader.readEnum(), at: try reader.field())
        case 3: self = .closeProven(effect: try reader.readIndex(), at: try reader.field())
        case 4: self = .closeWaived(effect: try reader.readIndex(), at: try reader.field())
        case 5: self = .extended(at: try reader.field())
        default: throw .invalid(what: "deferral event", offset: start)
        }
    }
}
