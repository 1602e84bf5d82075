import CardFiles
import CardText
import Gateway
import Lifecycle
import Links
import Node
import Payments
import Primitives
import Topology
import Vault

/// A merchant's cards come in from a file and go out again, while nodes are killed, the key is
/// rotated and the shard splits. Every second seed restores the cluster in the middle of an export.
///
///     a damaged file ─▶ two imports at once ─▶ a detachment and an erasure ─▶ perhaps a restore
///     ─▶ a last import ─▶ two exports at once ─▶ payments
public enum CardFileScenario {
    public static func run(seed: UInt64, onTraceLine: (@Sendable (String) -> Void)? = nil) throws
        -> MoneyScenario.Verdict
    {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        parameters.onTraceLine = onTraceLine
        return try World.simulate(seed: seed, parameters: parameters) {
            var run = try CardFileRun($0)
            return try run.play()
        }
    }
}

private struct CardFileRun {
    private let world: World
    private let gateway: GatewayWorld
    private let cards: CardFileOperator
    private let shop: ShopClient
    private var desk: SimulatedOperator { SimulatedOperator(gateway: gateway) }
    private var rows: [(row: FileRow, number: String)] = []
    private var violations: [String] = []

    private static let declined = "4000000000000002"
    private static let numbers = [
        "4242424242424242", "5555555555554444", "378282246310005", "4000056655665556", declined,
    ]
    private static let receiver = Array("ABCDEF".utf8)
    /// The places of a mapping line's cells.
    private static let (customer, method, outcome) = (3, 4, 6)

    init(_ world: World) throws {
        self.world = world
        gateway = try GatewayWorld(world, nodeCount: 3, shardCount: 1, grows: false)
        (cards, shop) = (CardFileOperator(gateway), ShopClient(gateway))
        if world.seed.isMultiple(of: 2) {
            gateway.archive = SimulatedArchive(world)
            gateway.archive?.isFaulty = false
        }
        // Stripe's ids and others, several cards of a customer, and cards without an id.
        for place in 0..<90 {
            let holder = Int.random(in: 0..<60, using: &world.random)
            let row = FileRow(
                line: place + 2,
                customer: holder % 4 == 0 ? "shopper-\(holder)" : "cus_N\(holder)x",
                method: place % 9 == 8
                    ? nil : ["pm_1N", "card_1N", "token-"][place % 3] + "\(place)",
                isDefault: place % 2 == 0,
                kind: .card(CardExpiry(month: 1 + place % 12, year: 2060)!, networkID: "N\(place)"))
            rows.append((row, Self.numbers.randomElement(using: &world.random)!))
        }
        rows.insert(rows[40], at: 41)
    }

    mutating func play() throws -> MoneyScenario.Verdict {
        let (member, key) = try prepare()
        let text = rows.flatMap { CardFileWriter.line($0.row, number: $0.number.utf8) }
        let file = ToyCipher.encrypt(CardFileWriter.cardHeader + text, to: key)
        try importDamaged(file)
        var mapping: [[String]] = []
        if violations.isEmpty { mapping = try importTwice(file) }
        if violations.isEmpty {
            let gone = try endTwoRows(mapping)
            if let archive = gateway.archive { try restore(from: archive, member) }
            try importAgain(file, after: mapping, gone: gone)
            let living = rows.indices.filter { !gone.contains($0) }.map {
                (mapping[$0], rows[$0].number)
            }
            try export(living, member)
            for (line, number) in living.shuffled(using: &world.random).prefix(8) {
                try pay(line, number: number)
            }
        }
        return MoneyScenario.Verdict(
            traceHash: world.traceHash, counts: cards.counts,
            violations: violations + gateway.nodes.flatMap(\.process.haltReasons))
    }

