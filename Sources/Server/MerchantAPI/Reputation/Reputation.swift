package import Environment
package import Firewall
package import Payments
package import Primitives
import Records
import Requests
package import Telemetry

/// A node's knowledge of its callers: scores of addresses, decoys, limits for the whole cluster and
/// baselines. The node's gossip shares `table` and `buckets`. Nonisolated members are loop only.
package actor Reputation: LoopActor {
    /// A request between `begin` and `end`.
    package struct Visit: Sendable {
        /// Nil for an address that is never banned.
        fileprivate var subscriber: Subscriber?
        /// Whether its path or card is a decoy, which has to get the answer of any unknown one.
        package fileprivate(set) var isDecoy = false
    }

    private struct Client {
        let subscriber: Subscriber
        let isExempt: Bool
    }

    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    package var table = ScoreTable()
    package var buckets = SharedBuckets()
    /// Called when `table` or `buckets` may have news for peers.
    package var onNews: @Sendable () -> Void = {}
    private var listed = ListedRanges()
    private var decoys = DecoyFinder()
    private var limits = ClusterLimits()
    private var baselines = Baselines()
    private var heavy = HeavyAddresses()
    private var touches: [String: DecoyTouch] = [:]
    private var offenceCounts = Dictionary(
        uniqueKeysWithValues: Offence.allCases.map { ($0.rawValue, 0) })
    private var refusalCounts = ["address": 0, "merchant": 0, "surge": 0]
    /// Parsed addresses: parsing costs more than all else here.
    private var clients: [String: Client] = [:]
    private let trustedProxies: [IPRange]
    private let time: @Sendable () -> Timestamp
    private let sha256: @Sendable ([UInt8]) -> [UInt8]
    private let cardDigest: @Sendable (CardNumber) -> [UInt8]
    private let onNotice: @Sendable (ReputationNotice) -> Void

    /// As many as a node has connections.
    private static let clientCountMax = 4096

    /// - Parameter time: the time that the nodes agree on.
    package init(
        loop: any NodeLoop, trustedProxies: [IPRange], time: @escaping @Sendable () -> Timestamp,
        sha256: @escaping @Sendable ([UInt8]) -> [UInt8],
        cardDigest: @escaping @Sendable (CardNumber) -> [UInt8],
        onNotice: @escaping @Sendable (ReputationNotice) -> Void
    ) {
        self.loop = loop
        self.trustedProxies = trustedProxies
        self.time = time
        self.sha256 = sha256
        self.cardDigest = cardDigest
        self.onNotice = onNotice
    }

    package nonisolated func use(decoys: [Decoy], limits: ClusterLimits) {
        onLoop { own in
            (own.decoys, own.limits) = (DecoyFinder(decoys), limits)
            own.touches = own.touches.filter { id, _ in decoys.contains { $0.id == id } }
        }
    }

    package func use(_ ranges: ListedRanges) { listed = ranges }

    // MARK: Requests

    /// Counts a request and looks for decoys, before its body is wiped.
    package nonisolated func begin(_ request: APIRequest) -> Visit { onLoop { $0.visit(request) } }

    private func visit(_ request: APIRequest) -> Visit {
        var visit = Visit()
        if let client = client(at: request.remoteAddress) {
            heavy.add(client.subscriber, at: request.receivedAt)
            if !client.isExempt { visit.subscriber = client.subscriber }
        }
        if let decoy = decoys.path(of: request) ?? decoys.card(in: request, digest: cardDigest) {
            touch(decoy, request)
            visit.isDecoy = true
        } else if Decoy.commonPaths.contains(request.path) {
            visit.isDecoy = !request.isOfOtherSite
        }
        return visit
    }

    /// Scores a stranger's use of a decoy. A shop only passes on the card that a payer has typed.
    package nonisolated func end(_ visit: Visit, _ request: APIRequest, isAuthenticated: Bool) {
        guard !isAuthenticated else { return }
        onLoop { own in
            let key = own.decoys.key(of: request, sha256: own.sha256)
            if let key { own.touch(key, request) }
            if visit.isDecoy || key != nil { own.score(.decoy, from: request.remoteAddress) }
        }
    }

    /// The reason for which the address is banned; nil when it is not.
    package nonisolated func ban(of visit: Visit) -> String? {
        guard let subscriber = visit.subscriber else { return nil }
        return onLoop { own in
            let (end, causes) = own.standing(of: subscriber, at: own.time())
            return end.map { _ in "the address is banned for: " + causes.joined(separator: ", ") }
        }
    }

    package nonisolated func note(_ offence: Offence, from address: String?) {
        onLoop { $0.score(offence, from: address) }
    }

    nonisolated func noteAttack(in request: APIRequest) {
        if !request.isOfOtherSite { note(.attack, from: request.remoteAddress) }
    }

    package nonisolated func noteFailedSignIn(of request: APIRequest) {
        note(.failedSignIn, from: request.remoteAddress)
    }

    /// Counts a payer's attempt beyond the limit of declines, or within a run of card testing.
    /// A ban keeps live payers out, so the declines that developers provoke in test mode cost none.
    package nonisolated func noteCardTesting(by caller: Caller, from address: String?) {
        guard caller.isLive else { return }
        guard caller.access == .publishable || caller.keyDigest?.isEmpty == true else { return }
        note(.cardTesting, from: address)
    }

    private func score(_ offence: Offence, from address: String?) {
        guard let client = client(at: address), !client.isExempt else { return }
        offenceCounts[offence.rawValue, default: 0] += 1
        if table.add(offence, of: client.subscriber, at: time()) {
            onNotice(.banned(address: client.subscriber.text, cause: offence.rawValue))
        }
        onNews()
    }

    private func touch(_ decoy: Decoy, _ request: APIRequest) {
        let (id, address) = (decoy.id, request.remoteAddress ?? "")
        let count = (touches[id]?.count ?? 0) + 1
        touches[id] = DecoyTouch(id: id, count: count, lastAt: time(), address: address)
        onNotice(
            .decoyTouched(id: id, kind: decoy.kind.rawValue, place: decoy.place, address: address))
    }

    private func client(at text: String?) -> Client? {
        guard let text else { return nil }
        if let known = clients[text] { return known }
        guard let parsed = PayerAddress(text), let address = IPAddress(bytes: parsed.bytes) else {
            return nil
        }
        if clients.count >= Self.clientCountMax { clients.removeAll(keepingCapacity: true) }
        let client = Client(
            subscriber: Subscriber(parsed.bytes),
            isExempt: !parsed.isPublic || trustedProxies.contains { $0.contains(address) })
        clients[text] = client
        return client
    }

    private func standing(
        of subscriber: Subscriber, at now: Timestamp
    ) -> (banEnd: Timestamp?, causes: [String]) {
        let score = table[subscriber]
        let (ownEnd, points) = (score?.banEnd(at: now), score?.points(at: now) ?? 0)
        let causes = ownEnd == nil && points == 0 ? [] : score?.causes.map(\.rawValue) ?? []
        guard let end = listed.end(of: subscriber), now < end, score?.isLifted(at: now) != true
        else { return (ownEnd, causes) }
        return (max(end, ownEnd ?? end), causes + ["crowdsec"])
    }

    // MARK: Limits

    /// Counts a request without a secret key or a sign-in; returns its refusal, if any.
    package nonisolated func take(stranger visit: Visit) -> APIError? {
        guard let subscriber = visit.subscriber else { return nil }
        return onLoop { own in
            guard let limit = own.limits.address,
                !own.take(subscriber.text, limit: limit, isStranger: true)
            else { return nil }
            return own.refusal("address", "Your address may send \(limit) requests a second.")
        }
    }

    fileprivate func take(_ caller: Caller, _ route: APIRoute) -> APIError? {
        let key = Baselines.Key(
            merchant: caller.merchant.stem, isLive: caller.isLive,
            isPublishable: caller.access == .publishable, route: route.template)
        let multipleMax = route.urgency == .completion ? nil : limits.surge
        switch baselines.add(key, multipleMax: multipleMax, at: loop.now) {
        case .passes: break
        case .beginsSurge(let count, let baseline):
            onNotice(.surgeBegan(Surge(key, count, baseline)))
        case .refused:
            return refusal("surge", "This account sends far more of these requests than usual.")
        }
        guard !limits.isEmpty, !key.isPublishable else { return nil }
        let merchant = caller.merchant.description
        guard let limit = limits.of(merchant: merchant),
            !take(caller.isLive ? merchant : merchant + " test", limit: limit, isStranger: false)
        else { return nil }
        return refusal("merchant", "This account may send \(limit) requests a second.")
    }

    private func take(_ key: String, limit: Int, isStranger: Bool) -> Bool {
        defer { onNews() }
        return buckets.take(key, limit: limit, isStranger: isStranger, at: loop.now)
    }

    private func refusal(_ limit: String, _ reason: String) -> APIError {
        refusalCounts[limit, default: 0] += 1
        var error = APIError.tooMany(reason + " Nothing was done; please try again more slowly.")
        error.shouldRetry = true
        return error
    }

    // MARK: Operators

    /// Ends an address's ban at all nodes; false for a text that is no address.
    package func lift(_ address: String) -> Bool {
        guard let client = client(named: address) else { return false }
        table.lift(client.subscriber, at: time())
        onNews()
        return true
    }

    /// Nil for a text that is no address.
    package func report(of address: String) -> AddressReport? {
        client(named: address).map { report(of: $0, at: time()) }
    }

    /// Also reads the form in which reports name IPv6.
    private func client(named text: String) -> Client? {
        client(at: text.hasSuffix("::/64") ? String(text.dropLast(3)) : text)
    }

    private func report(of client: Client, at now: Timestamp) -> AddressReport {
        let (end, causes) = standing(of: client.subscriber, at: now)
        return AddressReport(
            address: client.subscriber.text,
            score: Int(table[client.subscriber]?.points(at: now) ?? 0), causes: causes,
            bannedUntil: client.isExempt ? nil : end, isExempt: client.isExempt)
    }

    package func report() -> ReputationReport {
        let (now, countMax) = (time(), ReputationReport.lineCountMax)
        let scores = table.scores(at: now)
        let ranks = scores.map { $0.banEnd(at: now)?.milliseconds ?? $0.points(at: now) }
        return ReputationReport(
            addresses: scores.indices.sorted { ranks[$0] > ranks[$1] }.prefix(countMax).map {
                report(of: Client(subscriber: scores[$0].subscriber, isExempt: false), at: now)
            },
            scoredCount: scores.count, bannedCount: scores.count { $0.banEnd(at: now) != nil },
            listedCount: listed.count, touches: decoys.all.compactMap { touches[$0.id] },
            surges: baselines.surges(at: loop.now).prefix(countMax).map { Surge($0, $1, $2) },
            heaviest: heavy.all(at: loop.now).prefix(countMax).map { ($0.text, $1) },
            limitedCount: refusalCounts.values.reduce(0, +))
    }

    package func reportMetrics(_ found: MetricRegistry) {
        let now = time()
        let scores = table.scores(at: now)
        let bannedCount = scores.count { $0.banEnd(at: now) != nil }
        found.report(
            "sunny_reputation_addresses",
            "IP addresses that are scored, banned, or listed by CrowdSec.",
            by: "state", ["scored": scores.count, "banned": bannedCount, "listed": listed.count])
        found.report(
            "sunny_reputation_offences_total", "Offences of public addresses at this node.",
            by: "kind", offenceCounts)
        found.report(
            "sunny_decoy_touches_total", "Uses of planted decoys.", by: "place",
            Dictionary(decoys.all.map { ($0.place, touches[$0.id]?.count ?? 0) }) { $0 + $1 })
        found.report(
            "sunny_traffic_surges", "Merchants' routes with unusual traffic.",
            baselines.surges(at: loop.now).count)
        found.report(
            "sunny_cluster_limit_refusals_total", "Requests over a cluster-wide rate limit.",
            by: "limit", refusalCounts)
    }
}

extension RouteCheck {
    /// The console stays usable while a merchant's programs are limited.
    static let clusterLimit = Self { (service, caller, route, exchange) throws(APIError) in
        guard exchange.request.member == nil, let reputation = service.reputation else { return }
        if let refusal = reputation.onLoop({ $0.take(caller, route) }) { throw refusal }
    }
}

extension APIRequest {
    /// Any page can make its visitors' browsers send a request, and must not get them banned.
    fileprivate var isOfOtherSite: Bool { header("sec-fetch-site") == "cross-site" }
}

extension Subscriber {
    fileprivate var text: String {
        let bytes = bytes
        return (IPAddress(bytes: bytes)?.description ?? "") + (bytes.count == 16 ? "/64" : "")
    }
}

extension Surge {
    fileprivate init(_ key: Baselines.Key, _ count: Int, _ baseline: Int) {
        self.init(
            merchant: MerchantID(stem: key.merchant).description, isLive: key.isLive,
            route: key.route, count: count, baseline: baseline)
    }
}

extension ListedRanges {
    package mutating func add(_ range: IPRange, until end: Timestamp) {
        add(Subscriber(range.start.bytes), bitCount: range.bitCount, until: end)
    }
}
