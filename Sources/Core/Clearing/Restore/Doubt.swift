public import Connectors
public import Payments
public import Primitives

/// A restored shard's doubt about one link, account at a processor, or bank: the original may have
/// moved money there that the archive lacks.
///
///     open ─▶ closed by a journal, by the counterpart's records, or by an operator
public struct Doubt: Hashable, Sendable {
    public enum Kind: String, Hashable, Sendable, BinaryCodable {
        /// Sends numbered files in Sunny's format, whose headers state their cut-over.
        case numberedFiles = "numbered_files"
        /// Sends files of its own format, which state only a day.
        case foreignFiles = "foreign_files"
        /// A bank that takes payouts or debits in ISO 20022, and books them days later.
        case statements
        /// An account whose list or reports are fetched.
        case books
        /// A link without a folder.
        case silent
    }

    public enum Closer: String, Hashable, Sendable, BinaryCodable {
        /// A journal, list or folder that was read before the opening.
        case adoption
        case records
        /// Records that also have the money which another acquirer settles. From version 26 on.
        case dailyReports = "daily_reports"
        case `operator`
    }

    /// The name of a link or a bank, or `BookSource.description`.
    public let source: String
    public let kind: Kind
    public let isBank: Bool
    public let isLive: Bool
    /// The stamp of the last entry that was replayed whole. Real time, as is `until`.
    public private(set) var from: Timestamp
    /// The opening, as the end of the original is not known exactly.
    public let until: Timestamp
    /// `until` by the clock of the mode, which payments and the days of files follow.
    public let end: Timestamp
    /// The earliest `end` of the restores that this doubt adds up.
    public private(set) var firstEnd: Timestamp
    /// The same with the closed ones, whose records may still come.
    public private(set) var oldestEnd: Timestamp
    /// Whether the original archived each attempt, capture and refund before it sent it. Only
    /// their outcomes are in doubt then.
    public private(set) var hasAllAttempts: Bool
    /// Nil while it is open.
    public var closer: Closer?
    /// By the clock of the mode. Nil also if it closed at the opening, or before version 26.
    public var closedAt: Timestamp?

    /// A request's time in an acquirer's queues, and the difference of clocks.
    public static let marginMilliseconds: Int64 = 600_000

    /// - Parameter lead: of the test clock; 0 in live mode.
    public init(
        about source: String, _ kind: Kind, isBank: Bool = false, isLive: Bool,
        from: Timestamp, until: Timestamp, lead: Int64 = 0, hasAllAttempts: Bool = false
    ) {
        (self.source, self.kind, self.isBank, self.isLive) = (source, kind, isBank, isLive)
        (self.from, self.until, self.hasAllAttempts) = (min(from, until), until, hasAllAttempts)
        end = until.advanced(byMilliseconds: lead)
        (firstEnd, oldestEnd) = (end, end)
    }

    public var isOpen: Bool { closer == nil }

    public func mayLackAttempts(isLive mode: Bool) -> Bool {
        isOpen && !isBank && !hasAllAttempts && isLive == mode
    }

    /// The merchant of an account that is not the gateway's.
    public var merchant: MerchantID? { BookSource(source)?.merchant }

    /// Adds the window of an earlier restore, unless that is closed.
    public func including(_ earlier: Doubt?) -> Doubt {
        var sum = self
        sum.oldestEnd = min(oldestEnd, earlier?.oldestEnd ?? oldestEnd)
        guard let earlier, earlier.isOpen else { return sum }
        (sum.from, sum.firstEnd) = (min(from, earlier.from), min(firstEnd, earlier.firstEnd))
        sum.hasAllAttempts = hasAllAttempts && earlier.hasAllAttempts
        return sum
    }

    /// The test clock may have advanced between the restores that it adds up.
    public var firstDay: CivilDay {
        let length = until.milliseconds - from.milliseconds
        return CivilDay(max(from, firstEnd.advanced(byMilliseconds: -length)))
    }

    /// The day of the file or batch that closes it at the latest.
    public var lastDay: CivilDay {
        let day = CivilDay(end.advanced(byMilliseconds: Self.marginMilliseconds))
        return switch kind {
        case .numberedFiles, .silent: day
        // The business day of an evening may be the next one.
        case .foreignFiles: day.advanced(by: 1)
        case .statements: day.advanced(by: Wait.silentDayCount)
        // Adyen's pass-through payout spreads a day's sales over the next six, in its time zone.
        case .books: day.advanced(by: 7)
        }
    }

    /// The days that it touches in any time zone, by the real clock or that of the mode.
    public var localDays: ClosedRange<CivilDay> {
        let first = from.advanced(byMilliseconds: -Self.marginMilliseconds - 12 * 3_600_000)
        let last = max(from, end).advanced(byMilliseconds: Self.marginMilliseconds + 14 * 3_600_000)
        return CivilDay(first)...CivilDay(last)
    }

