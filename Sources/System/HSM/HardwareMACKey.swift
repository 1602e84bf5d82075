public import Environment
public import ISO8583
public import MAC

// One batch at a time is at the worker; what arrives meanwhile forms the next. So the loop never
// waits, and a busy link pays for one exchange with the module's process per batch.

/// A MAC key in an HSM, for a node's loop. Loop only.
//
// Proof of `Sendable`: it is used on one loop alone.
public final class HardwareMACKey: MessageAuthenticator, @unchecked Sendable {
    public typealias Completion = @Sendable (Result<[UInt8], MACFailure>) -> Void

    /// Proof of `Sendable`: the loop fills it, and touches it again only after the worker's turn.
    private final class Batch: @unchecked Sendable {
        var items: [[UInt8]] = []
        var completions: [Completion] = []
        var byteCount = 0

        func wipe() {
            for place in items.indices {
                for index in items[place].indices { items[place][index] = 0 }
            }
        }
    }

    private let label: String
    private let algorithm: MACAlgorithm
    private let store: MACKeyStore
    private let worker: any BlockingWorker
    private let loop: any NodeLoop
    private var batches: [Batch] = []
    private var isBusy = false

    /// An HSM on a network takes some milliseconds for each, and a batch has one timeout.
    private static let itemCountMax = 32
    /// Half of a packet, and four of the longest frames.
    private static let byteCountMax = 32 << 10
    /// Room for a request and an answer of all that a link may have in flight.
    private static let batchCountMax = 256

    public init(
        label: String, _ algorithm: MACAlgorithm, in store: MACKeyStore,
        worker: any BlockingWorker, loop: any NodeLoop
    ) {
        self.label = label
        self.algorithm = algorithm
        self.store = store
        self.worker = worker
        self.loop = loop
    }

    public func authenticate(_ data: [UInt8], then completion: @escaping Completion) {
        let fits =
            batches.last.map {
                $0.items.count < Self.itemCountMax && $0.byteCount + data.count <= Self.byteCountMax
            } ?? false
        guard data.count <= Self.byteCountMax, fits || batches.count < Self.batchCountMax else {
            return completion(.failure(.overloaded))
        }
        if !fits { batches.append(Batch()) }
        let batch = batches[batches.count - 1]
        // A copy, so that the caller's wipe reaches its own bytes.
        batch.items.append(data.map { $0 })
        batch.completions.append(completion)
        batch.byteCount += data.count
        guard !isBusy else { return }
        isBusy = true
        loop.atEndOfTurn { self.submitNext() }
    }

    private func submitNext() {
        isBusy = !batches.isEmpty
        guard isBusy else { return }
        let batch = batches.removeFirst()
        worker.submit { [store, label, algorithm] in
            defer { batch.wipe() }
            return Result { () throws(MACKeyStore.Failure) in
                try store.macs(of: batch.items, label: label, algorithm)
            }
        } then: {
            self.finish(batch, $0)
        }
    }

    private func finish(_ batch: Batch, _ result: Result<[[UInt8]], MACKeyStore.Failure>) {
        switch result {
        case .success(let macs):
            submitNext()
            for (completion, mac) in zip(batch.completions, macs) { completion(.success(mac)) }
        case .failure(let failure):
            // The others would each wait for a new login.
            let failed = [batch] + batches
            (batches, isBusy) = ([], false)
            let (what, remedy) = failure.explanation
            for batch in failed {
                batch.wipe()
                for completion in batch.completions {
                    completion(.failure(.unavailable(reason: what, remedy: remedy)))
                }
            }
        }
    }
}
