import CardFiles
import CardText
import Chaos
import Gateway
import Lifecycle
import Node
import Payments
import Primitives
import Records
import Recovery
import Topology
import Vault

/// A merchant's cards come in from a file and go out again.
///
///     a damaged file ─▶ two imports at once ─▶ a detachment and an erasure ─▶ perhaps a restore
///     ─▶ a last import ─▶ two exports at once ─▶ the healing ─▶ payments
///
/// After a restore that it has not ordered, it imports its file again, and begins with a new one.
final class CardFileWorkload: Workload {
    private unowned let run: SimulationRun
    private let plan: WorkloadPlan
    private let cards: CardFileOperator
    private let shop: ShopClient
    /// The merchant's owner and its import key.
    private var account: (member: TeamMemberID, key: [UInt8])?
    private var rows: [(row: FileRow, number: String)] = []
    private var file: [UInt8] = []
    /// The lines of the first whole import of `file`, and the time of its end.
    private var imported: (mapping: [[String]], at: Duration)?
    /// The places of the rows that are detached or erased.
    private var gone: Set<Int> = []
    private var fileCount = 0
    private var found: [String] = []
    private var world: World { run.world }
    private var gateway: GatewayWorld { run.gateway }
    private var desk: SimulatedOperator { run.desk }
    private var mapping: [[String]] { imported?.mapping ?? [] }
    /// Whether all of the merchant's objects come from this file.
    private var isAlone: Bool { run.isAlone(plan) && fileCount == 1 }
    private var isUndisturbed: Bool { isAlone && run.scenario.steps.isEmpty }

