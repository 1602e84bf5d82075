import Environment
package import Payments
import Primitives
import Records
import Requests

extension MerchantService {
    /// The merchant of a publishable key, such as one in the address of a frame.
    func holder(ofPublishableKey text: String, _ request: APIRequest) async throws(APIError)
        -> Caller
    {
        let key = try Authentication.key(authorization: "Bearer \(text)") {
            tokenizer.sha256(of: $0)
        }
        guard key.publishable == text else { throw .unknownKey(key.shown) }
        return try await holder(ofPublishable: key, request)
    }

    @inline(never)
    func holder(
        ofPublishable key: CallerKey, _ request: APIRequest
    ) async throws(APIError) -> Caller {
        guard gateway.clusterVersion.supports(.browserCalls) else { throw .beingUpdated }
        var caller: Caller
        if let known = knownKeys.caller(key.digest, at: loop.now) {
            caller = known
        } else if let entry = directory.publishableKeys[key.publishable ?? ""] {
            caller = try await holder(of: entry, key, request)
        } else {
            caller = try await accountHolder(of: key, request)
        }
        guard caller.access == .publishable else { throw .unknownKey(key.shown) }
        caller.limits = caller.limits.ofPayer(request, isLive: caller.isLive)
        return caller
    }

    /// The file vouches for the key, and the account has the merchant's name and limits.
    private func holder(
        of entry: MerchantDirectory.PublishableKey, _ key: CallerKey, _ request: APIRequest
    ) async throws(APIError) -> Caller {
        let reply = await gateway.ask(
            .account, by: MerchantAsker(merchant: entry.merchant, isLive: entry.isLive),
            deadline: request.receivedAt + limits.deadline)
        guard case .success(let account) = reply else { throw .unavailable }
        guard account?.closed == nil else { throw .endedKey(key.shown) }
        let settings = account?.settings
        var caller = Caller(
            merchant: entry.merchant, isLive: entry.isLive,
            jurisdiction: guide?.jurisdiction(of: entry.merchant) ?? entry.jurisdiction,
            name: settings?.name ?? entry.name, keyDigest: key.digest, access: .publishable,
            shownKey: key.shown, limits: settings?.limits ?? TrafficLimits())
        caller.isKeyOfAccount = false
        knownKeys.add(caller, at: loop.now)
        return caller
    }

    /// Refuses a publishable key of the node's file once its merchant is closed. The shard does
    /// not know that key, and so cannot refuse it with the request.
    @inline(never)
    func confirmOpen(_ caller: Caller, by deadline: MonotonicInstant) async throws(APIError) {
        let reply = await gateway.ask(
            .account, by: caller.asker(in: gateway.clusterVersion), deadline: deadline)
        guard case .success(let account) = reply else { throw .unavailable }
        guard account?.closed == nil else { throw error(.keyEnded, of: caller, key: nil) }
    }

    /// Runs the handler among the visits of the payment page, so that strangers cannot take the
    /// place of a shop's server.
    func answer(
        _ call: inout BrowserCall, by handler: APIRoute.Browser
    ) async throws(APIError) -> Answer {
        defer { call.parameters.wipeSecrets() }
        guard visits.begin() else { throw .overloaded }
        requestsInFlight -= 1
        defer {
            requestsInFlight += 1
            visits.end()
        }
        return try await handler(&call)
    }

    /// Whether a card that is to be saved goes to the processor's page like any other.
    nonisolated var savesAtProcessor: Bool {
        gateway.clusterVersion.supports(.processorSetups) || !limits.takesCardNumbers
    }

    /// The publishable keys of the node's file.
    package func publishableKeys(of owner: MerchantMode) -> [String] {
        directory.publishableKeys.values
            .filter { $0.merchant == owner.merchant && $0.isLive == owner.isLive }
            .map(\.text).sorted()
    }
}
