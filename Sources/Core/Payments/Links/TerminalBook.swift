public import Primitives

// Hands out the STANs of assigned terminals, at the leader of one shard.
//
//   shard s of n has the STANs s + 1, s + 1 + n, s + 1 + 2n, … of every terminal (`STANShare`)
//
//   free ─▶ reserved, in a changed row ─▶ in a trace ─▶ committed ─▶ sent ─▶ 26 hours ─▶ free
//
// Safety:
// - No two shards have a STAN in common, whichever terminals their merchants have or get.
// - Every entry carries the changed rows until one is committed. So a STAN is reserved in the log
//   before its message is sent, and a later leader begins behind it.
// - A message that is repeated keeps its STAN for a further window.
// - New payments stop when half of a terminal's STANs are used: the rest is for what follows them.
//   If that runs out too, a message gets a STAN that is still used, and waits until it is free.

/// The use of all assigned terminals by one shard.
public struct TerminalBook: Sendable {
    private struct Key: Hashable, Sendable {
        let link: String
        let terminal: String
    }

    private struct Entry: Sendable {
        var use: TerminalUse
        /// Reserved in the hour `reservedIn`, and not in a trace yet.
        var spare = 0..<0
        var reservedIn = 0
    }

    private let share: STANShare
    /// The shard's places among those of its founding shard. Rows count in the founder's places,
    /// so that a split copies them unchanged.
    private let part: STANShare
    /// By link.
    private let stanMax: [String: Int]
    private var entries: [Key: Entry] = [:]
    /// The rows that the log lacks, in the order of their changes.
    private var changed: [Key] = []
    private var hour = 0

    /// Counted from the start of the hour of a use: a business day has up to 25 hours.
    public static let windowHours = 26
    /// The STANs of one reservation, which a change of leader wastes.
    private static let reservationMax = 64

    public init(
        shard: Int = 0, of shardCount: Int = 1, stanMax: [String: Int] = [:],
        rows: [TerminalUse] = []
    ) {
        self.init(
            STANShare(shard: shard, of: shardCount), foundingCount: shardCount, stanMax: stanMax,
            rows: rows)
    }

    /// - Parameter foundingCount: the shards that the cluster began with.
    public init(
        _ share: STANShare, foundingCount: Int, stanMax: [String: Int], rows: [TerminalUse]
    ) {
        self.share = share
        part = STANShare(shard: share.offset / foundingCount, of: share.stride / foundingCount)
        self.stanMax = stanMax
        for row in rows {
            entries[Key(link: row.link, terminal: row.terminal)] = Entry(
                use: row.narrowed(to: part))
        }
    }

    /// The founding shard that sends a STAN, or whose descendant does.
    public static func shard(ofSTAN stan: UInt32, of shardCount: Int) -> Int {
        (Int(stan % 1_000_000) + shardCount - 1) % shardCount
    }

    /// Takes the real time: a host's day does not follow the test clock.
    public mutating func setTime(_ now: Timestamp) {
        hour = Int(clamping: max(0, now.milliseconds / 3_600_000))
    }

    // MARK: Handing out

    /// Whether a new payment can begin at a terminal of the pool.
    public func hasRoom(in pool: [String], at link: String, turn: UInt64) -> Bool {
        terminal(in: pool, at: link, turn: turn) != nil
    }

    /// The terminals take turns.
    func terminal(in pool: [String], at link: String, turn: UInt64) -> String? {
        for step in pool.indices {
            let terminal = pool[(Int(turn % UInt64(pool.count)) + step) % pool.count]
            if 2 * (usedCount(Key(link: link, terminal: terminal)) + 1) <= placeCount(link) {
                return terminal
            }
        }
        return nil
    }

