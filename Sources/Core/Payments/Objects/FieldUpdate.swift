public import Primitives

/// A change of an optional field.
public enum FieldUpdate<Value: Hashable & Sendable>: Hashable, Sendable {
    case keep
    /// Nil clears the field.
    case set(Value?)

    public func applied(to old: Value?) -> Value? {
        switch self {
        case .keep: old
        case .set(let value): value
        }
    }
}

/// A change of an object's metadata.
public struct MetadataUpdate: Hashable, Sendable {
    /// Whether the earlier entries go.
    public let clearsAll: Bool
    /// An empty value removes its key.
    public let entries: Metadata

    public init(clearsAll: Bool, entries: Metadata) {
        self.clearsAll = clearsAll
        self.entries = entries
    }

    public static let none = MetadataUpdate(clearsAll: false, entries: [])

    /// Sorted by key, as all metadata.
    public func applied(to old: Metadata) -> Metadata {
        guard self != .none else { return old }
        let changed = entries.map { $0.key }
        let kept = clearsAll ? [] : old.filter { !changed.contains($0.key) }
        return (kept + entries.filter { !$0.value.isEmpty }).sorted {
            $0.key.utf8.lexicographicallyPrecedes($1.key.utf8)
        }
    }
}

/// A change of one part of a person's contact.
public struct ContactChange: Hashable, Sendable {
    public let part: BillingDetails.Part
    /// Nil clears the part.
    public let text: String?

    public init(_ part: BillingDetails.Part, _ text: String?) {
        self.part = part
        self.text = text
    }
}

extension BillingDetails {
    /// The parts in the order of the binary form.
    public enum Part: UInt8, CaseIterable, Sendable {
        case name = 0
        case email, phone, line1, line2, city, state, postalCode, country
    }

    public subscript(part: Part) -> String? {
        get {
            switch part {
            case .name: name
            case .email: email
            case .phone: phone
            case .line1: line1
            case .line2: line2
            case .city: city
            case .state: state
            case .postalCode: postalCode
            case .country: country
            }
        }
        set {
            switch part {
            case .name: name = newValue
            case .email: email = newValue
            case .phone: phone = newValue
            case .line1: line1 = newValue
            case .line2: line2 = newValue
            case .city: city = newValue
            case .state: state = newValue
            case .postalCode: postalCode = newValue
            case .country: country = newValue
            }
        }
    }

    public func applying(_ changes: [ContactChange]) -> BillingDetails {
        var changed = self
        for change in changes { changed[change.part] = change.text }
        return changed
    }
}

extension FieldUpdate: BinaryCodable, BinaryField where Value: BinaryField {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .keep: writer.fields(0)
        case .set(nil): writer.fields(1)
        case .set(let value?): writer.fields(2, value)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .keep
        case 1: self = .set(nil)
        case 2: self = .set(try reader.field(Value.self))
        default: throw .invalid(what: "update of a field", offset: start)
        }
    }
}

extension MetadataUpdate: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(clearsAll, entries)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        clearsAll = try reader.field()
        entries = try reader.readMetadata()
    }
}

extension ContactChange: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(part.rawValue, text)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        part = try reader.readEnum()
        text = try reader.field()
    }
}
