import Primitives
public import Risk

/// Computes features as a shard's leader does, for transactions in the order of time. A fraud
/// reaches the profiles only after the labels' delay, so no feature looks ahead.
public struct FeatureStream: Sendable {
    private struct Key: Hashable {
        let subject: Subject
        let digest: UInt64
    }

    private let delayMilliseconds: Int64
    private let storesBytes: Bool
    private var profiles: [Key: Profile] = [:]
    /// Frauds that are not reported yet, from `nextReport` on.
    private var reports: [Transaction] = []
    private var nextReport = 0

    /// About 400 MB. Beyond it the half that was idle for longest is forgotten.
    private static let profileCountMax = 750_000

    /// - Parameter storesBytes: passes every profile through its binary form, as a shard does.
    public init(delayDays: Int, storesBytes: Bool = false) {
        delayMilliseconds = Int64(delayDays) * CivilDay.milliseconds
        self.storesBytes = storesBytes
    }

    /// The features before the transaction, which is counted then.
    public mutating func next(_ one: Transaction) -> (features: FeatureVector, run: CardTesting?) {
        report(through: one.at)
        var found = read(one.observation, at: one.at)
        let (features, run) = (FeatureVector(found), found.cardTesting)
        found.observe(isBlocked: run != nil)
        if one.isDeclined, run == nil { found.decline() }
        store(found)
        if one.isFraud, !one.isDeclined, run == nil { reports.append(one) }
        return (features, run)
    }

    private mutating func report(through now: Timestamp) {
        while nextReport < reports.count,
            reports[nextReport].at.advanced(byMilliseconds: delayMilliseconds) < now
        {
            var found = read(reports[nextReport].observation, at: now)
            found.reportFraud(paidAt: reports[nextReport].at)
            store(found)
            nextReport += 1
        }
        guard nextReport > reports.count / 2 else { return }
        reports.removeFirst(nextReport)
        nextReport = 0
    }

    private func read(_ seen: Observation, at now: Timestamp) -> Profiles {
        Profiles(of: seen, at: now) { profiles[Key(subject: $0, digest: $1)] }
    }

    private mutating func store(_ found: Profiles) {
        found.forEach { subject, digest, profile in
            profiles[Key(subject: subject, digest: digest)] =
                storesBytes ? try? Profile(encoded: profile.encoded) : profile
        }
        guard profiles.count > Self.profileCountMax else { return }
        let median = profiles.values.map { $0.changedAt }.sorted()[profiles.count / 2]
        profiles = profiles.filter { $0.value.changedAt > median }
    }
}

/// Examples for one training, in bounded memory.
public struct TrainingSample: Sendable {
    private var goods = EvenSample<Example>(countMax: 400_000)
    private var frauds = EvenSample<Example>(countMax: 100_000)

    public init() {}

    public var examples: [Example] { goods.elements + frauds.elements }

    public mutating func add(_ example: Example) {
        if example.isFraud { frauds.add(example) } else { goods.add(example) }
    }
}