    /// Makes the account, its owner and its import key.
    private func prepare() throws -> (TeamMemberID, key: [UInt8]) {
        gateway.start()
        try open()
        let (owner, digest) = (cards.owner, sha256Digest(of: Array(gateway.secretKey.utf8)))
        let key = APIKeyDraft(digest: digest, isLive: false, access: .all, name: "shop", hint: "")
        let member = try cards.perform { node -> TeamMemberID? in
            let settings = AccountSettings(name: "Shop", fees: MoneyChecks.fees)
            _ = await MerchantAccounts(node).change(
                .adopt(settings, keys: [key]), of: owner.merchant)
            let invitation = TeamCommand.invite(
                email: "o@shop.example", .owner, digest: "d", by: nil)
            guard
                case .teamMember(let invited)? = await node.perform(
                    .team(invitation), of: owner.merchant
                ).record
            else { return nil }
            let enrollment = TeamEnrollment(
                invitationDigest: "d", name: "Owner",
                credential: .password(TeamPassword(hash: "h", totpSecret: "s", step: 0)),
                recoveryDigests: [], signIn: ConsoleSignIn(digest: "c", address: "", agent: ""))
            _ = await node.perform(.team(.join(invited.id, enrollment)), of: owner.merchant)
            return invited.id
        }.get()
        let side = try cards.perform { try await $0.cardFiles.createKey(for: owner) }.get()
        guard let member, let made = side.key else {
            throw WorldFailure.violated(
                "P3 the merchant has no owner or key", elapsed: world.elapsed)
        }
        return (member, made.publicKey)
    }

    /// Waits for a cluster that has started, and allows exports.
    private func open() throws {
        for node in gateway.nodes {
            node.forbidden = Self.numbers.map { ("a card number", Array($0.utf8)) }
        }
        try desk.wait("the start") {
            desk.begin { _ = await $0.change(.set(.cardExport, true)) }
            return gateway.nodes.allSatisfy { $0.topology?.isOn(.cardExport) == true }
        }
    }

    // MARK: Imports

    private mutating func importDamaged(_ file: [UInt8]) throws {
        var damaged = file
        if world.random.chance(1, in: 2) {
            damaged.removeLast(100)
        } else {
            damaged[file.count - 40] ^= 1
        }
        let result = try cards.perform { [cards, damaged] in
            try await cards.importing(damaged, at: $0)
        }
        if case .success = result { violations.append("P1 a damaged file was imported") }
        if try !shop.list("/v1/customers").isEmpty {
            violations.append("P1 a damaged file has made customers")
        }
    }

    /// Returns the mapping file.
    private mutating func importTwice(_ file: [UInt8]) throws -> [[String]] {
        let orders = OperatorOrders(gateway)
        let work: @Sendable (isolated Node) async throws -> [[String]] = { [cards] in
            try await cards.importing(file, at: $0)
        }
        cards.killCount = 3
        // A simulated copy begins with the first keyring.
        if gateway.archive == nil { orders.rotateKey() }
        orders.split(at: gateway.merchant.stem.slot)
        try world.run(for: .milliseconds(Int64.random(in: 0...1500, using: &world.random)))
        let rival = cards.begin(work)
        let mapping = try cards.perform(work).get()
        let mappings = [mapping] + [try cards.result(of: rival)?.get()].compactMap { $0 }
        cards.killCount = 0
        try desk.wait("the rotation and the split") {
            orders.isAtRest && gateway.topology.splits.isEmpty
        }
        let lines = mappings.flatMap { $0 }
        if mappings.contains(where: {
            $0.count != rows.count || $0.map(Self.ids) != mapping.map(Self.ids)
        })
            || lines.contains(where: { !["created", "unchanged"].contains($0[Self.outcome]) })
        {
            violations.append("P1 the runs of one file have other rows, or refuse some")
        }
        let created = lines.filter { $0[Self.outcome] == "created" }.map(Self.ids)
        if Set(created).count < created.count { violations.append("P1 a card was created twice") }
        if try !shop.list("/v1/events").isEmpty {
            violations.append("P1 an import has sent events")
        }
        return mapping
    }

    private static func ids(_ line: [String]) -> [String] { [line[customer], line[method]] }

    /// Detaches the first row's card, and erases a customer with an id of the gateway's. Returns
    /// the places of their rows.
    private func endTwoRows(_ mapping: [[String]]) throws -> Set<Int> {
        let detached = mapping[0][Self.method]
        shop.send("POST", "/v1/payment_methods/\(detached)/detach", "")
        try desk.wait("the detachment") { shop.openCount == 0 }
        let erased = mapping.lazy.compactMap { CustomerID($0[Self.customer]) }.first
        if let erased {
            try desk.wait("the erasure") {
                try cards.perform { node in
                    if case .erased? = try? await VaultOperations(node).erase(.customer(erased)) {
                        true
                    } else {
                        false
                    }
                }.get()
            }
        }
        return Set(
            mapping.indices.filter {
                mapping[$0][Self.method] == detached
                    || CustomerID(mapping[$0][Self.customer]).map { $0 == erased } == true
            })
    }

