import Payments
import Primitives
import Requests

/// The path at which Stripe sends a moving merchant's events: `/moves/acct_…/test` or `…/live`.
package struct RelayAddress {
    static let prefix = "/moves/"
    static let template = "/moves/:account/:mode"
    /// A time and a signature for each of a few secrets.
    fileprivate static let signatureByteCountMax = 1000

    let asker: MerchantAsker

    /// The bound of an event's body; nil for another path. Stripe indents its events, and one about
    /// a change of twenty items has them all twice.
    package static func bodyByteCountMax(at path: String?) -> Int? {
        path?.hasPrefix(prefix) == true ? 256 << 10 : nil
    }

    init?(_ path: String) {
        let parts = path.split(separator: "/")
        guard parts.count == 3, let merchant = MerchantID(parts[1]),
            ["test", "live"].contains(parts[2])
        else { return nil }
        asker = MerchantAsker(merchant: merchant, isLive: parts[2] == "live")
    }
}

extension MerchantService {
    /// The status for Stripe. The shard's leader has the secret, and checks the signature.
    func relay(
        _ request: APIRequest, at address: RelayAddress?, _ deadline: MonotonicInstant
    ) async -> Int {
        guard let address, gateway.clusterVersion.supports(.moving) else { return 404 }
        guard let signature = request.header("stripe-signature"),
            signature.utf8.count <= RelayAddress.signatureByteCountMax
        else { return 400 }
        guard visits.begin() else { return 429 }
        defer { visits.end() }
        let query = ShardQuery.relay(signature: signature, body: request.body.read { Array($0) })
        guard
            case .success(let status) = await gateway.ask(
                query, by: address.asker, deadline: deadline)
        else { return 503 }
        if status == 200 { request.onAuthentication() }
        return status
    }
}
