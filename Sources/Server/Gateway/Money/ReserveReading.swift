package import Cluster
package import Payments
package import Primitives
package import Records
import StateStore

extension Replica where Machine == GatewayMachine {
    package func withholding(of owner: MerchantMode, _ currency: Currency, on today: CivilDay) async
        -> Withholding
    {
        let terms = await account(owner.merchant)?.controls.reserveTerms ?? ReserveTerms()
        var sales = KeptSales()
        if case .money(.purse(let purse))? = await fetch(.purse(owner, currency, in: group)) {
            sales = purse.sales
        }
        return Withholding(terms, sales, currency, on: today)
    }
}
