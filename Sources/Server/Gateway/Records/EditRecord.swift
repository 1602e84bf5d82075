import Cluster
import Payments
import Primitives
import Records

/// Runs a `RecordEdit`: the change of one record, whose pure decision depends on no other.
struct EditRecord: RecordCommand {
    let edit: RecordEdit

    func lanes(in context: CommandContext) async -> [Lane] {
        let (kind, stem) = edit.target
        if case .updateMethod(let id, _) = edit { return await context.replica.lanes(ofMethod: id) }
        return Lane(kind, stem, of: context.merchant).map { [$0] } ?? []
    }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let (next, isChanged) = try await next(in: context)
        // A card of an erased customer must not get personal data again.
        if case .method(let method) = next {
            try await MethodResolver(context).check(method, paysFor: method.customer)
        }
        var facts: [ShardEvent] = []
        if case .identityProvider(let provider) = next {
            facts = await context.replica.team(of: context.merchant)
                .lapsedInvitations(under: provider).map(\.fact)
        }
        guard isChanged else { return .commit(facts, showing: next) }
        if let refusal = await context.shard.services.refusal(of: next) { throw refusal }
        guard case .privacy(let job) = next else { return try .storing(next, after: facts) }
        // An update of a failed job is no new failure.
        return try .storing(next, as: job.obstacles.isEmpty ? job.announcement : nil)
    }

    /// The record's next version; the stored one where nothing changes.
    func next(
        in context: CommandContext
    ) async throws(Refusal) -> (record: MerchantRecord, isChanged: Bool) {
        let (kind, stem) = edit.target
        context.shard.host.noteInUse(kind.schema.feature)
        let target = RecordID(kind, stem ?? context.newStem())
        var stored = stem == nil ? nil : await context.replica.record(target)
        if kind == .methodConfiguration {
            stored = .methodConfiguration(
                await context.replica.methodConfiguration(of: context.owner))
        } else if kind == .offlineSettings {
            stored = .offlineSettings(await context.replica.offlineSettings(of: context.owner))
        }
        if let found = stored, await context.hides(found) { stored = nil }
        let maker = await context.maker()
        let clock = context.shard.clock
        let now =
            kind == .restoreNotice ? clock.now(isLive: context.owner.isLive) : clock.nextStamp()
        let next = try edit.decide(
            in: EditContext(
                id: target, owner: context.owner, now: now,
                stored: stored, maker: maker))
        return (next, next != stored)
    }
}
