import Clearing
import Cluster
package import Payments
import Primitives

/// Gives each adopted charge to at most one of the records whose last versions a restore has lost.
/// Charges with one likeness form a linked list, in `BackupRow.adopted` rows. Loop only.
package struct AdoptedCharges {
    let shard: ShardGateway

    package init(_ shard: ShardGateway) { self.shard = shard }

    /// The facts that list the new charges of an adoption's entry, unless a record names them.
    package func listing(_ facts: [ShardEvent], except isNamed: (PaymentID) -> Bool) async
        -> [ShardEvent]
    {
        let approved = Set(facts.compactMap { if case .backup(let row) = $0 { row } else { nil } })
        var (heads, listed) = ([String: PaymentID](), [ShardEvent]())
        for case .payment(_, _, let events) in facts {
            guard case .created(let new)? = events.first, !isNamed(new.id),
                let lastFour = new.method?.instrument.lastFour,
                case let likeness = AdoptedRequests.likeness(of: Payment(new), lastFour),
                approved.contains(.adopted(request: likeness, new.id))
            else { continue }
            var head = heads.updateValue(new.id, forKey: likeness)
            if head == nil { head = await find("head \(likeness)") }
            if let head { listed.append(fact("after \(new.id)", head)) }
            listed.append(fact("head \(likeness)", new.id))
        }
        return listed
    }

    /// The reply for a record that the original may have charged; nil if it needs a new payment.
    func claim(
        _ amount: Money, on card: PaymentMethodID, of owner: MerchantMode,
        for starter: any PaymentStarter
    ) async -> CommandReply? {
        let due = starter.due.advanced(byMilliseconds: owner.isLive ? 0 : -shard.clock.testLead)
        guard let openedAt = await shard.openedAt, due < openedAt,
            let lastFour = await shard.replica.method(card)?.instrument.lastFour
        else { return nil }
        var doubtful: PaymentID?
        // A processor's books have no digits of the card, which adoption fills with zeros.
        for digits in [lastFour, "0000"] {
            let likeness = AdoptedRequests.likeness(of: amount, digits, owner)
            var key = "head \(likeness)"
            // An open shard lists no charges.
            if await find(key) == nil, let id = await AdoptedRequests(shard: shard).find(likeness) {
                doubtful = id
            }
            while let id = await find(key) {
                key = "after \(id)"
                // Skips those of earlier restores. The day covers an acquirer's time zone.
                guard let payment = await shard.replica.payment(id),
                    payment.created >= due.advanced(byMilliseconds: -86_400_000)
                else { continue }
                if digits == "0000" { return .failure(.adopted(id)) }
                let lanes = await shard.lanes.take(mayRefuse: false) {
                    [.payment(id), starter.lane]
                }
                defer { shard.lanes.leave(lanes ?? []) }
                if await find("claim \(id)") == nil {
                    let named = payment.claimBreak(at: shard.clock.now(isLive: owner.isLive))
                    let claims: [ShardEvent] = [
                        fact("claim \(id)", id), fact("claim \(id) \(card)", id),
                        .stored([.break(named)]),
                    ]
                    guard let next = await starter.naming(id, in: shard),
                        await shard.proposeCertainly([.recordChanged(next, told: nil)] + claims)
                    else { return .failure(.unavailable) }
                    return .outcome(.payment(payment), replayOf: nil)
                }
                // Another card with these digits may have claimed this card's charge.
                if await find("claim \(id) \(card)") == nil { doubtful = id }
            }
        }
        // A split may have taken the rows away, or the link has yet to tell of the charge.
        if shard.hasEnded || shard.window.mayLackAttempts(of: owner) {
            return .failure(.unavailable)
        }
        return doubtful.map { .failure(.adopted($0)) }
    }

    private func find(_ key: String) async -> PaymentID? {
        await AdoptedRequests(shard: shard).find(AdoptedRequests.digest(key))
    }

    private func fact(_ key: String, _ id: PaymentID) -> ShardEvent {
        .backup(.adopted(request: AdoptedRequests.digest(key), id))
    }
}
