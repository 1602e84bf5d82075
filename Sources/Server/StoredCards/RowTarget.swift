import Cluster
import Gateway
package import Payments
import Primitives
import Records

/// The record that an id in a card file stands for, which need not exist yet.
package struct RowTarget: Sendable {
    package let id: RecordID
    /// The file's id, where the shop can go on using it.
    package var alias: String?
    /// The record that has the file's id as its own, if the owner has it.
    package var native: RecordID?

    package init(id: RecordID, alias: String? = nil) { (self.id, self.alias) = (id, alias) }

    package init(customer id: String, of owner: MerchantMode) {
        self.init(id, .customer, prefixes: ["cus_"], of: owner)
    }

    package init(method id: String, of owner: MerchantMode) {
        self.init(id, .method, prefixes: ["pm_", "card_", "src_"], of: owner)
    }

    private init(_ id: String, _ kind: RecordKind, prefixes: [String], of owner: MerchantMode) {
        let rest = prefixes.first(where: id.hasPrefix).map { id.dropFirst($0.count) }
        let native = rest.flatMap { IdentifierStem($0) }
        if rest != nil, native == nil, ProcessorFacts.isWord(id), !id.hasPrefix("pm_card_") {
            self.init(id: RecordID(kind, owner.stem(ofImported: id)), alias: id)
        } else {
            self.init(id: RecordID(kind, owner.stem(of: "file \(kind.rawValue):\(id)")))
            self.native = native.map { RecordID(kind, $0) }
        }
    }

    package var aliasID: RecordID? { alias.map { _ in RecordID(.alias, id.stem) } }
    package var records: [RecordID] { [id, aliasID, native].compactMap { $0 } }

    /// An alias without a foreign id, for a method that has none of the file's. It leads an import
    /// to the method, which no search finds once it is detached, and it outlives the method.
    package var trail: RecordID { RecordID(.alias, Alias.trail(of: id.stem)) }
}

/// The trail of a card that a processor keeps. Without it, the processor's card file would bring
/// back a card that was detached here.
struct CardTrail {
    let id: RecordID
    private let owner: MerchantMode

    init(_ name: StoredCardName, of owner: MerchantMode) {
        (id, self.owner) = (RowTarget(method: name.method, of: owner).trail, owner)
    }

    /// The fact that makes it lead to `method`, if that is needed. Call it in the trail's lane.
    func facts(leadingTo method: PaymentMethodID, in shard: ShardGateway) async -> [ShardEvent] {
        guard shard.host.clusterVersion.supports(.moving) else { return [] }
        let known: Alias? = await shard.replica.stored(id.stem)
        guard known?.target != "\(method)" else { return [] }
        let now = shard.clock.now(isLive: owner.isLive)
        var trail = known ?? Alias(stem: id.stem, owner: owner, created: now, foreign: "")
        (trail.target, trail.version) = ("\(method)", (known?.version ?? 0) + 1)
        shard.host.noteInUse(.moving)
        return [.recordChanged(.alias(trail), told: nil)]
    }

    /// Commits that fact. False when the term has ended.
    func lead(to method: PaymentMethodID, in shard: ShardGateway) async -> Bool {
        await shard.lanes.holding {
            [.record(id)]
        } _: {
            let facts = await facts(leadingTo: method, in: shard)
            return facts.isEmpty ? true : await shard.proposeCertainly(facts)
        }
    }
}
