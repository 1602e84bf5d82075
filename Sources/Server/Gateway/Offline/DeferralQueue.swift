import Clearing
import Cluster
import Environment
import Links
import Payments
import Primitives
import Records

// The deferred payments of one term, which a new leader finds among the open ones.
//
//   admit ─▶ reserved ─▶ committed ─▶ waiting ─▶ a link is usable ─▶ sending ─▶ outcome
//                                        ▲                              │ no answer, and no money
//                                        └──────────────────────────────┘
//
// A payment counts for its merchant's sum from its admission to its outcome. Its actor reports each
// state while it holds its lane, so concurrent confirmations cannot pass a bound together.
actor DeferralQueue: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private struct Entry {
        let owner: MerchantMode
        let amount: Money
        /// Nil unless it waits for a link.
        var turn: Turn?
    }

    private struct Turn {
        let storedAt: Timestamp
        let stamp: Timestamp
        let notBefore: Timestamp?
    }

    private struct Total {
        var count = 0
        var sums: [Currency: Int64] = [:]
    }

    /// A new leader loads all of them before it serves.
    static let countMax = 10_000
    /// Leaves room for a shard's other merchants. Test mode has half of both bounds.
    static let merchantCountMax = countMax / 2
    /// 100 a second: an acquirer that has just recovered also gets the new payments.
    private static let pace = Duration.milliseconds(10)
    /// Bounds the unknown outcomes at an acquirer that fails again.
    private static let inFlightCountMax = 32
    /// Five seconds of sending, after which newly due payments get their place in the order.
    private static let passCountMax = 500
    private static let pollInterval = Duration.milliseconds(500)

    /// Nil outside the term, and while a restored shard is closed.
    private var shard: ShardGateway?
    private var entries: [PaymentID: Entry] = [:]
    private var totals: [MerchantMode: Total] = [:]
    private var testCount = 0
    private var inFlight: Set<PaymentID> = []
    /// The backoff of payments whose turn has started no attempt, as no usable link fits them.
    private var stalled: [PaymentID: (pause: Duration, end: MonotonicInstant)] = [:]
    private var isRunning = false

    init(loop: any NodeLoop) { self.loop = loop }

    func begin(in shard: ShardGateway) {
        guard !shard.hasEnded else { return }
        self.shard = shard
        wake()
    }

    func end() { shard = nil }

    var count: Int { entries.count }
    /// Whether a change of leader would lose an answer.
    var isSending: Bool { !inFlight.isEmpty }

    func standing(of owner: MerchantMode, under terms: OfflineTerms) -> OfflineStanding {
        let total = totals[owner] ?? Total()
        var standing = OfflineStanding(terms)
        standing.count = Int64(total.count)
        standing.sums = total.sums.filter { $0.value > 0 }.sorted { $0.key < $1.key }
            .map { Money(minorUnits: $0.value, currency: $0.key) }
        return standing
    }

    func amounts(of owner: MerchantMode) -> [PaymentID: Money] {
        entries.compactMapValues { $0.owner == owner ? $0.amount : nil }
    }

    /// Reserves a place, which the next `follow` keeps or frees. A device's sale has been made, and
    /// was held to the terms in its own queue.
    func admit(_ payment: Payment, under terms: OfflineTerms, isOfDevice: Bool) -> Bool {
        guard let shard else { return false }
        let entry = Entry(owner: payment.mode, amount: payment.terms.amount)
        let total = totals[entry.owner] ?? Total()
        var refusal: String?
        if !isOfDevice {
            guard terms.isEnabled, terms.defersPayments,
                shard.options.isOn(.deferral, payment.merchant)
            else { return false }
            let queued = total.sums[entry.amount.currency] ?? 0
            refusal = terms.breach(by: entry.amount, queued: queued).map { "\($0)" }
        }
        let isTestFull = 2 * testCount >= Self.countMax || 2 * total.count >= Self.merchantCountMax
        if count >= Self.countMax || total.count >= Self.merchantCountMax
            || !payment.isLive && isTestFull
        {
            refusal = "count"
        }
        if let refusal {
            shard.metrics.deferralRefused(by: refusal)
            return false
        }
        set(entry, of: payment.id)
        return true
    }

    /// Takes the committed state of a payment.
    func follow(_ payment: Payment) {
        guard payment.isAtRisk else { return set(nil, of: payment.id) }
        var entry = Entry(owner: payment.mode, amount: payment.terms.amount)
        if payment.isDeferred, let deferral = payment.deferral {
            entry.turn = Turn(
                storedAt: payment.offline?.storedAt ?? deferral.stamp, stamp: deferral.stamp,
                notBefore: payment.deferredUntil)
        }
        set(entry, of: payment.id)
        wake()
    }

    func requestEnded(of id: PaymentID) { inFlight.remove(id) }

    private func set(_ entry: Entry?, of id: PaymentID) {
        if let old = entries[id] { add(old, times: -1) }
        if let entry { add(entry, times: 1) }
        entries[id] = entry
        if entry?.turn == nil { stalled[id] = nil }
    }

    private func add(_ entry: Entry, times: Int) {
        var total = totals[entry.owner] ?? Total()
        total.count += times
        total.sums[entry.amount.currency, default: 0] += Int64(times) * entry.amount.minorUnits
        totals[entry.owner] = total.count == 0 ? nil : total
        if !entry.owner.isLive { testCount += times }
    }

    // MARK: Sending

    private func wake() {
        guard !isRunning, shard != nil, !entries.isEmpty else { return }
        isRunning = true
        loop.spawn { await run() }
    }

    private func run() async {
        await shard?.untilArchiveIsRead()
        while let shard, !entries.isEmpty {
            for (id, owner, turn) in due(in: shard).prefix(Self.passCountMax) {
                // A transfer or a split waits for the answers in flight.
                while self.shard != nil,
                    inFlight.count >= Self.inFlightCountMax || shard.host.isMovingNow
                { await loop.sleep(for: Self.pace) }
                guard self.shard != nil, entries[id]?.turn != nil,
                    shard.verdict(onDeferralFrom: turn.stamp, of: owner) == .fail
                        || shard.hasLink(for: owner),
                    inFlight.insert(id).inserted
                else { continue }
                loop.spawn { await send(id, in: shard) }
                await loop.sleep(for: Self.pace)
            }
            await loop.sleep(for: Self.pollInterval)
        }
        isRunning = false
    }

    /// The oldest first, and stalled ones last.
    private func due(in shard: ShardGateway) -> [(PaymentID, MerchantMode, Turn)] {
        let served = Set(totals.keys.filter { shard.hasLink(for: $0) })
        let (live, test) = (shard.clock.now(isLive: true), shard.clock.now(isLive: false))
        var due: [(PaymentID, MerchantMode, Turn)] = []
        for (id, entry) in entries {
            guard let turn = entry.turn, stalled[id]?.end ?? loop.now <= loop.now else { continue }
            let now = entry.owner.isLive ? live : test
            let isReady = served.contains(entry.owner) && turn.notBefore ?? now <= now
            let verdict = shard.verdict(onDeferralFrom: turn.stamp, of: entry.owner)
            if isReady && verdict == .send || verdict == .fail {
                due.append((id, entry.owner, turn))
            }
        }
        due.sort { ($0.2.storedAt, $0.0) < ($1.2.storedAt, $1.0) }
        return due.filter { stalled[$0.0] == nil } + due.filter { stalled[$0.0] != nil }
    }

    private func send(_ id: PaymentID, in shard: ShardGateway) async {
        let actor = await shard.transaction(id)
        await actor.advance(.turnOfDeferral)
        if actor.onLoop({ $0.runningRequestCount }) == 0 { requestEnded(of: id) }
        if entries[id]?.turn != nil {
            let pause = min((stalled[id]?.pause ?? Self.pollInterval) * 2, .seconds(120))
            stalled[id] = (pause, loop.now + pause)
        }
        await shard.passivate(actor)
    }
}

extension Payment {
    var mode: MerchantMode { MerchantMode(merchant: merchant, isLive: isLive) }
}

extension ShardGateway {
    /// Whether a restore has dropped what followed a stamp. Loop only.
    nonisolated func wasRestored(after stamp: Timestamp) -> Bool {
        onLoop { $0.openedAt }.map { stamp <= $0 } ?? false
    }

    /// The part of the verdict that needs no read. `DeferralSteps` has the whole.
    fileprivate nonisolated func verdict(onDeferralFrom stamp: Timestamp, of owner: MerchantMode)
        -> RepeatVerdict
    {
        guard wasRestored(after: stamp) else { return .send }
        return LostCharges(self).rule(for: .deferral, of: owner, age: .old).verdictWithoutCharges
    }

    fileprivate nonisolated func hasLink(for owner: MerchantMode) -> Bool {
        let needs = routing.needs(of: owner.merchant, isLive: owner.isLive)
        guard case .link? = routing.links?.onLoop({ $0.choice(for: needs) }) else { return false }
        return routing.canOpenCards
    }
}
