public import Payments
public import Primitives

/// The payment methods that a merchant has switched on, in one mode.
public struct MethodConfiguration: Hashable, Sendable {
    public let owner: MerchantMode
    /// 0 for the one that every merchant begins with, which has no row.
    public private(set) var version: UInt64 = 0
    /// Cards come first and are always on, so that every currency and amount has a method.
    public private(set) var enabled: [Instrument.Kind] = [.card]

    public init(owner: MerchantMode) { self.owner = owner }

    /// The next version.
    public func applying(_ switches: MethodSwitches) -> MethodConfiguration {
        var next = self
        next.version += 1
        next.enabled =
            [.card]
            + Instrument.Kind.regional.filter {
                switches.on.contains($0) || enabled.contains($0) && !switches.off.contains($0)
            }
        return next
    }
}

/// A change of a configuration. Methods that it does not name stay as they are.
public struct MethodSwitches: Hashable, Sendable {
    public var on: [Instrument.Kind]
    public var off: [Instrument.Kind]

    public init(on: [Instrument.Kind] = [], off: [Instrument.Kind] = []) {
        self.on = on
        self.off = off
    }

    func decide(in context: EditContext) -> MethodConfiguration {
        let stored: MethodConfiguration? = try? context.record()
        let next = (stored ?? MethodConfiguration(owner: context.owner)).applying(self)
        if let stored, stored.enabled == next.enabled { return stored }
        return next
    }
}

/// A merchant's switches, beside the methods that its links serve.
public struct MethodOffer: Hashable, Sendable {
    public var enabled: [Instrument.Kind]
    public var served: [Instrument.Kind]
    /// The party that a mandate names; nil where the link of debits tells none.
    public var creditor: Creditor?

    public init(enabled: [Instrument.Kind] = [.card], served: [Instrument.Kind] = [.card]) {
        self.enabled = enabled
        self.served = served
    }

    /// The methods that are both switched on and served.
    public var available: [Instrument.Kind] { enabled.filter { served.contains($0) } }
}

extension MethodConfiguration: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(owner, version, enabled) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        version = try reader.field()
        enabled = try reader.field()
    }
}

extension MethodSwitches: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(on, off) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        on = try reader.field()
        off = try reader.field()
    }
}

extension MethodOffer: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(enabled, served, creditor) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        enabled = try reader.field()
        served = try reader.field()
        creditor = try reader.field()
    }
}

extension MethodConfiguration: StoredRecord {
    public static var kind: RecordKind { .methodConfiguration }

    public init?(record: MerchantRecord) {
        guard case .methodConfiguration(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(stem: nil, owner: owner, created: Timestamp(milliseconds: 0), version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String {
        "payment methods, which were \(enabled.map { $0.name }.joined(separator: ", "))"
    }
    public var texts: FreeTexts { [:] }
}
