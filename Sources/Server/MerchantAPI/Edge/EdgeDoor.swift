package import Environment
package import Firewall
import Payments
package import Primitives
import Rules
package import Telemetry
import Vault

/// Answers the requests that an edge need not forward: files, and strangers that the front door
/// refuses. Members check the others again, as only they know whether a key is valid.
package actor EdgeDoor: LoopActor {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let door: FrontDoor
    private let pages: [PageRoute]
    private let random: any RandomSource
    /// Stands for all members: an edge shares no scores and no demand.
    private static let source = MemberID(1)

    package init(
        loop: any NodeLoop, name: String, trustedProxies: [IPRange], random: any RandomSource,
        metrics: MetricRegistry, pages: [PageRoute]
    ) {
        self.pages = pages
        self.loop = loop
        self.random = random
        // An edge gets no decoys, so it digests no card and has no notices.
        let reputation = Reputation(
            loop: loop, trustedProxies: trustedProxies, time: { loop.wallTime },
            sha256: { sha256Digest(of: $0) }, cardDigest: { _ in [] }, onNotice: { _ in })
        door = FrontDoor(
            loop: loop, node: name, mode: .off, trustedProxies: trustedProxies,
            reputation: reputation, inspector: nil, atlas: nil, random: random, metrics: metrics)
    }

    /// Leaves rules about countries and networks to the members, which have the files for them. If
    /// such a rule allows requests, any refusal here could be wrong.
    package func use(_ given: FirewallPolicy) {
        var policy = given
        let places = [RequestAttribute.country, .network]
        for (stored, rule) in RequestRules(given.rules(of: nil)).all
        where places.contains(where: { rule.condition.reads($0.attribute) }) {
            let exempts = rule.action == .allow && stored.isEnforced
            try? policy.apply(
                exempts ? .setMode(.off) : .removeRule(id: stored.id), at: loop.wallTime)
        }
        let own = policy
        door.onLoop { $0.use(own) }
    }

    package func merge(_ scores: [AddressScore]) {
        door.reputation.onLoop { $0.table.merge(scores, from: Self.source, at: $0.loop.wallTime) }
    }

    /// Frees the buckets of idle addresses.
    package func endRound() {
        door.reputation.onLoop {
            _ = $0.buckets.endRound(
                of: Self.source, nodeCount: 1, at: $0.loop.now, time: $0.loop.wallTime)
        }
    }

    /// Nil for a request that may pass, or that may have a secret key.
    package func refusal(of request: APIRequest) async -> APIResponse? {
        guard RefusalPage.id(in: request.path) == nil, var passage = door.begin(request) else {
            return nil
        }
        if let page = Page(request, among: pages) {
            return await door.refusal(&passage, request, page.exposure)
        }
        guard request.header("authorization") == nil || request.key?.publishable != nil else {
            return nil
        }
        do throws(APIError) {
            try await door.admit(&passage, request, of: nil)
            return nil
        } catch {
            return response(error, to: request, passage)
        }
    }

    /// The script, a frame of its fields, or an asset; nil for any other request.
    package func file(for request: APIRequest, hasForeignMerchants: Bool) -> APIResponse? {
        guard let page = Page(request, among: pages) else { return nil }
        return page.atEdge?(hasForeignMerchants)?.compressible(as: page)
    }

    /// An error of the edge's own, in the form that a member would give it.
    package func response(
        _ error: APIError, to request: APIRequest, _ passage: Passage? = nil
    ) -> APIResponse {
        guard Page(request, among: pages) == nil else {
            return RefusalPage.response(error, id: nil, to: request)
        }
        var exchange = Exchange(
            request: request, id: "req_" + Base62.random(14, from: random),
            deadline: request.receivedAt)
        try? exchange.headers.read(request)
        exchange.passage = passage
        return exchange.response(Answer(error))
    }
}

extension APIRequest {
    fileprivate var key: CallerKey? {
        try? Authentication.key(authorization: header("authorization")) { _ in [] }
    }

    /// Whether it asks for a fault of test mode, which may delay its answer.
    package var ordersFault: Bool {
        header("sunny-fault") ?? Authentication.fault(authorization: header("authorization")) != nil
    }

    /// Of the account that the key seems to name. A key of a configuration file names none.
    package var slotInKey: Slot? { key?.merchant?.stem.slot }

    /// Of the account in the address of a payment page or a device's upload.
    package var slotInPath: Slot? {
        let owner = PaymentPageAddress(path)?.owner ?? BillingAddress(path)?.owner
        return (owner ?? DeviceAddress(path)?.owner)?.merchant.stem.slot
    }
}
