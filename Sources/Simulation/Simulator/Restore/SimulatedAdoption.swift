import Clearing
import Connectors
import Lifecycle
import Node
import Payments
import Primitives
import Treasury

/// `sunny reconcile --adopt --original-is-off --accept-conflicts`, which the operator runs again
/// after each failure.
struct SimulatedAdoption {
    private struct Refusal: Error {
        let reason: String
    }

    // Proof: a world and all its loops run on one thread.
    private final class Box<Value>: @unchecked Sendable {
        var value: Value?
    }

    private struct Books: Sendable {
        var records: [ProcessorRecord] = []
        /// The accounts whose lists were fetched.
        var covered: [String] = []
    }

    let gateway: GatewayWorld
    /// Called before each ask, to break something meanwhile.
    let willSend: (BackupAsk) throws -> Void
    /// The records of a host's link; nil without a journal.
    var journal: (link: String, records: [AcquirerRecord])?
    private var world: World { gateway.world }

    /// An interrupted copy keeps others from opening for a minute.
    private static let patience = Duration.seconds(120)

    /// False where the copy can never open, as its original has run again.
    func run() throws -> Bool {
        let steps = AdoptionSteps(closedShards: gateway.groups.map { Int($0.rawValue) })
        let end = world.elapsed + Self.patience
        while true {
            var isOpening = false
            do {
                try steps.takeOver(send)
                let books = try fetchBooks()
                try steps.adopt(books.records, send)
                for record in journal?.records ?? [] {
                    let shard = AcquirerTrace.shard(ofReference: record.reference) ?? 0
                    try send(.adopt([record], payouts: []), to: Int(shard))
                }
                try steps.shutOut(send)
                isOpening = true
                try steps.open(covered: books.covered + (journal.map { [$0.link] } ?? []), send)
                return true
            } catch let refusal as Refusal {
                world.note("the adoption is refused: \(refusal.reason)")
                if !isOpening { try? steps.withdraw(send) }
                if refusal.reason.hasSuffix("restore it again") { return false }
                guard world.elapsed < end else {
                    throw WorldFailure.violated(
                        "P3 the copy does not open: \(refusal.reason)", elapsed: world.elapsed)
                }
                try world.run(for: .seconds(2))
            }
        }
    }

    private func send(_ ask: BackupAsk, to shard: Int) throws {
        try willSend(ask)
        let node = gateway.nodes[gateway.pickNode(&world.random)]
        let answer = try call(node) { node -> BackupAnswer in
            while true {
                let answer = await node.backups.ask(ask, of: shard)
                guard case .working = answer else { return answer }
                await node.pause(for: .milliseconds(50))
            }
        }
        switch answer {
        case .failed(let reason)?: throw Refusal(reason: reason)
        case nil: throw Refusal(reason: "\(node.process) does not answer")
        case let done?: world.note("the adoption of shard \(shard): \(done)")
        }
    }

    /// The lists of the processors that answer, or else their unread batches.
    private func fetchBooks() throws -> Books {
        let since = world.parameters.wallStart.advanced(byMilliseconds: -Doubt.marginMilliseconds)
        for node in gateway.nodes {
            let found = try call(node) { node -> Books? in
                guard let clients = await MoneyOperations(node).booksClients(),
                    let read = try? await MoneyOperations(node).accounts(.accounts)
                else { return nil }
                var books = Books()
                for client in clients {
                    let name = "\(client.source)"
                    var lines: [BookLine] = []
                    if let listed = try? await client.lines(since: since) {
                        lines = listed
                        books.covered.append(name)
                    } else {
                        var last = read.first { $0.cursor.source == name }?.last
                        while let batch = try? await client.batch(after: last) {
                            (lines, last) = (lines + batch.lines, batch.name)
                        }
                    }
                    books.records += ProcessorRecord.all(in: lines, of: client.source)
                }
                return books
            }
            if case let books?? = found { return books }
        }
        return Books()
    }

    /// Nil when the node ends first.
    private func call<Value: Sendable>(
        _ node: SimulatedNode, _ work: @escaping @Sendable (isolated Node) async -> Value
    ) throws -> Value? {
        guard let running = node.running else { return nil }
        let box = Box<Value>()
        node.begin { box.value = .some(await work($0)) }
        _ = try world.run(limit: world.elapsed + .seconds(30)) {
            box.value != nil || node.running !== running
        }
        return box.value
    }
}
