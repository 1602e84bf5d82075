import Environment
import Primitives
import StateStore

// Loads aggregates from the store (`Replica` reads those in memory).

/// Loads that wait for the end of the read before them, and then share one.
struct GatheredLoads {
    var keys: [AggregateKey] = []
    var waiters: [Resumption<Void>] = []
    /// The keys of the read in flight.
    var reading: [AggregateKey] = []
    var isRunning = false
}

extension ShardHost {
    /// Loads aggregates into memory, unless they are there.
    func load(_ keys: [AggregateKey]) async {
        guard !admitAbsent(keys.filter { !table.keep($0) }).isEmpty else { return }
        await loop.suspend { waiter in
            loads.keys += keys
            loads.waiters.append(waiter)
            guard !loads.isRunning else { return }
            loads.isRunning = true
            loop.spawn { await runLoads() }
        }
    }

    /// Admits the unknown keys that the store lacks for certain, and returns the others.
    func admitAbsent(_ keys: [AggregateKey]) -> [AggregateKey] {
        guard !keys.isEmpty, !snapshots.isInstalling else { return keys }
        let absent = keys.filter(store.lacks)
        _ = table.admit([], for: absent)
        return absent.count == keys.count ? [] : keys.filter { !table.knows($0) }
    }

    private func runLoads() async {
        while !loads.waiters.isEmpty {
            let taken = loads
            loads = GatheredLoads(reading: taken.keys, isRunning: true)
            await read(taken.keys)
            for waiter in taken.waiters { waiter.resume() }
        }
        loads = GatheredLoads()
    }

    private func read(_ keys: [AggregateKey]) async {
        let store = store
        let (rows, missing) = await readStored {
            let missing = keys.filter { !table.knows($0) }
            let rows = await reader.run(on: loop) {
                StoreResult { () throws(StateStoreError) in try store.load(missing) }
            }
            return (rows, missing)
        }
        admit(rows, for: missing)
    }

    /// Reads the store with `read` and the newer states in memory with `waiting`, both of one state
    /// of the shard.
    func storedRows<Waiting>(
        _ read: @escaping @Sendable () throws(StateStoreError) -> [AggregateRow],
        _ waiting: () -> Waiting
    ) async -> ([AggregateRow], Waiting) {
        let (rows, waiting) = await readStored {
            // Memory first: an aggregate that is written meanwhile is then in both, and counts
            // once.
            let waiting = waiting()
            let rows = await reader.run(on: loop) { StoreResult(read) }
            return (rows, waiting)
        }
        return (values(of: rows), waiting)
    }

    func admit(_ result: StoreResult<[AggregateRow]>, for keys: [AggregateKey]) {
        // Keys without a stored row have no aggregate.
        if let damage = table.admit(values(of: result), for: keys) { repair("\(damage)") }
    }

    /// The store itself cannot be read.
    func end(unreadable error: any Error) {
        halt.halt("state store: \(error)")
    }

    /// The rows; without them the process stops, as it could not serve the shard.
    private func values(of result: StoreResult<[AggregateRow]>) -> [AggregateRow] {
        switch result {
        case .success(let rows): return rows
        case .failure(let error):
            halt.halt("state store: \(error)")
            return []
        }
    }
}

/// A store's result, carried from the worker's thread to the loop.
typealias StoreResult<Value> = Result<Value, StateStoreError>

extension Result where Failure == StateStoreError {
    init(_ body: () throws(StateStoreError) -> Success) {
        do throws(StateStoreError) {
            self = .success(try body())
        } catch {
            self = .failure(error)
        }
    }
}
