import Clearing
import Cluster
import Payments
import Primitives
import Records
import StateStore

struct ChangeAccount: RecordCommand {
    let command: AccountCommand

    func lanes(in context: CommandContext) -> [Lane] {
        let own = Lane.settings(context.merchant)
        return switch command {
        // Merchants share `MoveMarks`.
        case .assign: [own, .settings(.operators)]
        // Orders begin in the treasury's lane, and so wholly before or after a hold.
        case .control, .close: [.treasury, own]
        case .create, .createUnder, .update, .addKey, .rollKey, .revokeKey, .adopt, .adoptUnder,
            .reopen, .exempt:
            [own]
        }
    }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let (id, shard) = (context.merchant, context.shard)
        guard id != .operators else { throw .object(.account(.missing)) }
        let account = await shard.replica.account(id)
        let now = shard.clock.nextStamp()
        var next = try Account.decide(
            command, on: account, id: id, now: now, maker: context.namedMaker,
            in: shard.host.clusterVersion, testLead: shard.clock.testLead
        ).mapError { Refusal.object(.account($0)) }.get()
        // Nothing new in the nodes' files.
        if let account, next.version == account.version {
            return .commit([], showing: .account(account))
        }
        if next.reopened != nil { shard.host.noteInUse(.billing) }
        if !next.settings.prices.isEmpty { shard.host.noteInUse(.methodPrices) }
        if !next.exemptFields.isEmpty { shard.host.noteInUse(.textExemptions) }
        if next.controls != MerchantControls() { shard.host.noteInUse(.merchantControls) }
        if next.controls.holdsPayouts, account?.controls.holdsPayouts == false {
            next = next.naming(await begunOrders(of: id, in: shard))
        }
        if case .assign = command {
            let marks = MoveMarks(from: account, to: next, in: shard)
            guard await marks.announce(in: shard) else { return .reply(.failure(.unavailable)) }
            return try .storing(.account(next), after: marks.after)
        }
        guard case .close(let isForced) = command else { return try .storing(.account(next)) }
        let closing = Closing(replica: shard.replica, merchant: id)
        if !isForced, let obstacle = await closing.obstacle() { throw .object(.account(obstacle)) }
        guard var facts = await disable(await closing.disabledEndpoints(at: now), in: shard) else {
            return .reply(.failure(.unavailable))
        }
        for owner in [true, false].map({ MerchantMode(merchant: id, isLive: $0) }) {
            facts += await shard.storedCards?.releasingCards(of: owner) ?? []
        }
        return try .storing(.account(next), after: facts)
    }

    private func begunOrders(of merchant: MerchantID, in shard: ShardGateway) async -> BegunOrders {
        var (begun, last): ([Payout], String?) = ([], nil)
        repeat {
            let page = await shard.replica.openPage(.payout, after: last)
            for case .record(.money(.payout(let payout))) in page.aggregates
            where payout.terms.owner.merchant == merchant
                && (payout.status == .inTransit || shard.window.mayHaveSent(payout))
            { begun.append(payout) }
            last = page.next
        } while last != nil
        return BegunOrders(begun)
    }

    /// The facts for the closing's entry. Endpoints that do not fit it are committed before; nil if
    /// that fails.
    private func disable(
        _ endpoints: [WebhookEndpoint], in shard: ShardGateway
    ) async -> [ShardEvent]? {
        var facts: [ShardEvent] = []
        // Half of an entry.
        var room = 512 << 10
        for endpoint in endpoints {
            let fact = ShardEvent.recordChanged(.endpoint(endpoint), told: nil)
            room -= endpoint.encoded.count
            if room >= 0 {
                facts.append(fact)
            } else {
                guard await shard.proposeCertainly([fact]) else { return nil }
            }
        }
        return facts
    }
}
