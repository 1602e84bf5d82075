import Environment
import ISO8583
import Payments
import Primitives
import Resilience
public import Telemetry

/// The gateway's metrics.
public struct GatewayMetrics: Sendable {
    private let messages: MetricRegistry.Counter
    private let lateAnswers: MetricRegistry.Counter
    private let unmatchedAnswers: MetricRegistry.Counter
    private let violations: MetricRegistry.Counter
    private let linkUp: MetricRegistry.Gauge
    private let linkOwner: MetricRegistry.Gauge
    private let linkAsks: MetricRegistry.Counter
    private let breaker: MetricRegistry.Counter
    private let events: MetricRegistry.Counter
    private let proposals: MetricRegistry.Counter
    private let webhooks: MetricRegistry.Counter
    private let breaks: MetricRegistry.Gauge
    private let obstacles: MetricRegistry.Gauge

    private let answers: MetricRegistry.Counter
    private let answerTime: MetricRegistry.Histogram
    /// Nil while traces are off.
    let tracer: Tracer?

    public init(_ registry: MetricRegistry, tracer: Tracer? = nil) {
        self.tracer = tracer
        answers = registry.counter(
            "sunny_link_outcomes_total", "Messages about payments, by their outcome.",
            labels: "link", "outcome")
        answerTime = registry.histogram(
            "sunny_link_answer_seconds", "From such a message to its answer or its timeout.",
            labels: "link")
        messages = registry.counter(
            "sunny_link_messages_sent_total", "Messages written to an acquirer.", labels: "link")
        lateAnswers = registry.counter(
            "sunny_link_late_answers_total", "Answers that came after the link's time.",
            labels: "link")
        unmatchedAnswers = registry.counter(
            "sunny_link_unmatched_answers_total", "Answers to nothing that was asked.",
            labels: "link")
        violations = registry.counter(
            "sunny_link_protocol_violations_total", "Sessions ended for bytes that are no message.",
            labels: "link")
        linkUp = registry.gauge(
            "sunny_link_up", "1 while this node has the link signed on.", labels: "link", "region")
        linkOwner = registry.gauge(
            "sunny_link_owner", "1 while this node owns the region's links.", labels: "region")
        linkAsks = registry.counter(
            "sunny_link_asks_total",
            "Messages that a link's owner on another node was asked to write.",
            labels: "region", "outcome")
        breaker = registry.counter(
            "sunny_breaker_transitions_total", "Changes of a circuit breaker's state.",
            labels: "link", "to")
        events = registry.counter(
            "sunny_payment_events_total", "Committed events of payments.", labels: "event")
        proposals = registry.counter("sunny_proposals_total", "Committed entries.")
        webhooks = registry.counter(
            "sunny_webhook_deliveries_total", "Messages to merchants' endpoints, by their answer.",
            labels: "answer")
        breaks = registry.gauge(
            "sunny_settlement_breaks", "Open breaks of a shard that this node leads.",
            labels: "shard")
        obstacles = registry.gauge(
            "sunny_settlement_files_refused",
            "Missing or refused files that such a shard waits for.", labels: "shard")
    }

    func clearing(of group: GroupID, breakCount: Int, obstacleCount: Int) {
        breaks.set(Int64(breakCount), "\(group.rawValue)")
        obstacles.set(Int64(obstacleCount), "\(group.rawValue)")
    }

    func webhookAnswered(_ answer: WebhookAnswer) {
        switch answer {
        case .status(let status): webhooks.add(1, "\(status / 100)xx")
        case .failed: webhooks.add(1, "none")
        }
    }

    func concluded(_ reply: LinkReply, link: String, after time: Duration) {
        answers.add(1, link, reply.outcome)
        if case .notSent = reply { return }
        answerTime.observe(microseconds: time.wholeNanoseconds / 1000, link)
    }

    func messageSent(link: String) { messages.add(1, link) }
    func lateAnswer(link: String) { lateAnswers.add(1, link) }
    func unmatchedAnswer(link: String) { unmatchedAnswers.add(1, link) }
    func protocolViolation(link: String) { violations.add(1, link) }

    func linkIsUp(_ link: String, _ region: String, _ isUp: Bool) {

        linkUp.set(isUp ? 1 : 0, link, region)
        // A rate needs the zero before the first count.
        for outcome in LinkReply.outcomes { answers.add(0, link, outcome) }
        breaker.add(0, link, "open")

    }

    func ownsLinks(of region: String, _ owns: Bool) { linkOwner.set(owns ? 1 : 0, region) }

    func linkAsked(_ region: String, _ outcome: StaticString) {
        linkAsks.add(1, region, "\(outcome)")
    }

    func breakerMoved(link: String, _ transition: CircuitBreaker.Transition) {
        breaker.add(1, link, "\(transition.to)")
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
    package var reversalCount = 0
    package var webhookCount = 0
    package var archiveLag = Duration.zero
}

extension LinkReply {
    fileprivate static let outcomes = ["approved", "declined", "unanswered", "not_sent"]

    var outcome: String {
        switch self {
        case .answered(let answer, _):
            LinkMessages.isSuccess(answer) ? "approved" : "declined"
        case .unanswered: "unanswered"
        case .notSent: "not_sent"
        }
    }
}
