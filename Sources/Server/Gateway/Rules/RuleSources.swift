import Cluster
import Packs
import Payments
import Primitives
import Records

/// Looks up the records that rules need.
struct RuleSources: Sendable {
    let replica: Replica<GatewayMachine>
    let lists: ListKeeper
    let rates: (any RateSource)?

    func records(_ needs: RuleNeeds, for payment: Payment) async -> RuleRecords {
        var records = RuleRecords()
        if needs.rates {
            switch await rates?.installedRates() ?? .noPack {
            case .loading: break
            case .noPack: records.rates = payment.isLive ? nil : InventedRates.table
            case .pack(_, let table): records.rates = table
            }
        }
        if needs.lists {
            let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
            records.lists = await lists.shelf(of: owner).lists
        }
        // Last, so that `email(of:)` finds the customer in memory.
        if needs.customer, let id = payment.terms.details.customer {
            let alias: Alias? = id.stem.isMarked ? await replica.stored(id.stem) : nil
            records.importedCustomer = alias?.foreign
            records.customerMetadata = await replica.customer(id)?.header.metadata ?? []
        }
        return records
    }

    /// Reads no disk: a confirmation has just checked its customer.
    func email(of id: CustomerID?) -> String? {
        guard let id,
            case .record(.customer(let customer))? = replica.aggregate(
                .record(RecordID(.customer, id.stem), in: replica.group))
        else { return nil }
        return customer.details?.contact.email
    }
}
