import Connectors
import Environment
import Payments
import Primitives
import Resilience

/// The circuit breakers of a link, for new attempts: one for the link, and one for each kind.
/// Messages that follow an authorization go to its acquirer whatever their state.
final class LinkBreakers {
    /// By the raw value of the `PaymentKind`, for which the family's code is specialized.
    typealias Family = BreakerFamily<UInt8>

    private let loop: any NodeLoop
    private let link: String
    private let random: any RandomSource
    private let metrics: LinkMetrics
    private let onNotice: @Sendable (LinkNotice) -> Void
    private var breakers: Family

    init(
        link: String, loop: any NodeLoop, random: any RandomSource, metrics: LinkMetrics,
        onNotice: @escaping @Sendable (LinkNotice) -> Void
    ) {
        self.link = link
        self.loop = loop
        self.random = random
        self.metrics = metrics
        self.onNotice = onNotice
        breakers = BreakerFamily(parent: .link, child: .kind, at: loop.now)
    }

    /// False while the breaker admits nothing: no payment is started on this link then.
    var mayAdmit: Bool { breakers.parent.mayAdmit(at: loop.now) }

    var stateName: CircuitBreaker.StateName { breakers.parent.stateName }

    var shutKinds: [PaymentKind] {
        guard breakers.hasChildren else { return [] }
        return PaymentKind.allCases.filter { kind in
            guard let child = breakers.child(kind.rawValue), child.stateName != .closed else {
                return false
            }
            return !child.mayAdmit(at: loop.now)
        }
    }

    /// Nil when no attempt may be made. Without a kind only the link's breaker decides.
    func admit(_ kind: PaymentKind?) -> Family.Permit? {
        let (admission, moves) = breakers.admit(kind?.rawValue, at: loop.now, chance: random.next())
        tell(moves)
        switch admission {
        case .allowed(let token): return token
        case .rejected: return nil
        }
    }

    /// Declines are no failures of the link, nor are attempts that were never sent.
    func record(
        _ token: Family.Permit, _ reply: LinkReply, judging judge: (LinkMessage) -> CallOutcome?
    ) {
        let outcome: CallOutcome
        switch reply {
        case .answered(let answer, _):
            guard let judged = judge(answer) else { return breakers.cancel(token, at: loop.now) }
            outcome = judged
        case .notSent(.refused): outcome = .failure
        case .notSent(.impossible), .notSent(.elsewhere), .notSent(.tooEarly):
            return breakers.cancel(token, at: loop.now)
        case .unanswered: outcome = .unknown
        }
        tell(breakers.record(token, outcome, at: loop.now, chance: random.next()))
    }

    private func tell(_ moves: [Family.Move]) {
        for move in moves {
            let name =
                move.key.flatMap { PaymentKind(rawValue: $0) }.map { "\(link)/\($0.name)" } ?? link
            metrics.breakerMoved(link: name, move.transition)
            onNotice(.breakerMoved(link: name, to: move.transition.to))
        }
    }
}

extension BreakerPolicy {
    /// The longest time for which a breaker is open, or waits for silent probes. Each probe of a
    /// link that is still broken delays or fails one payment.
    private static let pause = Duration.seconds(3)

    /// The link's breaker opens after half a window of failures, or ten in a row.
    static let link: BreakerPolicy = {
        do throws(BreakerPolicy.Fault) {
            return try BreakerPolicy(openDurationMax: pause, probeInterval: pause)
        } catch {
            preconditionFailure("the link's breaker policy is out of range: \(error)")
        }
    }()

    /// A kind's breaker needs half the evidence, so that it opens before its failures open the
    /// link's.
    static let kind: BreakerPolicy = {
        do throws(BreakerPolicy.Fault) {
            return try BreakerPolicy(
                window: .calls(50), callCountMin: 10, consecutiveFailureCount: 5,
                openDurationMax: pause, probeInterval: pause)
        } catch {
            preconditionFailure("a kind's breaker policy is out of range: \(error)")
        }
    }()
}
