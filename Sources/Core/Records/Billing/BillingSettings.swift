public import Payments
public import Primitives

/// A merchant's terms for all its subscriptions in one mode.
public struct BillingSettings: Hashable, Sendable {
    /// The action after the last failed retry of a subscription's invoice.
    public enum LastResort: String, CaseIterable, Sendable, BinaryCodable {
        case cancel
        case markUnpaid = "mark_unpaid"
        case leavePastDue = "leave_past_due"
    }

    /// The action when a bank takes back the debit that has paid a subscription's invoice.
    public enum AfterReturn: String, CaseIterable, Sendable, BinaryCodable {
        case leaveActive = "leave_active"
        case markPastDue = "mark_past_due"
    }

    public let owner: MerchantMode
    /// Zero for the defaults, which have no row.
    public var version: UInt64 = 0
    /// The days from each failed attempt to the next.
    public var retryDays: [Int] = [3, 5, 7]
    public var lastResort = LastResort.cancel
    /// From version 26 of the cluster on.
    public var afterReturn = AfterReturn.leaveActive
    /// The beginning of invoice numbers; nil for one that follows from the merchant's id.
    public var numberPrefix: String?
    public var footer: String?

    public init(owner: MerchantMode) {
        self.owner = owner
    }

    /// Stripe recommends eight attempts in two weeks.
    public static let retryCountMax = 8
}

/// The last invoice number of a merchant in one mode. Only the shard's state machine writes it.
public struct InvoiceCounter: Hashable, Sendable {
    public let owner: MerchantMode
    public let last: UInt64

    public init(owner: MerchantMode, last: UInt64) {
        self.owner = owner
        self.last = last
    }
}

extension BillingSettings: StoredRecord {
    public static var kind: RecordKind { .billingSettings }

    public init?(record: MerchantRecord) {
        guard case .billingSettings(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(stem: nil, owner: owner, created: Timestamp(milliseconds: 0), version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "billing settings" }
    public var texts: FreeTexts { ["number_prefix": numberPrefix, "footer": footer] }
}

extension InvoiceCounter: StoredRecord {
    public static var kind: RecordKind { .invoiceCounter }

    public init?(record: MerchantRecord) {
        guard case .invoiceCounter(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(stem: nil, owner: owner, created: Timestamp(milliseconds: 0), version: last)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "invoice counter" }
    public var texts: FreeTexts { [:] }
}

// MARK: Binary forms

extension BillingSettings: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeBillingPrefix(afterReturn == .leaveActive ? nil : afterReturn)
        writer.fields(owner, version, retryDays, lastResort)
        writer.fields(numberPrefix, footer)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        afterReturn = try reader.readBillingPrefix(AfterReturn.self) ?? .leaveActive
        owner = try reader.field()
        version = try reader.field()
        retryDays = try reader.field()
        lastResort = try reader.field()
        numberPrefix = try reader.field()
        footer = try reader.field()
    }
}

extension InvoiceCounter: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(owner, last)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        last = try reader.field()
    }
}
