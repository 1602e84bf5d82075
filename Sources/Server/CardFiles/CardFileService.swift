import Cluster
package import Environment
package import Gateway
package import Payments
package import Primitives
package import Records
import Topology

/// The part of card files that runs at a shard's leader. It remembers no run: each ask is checked
/// against the merchant's `CardFileBook`, so the next leader can answer the next one.
package actor CardFileService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let shard: ShardGateway
    private let vault: any CardFileVault

    package init(_ shard: ShardGateway, vault: any CardFileVault) {
        (self.shard, self.vault, loop) = (shard, vault, shard.loop)
    }

    package func answer(_ ask: CardFileAsk, deadline: MonotonicInstant) async -> CardFileAnswer? {
        let slot = ask.owner.merchant.stem.slot
        guard shard.host.clusterVersion.supports(.moving), shard.serves(slot),
            await shard.confirmLeadership()
        else { return nil }
        let answer: CardFileAnswer
        do { answer = try await perform(ask, deadline: deadline) } catch {
            guard case .refused(let refusal) = error else { return nil }
            answer = .refused(refusal)
        }
        // A split may have hidden the merchant's rows during the reads.
        return shard.serves(slot) ? answer : nil
    }

    private func perform(
        _ ask: CardFileAsk, deadline: MonotonicInstant
    ) async throws(AskFailure) -> CardFileAnswer {
        guard await !shard.isClosed else { throw .refused(.shardClosed) }
        switch ask {
        case .key(let owner): return .key(try await importKey(of: owner))
        case .store(let owner, let key, let rows):
            var (store, outcomes) = (RowStore(shard, vault, of: owner), [RowOutcome]())
            let end = shard.halfway(to: deadline)
            while outcomes.count < rows.count {
                await shard.spend(RowStore.stepCount, for: owner, until: end)
                try await waitForStore(deadline: deadline)
                guard try await importKey(of: owner).fingerprint == key else {
                    throw .refused(.noKey)
                }
                outcomes += try await store.commitFirst(of: rows[outcomes.count...])
            }
            return .stored(outcomes)
        case .page(let owner, let run, let part, let last):
            // Ahead of the checks, as an approval may end during the wait.
            await shard.spend(ExportPages.stepCount, for: owner, until: shard.halfway(to: deadline))
            guard let approvers = await side(of: owner).approval?.approvers(of: run) else {
                throw .refused(.notApproved)
            }
            if let refusal = await refusal(toExport: owner.merchant, by: approvers) {
                throw .refused(refusal)
            }
            // No number leaves while a restore could bring the approval back unspent.
            if last == nil,
                await shard.services.first((any ArchiveRole).self)?.archiveApplied() == false
            {
                throw shard.hasEnded ? .retry : .refused(.archiveIsAway)
            }
            guard
                let page = await ExportPages(shard: shard, owner: owner).page(of: part, after: last)
            else { throw .retry }
            return .page(page)
        }
    }

    /// Keeps the store's backlog below the level from which payments are slowed.
    private func waitForStore(deadline: MonotonicInstant) async throws(AskFailure) {
        while loop.now < deadline, !shard.hasEnded {
            guard shard.replica.unwrittenCount > ShardGateway.unwrittenCountMax / 2 else { return }
            await loop.sleep(for: .milliseconds(10))
        }
        throw .retry
    }

    // MARK: The book

    /// The checks of a `CardFileEdit` that need other rows, or the topology.
    package func refusal(of record: MerchantRecord) async -> Refusal? {
        guard case .cardFiles(let book) = record else { return nil }
        for isLive in [false, true] {
            let owner = MerchantMode(merchant: book.merchant, isLive: isLive)
            if let found = await refusal(of: book.side(isLive: isLive), of: owner) {
                return .object(.cardFiles(found))
            }
        }
        return nil
    }

    private func refusal(of next: CardFileBook.Side, of owner: MerchantMode) async
        -> CardFileRefusal?
    {
        let old = await side(of: owner)
        if next.key != old.key, next.key != nil { return await refusal(toImport: owner.merchant) }
        guard next.approval != old.approval else { return nil }
        switch next.approval?.state {
        case .open(let approvers)?:
            return await areValid(approvers, of: owner.merchant) ? nil : .notAnApprover
        case .spent(let approvers, _, _, _, nil)?:
            return await refusal(toExport: owner.merchant, by: approvers)
        case .spent?, .withdrawn?, nil: return nil
        }
    }

    private func side(of owner: MerchantMode) async -> CardFileBook.Side {
        let book: CardFileBook? = await shard.replica.stored(owner.merchant.stem)
        return book?.side(isLive: owner.isLive) ?? CardFileBook.Side()
    }

    private func importKey(of owner: MerchantMode) async throws(AskFailure) -> ImportKey {
        if let refusal = await refusal(toImport: owner.merchant) { throw .refused(refusal) }
        guard let key = await side(of: owner).validKey(at: shard.host.clusterTime.timestamp) else {
            throw .refused(.noKey)
        }
        return key
    }

    private func refusal(toImport merchant: MerchantID) async -> CardFileRefusal? {
        guard vault.takesCardNumbers else { return .numbersOff }
        return await shard.replica.account(merchant)?.closed == nil ? nil : .merchantClosed
    }

    private func refusal(toExport merchant: MerchantID, by approvers: Approvers) async
        -> CardFileRefusal?
    {
        guard shard.place.node.topology.isOn(.cardExport) else { return .exportIsOff }
        return await areValid(approvers, of: merchant) ? nil : .notAnApprover
    }

    private func areValid(_ approvers: Approvers, of merchant: MerchantID) async -> Bool {
        let revoked = shard.place.node.topology.revoked.operators
        guard !approvers.operators.contains(where: revoked.contains) else { return false }
        guard let id = approvers.owner else { return true }
        let member = await shard.replica.team(of: merchant, only: id).first
        return member?.role == .owner && member?.access != nil
    }
}

/// The reason why an ask ends without its result.
enum AskFailure: Error {
    /// This leader or the next may answer a repetition.
    case retry
    case refused(CardFileRefusal)
}
