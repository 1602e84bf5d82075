import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore

/// Removes a merchant's old mails and blocked addresses. Loop only.
struct MailRemoval {
    let shard: ShardGateway
    let owner: MerchantMode

    private static let pageCount = 256

    /// Reads only those beyond their lifetime. A legal hold keeps them.
    func removeOld() async {
        let end = shard.clock.nextStamp().advanced(byMilliseconds: -Mail.lifetimeMilliseconds)
        var position = ListPosition(created: end.milliseconds, id: "")
        while !shard.hasEnded, await !shard.replica.isHeld([], of: owner.merchant) {
            let query = AggregateQuery(
                group: shard.group, kind: AggregateKind(.mail), owner: owner.listText,
                cursor: .after(position), limit: shard.options.bounds.page(Self.pageCount))
            let mails = await shard.replica.list(query).compactMap { $0.record.flatMap(Mail.init) }
            guard let last = mails.last, await shard.inMailLane(of: owner, { await remove(mails) })
            else { return }
            position = ListPosition(created: last.created.milliseconds, id: last.id.stem.text)
            await shard.spend(1 + mails.count / 16, for: owner)
        }
    }

    private func remove(_ mails: [Mail]) async -> Bool {
        var rows: [RowName] = []
        for mail in mails {
            let stems = mail.objects + [mail.customer?.stem].compactMap { $0 }
            if await shard.replica.isHeld(stems, of: owner.merchant) { continue }
            rows.append(RowName(.record(.mail(mail), in: shard.group)))
        }
        return rows.isEmpty ? true : await shard.proposeCertainly([.removed(rows)])
    }

    /// The digest of an address can be tested by guessing, so it goes with its person.
    func unblocking(ownersOf rows: [AggregateKey]) async -> [ShardEvent] {
        var addresses: [String?] = []
        for key in rows where [.customer, .payment, AggregateKind(.mail)].contains(key.kind) {
            switch await shard.replica.fetch(key) {
            case .record(.mail(let mail))?: addresses.append(mail.recipient)
            case .record(.customer(let one))?: addresses.append(one.details?.contact.email)
            case .payment(let recorded)?: addresses.append(recorded.payment.terms.receiptEmail)
            default: continue
            }
        }
        return await unblocking(Set(addresses.compactMap { $0?.lowercased() }).sorted())
    }

    func unblocking(_ addresses: [String]) async -> [ShardEvent] {
        var rows: [RowName] = []
        for address in addresses {
            let key = AggregateKey.record(BlockedAddress.id(address, of: owner), in: shard.group)
            if await shard.replica.fetch(key) != nil { rows.append(RowName(key)) }
        }
        return rows.isEmpty ? [] : [.removed(rows)]
    }
}
