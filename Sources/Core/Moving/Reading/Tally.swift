public import Records

/// The reason why one of Stripe's objects does not move.
public struct Stay: Error, Hashable, Sendable {
    public let reason: StayReason
    /// The name of a field, an id, a remedy, or the amounts of both sides. Never a user's text.
    public let detail: String?

    public init(_ reason: StayReason, _ detail: String? = nil) {
        (self.reason, self.detail) = (reason, detail)
    }

    /// For a reason of version 26, which an older node cannot read.
    public func gated(isKnown: Bool) -> Stay {
        isKnown ? self : Stay(.unsupported, "\(reason.rawValue): \(detail ?? "")")
    }
}

/// The outcomes of a step, which its run adds to the report.
public struct Tally: Hashable, Sendable {
    public struct Finding: Hashable, Sendable {
        public let kind: MovedKind
        public let foreign: String
        public let stay: Stay
    }

    public private(set) var report = MoveReport()
    public private(set) var findings: [Finding] = []

    public init() {}

    /// Of one object that stays.
    public init(_ kind: MovedKind, _ foreign: String, _ reason: Stay) {
        stay(kind, foreign, reason)
    }

    public mutating func count(_ kind: MovedKind, _ outcome: MoveReport.Outcome) {
        report.count(kind, outcome)
    }

    public mutating func stay(_ kind: MovedKind, _ foreign: String, _ stay: Stay) {
        report.count(kind, .stays(stay.reason))
        // A merchant chooses the ids of products, plans and coupons.
        let isSafe = stay != Stay(.cardNumber, "id")
        findings.append(Finding(kind: kind, foreign: isSafe ? foreign : "", stay: stay))
    }

    public mutating func add(_ other: Tally) {
        report.add(other.report)
        findings += other.findings
    }
}
