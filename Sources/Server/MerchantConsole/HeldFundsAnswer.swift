import MerchantAPI
import Payments
import Primitives
import Records
import Requests

/// The money that a merchant's next payouts will not have, and why.
enum HeldFundsAnswer {
    static func list(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        try call.parameters.finish()
        guard service.gateway.clusterVersion.supports(.heldFunds) else { throw .beingUpdated }
        let held = try await service.ask(.heldFunds, of: user.merchant, isLive: call.isLive, call)
        return .console(list: held) { writer, one in
            writer.member("amount", one.amount.minorUnits)
            writer.member("currency", one.amount.currency.code)
            writer.member("reason", one.reason.rawValue)
            writer.member("words", one.reason.words)
            guard !one.releases.isEmpty else { return }
            writer.array("releases") { writer in
                for release in one.releases {
                    writer.object { writer in
                        writer.member("amount", release.amount)
                        writer.member("day", release.day.description)
                    }
                }
            }
        }
    }
}
