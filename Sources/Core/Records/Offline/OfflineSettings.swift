public import Payments
public import Primitives

/// The record of a merchant's offline terms, in one mode.
public struct OfflineSettings: Hashable, Sendable {
    public let owner: MerchantMode
    /// 0 for the one that every merchant begins with, which has no row.
    public fileprivate(set) var version: UInt64 = 0
    public fileprivate(set) var terms = OfflineTerms()

    public init(owner: MerchantMode) { self.owner = owner }
}

/// A change of the terms. The parts that it does not name stay as they are.
public struct OfflineChange: Hashable, Sendable {
    public var isEnabled: Bool?
    public var defersPayments: Bool?
    public var ageSecondsMax: Int64?
    /// One whose largest amount is 0 removes its currency.
    public var limits: [OfflineTerms.Limit] = []

    public init() {}

    func decide(in context: EditContext) -> OfflineSettings {
        let stored: OfflineSettings = (try? context.record()) ?? .init(owner: context.owner)
        var next = stored
        if let isEnabled { next.terms.isEnabled = isEnabled }
        if let defersPayments { next.terms.defersPayments = defersPayments }
        if let ageSecondsMax, OfflineTerms.ageSecondsRange.contains(ageSecondsMax) {
            next.terms.ageSecondsMax = ageSecondsMax
        }
        for limit in limits {
            next.terms.limits.removeAll { $0.currency == limit.currency }
            if limit.amountMax > 0 { next.terms.limits.append(limit) }
        }
        next.terms.limits.sort { $0.currency < $1.currency }
        if next != stored { next.version += 1 }
        return next
    }
}

/// A merchant's terms, beside its deferred payments without an outcome.
public struct OfflineStanding: Hashable, Sendable {
    public var terms: OfflineTerms
    public var count: Int64 = 0
    /// Sorted by currency.
    public var sums: [Money] = []

    public init(_ terms: OfflineTerms) { self.terms = terms }
}

extension OfflineSettings: StoredRecord {
    public static var kind: RecordKind { .offlineSettings }

    public init?(record: MerchantRecord) {
        guard case .offlineSettings(let found) = record else { return nil }
        self = found
    }

    /// A restore must not bring back a consent to bear losses.
    public var header: RecordHeader {
        RecordHeader(
            stem: nil, owner: owner, created: Timestamp(milliseconds: 0), version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "offline settings" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) { writer.fields(owner, version, terms) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        version = try reader.field()
        terms = try reader.field()
    }
}

extension OfflineChange: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(isEnabled, defersPayments, ageSecondsMax, limits)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        isEnabled = try reader.field()
        defersPayments = try reader.field()
        ageSecondsMax = try reader.field()
        limits = try reader.field()
    }
}

extension OfflineStanding: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(terms, count, sums) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        terms = try reader.field()
        count = try reader.field()
        sums = try reader.field()
    }
}
