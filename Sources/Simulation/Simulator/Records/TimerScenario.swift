import Acquirer
import Archive
import Chaos
import Clearing
import Cluster
import Environment
package import Gateway
import ISO8583
import ISO8583Connector
import Lifecycle
import Links
import Node
package import Payments
package import Primitives
import StateStore
import Topology
import Treasury

/// A kind of records whose timers start payments, with its service. A test brings it.
package protocol ChargingRecords: Sendable {
    func services(of shard: ShardGateway) -> [any ShardService]
    /// The first version of a record that starts this payment at a time.
    func record(
        _ stem: IdentifierStem, of owner: MerchantMode, paying terms: PaymentTerms,
        with card: PaymentMethodID, at due: Timestamp
    ) -> MerchantRecord
    func payment(of record: MerchantRecord) -> PaymentID?
}

/// Each record has to start exactly one payment. Two records of each later wave are equal in
/// amount and card; all others have amounts of their own.
///
///     faulted    due while leaders are killed, and the shard splits
///     carried    due after the backup that is restored; the archived log has its payment's id
///     adopted    due while the archive is down; only the acquirer knows of its payment
///     later      due when the original is gone
package final class TimerScenario {
    private enum Wave { case faulted, carried, adopted, later }

    private let gateway: GatewayWorld
    private let kind: any ChargingRecords
    private let archive: SimulatedArchive
    private let shared = TimerRecords()
    private var planned: [(id: RecordID, wave: Wave, amount: Int64)] = []
    private var world: World { gateway.world }
    private var desk: SimulatedOperator {
        SimulatedOperator(gateway: gateway, pauseMax: .milliseconds(200))
    }

    /// Returns the violations.
    package static func run(seed: UInt64, _ kind: any ChargingRecords) throws -> [String] {
        try World.simulate(seed: seed) { try TimerScenario($0, kind).play() }
    }

    private init(_ world: World, _ kind: any ChargingRecords) throws {
        gateway = try GatewayWorld(
            world, nodeCount: 3, shardCount: 1, grows: false,
            places: Array(repeating: .init(region: "region1"), count: 3), hostForgets: false)
        (self.kind, archive) = (kind, SimulatedArchive(world))
        archive.isFaulty = false
        // The scheduler ticks as often as holds end.
        (gateway.archive, gateway.holdSeconds) = (archive, 2)
        for node in gateway.nodes {
            node.adjust = { [shared] in
                $0.furtherServices = { [RecordWriter($0, shared)] + kind.services(of: $0) }
            }
        }
    }

    private func play() throws -> [String] {
        gateway.start()
        try awaitVersion()
        let card = try saveCard()
        try add(.faulted, card, after: (0..<48).map { 4000 + 500 * $0 })
        try killAndSplit()
        try awaitPayments(of: .faulted)
        for (wave, delay) in [(Wave.carried, 15_000), (.adopted, 28_000), (.later, 45_000)] {
            try add(wave, card, after: [delay, delay, delay], waits: wave == .later)
        }
        try desk.backUp()
        var found = try violations(of: [.faulted])
        if hasPayments(.carried) { found.append("the backup was too late") }
        try awaitPayments(of: .carried)
        try world.run(for: .seconds(5))
        archive.isDown = true
        try awaitPayments(of: .adopted)
        found += try violations(of: [.carried, .adopted])
        if hasPayments(.later) { found.append("the original has lived too long") }
        try restore()
        for wave in [Wave.faulted, .carried, .adopted, .later] { try awaitPayments(of: wave) }
        // A timer that is left would fire meanwhile.
        try world.run(for: .seconds(5))
        found += try violations(of: [.faulted, .carried, .adopted, .later])
        found += try unnamedClaims()
        return found + world.processes.flatMap(\.haltReasons)
    }

    private func awaitVersion() throws {
        let newest = SupportedVersions.current.newest
        try desk.wait("the version") { gateway.nodes.allSatisfy { $0.topology?.version == newest } }
    }

    private func saveCard() throws -> (id: PaymentMethodID, customer: CustomerID) {
        let shop = ShopClient(gateway)
        func create(_ path: String, _ form: String) throws -> String {
            var id = ""
            shop.send("POST", path, form) { id = $0["id"]?.text ?? "" }
            try desk.wait(path) { shop.openCount == 0 }
            return id
        }
        let customer = try create("/v1/customers", "name=Ada")
        let card = try create("/v1/payment_methods/pm_card_visa/attach", "customer=\(customer)")
        guard let card = PaymentMethodID(card), let customer = CustomerID(customer) else {
            throw WorldFailure.violated("no card was saved", elapsed: world.elapsed)
        }
        return (card, customer)
    }

    private func add(
        _ wave: Wave, _ card: (id: PaymentMethodID, customer: CustomerID),
        after milliseconds: [Int], waits: Bool = true
    ) throws {
        var details = TermsDetails.none
        details.customer = card.customer
        let now = world.parameters.wallStart.advanced(
            byMilliseconds: world.elapsed.wholeMilliseconds)
        for (place, delay) in milliseconds.enumerated() {
            let number = 1000 + planned.count
            let amount = Int64(wave == .faulted || place == 0 ? number : 999)
            let terms = PaymentTerms(
                amount: Money(minorUnits: amount, currency: Currency(code: "usd")!),
                capture: .automatic, description: nil, receiptEmail: nil, statementDescriptor: nil,
                statementDescriptorSuffix: nil, metadata: [], details: details)
            let stem = IdentifierStem(
                slot: gateway.merchant.stem.slot, random: WorldRandom(seed: UInt64(number)))
            let record = kind.record(
                stem, of: MerchantMode(merchant: gateway.merchant, isLive: false), paying: terms,
                with: card.id, at: now.advanced(byMilliseconds: Int64(delay)))
            planned.append((RecordID(record.kind, stem), wave, amount))
            shared.unwritten.append(record)
        }
        shared.ids = planned.map(\.id)
        if waits { try desk.wait("the records") { shared.unwritten.isEmpty } }
    }

    /// Kills a leader within the milliseconds in which its pass commits and sends.
    private func killAndSplit() throws {
        let orders = OperatorOrders(gateway)
        for round in 0..<6 {
            if round == 2 { orders.split(at: gateway.merchant.stem.slot) }
            let count = shared.tickCount
            _ = try world.run(limit: world.elapsed + .seconds(20)) { shared.tickCount > count }
            try world.run(for: .microseconds(Int64.random(in: 0...15_000, using: &world.random)))
            let leader = gateway.nodes.first { $0.servingTerm(of: gateway.askedGroup) != nil }
            leader?.crash(round.isMultiple(of: 2) ? .kill : .powerLoss)
            leader?.restart()
        }
        try desk.wait("the split") { orders.isAtRest && gateway.topology.splits.isEmpty }
    }

    private func payment(of id: RecordID) -> PaymentID? {
        shared.stored[id].flatMap { kind.payment(of: $0) }
    }

    private func hasPayments(_ wave: Wave) -> Bool {
        planned.allSatisfy { $0.wave != wave || payment(of: $0.id) != nil }
    }

    private func awaitPayments(of wave: Wave) throws {
        try desk.wait("the \(wave) records' payments") { hasPayments(wave) }
        try desk.wait("the \(wave) payments' outcomes") {
            try !GatewaySnapshot.read(gateway).payments.contains { $0.hasUnfinishedWork }
        }
    }

    /// Restores the backup on empty disks, and takes the steps of `sunny reconcile --adopt`.
    private func restore() throws {
        let lost = planned.filter { $0.wave != .faulted }.map(\.amount)
        let sales = try GatewaySnapshot.read(gateway).transactions.filter {
            lost.contains($0.amount)
        }
        (archive.isDown, shared.stored) = (false, [:])
        let backup = try archive.backups(seenBy: gateway.nodes[0]).last?.id ?? ""
        let groups = gateway.groups.map { Int($0.rawValue) }
        for node in gateway.nodes { node.crash(.powerLoss) }
        try world.run(for: .seconds(10))
        let cluster = ClusterID(world.random.next() | 1)
        for node in gateway.nodes { node.restore(to: .backup(id: backup), as: cluster) }
        try awaitVersion()
        for group in groups { try ask(.takeOver, of: group) }
        for sale in sales {
            let group = AcquirerTrace.shard(ofReference: sale.key.reference) ?? 0
            try ask(.adopt([record(of: sale)], payouts: []), of: Int(group))
        }
        for group in groups.reversed() { try ask(.openCovered([gateway.link().name]), of: group) }
    }

    private func ask(_ ask: BackupAsk, of group: Int) throws {
        do {
            _ = try desk.operate { [shared] node in
                let answer = await node.backups.ask(ask, of: group)
                shared.lastAnswer = "\(answer)"
                switch answer {
                case .done(_, []), .tookOver(_, [], _): return []
                default: throw MoneyObstacle.noLeader
                }
            }
        } catch { throw WorldFailure.violated(shared.lastAnswer, elapsed: world.elapsed) }
    }

    private func record(of sale: AcquirerTransaction) -> AcquirerRecord {
        let sequence = AcquirerTrace.sequence(
            terminal: sale.key.terminal, stan: sale.key.trace.rawValue)
        let movement = AcquirerRecord.Movement(
            kind: .sale, sequence: sequence ?? 0, amount: sale.amount, approvalCode: "A00001",
            transmitted: sale.transmissionTime ?? "")
        return AcquirerRecord(
            link: gateway.link().name, reference: sale.key.reference,
            merchant: String(gateway.merchant.stem.text.prefix(15)),
            maskedNumber: sale.maskedNumber ?? "", currency: Int(sale.currency) ?? 0,
            movements: [movement])
    }

    /// A request of the API may have made a charge that a record claims, so a break names each.
    private func unnamedClaims() throws -> [String] {
        var count = 0
        for case .breaks(let all) in try desk.operate({
            try await MoneyOperations($0).ask(.breaks(areOpen: true))
        }) {
            count += all.count { $0.id.hasSuffix(":claimed") }
        }
        let claimCount = planned.count { $0.wave == .adopted }
        return count == claimCount ? [] : ["P2 breaks name \(count) of \(claimCount) claims"]
    }

    private func violations(of waves: [Wave]) throws -> [String] {
        let books = try GatewaySnapshot.read(gateway)
        let records = planned.filter { waves.contains($0.wave) }
        return records.compactMap { _, wave, amount in
            let ids = books.payments.filter { $0.terms.amount.minorUnits == amount }.map(\.id)
            let named = records.filter { $0.amount == amount }.map { payment(of: $0.id) }
            let charges = books.transactions.count { $0.amount == amount && $0.state == .captured }
            // A killed leader's attempt is reversed.
            let isRight =
                ids.count == named.count && ids.allSatisfy { named.contains($0) }
                && (charges == named.count || charges == 0 && wave == .faulted)
            return isRight
                ? nil : "P2 the \(wave) record of \(amount): \(named) of \(ids), \(charges) charges"
        }
    }
}

