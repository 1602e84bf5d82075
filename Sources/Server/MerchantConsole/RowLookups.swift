import MerchantAPI
import Payments
import Primitives
import Records
import Requests

/// Facts that a page shows beside the ids in its rows, in one request for all rows. An id that the
/// merchant does not have in this mode is left out.
enum RowLookups {
    static let routes: [ConsoleRoute] = [
        .member("GET /customer_names", .read, customerNames),
        .member("GET /transaction_payouts", .read, transactionPayouts),
    ]

    /// A deleted or erased customer has no name, and is left out too.
    private static func customerNames(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let isLive = call.isLive
        let owner = MerchantMode(merchant: user.merchant, isLive: isLive)
        let ids = try call.listedIDs().map {
            CustomerID($0) ?? CustomerID(stem: owner.stem(ofImported: $0))
        }
        let customers = try await service.records(
            ids.map { RecordID(.customer, $0.stem) }, of: user.merchant, call
        ).compactMap { Customer(record: $0) }.filter { $0.isLive == isLive && $0.details != nil }
        return .console(list: customers) { writer, customer in
            writer.member("id", customer.id.description)
            writer.member("name", customer.details?.contact.name)
            writer.member("email", customer.details?.contact.email)
        }
    }

    /// The scheduled payouts that include some balance transactions.
    private static func transactionPayouts(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let ids = try call.listedIDs().compactMap { BalanceTransactionID($0) }
        guard service.gateway.clusterVersion.supports(.supportSearch) else { throw .beingUpdated }
        let payouts = try await service.ask(
            .payouts(of: ids), of: user.merchant, isLive: call.isLive, call)
        let paid = zip(ids, payouts).compactMap { id, payout in
            payout.map { (id: id, payout: $0) }
        }
        return .console(list: paid) { writer, one in
            writer.member("id", one.id.description)
            writer.member("payout", one.payout.id.description)
            writer.member("status", one.payout.status.name)
            writer.member("arrival_date", one.payout.arrival.start.seconds)
        }
    }
}