    private static let rowsPerSize = 15
    private static let secret = "a card number of a file"
    private static let declined = "4000000000000002"
    private static let numbers = [
        "4242424242424242", "5555555555554444", "378282246310005", "4000056655665556", declined,
    ]
    private static let receiver = Array("ABCDEF".utf8)
    /// The places of a mapping line's cells.
    private static let (customer, method, outcome) = (3, 4, 6)

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        (self.plan, self.run) = (plan, run)
        (cards, shop) = (CardFileOperator(plan, run), run.client(for: plan))
        shop.refusals += [404]
        if plan.options.flag("restores") { run.keepBackups() }
    }

    var counts: [String: Int] { cards.counts }

    func violations(in books: Books) -> [String] { found }

    func willRestore() { cards.isInterrupted = true }

    func play() throws {
        guard let account else { return }
        while found.isEmpty {
            do {
                if cards.isInterrupted { try catchUp() }
                try allowExports()
                writeFile(to: account.key)
                try importDamaged()
                if found.isEmpty { try importTwice() }
                guard found.isEmpty else { return }
                try endTwoRows()
                if plan.options.flag("restores"), fileCount == 1 { try restore(account.member) }
                try importAgain()
                return try export(account.member)
            } catch is RestoreInterruption {}
        }
    }

    func finish() throws {
        if cards.isInterrupted { try catchUp() }
        let places = mapping.indices.filter { !gone.contains($0) }.shuffled(using: &cards.random)
        for place in places.prefix(plan.size + 2) where found.isEmpty { try pay(place) }
        for node in gateway.nodes { node.forbidden.removeAll { $0.name == Self.secret } }
    }

    /// Stripe's ids and others, several cards of a customer, cards without an id, and a row twice.
    private func writeFile(to key: [UInt8]) {
        fileCount += 1
        let count = plan.size * Self.rowsPerSize
        rows = (0..<count).map { place in
            let holder = Int.random(in: 0..<count * 2 / 3, using: &cards.random)
            let row = FileRow(
                line: place + 2,
                customer: (holder % 4 == 0 ? "shopper-" : "cus_N") + "\(holder)x\(fileCount)",
                method: place % 9 == 8
                    ? nil : ["pm_1N", "card_1N", "token-"][place % 3] + "\(place)x\(fileCount)",
                isDefault: place % 2 == 0,
                kind: .card(CardExpiry(month: 1 + place % 12, year: 2060)!, networkID: "N\(place)"))
            return (row, Self.numbers.randomElement(using: &cards.random)!)
        }
        rows.insert(rows[count / 2], at: count / 2)
        let text = rows.flatMap { CardFileWriter.line($0.row, number: $0.number.utf8) }
        file = ToyCipher.encrypt(CardFileWriter.cardHeader + text, to: key)
        (imported, gone) = (nil, [])
    }

    private func ask(_ method: String, _ path: String, _ form: String = "") throws -> JSONText {
        var answer = JSONText.null
        shop.send(method, path, form) { answer = $0 }
        try desk.wait(path) { shop.openCount == 0 }
        if cards.isInterrupted { throw RestoreInterruption() }
        return answer
    }

    /// Makes the account, its owner and its import key.
    func open() throws {
        try FileMerchant.adopt(plan, in: run)
        let owner = cards.owner
        let member = try cards.perform { node -> TeamMemberID? in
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
        account = (member, made.publicKey)
    }

    /// Also needed in a copy, which has other nodes and no cluster flags.
    private func allowExports() throws {
        // An edge passes the forms of other workloads on as they are.
        for node in gateway.nodes where gateway.edges.isEmpty || run.isAlone(plan) {
            node.forbidden = Self.numbers.map { (Self.secret, Array($0.utf8)) }
        }
        try desk.wait("the flag for exports") {
            desk.begin { _ = await $0.change(.set(.cardExport, true)) }
            return gateway.topology.isOn(.cardExport)
                && (!run.isCalm
                    || gateway.nodes.allSatisfy { $0.topology?.isOn(.cardExport) ?? true })
        }
    }

    // MARK: Imports

    private func importDamaged() throws {
        var damaged = file
        if cards.random.chance(1, in: 2) {
            damaged.removeLast(100)
        } else {
            damaged[file.count - 40] ^= 1
        }
        let result = try cards.perform { [cards, damaged] in
            try await cards.importing(damaged, at: $0)
        }
        if case .success = result { found.append("P1 a damaged file was imported") }
        let first = rows.map(\.row.customer).first { $0.hasPrefix("cus_") } ?? "cus_N"
        if try isAlone
            ? !shop.list("/v1/customers").isEmpty
            : ask("GET", "/v1/customers/" + first)["id"] != nil
        {
            found.append("P1 a damaged file has made customers")
        }
    }

    private func importTwice() throws {
        let work: @Sendable (isolated Node) async throws -> [[String]] = { [cards, file] in
            try await cards.importing(file, at: $0)
        }
        var orders: [Fiber] = []
        if plan.isAimed {
            cards.killCount = 3
            orders = [
                world.spawn("the rotation") { [run] in try run.operations.rotateKey() },
                world.spawn("the split") { [run, cards] in
                    try run.operations.split(cards.owner.merchant)
                },
            ]
        }
        try world.run(for: .milliseconds(Int64.random(in: 0...1500, using: &cards.random)))
        let rival = cards.begin(work)
        let mapping = try cards.perform(work).get()
        imported = (mapping, world.elapsed)
        cards.counts["imported_row", default: 0] += mapping.count
        let mappings = [mapping] + [try cards.result(of: rival)?.get()].compactMap { $0 }
        cards.killCount = 0
        try desk.wait("the rotation and the split") { orders.allSatisfy(\.isDone) }
        let lines = mappings.flatMap { $0 }
        if mappings.contains(where: {
            $0.count != rows.count || $0.map(Self.ids) != mapping.map(Self.ids)
        })
            || lines.contains(where: { !["created", "unchanged"].contains($0[Self.outcome]) })
        {
            found.append("P1 the runs of one file have other rows, or refuse some")
        }
        let created = lines.filter { $0[Self.outcome] == "created" }.map(Self.ids)
        if Set(created).count < created.count { found.append("P1 a card was created twice") }
        let own = Set(mapping.flatMap(Self.ids))
        let types = isAlone ? "" : "&types[]=customer.created&types[]=payment_method.attached"
        let events = try ask("GET", "/v1/events", "limit=100" + types)["data"]?.elements ?? []
        if events.contains(where: {
            isAlone || own.contains($0["data"]?["object"]?["id"]?.text ?? "")
        }) {
            found.append("P1 an import has sent events")
        }
    }

    private static func ids(_ line: [String]) -> [String] { [line[customer], line[method]] }

    /// Detaches the first row's card, and erases a customer with an id of the gateway's.
    private func endTwoRows() throws {
        let detached = mapping[0][Self.method]
        let erased = mapping.lazy.compactMap { CustomerID($0[Self.customer]) }.first
        gone = Set(
            mapping.indices.filter {
                mapping[$0][Self.method] == detached
                    || CustomerID(mapping[$0][Self.customer]).map { $0 == erased } == true
            })
        _ = try ask("POST", "/v1/payment_methods/\(detached)/detach")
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
    }

    private func importFile() throws -> [[String]] {
        try cards.perform { [cards, file] in try await cards.importing(file, at: $0) }.get()
    }

    /// A second import stores the rows that the archive has lost, under the same ids.
    private func catchUp() throws {
        try desk.wait("the restore") { !run.operations.isRestoring }
        (cards.isInterrupted, cards.killCount) = (false, 0)
        guard !file.isEmpty else { return }
        let isLost = imported.map { run.operations.mayHaveLost(answeredAt: $0.at) } ?? true
        let lines = try importFile()
        for (place, line) in lines.enumerated() where !gone.contains(place) {
            let isStored =
                line[Self.outcome] == "unchanged" || isLost && line[Self.outcome] == "created"
            if !isStored || place < mapping.count && Self.ids(line) != Self.ids(mapping[place]) {
                found.append("P1 an import after a restore has the line \(line)")
            }
        }
        imported = (lines, world.elapsed)
        cards.counts["imported_after_restore", default: 0] += 1
    }

    private func importAgain() throws {
        let lines = try importFile()
        for (place, line) in lines.enumerated() {
            let expected =
                gone.contains(place)
                ? ["", "", "refused", "deleted"] : Self.ids(mapping[place]) + ["unchanged", ""]
            guard Self.ids(line) + line[Self.outcome...] != expected else { continue }
            found.append("P1 a second import has the line \(line)")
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
    private func restore(_ member: TeamMemberID) throws {
        try approve(member)
        let (backup, count) = (try run.operations.backUp(), run.operations.restoreCount)
        let job = cards.begin { [cards] in
            try await cards.exporting(to: Self.receiver, callCount: 1, at: $0)
        }
        _ = try gateway.run(forCalm: .seconds(60)) { job.isDone }
        let result = try cards.result(of: job)
        let hasLeft = (try? result?.get())?.isEmpty == false
        var order = RestoreOrder()
        order.point = cards.random.chance(1, in: 2) ? .latest : .backup(id: backup)
        order.hasJournal = run.counterparts.hasHost
        try run.operations.restore(order)
        cards.isInterrupted = run.operations.restoreCount > count + 1
        try allowExports()
        guard hasLeft else { return }
        cards.counts["restored_within_export"] = 1
        if case .success = try cards.perform({ [cards] in
            try await cards.exporting(to: Self.receiver, at: $0)
        }) {
            found.append("P1 a restore has brought an approval back")
        }
    }

    private func export(_ member: TeamMemberID) throws {
        let work: @Sendable (isolated Node) async throws -> [UInt8] = { [cards] in
            try await cards.exporting(to: Self.receiver, at: $0)
        }
        var files: [[UInt8]] = []
        cards.killCount = plan.isAimed ? 2 : 0
        // A run that meets a fault costs its approval.
        var triesLeft = isUndisturbed ? cards.killCount + 1 : .max
        try desk.wait("the export") {
            triesLeft -= 1
            try approve(member)
            let before = cards.exportCount
            let jobs = [cards.begin(work), cards.begin(work)]
            files = try jobs.map(cards.result).compactMap { try? $0?.get() }
            if case .success(let file) = try cards.perform(work) { files.append(file) }
            if cards.exportCount > before + 1 {
                found.append("P1 an approval has served two runs")
            }
            return !files.isEmpty || triesLeft == 0
        }
        cards.killCount = 0
        let lines = CardFileOperator.cells(
            files.first.flatMap { ToyCipher.decrypt($0, by: Self.receiver) } ?? [])
        let columns = ["id", "card.id", "card.number"].compactMap {
            lines.first?.firstIndex(of: $0)
        }
        let customers = Set(mapping.map { $0[Self.customer] })
        let written = lines.dropFirst().map { line in columns.map { line.dropFirst($0).first ?? "" }
        }
        .filter { isAlone || customers.contains($0.first ?? "") }
        let expected = Set(
            rows.indices.filter { !gone.contains($0) }.map {
                Self.ids(mapping[$0]) + [rows[$0].number]
            })
        if Set(written) != expected || written.count != expected.count {
            found.append(
                "P1 the export has \(written.count) cards, and not the file's \(expected.count)")
        }
    }

    private func pay(_ place: Int) throws {
        let (line, number) = (mapping[place], rows[place].number)
        var (outcome, path) = ("", "")
        // The healing breaks connections, and other workloads may still restart the nodes.
        try desk.wait("a payment", why: { outcome }) {
            let answer =
                try outcome == "processing"
                ? ask("GET", path)
                : ask(
                    "POST", "/v1/payment_intents",
                    "amount=\(6101 + 2 * place)&currency=usd&confirm=true&off_session=true"
                        + "&customer=\(line[Self.customer])&payment_method=\(line[Self.method])")
            let error = answer["error"] ?? answer["last_payment_error"]
            outcome = (error?["code"] ?? answer["status"])?.text ?? ""
            path = "/v1/payment_intents/" + (answer["id"]?.text ?? "")
            return isUndisturbed || !["processing", "processing_error"].contains(outcome)
        }
        cards.counts[outcome, default: 0] += 1
        guard outcome != (number == Self.declined ? "card_declined" : "succeeded") else { return }
        found.append("P1 the card of row \(line[0]) pays with '\(outcome)'")
    }
}
