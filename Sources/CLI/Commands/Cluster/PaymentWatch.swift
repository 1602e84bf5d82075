import CommandKit
import Topology

/// Compares the share of successful payments during a rolling upgrade with that before it.
struct PaymentWatch {
    private enum Source {
        /// With the start of the labels that count.
        case payments(labels: String)
        /// Releases up to 0.4.0 count attempts instead, without their mode.
        case attempts
    }

    private static let metric = "sunny_payments_total"

    private let source: Source
    private let usual: RequestTally
    private let points: UInt8
    /// Of all periods since the first restart: each alone may have too few payments.
    private var sum = RequestTally()

    /// - Parameter nodes: the growth of each node's metrics before the upgrade.
    init(usual nodes: [Vitals], points: UInt8) {
        let live = Source.payments(labels: #"mode="live","#)
        if nodes.contains(where: { $0.label("mode", of: Self.metric) == nil }) {
            source = .attempts
        } else {
            // Merchants' tests decline at will, so they count only for want of live payments.
            source = Self.tally(nodes, live).hasEnoughPayments ? live : .payments(labels: "")
        }
        (usual, self.points) = (Self.tally(nodes, source), points)
    }

    mutating func harm(in nodes: [Vitals]) -> String? {
        let present = Self.tally(nodes, source)
        sum.add(present)
        let excess =
            present.failures(beyond: usual, points: points)
            ?? sum.failures(beyond: usual, points: points)
        return excess.map {
            "\($0.count) of \($0.total) payments failed; at most \($0.expected) were expected"
        }
    }

    /// Nil when both sides of the comparison had enough payments.
    var shortage: String? {
        guard !usual.hasEnoughPayments || !sum.hasEnoughPayments else { return nil }
        return "too few payments to compare: \(usual.paymentCount) before the upgrade and "
            + "\(sum.paymentCount) during it, where \(CanaryJudge.sampleCountMin) are needed; "
            + "check that payments succeed before you confirm"
    }

    private static func tally(_ nodes: [Vitals], _ source: Source) -> RequestTally {
        func sum(_ name: String, _ labels: String) -> Int {
            Int(Int32(exactly: nodes.reduce(0) { $0 + $1.sum(name, labels) }) ?? 0)
        }
        switch source {
        case .payments(let labels):
            return RequestTally(
                succeeded: sum(metric, labels + #"outcome="succeeded""#), of: sum(metric, labels))
        case .attempts:
            // A payment that finds no link makes no attempt.
            let unsent = [#"POST /v1/payment_intents""#, #"/confirm""#].reduce(0) {
                $0 + sum("sunny_api_requests_total", $1 + #",status_class="5xx""#)
            }
            let name = "sunny_link_attempts_total"
            return RequestTally(
                succeeded: sum(name, #"outcome="approved""#), of: sum(name, "") + unsent)
        }
    }
}
