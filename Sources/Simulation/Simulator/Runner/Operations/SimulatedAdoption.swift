import Acquirer
import Clearing
import Connectors
import ISO8583
import ISO8583Connector
import Links
import Node
import Payments
import Primitives
import Recovery
import Treasury

/// `sunny reconcile --adopt --original-is-off --accept-conflicts`, which the operator runs again
/// after each failure.
final class SimulatedAdoption {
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

    private let run: SimulationRun
    private let hasJournal: Bool
    /// Called before each ask, to break something meanwhile.
    private let willSend: (BackupAsk) throws -> Void
    /// The node that the command asks. Each run takes the next.
    private var place: Int
    private var gateway: GatewayWorld { run.gateway }
    private var world: World { gateway.world }

    /// An interrupted copy keeps others from opening for a minute.
    private static let patience = Duration.seconds(120)

    init(_ run: SimulationRun, hasJournal: Bool, willSend: @escaping (BackupAsk) throws -> Void) {
        (self.run, self.hasJournal, self.willSend) = (run, hasJournal, willSend)
        place = Int.random(in: run.gateway.nodes.indices, using: &run.world.random)
    }

    /// False where the copy can never open, as its original has run again.
    func open() throws -> Bool {
        let steps = AdoptionSteps(closedShards: gateway.groups.map { Int($0.rawValue) })
        let journal = hasJournal ? try readJournal() : nil
        var end = world.elapsed + Self.patience
        while true {
            var isOpening = false
            let wasTroubled = run.injector.troublesCluster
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
                if wasTroubled { end = world.elapsed + Self.patience }
                place = (place + 1) % gateway.nodes.count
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
        let node = gateway.nodes[place]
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

    /// The host's sales. Nil if it also has holds or refunds, which are left to its files.
    private func readJournal() throws -> (link: String, records: [AcquirerRecord])? {
        let rows = try gateway.acquirerJournal.records().transactions
        guard run.counterparts.hasHost, rows.allSatisfy({ $0.kind == .sale || $0.amount == 0 })
        else { return nil }
        let (link, merchants) = (
            run.counterparts.hostLink.name, try gateway.acquirerJournal.merchantNumbers()
        )
        let records = rows.filter { $0.state == .captured }.map { sale in
            let sequence = AcquirerTrace.sequence(
                terminal: sale.key.terminal, stan: sale.key.trace.rawValue)
            let movement = AcquirerRecord.Movement(
                kind: .sale, sequence: sequence ?? 0, amount: sale.amount,
                approvalCode: sale.approval?.code ?? "", transmitted: sale.transmissionTime ?? "")
            return AcquirerRecord(
                link: link, reference: sale.key.reference,
                merchant: merchants[sale.key.reference] ?? "",
                maskedNumber: sale.maskedNumber ?? "", currency: Int(sale.currency) ?? 0,
                movements: [movement])
        }
        return (link, records)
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
        guard let running = node.running, node.process.incarnation != nil else { return nil }
        let box = Box<Value>()
        node.begin { box.value = .some(await work($0)) }
        _ = try world.run(limit: world.elapsed + .seconds(30)) {
            box.value != nil || node.running !== running
        }
        return box.value
    }
}
