import Environment
import Payments
import Primitives
import Records
import Requests

enum PublishableKeyRoutes {
    static let all: [APIRoute] = [
        .query(
            "GET", "/v1/publishable_keys", .list(.plain), list,
            key: .account, team: .develop, feature: .browserCalls)
    ]

    /// The valid keys of the caller's mode, newest first.
    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let (caller, service) = (call.caller, call.reader.service)
        var keys: [(text: String, ends: Timestamp?)] = []
        if let account = try await call.reader.ask(.account) {
            let now = service.gateway.agreedTime ?? service.loop.wallTime
            keys = account.keys.reversed().filter { key in
                key.access == .publishable && key.isLive == caller.isLive && key.isValid(at: now)
            }.map { ($0.hint, $0.ends) }
        }
        let owner = MerchantMode(merchant: caller.merchant, isLive: caller.isLive)
        keys += await service.publishableKeys(of: owner).map { ($0, nil) }
        return Answer(for: call.viewer, list: keys, url: "/v1/publishable_keys", hasMore: false) {
            writer, key in
            writer.member("object", "publishable_key")
            writer.member("expires_at", key.ends?.seconds)
            writer.member("key", key.text)
            writer.member("livemode", caller.isLive)
        }
    }
}
