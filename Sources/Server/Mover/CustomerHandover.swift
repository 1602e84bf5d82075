import Billing
import Cluster
import Connectors
import Gateway
import Invoicing
import Moving
import Payments
import Primitives
import Records
import WebWire

/// Takes a copied customer's `HandoverStep`s until it rests. Loop only.
///
///     read Stripe ─▶ a step ─┬─ commit ─▶ a step
///          ▲                 ├─ rest, or wait: the handover's timer goes on
///          └───── write ◀────┘
struct CustomerHandover: Sendable {
    enum Goal: Sendable {
        case cutOver, back
    }

    struct Result: Sendable {
        /// The subscriptions that the goal moves.
        var count = 0
        /// The reason why the goal was not reached.
        var stay: Stay?
        /// Whether its markers are known to need no confirmation.
        var isConfirmed = false
    }

    private let source: Source
    private let reader: SidesReader
    private let audit: SourceAudit
    var id: CustomerID { reader.id }
    var foreign: String { reader.foreign }

    /// A way back takes about ten. More means that Stripe does not keep what it accepts.
    private static let stepCountMax = 32
    /// A preview at which Stripe keeps failing must not hold up the other customers.
    private static let previewCountMax = 3

    /// Nil for a customer without an alias.
    ///
    /// - Parameter catalog: of a run. With a dry one, only `check` may be called.
    init?(
        _ id: CustomerID, _ source: Source, audit: SourceAudit? = nil, catalog: CatalogCopy? = nil,
        trustsMarkers: Bool = false
    ) async {
        guard let foreign = await source.name(forHandoverOf: id) else { return nil }
        (self.source, self.audit) = (source, audit ?? SourceAudit(source))
        var copy = CustomerCopy(source, catalog: catalog)
        copy.trustsMarkers = trustsMarkers
        reader = SidesReader(
            source: source, id: id, foreign: foreign, copy: copy,
            isDry: catalog?.isDry ?? false)
    }

    /// The result that a goal would have now.
    func check(_ goal: Goal) async throws(SourceFault) -> Result {
        let side = try await read(mayMark: goal == .cutOver)
        guard let sides = await reader.sides(with: side) else {
            return Result(stay: Stay(.deletedHere))
        }
        return await beginning(goal, sides).result
    }

    /// The caller holds the customer in its `Source`.
    ///
    /// - Parameter goal: begins once earlier work has ended.
    @discardableResult
    func advance(to goal: Goal? = nil) async throws(SourceFault) -> Result {
        var (wanted, result) = (goal, Result())
        var sent: [SourceWrite: BothSides.Outcome] = [:]
        var side = try await read(mayMark: goal == .cutOver)
        for _ in 0..<Self.stepCountMax {
            var (step, begun) = (HandoverStep.rest, Result?.none)
            let committed = try await source.commit { () throws(Stay) in
                guard var sides = await reader.sides(with: side) else { return [] }
                sides.sent = sent
                (step, begun) = (HandoverStep(sides), nil)
                if let wanted, step.isIdle {
                    let (result, change) = await beginning(wanted, sides)
                    (step, begun) = (change.map { .commit($0) } ?? step, result)
                }
                guard case .commit(let change) = step else { return [] }
                return try await facts(of: change, after: sides.handover, isInRun: goal != nil)
            }
            if case .failure(let stay) = committed { return Result(stay: stay) }
            if let begun { (wanted, result) = (nil, begun) }
            switch step {
            case .commit(let change):
                result.stay = change.findings.first { $0.kind == .customer }?.stay ?? result.stay
            case .write(let writes):
                // One that Stripe keeps refusing waits for the timer.
                guard let written = try await send(writes, &sent) else {
                    return Result(stay: Stay(.refusedByStripe))
                }
                side = try await read(mayMark: wanted == .cutOver, after: written)
            case .wait, .rest:
                result.isConfirmed = side.hold == nil
                return result
            }
        }
        throw .silent
    }

    /// With the next invoices of the subscriptions that a step may mark.
    private func read(mayMark: Bool, after written: [String] = []) async throws(SourceFault)
        -> SourceSide
    {
        var side = try await reader.read(mayMark: mayMark, after: written)
        guard let sides = await reader.sides(with: side), let details = side.details else {
            return side
        }
        let marking = Marking(sides)
        guard
            mayMark || marking.hasMarks || sides.handover.state == .marking(sides.handover.promises)
        else { return side }
        // A dry run has stored neither the newest details nor the newest cards.
        let isMirror = sides.customer.details?.billing.isAtSource == true
        let customer = isMirror ? sides.customer.amending(details) : sides.customer
        var desk = BillingDesk(source.shard, of: source.owner)
        desk.given = side.methods.map { .method($0) }
        for one in marking.unjudged {
            guard let copy = one.copy else { continue }
            let draft = await desk.run { (context) throws(BillingStop) in
                NextInvoice(
                    try BillingEngine.preview(
                        moved: copy, of: customer, balance: sides.source.balance, in: context))
            }
            let answer = try await preview(of: one.foreign)
            side.invoices[one.id] = NextInvoices(
                here: try? draft.result.get(), there: answer.flatMap(NextInvoice.shown))
            side.invoices[one.id]?.isForbidden = answer?.status == 403
        }
        return side
    }

