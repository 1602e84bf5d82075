public import Primitives

/// The scores of addresses at one node, and the changes that its peers have to hear of. A value.
public struct ScoreTable: Sendable {
    private struct Entry {
        var score: AddressScore
        /// The number of its last shared change; 0 without one.
        var change: UInt64 = 0
        /// The peer that has this very score.
        var source: MemberID?
    }

    private let capacity: Int
    private var entries: [Entry] = []
    private var places: [Subscriber: Int] = [:]
    /// In the order of their numbers. Those that an entry no longer has are outdated.
    private var changes: [(number: UInt64, place: Int)] = []
    private var evictionCount = 0
    public private(set) var changeCount: UInt64 = 0

    /// The entries among which one is evicted.
    private static let candidateCount = 8

    /// - Parameter capacity: the default takes about 10 MB.
    public init(capacity: Int = 65_536) { self.capacity = capacity }

    public subscript(subscriber: Subscriber) -> AddressScore? {
        places[subscriber].map { entries[$0].score }
    }

    /// The scores that have points or a ban.
    public func scores(at now: Timestamp) -> [AddressScore] {
        entries.lazy.map(\.score).filter { $0.points(at: now) > 0 || $0.banEnd(at: now) != nil }
    }

    /// Counts an offence, and returns whether a ban begins with it.
    @discardableResult
    public mutating func add(_ offence: Offence, of subscriber: Subscriber, at now: Timestamp)
        -> Bool
    {
        var score = score(of: subscriber, at: now)
        let wasBanned = score.banEnd(at: now) != nil
        score.add(offence, at: now)
        store(score, from: nil, at: now)
        return !wasBanned && score.banEnd(at: now) != nil
    }

    /// Ends a ban and clears the score. Later offences count again.
    public mutating func lift(_ subscriber: Subscriber, at now: Timestamp) {
        var score = score(of: subscriber, at: now)
        score.lift(at: now)
        store(score, from: nil, at: now)
    }

    public mutating func merge(_ scores: [AddressScore], from peer: MemberID, at now: Timestamp) {
        for sent in scores where sent.isPlausible(at: now) {
            let (own, theirs) = (score(of: sent.subscriber, at: now), sent.aged(to: now))
            let merged = own.merged(with: theirs)
            // A peer that has missed a lift hears of it again.
            guard merged != own || theirs.liftedAt < own.liftedAt else { continue }
            store(merged, from: merged == theirs ? peer : nil, at: now)
        }
    }

    /// The scores that changed after a change, and the last change that they cover.
    ///
    /// - Parameter connectedAt: `changeCount` when the peer's connection opened. The peer may have
    ///   restarted then, and lost the scores that it had sent.
    public func news(
        for peer: MemberID, after known: UInt64, connectedAt: UInt64, countMax: Int,
        at now: Timestamp
    ) -> (scores: [AddressScore], upTo: UInt64) {
        var (low, high) = (0, changes.count)
        while low < high {
            let middle = (low + high) / 2
            if changes[middle].number <= known { low = middle + 1 } else { high = middle }
        }
        var scores: [AddressScore] = []
        for (number, place) in changes[low...] {
            let entry = entries[place]
            guard entry.change == number, entry.score.isShared(at: now),
                entry.source != peer || number <= connectedAt
            else { continue }
            scores.append(entry.score)
            if scores.count == countMax { return (scores, number) }
        }
        return (scores, changeCount)
    }

    private func score(of subscriber: Subscriber, at now: Timestamp) -> AddressScore {
        self[subscriber]?.aged(to: now) ?? AddressScore(subscriber)
    }

    private mutating func store(_ score: AddressScore, from source: MemberID?, at now: Timestamp) {
        guard let place = places[score.subscriber] ?? makeRoom(for: score, isOwn: source == nil)
        else { return }
        entries[place] = Entry(score: score, source: source)
        guard score.isShared(at: now) else { return }
        changeCount += 1
        entries[place].change = changeCount
        changes.append((changeCount, place))
        if changes.count > 2 * entries.count {
            changes = changes.filter { entries[$0.place].change == $0.number }
        }
    }

    /// Evicts the candidate that expires first, so a flood of low scores displaces low scores.
    private mutating func makeRoom(for score: AddressScore, isOwn: Bool) -> Int? {
        var place = entries.count
        if place < capacity {
            entries.append(Entry(score: score))
        } else {
            let step = max(1, capacity / Self.candidateCount)
            evictionCount += 1
            place = evictionCount % step
            for other in stride(from: place, to: capacity, by: step)
            where entries[other].score.expiry < entries[place].score.expiry { place = other }
            // Otherwise full tables would pass scores around for ever.
            guard isOwn || entries[place].score.expiry < score.expiry else { return nil }
            places[entries[place].score.subscriber] = nil
        }
        places[score.subscriber] = place
        return place
    }
}