    /// The next STAN of a terminal; when all are used, with the time from which it may be sent.
    mutating func take(_ terminal: String, at link: String) -> (stan: UInt32, notBefore: Timestamp?)
    {
        let (key, limit) = (Key(link: link, terminal: terminal), max(1, placeCount(link)))
        var entry = entry(key)
        defer { entries[key] = entry }
        if entry.spare.isEmpty || entry.reservedIn != hour {
            note(key)
            let count = max(1, min(Self.reservationMax, limit / 1024))
            guard let free = entry.use.freePlaces(count, below: limit, in: hour) else {
                // Without a free place, a run covers the first.
                let (place, from) = entry.use.firstToReturn(below: limit)!
                entry.use.mark(place..<place + 1, until: from + Self.windowHours, in: hour)
                return (stan(at: place), Timestamp(milliseconds: Int64(from) * 3_600_000))
            }
            entry.use.mark(free, until: hour + Self.windowHours, in: hour)
            entry.use.advance(to: free.upperBound)
            (entry.spare, entry.reservedIn) = (free, hour)
        }
        return (stan(at: entry.spare.removeFirst()), nil)
    }

    /// Begins the window of STANs anew: they are sent again now, or a restored shard's original has
    /// sent them. Those of other shards are left out.
    public mutating func keep(_ stans: ClosedRange<UInt32>, of terminal: String, at link: String) {
        func placeCount(through stan: UInt32) -> Int {
            share.count(through: Int(min(stan, UInt32(AssignedTerminal.stanMax))))
        }
        let places =
            placeCount(
                through: max(1, stans.lowerBound) - 1)..<placeCount(through: stans.upperBound)
        let (key, until) = (Key(link: link, terminal: terminal), hour + Self.windowHours)
        var entry = entry(key)
        guard places.count > 1 || places.contains(where: { !entry.use.isUsed($0, until: until) })
        else { return }
        entry.use.mark(places, until: until, in: hour)
        if entry.spare.overlaps(places) { entry.spare = 0..<0 }
        entries[key] = entry
        note(key)
    }

    /// Passes over the STANs that a restored shard's original may have sent behind its archive:
    /// an eighth of all, which is six hours of the most that a terminal can take for new payments.
    /// They stay free, as those need more than the 26 hours to come round to them.
    public mutating func skipUnknown(of terminal: String, at link: String) {
        let (key, limit) = (Key(link: link, terminal: terminal), placeCount(link))
        var (entry, count) = (entry(key), limit / 8)
        while count > 0, let free = entry.use.freePlaces(count, below: limit, in: hour) {
            entry.use.advance(to: free.upperBound)
            count -= free.count
        }
        entry.spare = 0..<0
        entries[key] = entry
        note(key)
    }

    // MARK: The log

    /// The rows that the next entry has to carry.
    public var changedRows: [TerminalUse] { changed.map { entry($0).use.widened(from: part) } }

    public mutating func committed(_ row: TerminalUse) {
        let key = Key(link: row.link, terminal: row.terminal)
        if entries[key]?.use.widened(from: part) == row { changed.removeAll { $0 == key } }
    }

    /// The used share of what new payments may use of a pool: 1 when none can begin.
    public func usedShare(of pool: [String], at link: String) -> Double {
        let allowed = placeCount(link) / 2
        guard allowed > 0, !pool.isEmpty else { return 1 }
        let used = pool.reduce(0.0) {
            $0 + Double(min(allowed, usedCount(Key(link: link, terminal: $1))))
        }
        return used / (Double(allowed) * Double(pool.count))
    }

    private func entry(_ key: Key) -> Entry {
        entries[key] ?? Entry(use: TerminalUse(link: key.link, terminal: key.terminal))
    }

    private mutating func note(_ key: Key) {
        if !changed.contains(key) { changed.append(key) }
    }

    private func usedCount(_ key: Key) -> Int {
        guard let entry = entries[key] else { return 0 }
        return entry.use.usedCount(below: placeCount(key.link), in: hour)
            - (entry.reservedIn == hour ? entry.spare.count : 0)
    }

    private func placeCount(_ link: String) -> Int {
        share.count(through: stanMax[link] ?? AssignedTerminal.stanMax)
    }

    private func stan(at place: Int) -> UInt32 { UInt32(place * share.stride + share.offset + 1) }
}
