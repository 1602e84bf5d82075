import Clearing
import Environment
import Gateway
import Node
import Payments
import Primitives
import Records

/// Follows the commits of all leaders, and so knows the invoices of the charges that a restore
/// loses at any moment.
// Proof: a world and all its loops run on one thread.
final class InvoiceWitness: @unchecked Sendable {
    /// The renewals that a merchant's cancellation has made, and left to be collected.
    private var missed: [SubscriptionID?: Set<InvoiceID>] = [:]
    /// The invoices with an attempt that a card's stop or its limit of declines has prevented.
    private(set) var stopped: Set<InvoiceID> = []
    private(set) var isLimitReached = false
    /// The customers with an ended subscription that still lacks late drafts.
    private(set) var drafting: Set<CustomerID> = []
    /// The subjects of all breaks, also of those that the operator has ended.
    private(set) var reported: Set<String> = []
    /// The payments of invoices that have had a step. The reader removes those at rest.
    var busy: Set<PaymentID> = []
    private var invoices: [PaymentID: Invoice] = [:]
    /// By the references of the attempts that were sent for them.
    private(set) var invoicesByAttempt: [String: Invoice] = [:]
    private let notices: NoticeAnswers

    init(_ run: SimulationRun) {
        notices = run.operations.notices
        run.adjust { [self] configuration in
            configuration.furtherServices = { [earlier = configuration.furtherServices] in
                earlier($0) + [Listener(self, $0.loop)]
            }
        }
    }

    func wasMissed(_ invoice: Invoice) -> Bool {
        missed[invoice.subscription]?.contains(invoice.id) == true
    }

    fileprivate func follow(_ events: [ShardEvent]) {
        notices.follow(events)
        for case .stored(let rows) in events {
            for case .break(let found) in rows { reported.insert(found.subject) }
        }
        // A second end follows one that a restore has lost.
        for case .recordChanged(.subscription(let one), .subscriptionDeleted?) in events {
            missed[one.id] = nil
        }
        for case .recordChanged(.subscription(let one), _) in events where one.status.ended != nil {
            if one.isWaiting {
                drafting.insert(one.customer)
            } else {
                drafting.remove(one.customer)
            }
        }
        var ends: [SubscriptionID?: Timestamp] = [:]
        for case .recordChanged(.subscription(let one), _) in events
        where one.cancellationDetails.reason == "cancellation_requested" && one.cancellation == nil
        {
            ends[one.id] = one.status.ended
        }
        for case .recordChanged(.invoice(let one), _) in events {
            if let payment = one.payment { invoices[payment] = one }
            if [.cardStopped, .limitReached].contains(one.obstacle) { stopped.insert(one.id) }
            if one.obstacle == .limitReached { isLimitReached = true }
            if let end = ends[one.subscription], one.status == .draft, one.reason == .cycle,
                one.period.end.advanced(byMilliseconds: 3_600_000) <= end
            {
                missed[one.subscription, default: []].insert(one.id)
            }
        }
        for case .payment(let scope, _, let steps) in events
        where invoices[scope.payment] != nil {
            busy.insert(scope.payment)
            for case .attemptStarted(let attempt) in steps
            where invoicesByAttempt[attempt.trace.reference] == nil {
                invoicesByAttempt[attempt.trace.reference] = invoices[scope.payment]
            }
        }
    }
}

private actor Listener: ShardService {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let witness: InvoiceWitness

    init(_ witness: InvoiceWitness, _ loop: any NodeLoop) {
        (self.witness, self.loop) = (witness, loop)
    }

    nonisolated func committed(_ events: [ShardEvent]) { witness.follow(events) }
}
