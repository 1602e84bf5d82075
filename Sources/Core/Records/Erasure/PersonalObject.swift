public import Payments
public import Primitives

/// An object with personal data, by its id in the API.
public struct PersonalObject: Hashable, Sendable, CustomStringConvertible {
    public enum Kind: Hashable, Sendable {
        case charge, payment
        /// A kind whose policy is `.erased`.
        case record(RecordKind)

        /// The API's `object`.
        public var name: String { names?.object ?? "" }

        fileprivate var names: (object: String, prefix: String)? {
            let policy: KindPolicy
            switch self {
            case .charge: return ("charge", "ch_")
            case .payment: policy = RowKind.payment.policy
            case .record(let kind): policy = kind.policy
            }
            guard case .erased(_, let object, let prefix) = policy.erasure else { return nil }
            return (object, prefix)
        }

        fileprivate func prefix(isLive: Bool) -> String {
            self == .record(.session) ? SessionID.prefix(isLive: isLive) : names?.prefix ?? ""
        }
    }

    public let kind: Kind
    /// For a charge, that of its payment.
    public let stem: IdentifierStem
    public let description: String

    /// For any kind but a charge.
    public init(_ kind: Kind, _ stem: IdentifierStem, isLive: Bool) {
        (self.kind, self.stem) = (kind, stem)
        description = stem.text(prefix: kind.prefix(isLive: isLive))
    }

    public init?(_ text: String) {
        for kind in [.charge, .payment] + RecordKind.allCases.map({ Kind.record($0) })
        where kind.names != nil {
            for prefix in [kind.prefix(isLive: false), kind.prefix(isLive: true)] {
                let found =
                    kind == .charge
                    ? PartID(prefix: prefix, text)?.payment.stem
                    : IdentifierStem(prefix: prefix, text)
                guard let found else { continue }
                (self.kind, stem, description) = (kind, found, text)
                return
            }
        }
        return nil
    }
}

extension PersonalObject: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(description) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard let read = PersonalObject(try reader.field(String.self)) else {
            throw .invalid(what: "id of a personal object", offset: start)
        }
        self = read
    }
}

/// A reason why a person cannot be erased or exported now.
public struct PrivacyObstacle: Hashable, Sendable {
    public enum Reason: String, Sendable, BinaryField {
        /// The object has an uncaptured amount, which a job may cancel.
        case uncaptured
        case disputed
        /// The object waits for an acquirer or a payer.
        case unfinished
        /// The object is a customer that the job does not name, and that owns one of its objects.
        case unnamedCustomer
        case legalHold, tooManyObjects
    }

    public let reason: Reason
    public let object: PersonalObject?

    public init(_ reason: Reason, _ object: PersonalObject? = nil) {
        (self.reason, self.object) = (reason, object)
    }
}

extension PrivacyObstacle: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(reason, object) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        reason = try reader.field()
        object = try reader.field()
    }
}