    private mutating func importAgain(_ file: [UInt8], after mapping: [[String]], gone: Set<Int>)
        throws
    {
        let lines = try cards.perform { [cards] in try await cards.importing(file, at: $0) }.get()
        for (place, line) in lines.enumerated() {
            let expected =
                gone.contains(place)
                ? ["", "", "refused", "deleted"] : Self.ids(mapping[place]) + ["unchanged", ""]
            guard Self.ids(line) + line[Self.outcome...] != expected else { continue }
            violations.append("P1 a second import has the line \(line)")
        }
    }

    // MARK: Exports

    private func approve(_ member: TeamMemberID) throws {
        let (owner, fingerprint) = (cards.owner, ToyCipher().fingerprint(ofReceiver: Self.receiver))
        for maker in [Maker.operator(name: "ada"), .member(member), .operator(name: "bob")] {
            _ = try cards.perform { node in
                let number = try await node.cardFiles.side(of: owner).approvalNumber(at: node.now)
                return try await node.cardFiles.edit(
                    .approve(number: number, fingerprint: fingerprint, by: maker), of: owner)
            }.get()
        }
    }

    /// The backup has an open approval, whose run begins just before the cluster dies.
    private mutating func restore(from archive: SimulatedArchive, _ member: TeamMemberID) throws {
        try approve(member)
        try desk.backUp()
        let backup = try archive.backups(seenBy: gateway.nodes[0]).last?.id ?? ""
        let job = cards.begin { [cards] in
            try await cards.exporting(to: Self.receiver, callCount: 1, at: $0)
        }
        _ = try world.run(limit: world.elapsed + .seconds(60)) { job.isDone }
        archive.isDown = true
        let hasLeft = (try? cards.result(of: job)?.get())?.isEmpty == false
        for node in gateway.nodes { node.crash(.powerLoss) }
        archive.isDown = false
        try world.run(for: RestoreRun.silence)
        try gateway.startCopy(
            named: "copy", restoredTo: world.random.chance(1, in: 2) ? .latest : .backup(id: backup)
        )
        try open()
        var adoption = SimulatedAdoption(gateway: gateway, willSend: { _ in })
        adoption.journal = (gateway.link().name, [])
        guard try adoption.run() else {
            throw WorldFailure.violated("P3 the copy can never open", elapsed: world.elapsed)
        }
        guard hasLeft else { return }
        cards.counts["restored_within_export"] = 1
        if case .success = try cards.perform({ [cards] in
            try await cards.exporting(to: Self.receiver, at: $0)
        }) {
            violations.append("P1 a restore has brought an approval back")
        }
    }

    private mutating func export(_ living: [([String], String)], _ member: TeamMemberID) throws {
        let work: @Sendable (isolated Node) async throws -> [UInt8] = { [cards] in
            try await cards.exporting(to: Self.receiver, at: $0)
        }
        var files: [[UInt8]] = []
        cards.killCount = 2
        // A run that is killed costs its approval.
        for _ in 0...cards.killCount where files.isEmpty {
            try approve(member)
            let before = cards.exportCount
            let jobs = [cards.begin(work), cards.begin(work)]
            files = try jobs.map(cards.result).compactMap { try? $0?.get() }
            if case .success(let file) = try cards.perform(work) { files.append(file) }
            if cards.exportCount > before + 1 {
                violations.append("P1 an approval has served two runs")
            }
        }
        cards.killCount = 0
        let lines = CardFileOperator.cells(
            files.first.flatMap { ToyCipher.decrypt($0, by: Self.receiver) } ?? [])
        let columns = ["id", "card.id", "card.number"].compactMap {
            lines.first?.firstIndex(of: $0)
        }
        let written = lines.dropFirst().map { line in columns.map { line[$0] } }
        let expected = Set(living.map { Self.ids($0) + [$1] })
        if Set(written) != expected || written.count != expected.count {
            violations.append(
                "P1 the export has \(written.count) cards, and not the file's \(expected.count)")
        }
    }

    private mutating func pay(_ line: [String], number: String) throws {
        var answer = JSONText.null
        shop.send(
            "POST", "/v1/payment_intents",
            "amount=1000&currency=usd&confirm=true&off_session=true"
                + "&customer=\(line[Self.customer])&payment_method=\(line[Self.method])"
        ) { answer = $0 }
        try desk.wait("a payment") { shop.openCount == 0 }
        let outcome = answer["status"]?.text ?? answer["error"]?["code"]?.text ?? ""
        cards.counts[outcome, default: 0] += 1
        guard outcome != (number == Self.declined ? "card_declined" : "succeeded") else { return }
        violations.append("P1 the card of row \(line[0]) pays with '\(outcome)'")
    }
}
