import Cluster
package import Environment
package import Gateway
package import Payments
import Primitives
package import Records
import StateStore

// Queues a shard's mail while this node leads it. Payments only mark their merchant as unread.
//
//   committed events ─▶ FeedReader ─▶ queued mails ─▶ MailCourier ─▶ the relay
//   a command's entry ──────────────▶
//
// Without a relay only merchants with a cursor are followed, and their mails are skipped. So no
// past is left to send when the operator names one.

package actor MailService: MailRole, CommandService, CustomerDependent {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let shard: ShardGateway
    private let parts: MailParts
    private let courier: MailCourier

    private enum Phase { case closed, awaitingVersion, following }
    private var phase = Phase.closed
    /// The followed owners, with the first unread event as far as it is known.
    private var positions: [MerchantMode: UInt64] = [:]
    private var unread: Set<MerchantMode> = []
    private var isReading = false
    private var sweptOn: CivilDay?

    /// Events gather for this time, and then share an entry.
    private static let pause = Duration.milliseconds(250)

    package init(_ shard: ShardGateway, parts: MailParts) {
        (self.shard, self.parts, loop) = (shard, parts, shard.loop)
        courier = MailCourier(shard, parts: parts)
    }

    package func open() {
        phase = .awaitingVersion
        beginIfSupported()
    }

    package nonisolated func tick() { onLoop { $0.beginIfSupported() } }

    private func beginIfSupported() {
        guard phase == .awaitingVersion, shard.host.clusterVersion.supports(.mail) else { return }
        phase = .following
        courier.onLoop { $0.advance() }
        loop.spawn { await shard.run(job: "mail") { await findOwners() } }
    }

    private func findOwners() async {
        for kind in [AggregateKind(.mailCursor)] + (parts.sender == nil ? [] : [.feed]) {
            var portions = shard.replica.keyedPortions(kind) { keys, _ in keys.map(\.id) }
            while !shard.hasEnded, let ids = await portions.next() {
                for id in ids {
                    guard let stem = IdentifierStem(beginning: id) else { continue }
                    follow(
                        MerchantMode(
                            merchant: MerchantID(stem: stem), isLive: id.hasSuffix(":live")))
                }
            }
        }
    }

    // MARK: Following events

    package nonisolated func committed(_ events: [ShardEvent]) { onLoop { $0.observe(events) } }

    private func observe(_ events: [ShardEvent]) {
        beginIfSupported()
        guard phase == .following else { return }
        for event in events {
            switch event {
            case .payment(let scope, _, _): noteEvents(of: MerchantMode(scope))
            case .recordChanged(.mail(let mail), _):
                if mail.state == .queued { courier.onLoop { $0.take(mail) } }
                if positions[mail.owner] == nil { follow(mail.owner) }
            case .recordChanged(.mailSettings(let settings), _): follow(settings.owner)
            case .recordChanged(.account(let account), _):
                // A new merchant gets its cursors ahead of its first events.
                for isLive in [true, false] {
                    noteEvents(of: MerchantMode(merchant: account.id, isLive: isLive))
                }
            case .recordChanged(let record, let type?), .recordTold(let record, let type):
                if MailCause(type) != nil { noteEvents(of: record.owner) }
            default: continue
            }
        }
    }

    private func noteEvents(of owner: MerchantMode) {
        if parts.sender != nil || positions[owner] != nil { follow(owner) }
    }

    private func follow(_ owner: MerchantMode) {
        guard unread.insert(owner).inserted else { return }
        if positions[owner] == nil { positions[owner] = 0 }
        guard !isReading else { return }
        isReading = true
        loop.spawn { await readInRounds() }
    }

    /// Each merchant gets one batch in a round.
    private func readInRounds() async {
        defer { isReading = false }
        var isBehind = false
        while !unread.isEmpty, !shard.hasEnded {
            if !isBehind { await loop.sleep(for: Self.pause) }
            isBehind = false
            for owner in unread.sorted(by: MerchantMode.precedes) where !shard.hasEnded {
                guard let mark = shard.work.beginUnlessHeld(.job("mail of", owner.merchant)) else {
                    continue
                }
                unread.remove(owner)
                let reader = FeedReader(shard: shard, parts: parts, owner: owner)
                let next = await reader.read(from: positions[owner])
                mark.end()
                guard let next else { continue }
                positions[owner] = next
                let end = await shard.replica.feed(owner).next
                if next < end { unread.insert(owner) }
                if next + UInt64(FeedPage.lineCountMax) < end { isBehind = true }
                await shard.budget.spend(1, for: WorkParty("mail"))
            }
        }
    }

    // MARK: Commands

    package func facts(
        queueing facts: MailFacts, to address: String, customer: CustomerID?, of owner: MerchantMode
    ) async -> [ShardEvent] {
        guard shard.host.clusterVersion.supports(.mail) else { return [] }
        let audience = await MailAudience(of: owner, shard, parts)
        guard audience.settings.sends(facts.cause),
            parts.sender != nil || audience.settings.version > 0
        else { return [] }
        let key = shard.newStem(in: owner.merchant.stem.slot).text
        var mail = audience.mail(facts, key: key, to: address)
        (mail.customer, mail.source) = (customer, customer?.description)
        return [.recordChanged(.mail(mail), told: nil)]
    }

    package func run(_ command: ObjectCommand, in context: CommandContext) async -> CommandReply? {
        guard case .mail(let change) = command else { return nil }
        shard.host.noteInUse(.mail)
        return await context.commit(ChangeMailSettings(change: change))
    }

    // MARK: Erasure and retention

    package func lanes(for end: CustomerEnd, of owner: MerchantMode) -> [Lane] { [] }

    package func facts(for end: CustomerEnd, of owner: MerchantMode) async -> [ShardEvent] {
        guard case .erasure(let rows) = end, shard.host.clusterVersion.supports(.mail) else {
            return []
        }
        return await MailRemoval(shard: shard, owner: owner).unblocking(ownersOf: rows)
    }

    package func doChores() {
        let today = CivilDay(shard.clock.nextStamp())
        guard sweptOn != today, !positions.isEmpty else { return }
        sweptOn = today
        let owners = positions.keys.sorted(by: MerchantMode.precedes)
        loop.spawn { [shard] in
            await shard.run(job: "removal of mail") {
                for owner in owners { await MailRemoval(shard: shard, owner: owner).removeOld() }
            }
        }
    }

    package func pause() async { await courier.pause() }
    package func flush() async { await courier.flush() }
    package func resume() async { await courier.resume() }

    package func addBacklog(to backlog: inout GatewayBacklog) async {
        await courier.addBacklog(to: &backlog)
    }
}

private struct ChangeMailSettings: RecordCommand {
    let change: MailChange

    func lanes(in context: CommandContext) -> [Lane] { [.settings(context.merchant)] }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let (owner, shard) = (context.owner, context.shard)
        var facts = await shard.replica.beginningMail(of: owner)
        if let address = change.unblocked {
            facts += await MailRemoval(shard: shard, owner: owner).unblocking([address])
        }
        let next = await shard.replica.mailSettings(of: owner)
            .applying(change, at: shard.clock.now(isLive: owner.isLive))
        return try .storing(.mailSettings(next), after: facts)
    }
}

extension MerchantMode {
    /// An order that does not depend on hashing.
    static func precedes(_ one: Self, _ other: Self) -> Bool {
        (one.merchant.stem, one.isLive ? 0 : 1) < (other.merchant.stem, other.isLive ? 0 : 1)
    }
}
