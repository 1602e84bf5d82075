public import Primitives

/// An object with personal data, by its id in the API.
public struct PersonalObject: Hashable, Sendable, CustomStringConvertible {
    /// The raw value is the API's `object`.
    public enum Kind: String, CaseIterable, Sendable {
        case charge
        case session = "checkout.session"
        case customer, file
        case payment = "payment_intent"
        case method = "payment_method"
        case listItem = "radar.value_list_item"
        case setupIntent = "setup_intent"

        /// Nil for a payment and its charges.
        public var record: RecordKind? {
            switch self {
            case .charge, .payment: nil
            case .session: .session
            case .customer: .customer
            case .file: .file
            case .method: .method
            case .listItem: .listItem
            case .setupIntent: .setupIntent
            }
        }

        fileprivate func prefix(isLive: Bool) -> String {
            switch self {
            case .charge: "ch_"
            case .session: SessionID.prefix(isLive: isLive)
            case .customer: CustomerKind.prefix
            case .file: "file_"
            case .payment: "pi_"
            case .method: "pm_"
            case .listItem: "rsli_"
            case .setupIntent: "seti_"
            }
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
        for kind in Kind.allCases {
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
