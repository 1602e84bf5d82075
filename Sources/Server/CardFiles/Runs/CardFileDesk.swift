package import Cluster
package import Environment
package import Gateway
package import Payments
package import Primitives
package import Records
import Topology
import Vault

/// A node's imports and exports of card files. A run lives in this node's memory: a signed request
/// begins it, and numbered calls with its token carry the file.
package actor CardFileDesk: LoopActor {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private enum Work {
        case importing(ImportRun)
        case exporting(ExportRun)
        case failed(RunFault)
    }

    private struct Run {
        let owner: MerchantMode
        let operatorName: String
        let tokenDigest: [UInt8]
        var work: Work
        var tally = RunTally()
        var last: (number: Int, answer: RunAnswer)?
        /// The last time at which a leader answered, or none was needed.
        var progressed: MonotonicInstant
        /// Ends an idle run. Nil while a request works on it.
        var timer: (any LoopTimer)?
    }

    private let cluster: ClusterNode
    private let router: GatewayRouter
    private let random: any RandomSource
    /// Nil at a node without a cipher.
    private let parts: RunParts?
    private let otherJurisdiction: @Sendable (Slot) -> String?
    private var runs: [UInt64: Run] = [:]
    private var startingCount = 0

    /// Each has a process, and all share one thread.
    private static let runCountMax = 2
    /// For a command that has gone, and for a shard that stays silent: many elections.
    private static let patience = Duration.seconds(120)

    package init(
        _ cluster: ClusterNode, _ router: GatewayRouter, vault: any CardFileVault,
        cipher: (cipher: any FileCipher, worker: any BlockingWorker)?, random: any RandomSource,
        otherJurisdiction: @escaping @Sendable (Slot) -> String?
    ) {
        (self.cluster, self.router, self.random) = (cluster, router, random)
        (loop, self.otherJurisdiction) = (cluster.loop, otherJurisdiction)
        parts = cipher.map {
            RunParts(
                loop: cluster.loop, router: router, vault: vault, cipher: $0.cipher,
                worker: $0.worker, random: random)
        }
    }

    // MARK: The book

    private var now: Timestamp { cluster.time.timestamp }
    package var isExportOn: Bool { cluster.topology.isOn(.cardExport) }

    /// Without the secret key.
    package func side(of owner: MerchantMode) async throws(RunFault) -> CardFileBook.Side {
        try requireVersion()
        let asker = MerchantAsker(merchant: owner.merchant, isLive: false)
        let deadline = loop.now + RunParts.timeout
        let query = ShardQuery.record(CardFileBook.self, CardFileBook.id(of: owner.merchant).stem)
        guard case .success(let book) = await router.ask(query, by: asker, deadline: deadline)
        else { throw .silentShard }
        if let book { return book.side(isLive: owner.isLive) }
        guard case .success(let account) = await router.ask(.account, by: asker, deadline: deadline)
        else { throw .silentShard }
        guard account != nil else {
            throw RunFault(
                .missing, "there is no such merchant", remedy: "see sunny merchants list")
        }
        return CardFileBook.Side()
    }

    @discardableResult
    package func edit(
        _ edit: CardFileEdit, of owner: MerchantMode
    ) async throws(RunFault) -> CardFileBook.Side {
        try requireVersion()
        return try await router.commit(
            edit, of: owner, random: random, deadline: loop.now + RunParts.timeout)
    }

    @discardableResult
    package func createKey(for owner: MerchantMode) async throws(RunFault) -> CardFileBook.Side {
        let parts = try parts(for: owner)
        guard parts.vault.takesCardNumbers else { throw RunFault(CardFileRefusal.numbersOff) }
        guard try await side(of: owner).validKey(at: now) == nil else {
            throw RunFault(CardFileRefusal.keyExists)
        }
        let expires = now.advanced(byMilliseconds: ImportKey.lifetimeMilliseconds)
        let made = try await parts.onWorker { () throws(RunFault) in
            try ciphering { () throws(CipherFault) in
                try parts.cipher.makeKey(
                    name: "Card import for \(owner.merchant), \(owner.isLive ? "live" : "test")",
                    passphrase: parts.vault.passphrase(for: owner), expires: expires)
            }
        }
        let key = ImportKey(
            fingerprint: made.fingerprint, publicKey: made.publicKey,
            lockedSecret: made.lockedSecret, expires: expires)
        return try await edit(.setKey(key), of: owner)
    }

    private func requireVersion() throws(RunFault) {
        guard !cluster.version.supports(.moving) else { return }
        // After a start, the own replica of the meta group may not have the version yet.
        let topology = cluster.confirmedTopology
        guard topology.isFounded, topology.holdsVersion || cluster.obstacle(to: .moving) != nil
        else {
            throw RunFault(
                .unavailable, "this node does not know the cluster's version yet",
                remedy: "try again in a moment")
        }
        throw RunFault(
            .refused, "card files need version 24 of the cluster",
            remedy: "upgrade all nodes, and see sunny cluster version")
    }

    /// Numbers are in clear only within the merchant's jurisdiction.
    private func parts(for owner: MerchantMode) throws(RunFault) -> RunParts {
        try requireVersion()
        if let other = otherJurisdiction(owner.merchant.stem.slot) {
            throw RunFault(
                .misdirected, "the merchant's cards stay in the jurisdiction \(other)",
                remedy: "ask a node there")
        }
        guard let parts else { throw RunFault(CipherFault.noLibrary) }
        return parts
    }

    // MARK: Beginning and ending

    /// Begins the first pass of an import.
    ///
    /// - Parameter digest: SHA-256 of the encrypted file.
    package func verify(
        _ owner: MerchantMode, digest: [UInt8], _ options: ImportOptions, by name: String
    ) async throws(RunFault) -> RunTicket {
        try await begin(owner, by: name) { _, parts throws(RunFault) in
            _ = try await side(of: owner)
            return .importing(try await ImportRun(owner, digest: digest, options, parts))
        }
    }

    /// Spends the approval, after all checks that need no card.
    package func export(
        _ owner: MerchantMode, to publicKey: [UInt8], by name: String
    ) async throws(RunFault) -> RunTicket {
        try await begin(owner, by: name) { run, parts throws(RunFault) in
            guard isExportOn else {
                throw RunFault(CardFileRefusal.exportIsOff)
            }
            guard let number = try await side(of: owner).approval?.number else {
                throw RunFault(CardFileRefusal.notApproved)
            }
            let fingerprint = try await parts.onWorker { () throws(RunFault) in
                try ciphering { () throws(CipherFault) in
                    try parts.cipher.fingerprint(ofReceiver: publicKey)
                }
            }
            // Only this run can repeat it, so a lost answer would otherwise cost the approval.
            let spend = CardFileEdit.spend(
                number: number, fingerprint: fingerprint, run: run, by: name)
            let end = loop.now + RunParts.timeout * 3
            while true {
                do throws(RunFault) {
                    try await edit(spend, of: owner)
                    return .exporting(ExportRun(owner, run: run, to: publicKey))
                } catch {
                    guard error.kind == .unavailable, loop.now < end else { throw error }
                    await loop.sleep(for: Self.pause)
                }
            }
        }
    }

    private func begin(
        _ owner: MerchantMode, by name: String,
        _ start: (_ run: UInt64, RunParts) async throws(RunFault) -> Work
    ) async throws(RunFault) -> RunTicket {
        let parts = try parts(for: owner)
        let working = runs.values.count { if case .failed = $0.work { false } else { true } }
        guard working + startingCount < Self.runCountMax else {
            throw RunFault(
                .unavailable, "this node works on \(Self.runCountMax) card files already",
                remedy: "ask another node, or wait: an abandoned run ends after two minutes")
        }
        startingCount += 1
        defer { startingCount -= 1 }
        let ticket = RunTicket(run: random.next(), token: Base62.random(32, from: random))
        let work = try await start(ticket.run, parts)
        runs[ticket.run] = Run(
            owner: owner, operatorName: name, tokenDigest: Self.digest(ticket.token), work: work,
            progressed: loop.now)
        release(ticket.run)
        return ticket
    }

    /// Begins the second pass of a verified import.
    package func store(
        run id: UInt64, of owner: MerchantMode, skipsInvalid: Bool, by name: String
    ) async throws(RunFault) {
        guard case .importing(var work) = try run(id, of: owner, by: name).work, let parts else {
            throw Self.unknownRun
        }
        try take(id)
        defer { release(id) }
        try await work.beginStoring(skipsInvalid: skipsInvalid, parts)
        runs[id]?.work = .importing(work)
    }

    /// Ends a run in any state, and tells how far it came.
    @discardableResult
    package func end(
        run id: UInt64, of owner: MerchantMode, by name: String
    ) throws(RunFault) -> (tally: RunTally, fault: RunFault?) {
        let run = try run(id, of: owner, by: name)
        run.timer?.cancel()
        runs[id] = nil
        if case .failed(let fault) = run.work { return (run.tally, fault) }
        return (run.tally, nil)
    }

    private static let unknownRun = RunFault(
        .missing, "the run has ended: it was idle, or the node has restarted",
        remedy: "repeat the command; an export needs a new approval")

    private func run(_ id: UInt64, of owner: MerchantMode, by name: String) throws(RunFault) -> Run
    {
        guard let run = runs[id], run.owner == owner, run.operatorName == name else {
            throw Self.unknownRun
        }
        return run
    }

    private static func digest(_ token: String) -> [UInt8] { sha256Digest(of: Array(token.utf8)) }

    private func take(_ id: UInt64) throws(RunFault) {
        guard let timer = runs[id]?.timer else {
            throw RunFault(.unavailable, "the run's last call is not done", remedy: "try again")
        }
        timer.cancel()
        runs[id]?.timer = nil
    }

    private func release(_ id: UInt64) {
        runs[id]?.timer = loop.schedule(after: Self.patience) { [weak self] in
            self?.onLoop { $0.runs[id] = nil }
        }
    }

    // MARK: Calls

    /// Keeps a shard that fails at once from being asked in a tight loop.
    private static let pause = Duration.milliseconds(200)

    /// - Parameters:
    ///   - number: counts from 1, through both passes. The last one gets its answer again.
    ///   - piece: the file's next bytes if the run wants them, and `[]` at its end.
    package func call(
        token: String, number: Int, piece: [UInt8]?
    ) async throws(RunFault) -> RunAnswer {
        let digest = Self.digest(token)
        guard let (id, run) = runs.first(where: { $0.value.tokenDigest == digest }), let parts
        else { throw Self.unknownRun }
        try take(id)
        defer { release(id) }
        var work = run.work
        do throws(RunFault) {
            guard !cluster.topology.revoked.operators.contains(run.operatorName) else {
                throw RunFault(
                    .refused, "the run's operator was revoked", remedy: "have another repeat it")
            }
            if case .failed(let fault) = work { throw fault }
            if let last = run.last, last.number == number { return last.answer }
            guard number == (run.last?.number ?? 0) + 1 else { throw Self.outOfOrder }
            var answer = try await step(&work, piece, parts)
            if answer != nil { runs[id]?.progressed = loop.now }
            if answer == nil {
                guard loop.now < run.progressed + Self.patience else {
                    throw RunFault(
                        .refused, "the merchant's shard has not answered for two minutes",
                        remedy: "see sunny cluster status, and repeat the command")
                }
                await loop.sleep(for: Self.pause)
            }
            let sent = answer.take() ?? RunAnswer(next: .callAgain, tally: run.tally)
            runs[id]?.work = work
            runs[id]?.tally = sent.tally
            runs[id]?.last = (number, sent)
            return sent
        } catch {
            if error.kind != .unavailable { runs[id]?.work = .failed(error) }
            throw error
        }
    }

    private static let outOfOrder = RunFault(
        .refused, "the call is out of order", remedy: "use the node's release of sunny")

    private func step(
        _ work: inout Work, _ piece: [UInt8]?, _ parts: RunParts
    ) async throws(RunFault) -> RunAnswer? {
        switch work {
        case .importing(var run):
            guard (piece != nil) == (run.next == .wantsPiece) else { throw Self.outOfOrder }
            defer { work = .importing(run) }
            return try await run.step(piece, parts)
        case .exporting(var run):
            defer { work = .exporting(run) }
            return try await run.step(parts)
        case .failed(let fault): throw fault
        }
    }
}
