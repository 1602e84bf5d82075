public import Payments
public import Primitives

// No counterpart has a record of a cancellation, so only the merchant can bring a lost one back.
//
//   an automatic attempt for a subscription from before the opening               effect
//   ----------------------------------------------------------------------------  ------
//   was canceled during the wait, and a lost cancellation would have spared this  hold
//   before the merchant's confirmation, the operator's lift and the third day     wait
//   otherwise, or on a test clock                                                 send
//
// The rule for lost charges comes first. A notice can only keep back what that would send.

public enum RestoreNoticeKind: ObjectKind {
    public static var prefix: String { "rstn_" }
}

public typealias RestoreNoticeID = ObjectID<RestoreNoticeKind>

/// Tells a merchant the period whose changes a restore may have lost. Its times are by the clock
/// of its mode.
public struct RestoreNotice: Hashable, Sendable {
    /// The strongest effect of a merchant's notices counts.
    public enum Effect: Comparable, Sendable { case send, wait, hold }

    public let id: RestoreNoticeID
    public let owner: MerchantMode
    /// The restored moment. The replay of the later archive leaves out the catalog and settings.
    public let restored: Timestamp
    /// The end of the archive.
    public let from: Timestamp
    /// The opening of the copy.
    public let until: Timestamp
    public var version: UInt64 = 1
    /// The end of the renewals' wait; nil for a merchant without subscriptions.
    public private(set) var resumes: Timestamp?
    public private(set) var confirmed: Timestamp?

    /// Covers a weekend, and is as long as the notice's webhook is retried.
    public static let waitMilliseconds: Int64 = 3 * 86_400_000
    /// A cancellation in a period's first hour still stops its invoice.
    private static let draftMilliseconds: Int64 = 3_600_000

    public init(
        id: RestoreNoticeID, owner: MerchantMode, from: Timestamp, until: Timestamp,
        restored: Timestamp? = nil, hasSubscriptions: Bool
    ) {
        (self.id, self.owner, self.from, self.until) = (id, owner, min(from, until), until)
        self.restored = min(restored ?? from, from, until)
        resumes = hasSubscriptions ? until.advanced(byMilliseconds: Self.waitMilliseconds) : nil
    }

    /// Nil once renewals go on.
    public func wait(at now: Timestamp) -> RenewalWait? {
        guard let resumes, confirmed == nil, now < resumes else { return nil }
        return RenewalWait(owner: owner, until: resumes)
    }

    /// The next version, in which renewals go on.
    public func lifted(at now: Timestamp) -> RestoreNotice {
        var next = self
        (next.resumes, next.version) = (resumes.map { min($0, now) }, version + 1)
        return next
    }

    /// A second confirmation changes nothing.
    public func confirming(at now: Timestamp) -> RestoreNotice {
        guard confirmed == nil else { return self }
        var next = lifted(at: now)
        next.confirmed = now
        return next
    }

    public func effect(on invoice: Invoice, of subscription: Subscription, at now: Timestamp)
        -> Effect
    {
        guard let resumes, subscription.created < until, subscription.testClock == nil else {
            return .send
        }
        // A renewal's `period` is the one that has ended. Billing counts in whole seconds.
        let start = invoice.period.end
        // Such a renewal may await the acquirers' records beyond a lift or the third day.
        let hasOutlasted = !invoice.isAttempted && start <= resumes
        if let canceled = subscription.canceledInPeriod, invoice.reason == .cycle,
            until.seconds <= canceled.seconds, start <= canceled,
            canceled <= resumes || hasOutlasted && canceled <= confirmed ?? canceled,
            from < start.advanced(byMilliseconds: Self.draftMilliseconds),
            invoice.lines.contains(where: { $0.item == nil })
        {
            return .hold
        }
        return wait(at: now) == nil ? .send : .wait
    }
}

extension BillingRefusal {
    public static var restoreUnconfirmed: BillingRefusal {
        BillingRefusal(
            .invalid,
            "This includes a balance or an invoice item that may have been paid or used before "
                + "the gateway was restored. If it was, correct the customer's balance, and void "
                + "this invoice if it is open. Then confirm the notice in /v1/restore_notices, and "
                + "try again.",
            code: "restore_unconfirmed")
    }
}

extension Subscription {
    /// The time of a request that leaves it no further period.
    public var canceledInPeriod: Timestamp? {
        guard let planned = cancellation else { return status.ended }
        return planned.isAtPeriodEnd || planned.at <= period.end ? planned.requested : nil
    }
}

/// A merchant whose renewals wait for its confirmation of a restore.
public struct RenewalWait: Hashable, Sendable {
    public let owner: MerchantMode
    /// By the clock of the mode.
    public let until: Timestamp
}

extension RestoreNotice: StoredRecord {
    public static var kind: RecordKind { .restoreNotice }

    public init?(record: MerchantRecord) {
        guard case .restoreNotice(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(stem: id.stem, owner: owner, created: until, version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { Aging(followsTestClock: true) }
    public var label: String { "restore notice \(id)" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, owner, from, until)
        writer.fields(restored, version, resumes, confirmed)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        owner = try reader.field()
        from = try reader.field()
        until = try reader.field()
        restored = try reader.field()
        version = try reader.field()
        resumes = try reader.field()
        confirmed = try reader.field()
    }
}

extension RenewalWait: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(owner, until) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        until = try reader.field()
    }
}