/// The records that the scenario and the merchant's leader exchange.
// Proof: a world and all its loops run on one thread.
private final class TimerRecords: @unchecked Sendable {
    var unwritten: [MerchantRecord] = []
    var ids: [RecordID] = []
    var stored: [RecordID: MerchantRecord] = [:]
    var tickCount = 0
    var lastAnswer = ""
}

/// Writes and reads the scenario's records at each tick, in place of routes of the API.
private actor RecordWriter: ShardService {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let shard: ShardGateway
    private let shared: TimerRecords
    private var isWorking = false

    init(_ shard: ShardGateway, _ shared: TimerRecords) {
        (self.shard, self.shared, loop) = (shard, shared, shard.loop)
    }

    nonisolated func tick() { onLoop { writer in _ = Task { await writer.exchange() } } }

    private func exchange() async {
        guard !isWorking, let first = shared.ids.first, shard.serves(first.stem.slot) else {
            return
        }
        isWorking = true
        defer { isWorking = false }
        shared.tickCount += 1
        let unwritten = shared.unwritten
        for id in shared.ids { shared.stored[id] = await shard.replica.record(id) }
        let missing = unwritten.filter { $0.id.flatMap { shared.stored[$0] } == nil }
        if !missing.isEmpty {
            guard await shard.proposeCertainly(missing.map { .recordChanged($0, told: nil) })
            else { return }
        }
        shared.unwritten.removeAll(where: unwritten.contains)
    }
}