    /// Whether the files that a shard has read pass the window's end.
    public func isCovered(by cursor: ClearingCursor) -> Bool {
        guard let closing = cursor.closing, let cutOver = closing.cutOver else { return false }
        return closing.day >= lastDay && cutOver.seconds >= until.seconds
            && cursor.next.place == 0
    }

    /// Whether no day of the window lacks its file. Files without numbers may come in any order.
    ///
    /// - Parameter days: those whose closing files were read whole, also before the window.
    public func hasAllFiles(of days: Set<CivilDay>) -> Bool {
        guard let oldest = days.min() else { return false }
        // The business day of an early hour may be the one before.
        let start = oldest < firstDay ? firstDay.advanced(by: -1) : firstDay
        return sequence(first: start) { $0.advanced(by: 1) }.prefix { $0 <= lastDay }
            .allSatisfy { day in
                let isWeekend = day.advanced(by: 1).isMonday || day.advanced(by: 2).isMonday
                let weekBefore = day.advanced(by: -7)
                return days.contains(day)
                    || isWeekend && oldest < weekBefore && !days.contains(weekBefore)
            }
    }

    /// Whether a processor's batch passes it. It settles with a delay of days, so its own day
    /// proves little. A capture from after the opening does, unless the batch shows that others
    /// take longer, as where each payment method has its own delay.
    public func isCovered(by batch: ProcessorBatch) -> Bool {
        let times = batch.lines.filter { $0.kind == .capture }.compactMap { $0.at?.seconds }
        return batch.day >= lastDay
            || times.contains { $0 > end.seconds } && times.allSatisfy { $0 > end.seconds - 86_400 }
    }
}

/// All doubts of a shard, open and closed. It is empty unless the shard was restored.
public struct WindowOfDoubt: Hashable, Sendable {
    private var doubts: [String: Doubt] = [:]
    public private(set) var openCount = 0

    public init(_ doubts: [Doubt] = []) { for doubt in doubts { note(doubt) } }

    public mutating func note(_ doubt: Doubt) {
        let old = doubts.updateValue(doubt, forKey: doubt.source)
        openCount += (doubt.isOpen ? 1 : 0) - (old?.isOpen == true ? 1 : 0)
    }

    public subscript(source: String) -> Doubt? { doubts[source] }

    /// The doubt of a mode's last restore.
    public func newest(isLive: Bool) -> Doubt? {
        doubts.values.filter { $0.isLive == isLive }
            .max {
                ($0.end, $1.firstEnd, $1.oldestEnd, $0.source)
                    < ($1.end, $0.firstEnd, $0.oldestEnd, $1.source)
            }
    }

    /// Sorted by source.
    public var all: [Doubt] { doubts.values.sorted { $0.source < $1.source } }
    public var open: [Doubt] { openCount == 0 ? [] : all.filter(\.isOpen) }

    /// Whether balances of this mode may lack a refund or a payout.
    public func holdsPayouts(isLive: Bool) -> Bool {
        openCount > 0
            && doubts.values.contains {
                $0.isOpen && !$0.hasAllAttempts && $0.isLive == isLive && $0.merchant == nil
            }
    }

    /// Whether the original may have sent a payout that is pending here. A cancel would then give
    /// the merchant its amount a second time.
    public func mayHaveSent(_ payout: Payout) -> Bool {
        guard payout.state == .pending, let doubt = doubts[payout.terms.bank] else { return false }
        return doubt.isOpen && payout.terms.created < doubt.end
    }

    /// Whether the original may have sent an attempt of this merchant that the archive lacks.
    public func mayLackAttempts(of owner: MerchantMode) -> Bool {
        openCount > 0
            && doubts.values.contains {
                $0.mayLackAttempts(isLive: owner.isLive)
                    && $0.merchant ?? owner.merchant == owner.merchant
            }
    }

    /// Whether the original may have sent an effect that is open here, also one behind another:
    /// the archive may lack the answers that let its outbox go on.
    public func mayHaveSent(_ effect: Effect, of payment: Payment) -> Bool {
        guard effect.state == .open, let doubt = doubt(about: effect, of: payment) else {
            return false
        }
        return effect.trace.transmittedAt < doubt.end
    }

    /// Whether a refund must not be canceled until the records tell if the original has paid it.
    public func awaitsRecords(ofRefund number: Int, of payment: Payment) -> Bool {
        payment.effects.contains {
            $0.kind == .refund(number: number) && mayHaveSent($0, of: payment)
                && doubt(about: $0, of: payment)?.isOpen == true
        }
    }

    /// Whether an order has waited for batches or an operator, and follows the original's capture.
    public func recordsHaveReleased(_ effect: Effect, of payment: Payment) -> Bool {
        guard !doubts.isEmpty, let doubt = doubt(about: effect, of: payment),
            doubt.closer == .records || doubt.closer == .operator, !doubt.hasAllAttempts,
            let closedAt = doubt.closedAt,
            let capture = payment.captureEffect, capture.trace.transmittedAt < doubt.end
        else { return false }
        return doubt.firstEnd <= effect.trace.transmittedAt && effect.trace.transmittedAt < closedAt
    }

