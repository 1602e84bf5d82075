import CommandKit

/// The latest outcomes of payments in a cluster, in all and at each link, from the growth of the
/// nodes' counters. They span as many readings as it takes to have enough of them.
struct RecentOutcomes {
    /// A link, or the whole cluster, at which nearly everything fails.
    struct Streak: Encodable, Sendable {
        /// Nil for the cluster, whose count has also the attempts that were blocked or not sent.
        let link: String?
        let failed: Int
        let total: Int
    }

    private struct Reading {
        let approved, failed: Int
        let at: ContinuousClock.Instant
    }

    /// By link, oldest first, none empty.
    private var readings: [String?: [Reading]] = [:]

    private static let events = "sunny_payment_events_total"
    private static let answers = "sunny_link_outcomes_total"
    static let metrics = [events, answers]

    /// Fewer failures may be those of one customer.
    private static let countMin = 10
    /// That of the alert SunnyAcquirerDeclining.
    private static let failedPercentMax = 80
    /// Older outcomes say little about the present.
    private static let ageMax = Duration.seconds(3600)

    /// - Parameter growths: of each node, since its last reading or else since its start.
    mutating func add(_ growths: [Vitals], at now: ContinuousClock.Instant) {
        func sum(_ metric: String, _ labels: String...) -> Int {
            labels.reduce(0) { count, label in
                count + Int(growths.reduce(0) { $0 + $1.sum(metric, label) })
            }
        }
        let failed = sum(Self.events, "attempt_declined", "attempt_not_sent", "attempt_lost")
        var new: [String?: Reading] = [
            nil: Reading(approved: sum(Self.events, "attempt_approved"), failed: failed, at: now)
        ]
        for link in Set(growths.flatMap { $0.labels("link", of: Self.answers) }) {
            new[link] = Reading(
                approved: sum(Self.answers, #"link="\#(link)",outcome="approved""#),
                failed: sum(Self.answers, #"link="\#(link)",outcome="declined""#), at: now)
        }
        for (link, reading) in new where reading.approved + reading.failed > 0 {
            readings[link, default: []].append(reading)
        }
        readings = readings.mapValues { all in
            var kept = all.drop { now - $0.at > Self.ageMax }
            while Self.total(kept.dropFirst()) >= Self.countMin { kept.removeFirst() }
            return Array(kept)
        }
    }

    var streaks: [Streak] {
        readings.map { link, all in
            Streak(link: link, failed: all.reduce(0) { $0 + $1.failed }, total: Self.total(all))
        }
        .filter { $0.total >= Self.countMin && 100 * $0.failed > Self.failedPercentMax * $0.total }
        .sorted { $0.link ?? "" < $1.link ?? "" }
    }

    private static func total(_ readings: some Sequence<Reading>) -> Int {
        readings.reduce(0) { $0 + $1.approved + $1.failed }
    }
}
