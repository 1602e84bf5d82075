package import Environment
import Links
package import Payments
package import Primitives
package import Records
public import Telemetry
import Topology

/// The gateway's metrics.
public final class GatewayMetrics: Sendable {
    let registry: MetricRegistry
    let links: LinkMetrics
    private let payments: MetricRegistry.Counter
    private let events: MetricRegistry.Counter
    private let attempts: MetricRegistry.Counter
    private let screenings: MetricRegistry.Counter
    private let screeningActions: MetricRegistry.Counter
    private let rulings: MetricRegistry.Counter
    private let unmetRules: MetricRegistry.Counter
    private let proposals: MetricRegistry.Counter
    private let webhooks: MetricRegistry.Counter
    private let reports: MetricRegistry.Counter
    private let retention: MetricRegistry.Counter
    private let privacyJobs: MetricRegistry.Counter
    package let invoiceEvents: MetricRegistry.Counter
    let deviceSales: MetricRegistry.Counter
    private let refusedDeferrals: MetricRegistry.Counter
    private let breaks: MetricRegistry.Gauge
    private let obstacles: MetricRegistry.Gauge
    /// Nil while traces are off.
    package let tracer: Tracer?

    public init(_ registry: MetricRegistry, tracer: Tracer? = nil) {
        self.registry = registry
        self.tracer = tracer
        links = LinkMetrics(registry)
        payments = registry.counter(
            "sunny_payments_total", "Requests to pay at this node, without replays.",
            labels: "mode", "outcome")
        // A series that appears with its first failure has no rate yet.
        for mode in ["live", "test"] {
            for outcome in ["succeeded", "declined", "failed"] { payments.add(0, mode, outcome) }
        }
        events = registry.counter(
            "sunny_payment_events_total", "Committed events of payments.", labels: "event")
        attempts = registry.counter(
            "sunny_link_attempts_total", "Payment attempts, for approval rates.",
            labels: "link", "outcome")
        screenings = registry.counter(
            "sunny_screenings_total", "Confirmations screened for fraud.", labels: "mode")
        screeningActions = registry.counter(
            "sunny_screening_actions_total", "Blocks, challenges and reviews by fraud screening.",
            labels: "mode", "outcome")
        for mode in ["live", "test"] {
            screenings.add(0, mode)
            for outcome in ["blocked", "card_testing", "challenged", "reviewed"] {
                screeningActions.add(0, mode, outcome)
            }
        }
        rulings = registry.counter(
            "sunny_rulings_total", "Requests that a pack's rule matched.",
            labels: "pack", "rule")
        unmetRules = registry.counter(
            "sunny_rulings_blocked_total", "Requests that a pack's rule blocked.", labels: "pack",
            "rule")
        proposals = registry.counter("sunny_proposals_total", "Committed log entries.")
        webhooks = registry.counter(
            "sunny_webhook_deliveries_total", "Webhook requests to merchants.",
            labels: "answer")
        reports = registry.counter(
            "sunny_report_runs_total", "Report runs that have ended.", labels: "status")
        privacyJobs = registry.counter(
            "sunny_privacy_jobs_total", "Privacy jobs that have ended.",
            labels: "kind", "status")
        invoiceEvents = registry.counter(
            "sunny_invoice_events_total", "Committed events of invoices.", labels: "event")
        deviceSales = registry.counter(
            "sunny_device_sales_total", "Uploaded sales, without repeats.",
            labels: "outcome")
        retention = registry.counter(
            "sunny_retention_objects_total", "Objects that retention has removed or erased.",
            labels: "outcome")
        refusedDeferrals = registry.counter(
            "sunny_deferrals_refused_total", "Payments not deferred because of a limit.",
            labels: "bound")
        breaks = registry.gauge(
            "sunny_settlement_breaks", "Open breaks, at the leader.",
            labels: "shard")
        obstacles = registry.gauge(
            "sunny_settlement_files_refused",
            "Missing or refused settlement files.", labels: "shard")
    }

    package func clearing(of group: GroupID, breakCount: Int, obstacleCount: Int) {
        breaks.set(Int64(breakCount), "\(group.rawValue)")
        obstacles.set(Int64(obstacleCount), "\(group.rawValue)")
    }

    func count(_ result: RequestResult, isLive: Bool) {
        let mode = isLive ? "live" : "test"
        switch result {
        case .approved: payments.add(1, mode, "succeeded")
        case .declined: payments.add(1, mode, "declined")
        case .unserved: payments.add(1, mode, "failed")
        case .answered, .failed: break
        }
    }

