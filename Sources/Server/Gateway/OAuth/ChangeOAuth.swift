package import Cluster
package import Payments
import Primitives
package import Records
import StateStore

// An app's endpoints and devices end when its grant may no longer write them. All three are in the
// merchant's shard.
//
//   one entry: the endpoints and the grant ─▶ the devices, a few in each entry
//
// An app makes endpoints and devices only in the lane of the grant, where its token is checked
// again.

/// Changes a client or a grant.
struct ChangeOAuth: RecordCommand {
    let change: OAuthChange
    let client: OAuthClientID

    /// Commits the change, and revokes the devices that the grant does not keep.
    func run(in context: CommandContext) async -> CommandReply {
        var beginsConsent = false
        if case .exchange(let secret, let code, _, _) = change { beginsConsent = secret == code }
        let devices = LapsedDevices(shard: context.shard, merchant: context.merchant)
        if beginsConsent, await !devices.revoke(of: client) { return .failure(.unavailable) }
        let reply = await context.commit(self)
        guard case .oauthGrant(let grant)? = reply.record, beginsConsent || grant.consent == nil
        else { return reply }
        return await devices.revoke(of: client) ? reply : .failure(.unavailable)
    }

    func lanes(in context: CommandContext) -> [Lane] { [.settings(context.merchant)] }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let (replica, owner) = (context.replica, context.owner)
        guard await replica.account(owner.merchant) != nil else {
            throw .object(.account(.missing))
        }
        context.shard.host.noteInUse(.oauth)
        let stored = await replica.record(change.target(of: client, at: owner.merchant))
        if case .create = change, stored == nil {
            let page = ObjectPage(
                kind: .all(.oauthClient), limit: OAuthClient.countMax, cursor: nil)
            guard await replica.list(page, of: owner)?.count ?? 0 < page.limit else {
                throw .object(.oauth(.tooMany))
            }
        }
        let next: MerchantRecord
        do {
            next = try change.decide(
                on: stored, of: client, by: owner, maker: context.namedMaker,
                now: context.shard.clock.nextStamp())
        } catch { throw .object(.oauth(error)) }
        var facts: [ShardEvent] = []
        if case .oauthGrant(let grant) = next, !grant.keeps(.webhookEndpoints) {
            facts = await replica.endpoints(of: owner.merchant, isLive: grant.client.owner.isLive)
                .filter { $0.maker == .app(grant.client) }
                .map { .recordChanged(.endpoint($0.lapsed), told: nil) }
        }
        if next != stored { facts.append(try .storing(next)) }
        // The retry of an end has to revoke the devices that a crash has left.
        if case .end = change { return .begin(facts, showing: next) }
        return .commit(facts, showing: next)
    }
}

/// The first use of a proof, which is stored under its claim, where later uses find it.
struct ProofUse {
    let use: UInt64
    let start: Timestamp
    let end: Timestamp

    /// The period is checked by the clock that expires the stored use.
    func store(under key: KeyFacts, in shard: ShardGateway) async -> CommandReply {
        let now = shard.clock.nextStamp()
        guard start <= now, now < end else {
            return .outcome(.refused(.object(.oauth(.missing)), nil), replayOf: nil)
        }
        let spent = Refusal.object(.spent(by: use))
        guard await shard.propose([.keyCompleted(key, .refused(spent), payment: nil)]) else {
            return .failure(.unavailable)
        }
        return .outcome(.refused(spent, nil), replayOf: nil)
    }
}

extension Replica where Machine == GatewayMachine {
    package func grant(to client: OAuthClientID, of merchant: MerchantID) async -> OAuthGrant? {
        await stored(client.grant(of: merchant).stem)
    }

    /// The mode and the widest access of a merchant's token; nil for a revoked one, and for the
    /// digest of a key.
    package func token(
        _ bytes: [UInt8], of merchant: MerchantID
    ) async -> (isLive: Bool, access: KeyAccess)? {
        guard let handle = TokenHandle(bytes: bytes), let source = await record(handle.source),
            source.merchant == merchant, let scope = handle.scope(under: source),
            await account(merchant)?.closed == nil
        else { return nil }
        return (source.isLive, scope.access)
    }
}