    private func doubt(about effect: Effect, of payment: Payment) -> Doubt? {
        let merchant = payment.isPaidToMerchant ? payment.merchant : nil
        return doubts["\(BookSource(link: effect.trace.link, merchant: merchant))"]
    }

    /// The earliest time at which a processor can have seen an effect's idempotency key. A window
    /// may hold an effect for longer than a key lives.
    public func earliestSending(of effect: Effect, of payment: Payment) -> Timestamp {
        let ordered = effect.trace.transmittedAt
        guard var doubt = doubt(about: effect, of: payment), ordered >= doubt.end,
            doubt.isOpen || doubt.closedAt != nil
        else { return ordered }
        doubt.closer = nil
        guard WindowOfDoubt([doubt]).holds(effect, of: payment, at: ordered) else { return ordered }
        var releases = [doubt.closedAt]
        if case .capture = effect.kind { releases.append(payment.attempts.last?.lastDayOfHold) }
        return max(ordered, releases.compactMap(\.self).min() ?? ordered)
    }

    /// The input that orders the refunds of owed surpluses; nil while they wait. A bank would pay a
    /// refund that the original has made again. Of two credits, the original may have returned the
    /// other one: the surplus then counts as refused, so that an operator decides.
    public func order(ofSurplusesOf payment: Payment) -> PaymentInput? {
        let order = PaymentCommand.payer(.orderRefunds)
        var input = PaymentInput(order)
        for surplus in payment.surpluses where surplus.state == .owed {
            let attempt = payment.attempts[surplus.attempt]
            let merchant = attempt.arrangement?.payee == .merchant ? payment.merchant : nil
            let source = BookSource(link: attempt.trace.link, merchant: merchant)
            guard let doubt = doubts["\(source)"], attempt.created < doubt.end else { continue }
            if doubt.isOpen, doubt.kind == .statements || surplus.reason == .second { return nil }
            guard surplus == payment.crossedCredit, surplus.refunds.isEmpty else { continue }
            let refusal = surplus.command(.refused(refund: 0, code: "crossed"))
            input = PaymentInput(first: order, then: refusal)
        }
        return input
    }

    /// Whether an open effect must not be sent yet. Those from before the opening go: the
    /// counterpart recognizes their traces.
    ///
    /// - Parameter now: by the clock of the payment's mode.
    public func holds(_ effect: Effect, of payment: Payment, at now: Timestamp) -> Bool {
        guard openCount > 0, let attempt = payment.attempts.last,
            let doubt = doubt(about: effect, of: payment),
            doubt.isOpen, attempt.created < doubt.end, effect.trace.transmittedAt >= doubt.firstEnd
        else { return false }
        switch effect.kind {
        case .refund: return !doubt.hasAllAttempts
        case .capture:
            guard attempt.capture != .automatic, !doubt.hasAllAttempts else { return false }
            // A processor never pays more than the hold, and nothing once that has ended.
            return attempt.arrangement == nil || now < attempt.lastDayOfHold ?? now
        case .reversal(let request):
            // At a host it could undo a lost capture, and an expired hold needs no haste.
            if let hold = attempt.hold, hold.expires <= effect.trace.transmittedAt {
                return attempt.arrangement == nil && !doubt.hasAllAttempts
            }
            // The original may have told the shop an approval.
            return request == .authorization(attempt: attempt.number)
                && attempt.state == .reversing(.connectionLost)
        case .partialReversal:
            // The same for the rest of an expired hold.
            guard let hold = attempt.hold, !doubt.hasAllAttempts else { return false }
            return hold.expires <= effect.trace.transmittedAt
        }
    }
}

extension Attempt {
    public var lastDayOfHold: Timestamp? {
        hold?.expires.advanced(byMilliseconds: -CivilDay.milliseconds)
    }
}

extension Doubt: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(source, kind, isBank, isLive)
        writer.fields(from, until, end, firstEnd)
        if oldestEnd != firstEnd { writer.fields(2, oldestEnd) }
        if let closedAt { writer.fields(3, closedAt) }
        writer.fields(hasAllAttempts, closer)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        source = try reader.field()
        kind = try reader.field()
        isBank = try reader.field()
        isLive = try reader.field()
        from = try reader.field()
        until = try reader.field()
        end = try reader.field()
        firstEnd = try reader.field()
        oldestEnd = firstEnd
        var tag = try reader.readByte()
        if tag == 2 { (oldestEnd, tag) = (try reader.field(), try reader.readByte()) }
        if tag == 3 { (closedAt, tag) = (try reader.field() as Timestamp, try reader.readByte()) }
        guard tag <= 1 else { throw .invalid(what: "doubt", offset: reader.offset - 1) }
        hasAllAttempts = tag == 1
        closer = try reader.field()
    }
}