    func screened(_ command: PaymentCommand, isLive: Bool) {
        guard case .confirm(_, let presence, _) = command, let risk = presence.screening?.decision
        else { return }
        let mode = isLive ? "live" : "test"
        screenings.add(1, mode)
        if risk.action == .block {
            screeningActions.add(1, mode, risk.isCardTesting ? "card_testing" : "blocked")
        } else if risk.causesChallenge {
            screeningActions.add(1, mode, "challenged")
        }
    }

    func deferralRefused(by bound: String) { refusedDeferrals.add(1, bound) }

    package func reportEnded(hasSucceeded: Bool) {
        reports.add(1, hasSucceeded ? "succeeded" : "failed")
    }

    package func applied(_ law: AppliedLaw) {
        for rule in law.rules { rulings.add(1, rule.pack, rule.name) }
        if let rule = law.unmet { unmetRules.add(1, rule.pack, rule.name) }
    }

    package func privacyJobEnded(_ job: PrivacyJob) {
        privacyJobs.add(1, job.purpose.rawValue, job.obstacles.isEmpty ? "succeeded" : "failed")
    }

    package func swept(removed: Int64, erased: Int64) {
        retention.add(removed, "removed")
        retention.add(erased, "erased")
    }

    package func webhookAnswered(_ answer: WebhookAnswer) {
        switch answer {
        case .status(let status): webhooks.add(1, "\(status / 100)xx")
        case .failed: webhooks.add(1, "none")
        }
    }

    /// Counts the attempts that these events end. One that screening blocks before it is sent, or
    /// that its customer leaves, says nothing about its link.
    func attemptsEnded(by events: [PaymentEvent], of payment: Payment) {
        let mode = payment.isLive ? "live" : "test"
        func count(_ outcome: String, _ number: Int) {
            attempts.add(1, payment.attempts[number].trace.link, outcome)
        }
        for event in events {
            switch event {
            case .approved(.authorization(let number), _, _, _, _):
                count("approved", number)
                if payment.review?.attempt == number { screeningActions.add(1, mode, "reviewed") }
            case .lost(.authorization(let number), .blocked, _):
                count("approved", number)
                screeningActions.add(1, mode, "blocked")
            case .declined(.authorization(let number), _, _): count("declined", number)
            case .lost(_, .abandoned, _): break
            case .lost(.authorization(let number), _, _): count("failed", number)
            case .notSent(.authorization(let number), _) where !payment.attempts[number].isBlocked:
                count("failed", number)
            default: break
            }
        }
    }

    func committed(_ facts: [ShardEvent]) {
        proposals.add()
        for case .payment(_, _, let events) in facts {
            for event in events { self.events.add(1, event.name) }
        }
    }
}

/// The open work of the shards that a node leads.
package struct GatewayBacklog: Sendable {
    package var paymentCount = 0
    /// The pieces of background work that wait for the budget.
    package var backgroundCount = 0
    package var reversalCount = 0
    package var deferredCount = 0
    package var webhookCount = 0
    package var mailCount = 0
    package var mailOutage = Duration.zero
    package var sanctionsHitCount = 0
    package var doubtCount = 0
    package var overdueRetentionCount = 0
    package var overdueBillingCount = 0
    package var heldInvoiceCount = 0
    package var refusedInvoiceCount = 0
    /// Merchants with each warning sign, by mode.
    package var disputeRateCounts = ["live": 0, "test": 0]
    package var volumeJumpCounts = ["live": 0, "test": 0]
    package var archiveLag = Duration.zero
    /// By link: how much of the fullest pool of terminals is used.
    package var terminalPercents: [String: Int] = [:]
    /// By the kind of work: the longest time for which one has been repeated in vain.
    package private(set) var retrySeconds = Dictionary(
        uniqueKeysWithValues: Retried.allCases.map { ($0.rawValue, 0) })

    package enum Retried: String, CaseIterable {
        case effect, books, evidence, payout
        case lookUp = "look_up"
        case cardRemoval = "card_removal"
    }

    package mutating func add(_ work: Retried, failingFor time: Duration) {
        let seconds = Int(time.components.seconds)
        retrySeconds[work.rawValue] = max(retrySeconds[work.rawValue] ?? 0, seconds)
    }
}
