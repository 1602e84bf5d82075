package import Cluster
package import Payments
import Primitives
package import Records
import StateStore
import Vault

extension GatewayMachine {
    /// Writes a method's `StoredCardEntry`, in the entry that changes the method.
    static func index(
        _ method: PaymentMethod, after old: PaymentMethod?, _ context: EntryContext,
        _ table: inout Table
    ) {
        let now = context.time(isLive: method.isLive)
        guard let change = StoredCardEntry.change(from: old, to: method, at: now) else { return }
        let key = AggregateKey.record(RecordID(.storedCard, method.id.stem), in: context.group)
        guard case .store(let entry) = change else { return table.remove(key) }
        table.set(key, .record(.storedCard(entry)))
        schedule(.storedCard(entry), after: nil, context, &table)
    }
}

extension StoredCardName {
    /// The owner column of its entries. A digest, as that column is not encrypted.
    var column: String {
        let digest = sha256Digest(of: Array(method.utf8)).prefix(16)
        return String(decoding: digest.map { Base62.alphabet[Int($0) % 62] }, as: UTF8.self)
    }
}

extension Replica where Machine == GatewayMachine {
    /// The entries with this name, of all merchants and links.
    package func storedCards(named name: StoredCardName) async -> [StoredCardEntry] {
        let query = AggregateQuery(
            group: group, kind: AggregateKind(.storedCard), owner: name.column,
            limit: AggregateQuery.limitMax)
        return await list(query).compactMap { $0.record.flatMap(StoredCardEntry.init(record:)) }
            .filter { $0.reference.name == name }
    }

    /// All methods that are attached to a customer.
    package func methods(of customer: CustomerID, _ owner: MerchantMode) async -> [PaymentMethod] {
        var (found, cursor) = ([PaymentMethod](), ListCursor?.none)
        let column = objectOwner(owner.merchant, isLive: owner.isLive, of: customer)
        while true {
            let query = AggregateQuery(
                group: group, kind: .method, owner: column, cursor: cursor,
                limit: AggregateQuery.limitMax)
            let page = await list(query).compactMap { $0.record.flatMap(PaymentMethod.init) }
            found += page
            guard page.count == query.limit, let last = page.last else { return found }
            cursor = .after(ListPosition(created: last.created.milliseconds, id: last.id.stem.text))
        }
    }
}