    private func preview(of subscription: String) async throws(SourceFault) -> WebAnswer? {
        for _ in 0..<Self.previewCountMax {
            let answer = try await source.calls.send(
                NextInvoice.call(customer: foreign, subscription: subscription))
            guard answer.status != 401 else { throw .stop(.keyRefused) }
            if answer.status < 500 { return answer }
        }
        return nil
    }

    private func beginning(_ goal: Goal, _ found: BothSides) async
        -> (result: Result, change: HandoverChange?)
    {
        if let hold = found.source.hold { return (Result(stay: hold), nil) }
        var sides = found
        let isAtSource = sides.handover.state == .atSource
        switch goal {
        case .cutOver:
            let marking = Marking(sides)
            guard isAtSource || marking.count > 0 else { return (Result(), nil) }
            let stay = marking.verdict
            return (Result(count: marking.count, stay: stay), stay == nil ? marking.beginning : nil)
        case .back:
            guard !isAtSource else { return (Result(), nil) }
            sides.hasOtherCards = await reader.hasOtherCards(than: sides.source)
            let back = Returning(sides)
            let stay = back.obstacle
            return (Result(count: back.count, stay: stay), stay == nil ? back.beginning : nil)
        }
    }

    /// - Parameter isInRun: whether a run reports the findings about the customer.
    private func facts(of change: HandoverChange, after old: Handover, isInRun: Bool)
        async throws(Stay) -> [ShardEvent]
    {
        let desk = BillingDesk(source.shard, of: source.owner)
        var facts: [ShardEvent]
        do { facts = await desk.facts(of: try await desk.decide(.move(change.move))) } catch {
            throw Stay(.unsupported, error.param)
        }
        var handover = change.handover
        handover.version = old.version + 1
        facts.append(.recordChanged(.handover(handover), told: nil))
        for finding in change.findings where !isInRun || finding.kind != .customer {
            facts += await source.facts(noting: finding)
        }
        return facts
    }

    /// The ids of the marked subscriptions and the new adjustments. Nil if Stripe has rejected one
    /// of the writes before.
    private func send(_ writes: [SourceWrite], _ sent: inout [SourceWrite: BothSides.Outcome])
        async throws(SourceFault) -> [String]?
    {
        guard !writes.contains(where: { sent[$0] == .rejected }) else {
            try await source.change(id) { $0.attempt += 1 }
            return nil
        }
        // Stripe has given the stored answer of an earlier write, whose effect is gone. An
        // unanswered write keeps its key, and the timer sees to its end.
        let isReplayed = writes.contains { sent[$0] != nil }
        let now = source.now
        guard
            let handover = try await source.change(
                id,
                { handover in
                    handover.due = min(handover.due ?? now, now)
                    if isReplayed { handover.attempt += 1 }
                })
        else { throw .silent }
        var written: [String] = []
        for write in writes {
            let answer = try await audit.send(write, seed: Array("\(handover.attempt)".utf8))
            switch answer.status {
            case 200:
                sent[write] = .accepted
                if write.action == .mark { written.append(write.object) }
                if write.action == .balance, let id = JSONValue(parsing: answer.body)?.sourceID {
                    written.append(id)
                }
            case 400, 402, 403, 404:
                sent[write] = .rejected
                return written
            case 401: throw .stop(.keyRefused)
            case 500:
                // Stripe stores this answer under the key.
                try await source.change(id) { $0.attempt += 1 }
                throw .silent
            default: throw .silent
            }
        }
        return written
    }
}

extension HandoverStep {
    fileprivate var isIdle: Bool {
        switch self {
        case .wait, .rest: true
        case .write, .commit: false
        }
    }
}

extension Source {
    /// Whether all nodes know the reasons from `invoiceDiffers` on.
    nonisolated var hasPreviewReasons: Bool { shard.host.clusterVersion.supports(.adoptionFacts) }

    /// Lets the handover's timer read a customer that could not be read now.
    nonisolated func followLater(_ id: CustomerID) async throws(SourceFault) {
        let now = now
        try await change(id) { $0.due = min($0.due ?? now, now) }
    }

    /// Commits a change of a handover's newest version, and returns that.
    ///
    /// - Parameter edit: is called repeatedly.
    @discardableResult
    nonisolated func change(_ id: CustomerID, _ edit: (inout Handover) -> Void)
        async throws(SourceFault) -> Handover?
    {
        var next: Handover?
        _ = try await commit {
            guard let stored: Handover = await shard.replica.stored(id.stem) else { return [] }
            var handover = stored
            edit(&handover)
            next = handover
            guard handover != stored else { return [] }
            handover.version += 1
            return [.recordChanged(.handover(handover), told: nil)]
        }
        return next
    }
}
