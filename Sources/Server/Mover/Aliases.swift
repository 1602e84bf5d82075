package import Cluster
package import Gateway
import Moving
package import Payments
package import Primitives
package import Records
import StateStore
import WebWire

/// The imported ids of one merchant and mode. Loop only.
package struct Aliases: Sendable {
    private let replica: Replica<GatewayMachine>
    package let owner: MerchantMode

    package init(_ replica: Replica<GatewayMachine>, of owner: MerchantMode) {
        (self.replica, self.owner) = (replica, owner)
    }

    /// Needs no read, so a card can be sealed for its id before its alias exists.
    package func stem(for foreign: String) -> IdentifierStem { owner.stem(ofImported: foreign) }

    package func alias(_ stem: IdentifierStem) async -> Alias? {
        let alias: Alias? = await replica.stored(stem)
        return alias?.owner == owner ? alias : nil
    }

    package func foreign(of stem: IdentifierStem) async -> String? {
        stem.text.hasSuffix(Alias.mark) ? await alias(stem)?.foreign : nil
    }

    /// Whether the gateway has stored this name, which has `Marker.namePrefix`.
    func wasMarked(_ name: String?) async -> Bool {
        guard let name else { return false }
        return await alias(stem(for: name))?.foreign == name
    }

    /// Also a deleted one.
    package func customer(_ foreign: String) async -> Customer? {
        let customer = await replica.customer(CustomerID(stem: stem(for: foreign)))
        return customer?.header.owner == owner ? customer : nil
    }

    package func method(_ foreign: String) async -> PaymentMethod? {
        let method = await replica.method(PaymentMethodID(stem: stem(for: foreign)))
        return method?.header.owner == owner ? method : nil
    }

    /// The fact to commit with a new object, in the lane `.record(RecordID(.alias, stem))`. Nil if
    /// the alias exists: its object then exists too, or must not return.
    package func fact(naming foreign: String, at now: Timestamp) async throws(AliasRefusal)
        -> ShardEvent?
    {
        guard foreign.utf8.count <= Alias.foreignByteCountMax else { throw .tooLong }
        let stem = stem(for: foreign)
        if let known: Alias = await replica.stored(stem) {
            guard known.owner == owner, known.foreign == foreign || known.isErased else {
                throw .stemTaken
            }
            return nil
        }
        let alias = Alias(stem: stem, owner: owner, created: now, foreign: foreign)
        return .recordChanged(.alias(alias), told: nil)
    }
}

extension Source {
    /// A customer's id at Stripe, for a step of its handover. After its erasure, only Stripe's copy
    /// of a promised subscription has it. Without one, the handover has no work left, and rests.
    nonisolated func name(forHandoverOf id: CustomerID) async -> String? {
        guard let alias = await aliases.alias(id.stem) else { return nil }
        guard alias.isErased else { return alias.foreign }
        let handover: Handover? = await shard.replica.stored(id.stem)
        do throws(SourceFault) {
            for promise in handover?.promises ?? [] {
                guard let one = await aliases.foreign(of: promise.subscription.stem),
                    let name = try await CustomerCopy(self).subscription(one)?["customer"].sourceID,
                    aliases.stem(for: name) == id.stem
                else { continue }
                return name
            }
            try await change(id) {
                $0.due = nil
                if $0.state != .atSource { $0.state = .done }
            }
            return nil
        } catch { return nil }
    }
}

extension Aliases {
    /// The id of a customer in rows that no erasure reaches, such as those of the audit log.
    func impersonal(customer id: String) -> String {
        Alias.isPersonal(customer: id) ? CustomerID(stem: stem(for: id)).description : id
    }

    /// Stripe still lists an erased customer, whose id a later finding must not store again.
    func withoutErasedIDs(_ facts: [ShardEvent]) async -> [ShardEvent] {
        func shown(_ id: String) async -> String {
            guard Alias.isPersonal(customer: id), let found = await alias(stem(for: id)),
                found.isErased
            else { return id }
            return found.foreign
        }
        var cleaned = facts
        for case (let place, .recordChanged(.moveFinding(let one), _)) in facts.enumerated() {
            var (foreign, detail) = (one.foreign, one.detail)
            if one.object == .customer { foreign = await shown(foreign) }
            if one.reason == .dependency, let id = detail { detail = await shown(id) }
            let finding = MoveFinding(
                stem: one.stem, owner: one.owner, created: one.created, run: one.run,
                object: one.object, foreign: foreign, reason: one.reason, detail: detail)
            cleaned[place] = .recordChanged(.moveFinding(finding), told: nil)
        }
        return cleaned
    }
}

package enum AliasRefusal: Error, Sendable {
    case tooLong
    /// Another id has the same digest.
    case stemTaken
}
