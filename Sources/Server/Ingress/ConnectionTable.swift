/// Decides which connections of a listener make room for others.
///
/// It is always an older one that goes: refusing the new one would let slow connections shut out
/// every client that shares their address, or their node.
struct ConnectionTable<Connection: Sendable>: Sendable {
    typealias ID = UInt64

    private struct Entry {
        let connection: Connection
        /// The address that it counts against while it has no whole head.
        var waitingAt: String?
    }

    private let countMax: Int
    private let waitingCountMax: Int
    private var entries: [ID: Entry] = [:]
    private var nextID: ID = 0
    /// The oldest first.
    private var unauthenticated: [ID] = []
    /// Connections without a whole head by their address, the longest waiting first.
    private var waiting: [String: [ID]] = [:]

    init(countMax: Int, waitingCountMax: Int) {
        self.countMax = countMax
        self.waitingCountMax = waitingCountMax
    }

    /// Adds a connection. If it takes the last place, another is evicted: a full listener stops
    /// accepting, and so would never learn that a client waits.
    mutating func add(_ connection: Connection) -> (id: ID, evicted: Connection?) {
        let evicted = entries.count + 1 >= countMax ? unauthenticated.first : nil
        nextID += 1
        entries[nextID] = Entry(connection: connection)
        unauthenticated.append(nextID)
        return (nextID, evicted.flatMap { remove($0) })
    }

    /// Counts a connection against its address until `endWait`; returns the one that is evicted.
    mutating func beginWait(_ id: ID, at address: String) -> Connection? {
        guard let entry = entries[id], entry.waitingAt == nil else { return nil }
        entries[id]?.waitingAt = address
        waiting[address, default: []].append(id)
        guard let ids = waiting[address], ids.count > waitingCountMax else { return nil }
        return remove(ids[0])
    }

    mutating func endWait(_ id: ID) {
        guard let address = entries[id]?.waitingAt else { return }
        entries[id]?.waitingAt = nil
        if let place = waiting[address]?.firstIndex(of: id) { waiting[address]?.remove(at: place) }
        if waiting[address]?.isEmpty == true { waiting[address] = nil }
    }

    /// Exempts a connection from eviction by a full listener.
    mutating func authenticate(_ id: ID) {
        if let place = unauthenticated.firstIndex(of: id) { unauthenticated.remove(at: place) }
    }

    mutating func remove(_ id: ID) -> Connection? {
        endWait(id)
        authenticate(id)
        return entries.removeValue(forKey: id)?.connection
    }
}
