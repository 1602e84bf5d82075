import Admin

/// The result of comparing our payments with the acquirers' journals.
public struct ReconciliationReport: Codable, Hashable, Sendable {
    public enum Verdict: String, Codable, Hashable, Sendable {
        /// Both sides agree.
        case balanced
        /// Both sides agree on everything that is settled, and something is not.
        case inFlight = "in_flight"
        /// The sides contradict each other.
        case broken
    }

    /// A contradiction between the two sides, for people to look at.
    public struct Break: Codable, Hashable, Sendable {
        public enum Kind: String, Codable, Hashable, Sendable {
            /// The acquirer has it and we do not.
            case missingWithUs = "missing_with_us"
            /// We have it and the acquirer does not.
            case missingWithThem = "missing_with_them"
            case amount, currency, state
            /// Two movements have the same message key.
            case duplicate
            case late
            case otherAcquirer = "other_acquirer"
            /// A settlement file is missing or refused.
            case file
            /// A restore has let money move twice.
            case double
        }

        public var kind: Kind
        public var acquirer: String
        public var terminal: String
        public var stan: UInt32
        public var reference: String
        /// Our payment; nil when we have none.
        public var payment: String?
        /// Both sides' values, in a sentence.
        public var detail: String
    }

    /// Something whose outcome is still being found out. Not a break.
    public struct InFlight: Codable, Hashable, Sendable {
        public var payment: String
        public var detail: String
    }

    /// The part of a payment's open and lost disputes that the gateway bears. Not a break.
    public struct Loss: Codable, Hashable, Sendable {
        public var payment: String
        public var merchant: String
        public var currency: String
        public var amount: Int64
    }

    /// Sums in minor units, of one currency and one side.
    public struct Sums: Codable, Hashable, Sendable {
        /// Approved, neither captured nor given back.
        public var held: Int64 = 0
        public var captured: Int64 = 0
        public var refunded: Int64 = 0

        public init() {}

        mutating func add(_ other: Sums) {
            held += other.held
            captured += other.captured
            refunded += other.refunded
        }
    }

    public struct Totals: Codable, Hashable, Sendable {
        /// Three letters of ISO 4217 in lower case, or three digits that are none we know.
        public var currency: String
        public var ours: Sums
        public var theirs: Sums
    }

    /// Money that has changed hands in one currency, by each side that sees it.
    public struct Flows: Codable, Hashable, Sendable {
        public var currency: String
        public var settledInLedger: Int64 = 0
        public var settledByAcquirers: Int64 = 0
        /// The fees of ISO 8583 acquirers that pay net.
        public var keptByAcquirers: Int64 = 0
        public var receivedByBank: Int64 = 0
        public var paidOutInLedger: Int64 = 0
        public var paidOutByBank: Int64 = 0
        public var lostByGateway: Int64 = 0
        /// Positive in the currencies of converted charges, negative in their merchants'.
        public var converted: Int64 = 0
        /// The differences that operators have booked, and the gateway's own part of them.
        public var adjusted: Int64 = 0
        public var writtenOff: Int64 = 0
    }

    /// More of each are counted, and not listed.
    static let listedCountMax = 10_000

    public var paymentCount: Int
    public var attemptCount: Int
    /// Rows of the acquirers' journals.
    public var transactionCount: Int
    public var breaks: [Break]
    public var inFlight: [InFlight]
    /// By currency.
    public var totals: [Totals]
    public var flows: [Flows] = []
    public var losses: [Loss] = []
    public var payoutCount = 0
    public var fileSources: [FileSource] = []
    /// The sources whose open window of doubt is among `inFlight`.
    public var doubts: [String] = []
    /// The payments, payouts and references whose differences an operator has booked.
    var explained: Set<String> = []
    /// The breaks that those have spared.
    var bookedCount = 0
    var reasons = Differences()
    /// Whether a bank's journal was compared with transfers and payouts.
    public var comparesBank = false
    public var isOfPeriod = false
    public var hasProcessors = false
    var unlistedBreakCount = 0
    var unlistedInFlightCount = 0

    public var breakCount: Int { breaks.count + unlistedBreakCount }
    public var inFlightCount: Int { inFlight.count + unlistedInFlightCount }

    public var verdict: Verdict {
        if !breaks.isEmpty { return .broken }
        return inFlight.isEmpty ? .balanced : .inFlight
    }
}

extension ReconciliationReport {
    /// Adds the report about other references.
    mutating func add(_ other: ReconciliationReport) {
        attemptCount += other.attemptCount
        transactionCount += other.transactionCount
        for found in other.breaks { add(found) }
        for found in other.inFlight { note(found.payment, found.detail) }
        for part in other.reasons.all {
            reasons.add(part.amount, part.currency, to: part.sum, part.reason)
        }
        for total in other.totals {
            guard let place = totals.firstIndex(where: { $0.currency == total.currency }) else {
                totals = (totals + [total]).sorted { $0.currency < $1.currency }
                continue
            }
            totals[place].ours.add(total.ours)
            totals[place].theirs.add(total.theirs)
        }
    }

    mutating func add(_ found: Break) {
        guard !explained.contains(found.reference), found.payment.map(explained.contains) != true
        else { return bookedCount += 1 }
        if breaks.count < Self.listedCountMax {
            breaks.append(found)
        } else {
            unlistedBreakCount += 1
        }
    }

    /// A break that no message names.
    mutating func add(
        _ kind: Break.Kind, _ source: String, reference: String, payment: String?, _ detail: String
    ) {
        add(
            Break(
                kind: kind, acquirer: source, terminal: "", stan: 0, reference: reference,
                payment: payment, detail: detail))
    }

    static let refusedCapture = "they refused the capture"

    /// Drops the break of a refused capture that the nodes have recorded, and operators resolve.
    mutating func leaveRefusedCapture(of payment: String) {
        breaks.removeAll { $0.payment == payment && $0.detail == Self.refusedCapture }
    }

    mutating func noteLoss(of payment: PaymentRecord) {
        guard let amount = payment.loss else { return }
        add(amount, payment.currency, to: \.lostByGateway)
        guard losses.count < Self.listedCountMax else { return }
        losses.append(
            Loss(
                payment: payment.id, merchant: payment.merchant, currency: payment.currency,
                amount: amount))
    }

    mutating func note(_ id: String, _ detail: String) {
        if inFlight.count < Self.listedCountMax {
            inFlight.append(InFlight(payment: id, detail: detail))
        } else {
            unlistedInFlightCount += 1
        }
    }

    mutating func add(_ amount: Int64, _ currency: String, to flow: WritableKeyPath<Flows, Int64>) {
        guard amount != 0 else { return }
        if !flows.contains(where: { $0.currency == currency }) {
            flows = (flows + [Flows(currency: currency)]).sorted { $0.currency < $1.currency }
        }
        flows[flows.firstIndex { $0.currency == currency }!][keyPath: flow] += amount
    }
}
