import Clearing
import Cluster
import Environment
import Gateway
package import Payments
import Primitives
import Records
import StateStore

// Stores merchants' files, and sends their evidence to acquirers.
extension Treasury {
    func beginFile(
        _ purpose: EvidenceFile.Purpose, _ name: String, _ format: EvidenceFile.Format,
        _ byteCount: Int, of owner: MerchantMode, _ facts: inout [ShardEvent]
    ) async throws(Refusal) -> EvidenceFile {
        guard byteCount <= purpose.byteCountMax else { throw .evidenceTooLarge }
        let now = shard.clock.now(isLive: owner.isLive)
        let recent = AggregateQuery(
            group: group, kind: .file, owner: owner.listText,
            createdFrom: now.milliseconds - CivilDay.milliseconds, limit: EvidenceFile.dailyCountMax
        )
        guard await replica.list(recent).count < EvidenceFile.dailyCountMax else {
            throw .money(.filesExhausted)
        }
        let id = FileID(stem: shard.newStem(in: owner.merchant.stem.slot))
        let file = EvidenceFile(
            id: id, owner: owner, created: now, name: name, format: format, byteCount: byteCount,
            purpose: purpose)
        facts.append(.recordChanged(.money(.file(file)), told: nil))
        return file
    }

    func fillFile(
        _ id: FileID, from first: Int, _ bytes: [UInt8], of owner: MerchantMode,
        _ facts: inout [ShardEvent]
    ) async throws(Refusal) -> EvidenceFile {
        let file = try await file(id, .uploading, of: owner)
        let size = EvidenceFile.pieceByteCount
        guard first * size + bytes.count <= file.byteCount else { throw .evidenceTooLarge }
        facts.append(
            .stored(
                stride(from: 0, to: bytes.count, by: size).map {
                    .piece(id, first + $0 / size, Array(bytes[$0...].prefix(size)))
                }))
        return file
    }

    func finishFile(_ id: FileID, of owner: MerchantMode, _ facts: inout [ShardEvent])
        async throws(Refusal) -> EvidenceFile
    {
        let file = try await file(id, .uploading, of: owner).stored
        facts.append(.recordChanged(.money(.file(file)), told: .fileCreated))
        return file
    }

    private func file(_ id: FileID, _ state: EvidenceFile.State, of owner: MerchantMode)
        async throws(Refusal) -> EvidenceFile
    {
        guard let file = await replica.file(id), file.owner == owner, file.state == state else {
            throw .money(.noSuchFile)
        }
        return file
    }

    package func keepFiles(of answer: DisputeAnswer, for id: PaymentID, of owner: MerchantMode)
        async
        -> Result<Bool, Refusal>
    {
        guard case .update(let evidence, _, _) = answer else { return .success(true) }
        let ids = Set(evidence.entries.compactMap(\.evidenceFile)).sorted()
        // The payment refuses the answer otherwise.
        guard !ids.isEmpty, let payment = await replica.payment(id),
            MerchantMode(PaymentScope(payment)) == owner,
            payment.disputes.contains(where: \.status.needsResponse)
        else { return .success(true) }
        return await inLane { treasury in
            let now = treasury.shard.clock.now(isLive: owner.isLive)
            var facts: [ShardEvent] = []
            for fileID in ids {
                guard let file = try? await treasury.file(fileID, .stored, of: owner),
                    file.purpose == .evidence
                else {
                    return .failure(.money(.noSuchFile))
                }
                let others = file.payments.filter { $0 != id }
                guard others.count < EvidenceFile.paymentCountMax else {
                    return .failure(.money(.fileIsBusy))
                }
                facts.append(
                    .recordChanged(.money(.file(file.kept(for: others + [id], at: now))), told: nil)
                )
            }
            return .success(await treasury.shard.propose(facts))
        }
    }

    package nonisolated var dueKinds: [RecordKind] { [.file] }

    /// Removes a file that is due, unless an open dispute has it.
    package func perform(due record: RecordID) async {
        let id = FileID(stem: record.stem)
        await inLane { treasury in
            guard let file = await treasury.replica.file(id), let expires = file.expires else {
                return
            }
            let now = treasury.shard.clock.now(isLive: file.owner.isLive)
            guard expires <= now else { return }
            let open = await treasury.openPayments(of: file)
            _ = await treasury.shard.propose([
                .recordChanged(.money(.file(file.kept(for: open, at: now))), told: nil)
            ])
        }
    }

    package func erase(_ id: FileID) async -> Bool? {
        await inLane { treasury in
            guard let file = await treasury.replica.file(id) else { return true }
            guard await treasury.openPayments(of: file).isEmpty else { return false }
            // As an erased row, which a restore to an earlier moment erases again.
            let row = RowName(.record(RecordID(.file, id.stem), in: treasury.group))
            return await treasury.shard.proposeCertainly([.erased([row])]) ? true : nil
        }
    }

    /// Those with an open dispute, or under a legal hold.
    private func openPayments(of file: EvidenceFile) async -> [PaymentID] {
        let holds = await replica.holds(of: file.owner.merchant)
        var open: [PaymentID] = []
        for id in file.payments {
            guard let payment = await replica.payment(id) else { continue }
            let stems = [id.stem, payment.terms.details.customer?.stem].compactMap { $0 }
            if payment.disputes.contains(where: \.status.isOpen) || holds.covers(stems) {
                open.append(id)
            }
        }
        return open
    }

    func sendEvidence() async {
        var open: Set<Submission> = []
        await forEachOpen(.submission) { treasury, aggregate in
            guard case .money(.submission(var submission)) = aggregate else { return }
            open.insert(submission)
            guard treasury.unsent.isDue(submission, at: treasury.loop.now) else { return }
            // That for a processor is sent by the link's owner, and only counted here.
            let isSent = await treasury.send(submission)
            treasury.unsent.tried(submission, at: treasury.loop.now, hasFailed: !isSent)
            guard isSent else { return }
            submission.isSent = true
            await treasury.store([.submission(submission)])
        }
        unsent.keep { submission, _ in open.contains(submission) }
    }

    /// A file for each piece of evidence, and last the list of them.
    private func send(_ submission: Submission) async -> Bool {
        guard let payment = await replica.payment(submission.payment),
            let attempt = payment.attempts.last,
            let source = sources.first(where: { $0.name == attempt.trace.link })
        else { return false }
        let dispute = payment.disputes[submission.dispute]
        guard dispute.status.isOpen else { return true }
        let stem = "\(attempt.trace.reference)-\(dispute.caseNumber)-\(submission.number)"
        var names: [String] = []
        for entry in dispute.evidence {
            var (bytes, name) = (Array(entry.value.utf8), "\(stem).\(entry.key).txt")
            if let id = entry.evidenceFile, let file = await replica.file(id),
                let contents = await replica.contents(of: file, from: 0, count: file.pieceCount)
            {
                (bytes, name) = (contents, "\(stem).\(entry.key).\(file.format.rawValue)")
            }
            guard await send(bytes, named: name, to: source) else { return false }
            names.append(name)
        }
        let amount = (try? attempt.scale.units(of: dispute.amount)) ?? dispute.amount
        let lines = (names.isEmpty ? [""] : names).map { name in
            ClearingLine(
                .evidence, reference: attempt.trace.reference, item: dispute.caseNumber,
                amount: amount, currency: payment.terms.amount.currency.code, detail: name)
        }
        let header = ClearingHeader(
            source: source.name, number: 0, day: CivilDay(shard.clock.now(isLive: source.isLive)))
        return await send(ClearingFile(header, lines).bytes, named: "\(stem).csv", to: source)
    }
}
