import Clearing
import Cluster
import Connectors
import Environment
import Gateway
import Links
import Payments
import Primitives
import StateStore

/// Opens the breaks of payments' overdue waits, once a day in each mode. It reads indexes, and only
/// the payments that they name:
///
///     open payments ──────────────────────────────▶ captures, refunds, closes, surpluses
///     places of disputes, and of hosts' refunds ──▶ undecided disputes, pending refunds
///     pending balance transactions ───────────────▶ money that no file or batch has
///
/// A break is stored under its payment's lane, and resolved in the entry that ends its wait.
actor DeadlineWatch: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let shard: ShardGateway
    private var replica: Replica<GatewayMachine> { shard.replica }

    /// The test clock jumps, so a look at unsettled money waits until the books have caught up.
    private struct Delay {
        let now: Timestamp
        let end: MonotonicInstant
        /// The links whose readers may still find a batch, and the account that each saw last.
        var links: Set<String>
        var seen: [String: ClearingCursor] = [:]
    }

    /// By mode, the times of the last looks at payments, and at unsettled money.
    private var lookedAt: [Bool: Timestamp] = [:]
    private var sweptAt: [Bool: Timestamp] = [:]
    private var delay: Delay?
    /// By link.
    private var inquiries: [String: UnpaidInquiry] = [:]
    /// The modes whose last look at unsettled money has got an answer since.
    private var answered: Set<Bool> = []

    /// The longest delay, for a link without a reader.
    private static let patience = Duration.seconds(20)
    /// A link without batches has a whole backlog overdue, and each chore reads the open breaks.
    private static let unsettledCountMax = ClearingBreak.listedCountMax

    init(_ shard: ShardGateway) {
        self.shard = shard
        loop = shard.loop
    }

    var isDelayed: Bool {
        delay != nil || !answered.isEmpty || inquiries.values.contains(where: \.isOpen)
    }

    /// Older clusters report only what their releases did.
    private var watchesAll: Bool { shard.host.clusterVersion.supports(.breakActions) }
    private var links: [LinkOptions] { shard.routing.directory.allLinks }

    /// A reader that sees the same account twice has found no further batch.
    func readerSaw(_ account: BookAccount) {
        let link = account.cursor.source
        guard delay?.links.contains(link) == true,
            delay?.seen.updateValue(account.cursor, forKey: link) == account.cursor
        else { return }
        delay?.links.remove(link)
        shard.services.wake()
    }

    /// Takes a reader's answer, if it gives one. True while one is needed.
    func take(_ balances: [UnpaidBalance]?, of link: String) -> Bool {
        guard inquiries[link]?.isOpen == true else { return false }
        guard let balances else { return true }
        inquiries[link]?.take(balances)
        let isLive = links.contains { $0.name == link && $0.isLive }
        // A later leader cannot ask for a balance that has become positive meanwhile.
        let day = CivilDay(shard.clock.now(isLive: isLive))
        let rows = balances.map { balance -> MoneyRow in
            let label = "\(day.number) \(balance.since.milliseconds)"
            return .inbox(.mark(source: link, key: "unpaid:\(balance.currency)", label: label))
        }
        if !rows.isEmpty {
            loop.spawn { [shard] in _ = await shard.proposeCertainly([.stored(rows)]) }
        }
        answered.insert(isLive)
        shard.services.wake()
        return false
    }

    /// Only the chores call it, so one call runs at a time.
    func look(_ treasury: Treasury) async {
        for link in links where inquiries[link.name]?.hasExpired(at: loop.now) == true {
            _ = take([], of: link.name)
        }
        for isLive in [false, true] where links.contains(where: { $0.isLive == isLive }) {
            let now = shard.clock.now(isLive: isLive)
            if lookedAt[isLive].map(CivilDay.init) != CivilDay(now) {
                await lookAtPayments(isLive: isLive, at: now, treasury)
                lookedAt[isLive] = now
            }
            if answered.remove(isLive) != nil, let time = sweptAt[isLive] {
                await sweep(isLive: isLive, at: time, treasury)
            }
            while let time = dueSweep(isLive: isLive, at: now) {
                await sweep(isLive: isLive, at: time, treasury)
                sweptAt[isLive] = time
            }
        }
        guard watchesAll else { return }
        for link in links { await reviewSilence(of: link, isOverdue: false, treasury) }
    }

    // MARK: Payments

    private func lookAtPayments(isLive: Bool, at now: Timestamp, _ treasury: Treasury) async {
        var last: String?
        repeat {
            let page = await replica.openPage(.payment, after: last)
            var ids: [PaymentID] = []
            for case .payment(let recorded) in page.aggregates { ids.append(recorded.payment.id) }
            await report(ids, isUnsettled: false, isLive: isLive, at: now, treasury)
            last = page.next
        } while last != nil && !shard.hasEnded
        guard watchesAll else { return }
        await look(at: .disputePlace, isLive: isLive, at: now, treasury)
        // A payment is not open for a refund that an ISO 8583 host has left pending.
        if links.contains(where: { $0.isLive == isLive && $0.web == nil }) {
            await look(at: .refundPlace, isLive: isLive, at: now, treasury)
        }
        await resolveEnded(treasury)
    }

    /// Reads the payments of the disputes or refunds that are old enough. A stored time, before
    /// which all have ended or have their breaks, keeps history out, also after a long outage.
    private func look(at kind: AggregateKind, isLive: Bool, at now: Timestamp, _ treasury: Treasury)
        async
    {
        let isDispute = kind == .disputePlace
        let key = "\(isDispute ? "disputes" : "refunds"):\(isLive ? "live" : "test")"
        var stored: Int64 = 0
        if case .mark(_, _, let text)? = await replica.inboxRow(InboxRow.id(key, of: "/watched")) {
            stored = Int64(text) ?? 0
        }
        let dayCount = isDispute ? Wait.disputeDayCount : Wait.silentDayCount
        let (first, last) = (stored, now.milliseconds - dayCount * CivilDay.milliseconds)
        var pages = await PlacePages(kind, isLive: isLive, from: first, through: last, in: shard)
        var (seenEnd, oldestOpen) = (first, Int64.max)
        while !shard.hasEnded, let places = await pages.next() {
            await report(
                places.map(\.payment), isUnsettled: false, isLive: isLive, at: now, treasury)
            for place in places {
                guard let payment = await replica.payment(place.payment), payment.isLive == isLive
                else { continue }
                seenEnd = max(seenEnd, place.created.milliseconds + 1)
                let id = "\(payment.id):\(isDispute ? "undecided" : "unconfirmed")-\(place.number)"
                let isOpen =
                    isDispute
                    ? payment.disputes[place.number].status.isOpen
                    : payment.refunds[place.number].state.isUnderWay
                guard isOpen, await replica.clearingBreak(id) == nil else { continue }
                oldestOpen = min(oldestOpen, place.created.milliseconds)
            }
        }
        let next = min(seenEnd, oldestOpen)
        guard next > first, !shard.hasEnded else { return }
        await treasury.store([.inbox(.mark(source: "/watched", key: key, label: "\(next)"))])
    }

    /// Resolves the breaks whose waits have ended in another entry, as under an older release.
    private func resolveEnded(_ treasury: Treasury) async {
        for found in await shard.openBreaks() where PaymentWait.owns(found) {
            guard let id = PaymentID(found.subject), let payment = await replica.payment(id),
                !payment.waits.contains(where: { $0.breakID == found.id })
            else { continue }
            await treasury.inLane { @Sendable treasury in
                let rows = await treasury.replica.lateRows(of: [found.id], "its result has come")
                if !rows.isEmpty { await treasury.store(rows) }
            }
        }
    }

    /// Stores the missing breaks of payments: those of their unsettled money, or all others.
    private func report(
        _ ids: [PaymentID], isUnsettled: Bool, isLive: Bool, at now: Timestamp, _ treasury: Treasury
    ) async {
        func missing(of payment: Payment?) async -> [MoneyRow] {
            guard let payment, payment.isLive == isLive else { return [] }
            var rows: [MoneyRow] = []
            for wait in payment.waits where (wait.wait == .settlement) == isUnsettled {
                let days = dayCount(at: wait.link)
                guard wait.isOverdue(at: now, dayCount: days), isWatched(wait) else { continue }
                let version = shard.host.clusterVersion
                let found =
                    isUnsettled && isUnpaid(payment, madeAt: wait.since, at: wait.link, now)
                    ? wait.unpaidBreak(of: payment, at: now, in: version)
                    : wait.overdueBreak(of: payment, dayCount: days, at: now, in: version)
                guard let found, await replica.clearingBreak(found.id) == nil else { continue }
                rows.append(.break(found))
            }
            return rows
        }
        var (seen, due) = (Set<PaymentID>(), [PaymentID]())
        for id in ids where seen.insert(id).inserted {
            if await !missing(of: replica.payment(id)).isEmpty { due.append(id) }
        }
        for first in stride(from: 0, to: due.count, by: ClearingBatch.entryCountMax) {
            await treasury.enterLane()
            var (held, rows) = ([TransactionActor](), [MoneyRow]())
            for id in due[first...].prefix(ClearingBatch.entryCountMax) where !shard.hasEnded {
                let actor = await shard.transaction(id)
                await actor.hold()
                held.append(actor)
                rows += await missing(of: replica.payment(id))
            }
            // A payment may have a break for each of its captures, refunds and disputes.
            _ = await shard.proposeInParts(rows.map { .stored([$0]) })
            for actor in held { await actor.release() }
            treasury.leaveLane()
        }
    }

    private func isWatched(_ wait: PaymentWait) -> Bool {
        guard !watchesAll else { return true }
        let source = source(wait.link)
        if wait.wait == .settlement { return source?.mapping != nil }
        return wait.wait != .close && wait.wait != .dispute
            && (hasBooks(wait.link) || source?.collectsDebits == true)
    }

    // MARK: Unsettled money

    private func source(_ link: String) -> ClearingSource? {
        shard.options.sources.first { $0.name == link }
    }

    private func hasBooks(_ link: String) -> Bool {
        shard.routing.directory.linksWithBooks.contains { $0.name == link }
    }

    private func needsPositiveBalance(_ link: String) -> Bool {
        hasBooks(link) && shard.host.clusterVersion.supports(.merchantControls)
            && (shard.routing.directory.connector(of: link) as? any ProcessorBooks)?
                .needsPositiveBalance == true
    }

    private func isUnpaid(
        _ payment: Payment, madeAt time: Timestamp, at link: String, _ now: Timestamp
    ) -> Bool {
        let currency = payment.terms.amount.currency.code
        return inquiries[link]?.covers(currency, madeAt: time, on: CivilDay(now)) == true
    }

    private func dayCount(at link: String) -> Int {
        links.first { $0.name == link }?.overdueDayCount ?? source(link)?.mapping?.overdueDayCount
            ?? Wait.usualOverdueDayCount
    }

    /// The time by which unsettled money has to be judged now; nil while nothing is due.
    private func dueSweep(isLive: Bool, at now: Timestamp) -> Timestamp? {
        let isDue = sweptAt[isLive].map(CivilDay.init) != CivilDay(now)
        guard !isLive else { return isDue ? now : nil }
        if delay == nil, isDue {
            let read = shard.routing.directory.linksWithBooks.filter {
                !$0.isLive && $0.payee == .gateway
            }
            delay = Delay(now: now, end: loop.now + Self.patience, links: Set(read.map(\.name)))
        }
        guard let ended = delay, ended.links.isEmpty || ended.end <= loop.now else { return nil }
        delay = nil
        return ended.now
    }

    private func sweep(isLive: Bool, at now: Timestamp, _ treasury: Treasury) async {
        guard watchesAll || shard.options.sources.contains(where: { $0.mapping != nil }) else {
            return
        }
        /// Replays the answers that earlier leaders have stored.
        func storedInquiry(of link: String) async -> UnpaidInquiry {
            var answers: [Int64: [UnpaidBalance]] = [:]
            for currency in Currency.all {
                let id = InboxRow.id("unpaid:\(currency.code)", of: link)
                guard case .mark(_, _, let label)? = await replica.inboxRow(id) else { continue }
                let numbers = label.split(separator: " ").compactMap { Int64($0) }
                guard numbers.count == 2 else { continue }
                let since = Timestamp(milliseconds: numbers[1])
                answers[numbers[0], default: []].append(
                    UnpaidBalance(currency: currency.code, since: since))
            }
            var inquiry = UnpaidInquiry()
            for (day, balances) in answers.sorted(by: { $0.key < $1.key }) {
                _ = inquiry.isReady(on: .epoch.advanced(by: day), isLive: isLive, at: loop.now)
                inquiry.take(balances)
            }
            return inquiry
        }
        var (last, late) = (String?.none, Set<String>())
        var counts: [String: Int] = [:]
        for found in await shard.openBreaks() where found.id.hasPrefix("txn_") {
            counts[found.source, default: 0] += 1
        }
        repeat {
            let page = await replica.openPage(.transaction, after: last)
            var ids: [PaymentID] = []
            for case .money(.transaction(let line)) in page.aggregates {
                guard let name = line.awaitedLink,
                    CivilDay(line.created).advanced(by: Int64(dayCount(at: name))) < CivilDay(now),
                    case let link = links.first(where: { $0.name == name }),
                    link?.isLive ?? isLive == isLive
                else { continue }
                var isExplained = false
                if needsPositiveBalance(name) {
                    if inquiries[name] == nil { inquiries[name] = await storedInquiry(of: name) }
                    guard
                        inquiries[name, default: UnpaidInquiry()].isReady(
                            on: CivilDay(now), isLive: isLive, at: loop.now)
                    else { continue }
                    if inquiries[name]?.hasBalances == true,
                        let payment = await replica.payment(PaymentID(stem: line.id.stem)),
                        isUnpaid(payment, madeAt: line.created, at: name, now)
                    {
                        guard payment.awaitedByMerchant > 0 else { continue }
                        isExplained = true
                    }
                }
                if !isExplained { late.insert(name) }
                // One break is enough for a link that has no way to settle anything.
                guard link == nil || source(name) != nil || hasBooks(name),
                    counts[name, default: 0] < Self.unsettledCountMax,
                    await replica.clearingBreak("\(line.id)") == nil
                else { continue }
                counts[name, default: 0] += 1
                ids.append(PaymentID(stem: line.id.stem))
            }
            await report(ids, isUnsettled: true, isLive: isLive, at: now, treasury)
            last = page.next
        } while last != nil && !shard.hasEnded
        for link in links where late.contains(link.name) && watchesAll {
            await reviewSilence(of: link, isOverdue: true, treasury)
        }
    }

    /// Opens the break of a link whose money is overdue while no batch comes, and resolves it with
    /// the next batch. Files that are missing from a folder have their own breaks.
    private func reviewSilence(of link: LinkOptions, isOverdue: Bool, _ treasury: Treasury) async {
        let id = "\(link.name):batches"
        let old = await replica.clearingBreak(id)
        guard isOverdue || old != nil && old?.resolution == nil else { return }
        let now = shard.clock.now(isLive: link.isLive)
        var detail = source(link.name) == nil ? "it has no folder, so nothing settles it" : nil
        var isSilent = true
        if hasBooks(link.name) {
            let account = await Bookkeeper(treasury: treasury).account(
                BookSource(link: link.name, merchant: nil))
            let day = account.cursor.progress?.file.header.day
            isSilent =
                account.cursor.obstacle == nil
                && day.map { $0.advanced(by: Int64(dayCount(at: link.name))) < CivilDay(now) }
                    ?? true
            detail =
                "no batch has come\(day.map { " since \($0)" } ?? ""): switch on the processor's "
                + "report or payouts, and run sunny links check \(link.name)"
        }
        let found = detail.map {
            ClearingBreak(
                id: id, kind: .file, source: link.name, subject: "batches",
                detail: "money is overdue, and \($0)", since: now)
        }
        // The text names the last batch, so an operator's resolution lasts until the next one.
        guard old?.detail != found?.detail else { return }
        let opened = isOverdue && isSilent ? found : nil
        await treasury.inLane { @Sendable treasury in
            var rows = await treasury.replica.resolution(of: id, "they have come")
            if let opened { rows = [.break(opened)] }
            if !rows.isEmpty { await treasury.store(rows) }
        }
    }
}

extension Refund.State {
    fileprivate var isUnderWay: Bool {
        switch self {
        case .requested, .pending: true
        case .succeeded, .failed, .canceled: false
        }
    }
}
