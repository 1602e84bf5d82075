package import Connectors
import Primitives
import Resilience
package import Telemetry

/// The metrics of links, as their owner, their transports and their senders count them.
package final class LinkMetrics: Sendable {
    private let messages: MetricRegistry.Counter
    private let lateAnswers: MetricRegistry.Counter
    private let unmatchedAnswers: MetricRegistry.Counter
    private let violations: MetricRegistry.Counter
    private let wrongMACs: MetricRegistry.Counter
    private let connections: MetricRegistry.Counter
    private let troubles: MetricRegistry.Counter
    private let linkUp: MetricRegistry.Gauge
    private let linkOwner: MetricRegistry.Gauge
    private let linkAsks: MetricRegistry.Counter
    private let breaker: MetricRegistry.Counter
    private let answers: MetricRegistry.Counter
    private let answerTime: MetricRegistry.Histogram

    package init(_ registry: MetricRegistry) {
        answers = registry.counter(
            "sunny_link_outcomes_total", "Outcomes of messages.",
            labels: "link", "outcome")
        answerTime = registry.histogram(
            "sunny_link_answer_seconds", "The time from a message to its answer or its timeout.",
            labels: "link")
        messages = registry.counter(
            "sunny_link_messages_sent_total", "Messages written to an acquirer.", labels: "link")
        lateAnswers = registry.counter(
            "sunny_link_late_answers_total", "Answers after the timeout.",
            labels: "link")
        unmatchedAnswers = registry.counter(
            "sunny_link_unmatched_answers_total", "Answers without a request.",
            labels: "link")
        violations = registry.counter(
            "sunny_link_protocol_violations_total", "Connections closed because of invalid bytes.",
            labels: "link")
        wrongMACs = registry.counter(
            "sunny_link_wrong_macs_total", "A host's messages dropped for a wrong or missing MAC.",
            labels: "link")
        connections = registry.counter(
            "sunny_link_connections_total", "HTTPS connections opened to a processor.",
            labels: "link")
        troubles = registry.counter(
            "sunny_link_troubles_total", "Calls that failed because of the account.",
            labels: "link", "trouble")
        linkUp = registry.gauge(
            "sunny_link_up", "1 while this node has the link signed on.", labels: "link", "region")
        linkOwner = registry.gauge(
            "sunny_link_owner", "1 while this node owns the region's links.", labels: "region")
        linkAsks = registry.counter(
            "sunny_link_asks_total",
            "Messages forwarded to a link's owner on another node.",
            labels: "region", "outcome")
        breaker = registry.counter(
            "sunny_breaker_transitions_total", "State changes of a circuit breaker.",
            labels: "link", "to")
    }

    // MARK: Transports

    package func messageSent(link: String) { messages.add(1, link) }
    package func connectionMade(link: String) { connections.add(1, link) }
    package func lateAnswer(link: String) { lateAnswers.add(1, link) }
    package func unmatchedAnswer(link: String) { unmatchedAnswers.add(1, link) }
    package func protocolViolation(link: String) { violations.add(1, link) }
    package func wrongMACs(link: String, count: Int) { wrongMACs.add(Int64(count), link) }

    package func troubled(link: String, _ trouble: LinkTrouble) {
        troubles.add(1, link, trouble.name)
    }

    package func linkIsUp(_ link: String, _ region: String, _ isUp: Bool) {
        linkUp.set(isUp ? 1 : 0, link, region)
        // A rate needs the zero before the first count.
        for outcome in LinkReply.outcomes { answers.add(0, link, outcome) }
        breaker.add(0, link, "open")
    }

    // MARK: Owners and senders

    func concluded(
        _ reply: LinkReply, by connector: any Connector, link: String, after time: Duration
    ) {
        answers.add(1, link, reply.outcome(by: connector))
        if case .notSent = reply { return }
        answerTime.observe(microseconds: time.wholeNanoseconds / 1000, link)
    }

    func ownsLinks(of region: String, _ owns: Bool) { linkOwner.set(owns ? 1 : 0, region) }

    func linkAsked(_ region: String, _ outcome: StaticString) {
        linkAsks.add(1, region, "\(outcome)")
    }

    func breakerMoved(link: String, _ transition: CircuitBreaker.Transition) {
        breaker.add(1, link, "\(transition.to)")
    }
}

extension LinkReply {
    fileprivate static let outcomes = ["approved", "declined", "unanswered", "not_sent"]

    /// The label in metrics and traces.
    package func outcome(by connector: any Connector) -> String {
        switch self {
        case .answered(let answer, _):
            connector.summary(of: answer).isApproval ? "approved" : "declined"
        case .unanswered: "unanswered"
        case .notSent: "not_sent"
        }
    }
}
