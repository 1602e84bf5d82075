package import Environment
package import Firewall
package import Payments
package import Primitives
import Records
import Requests
import Rules
package import Telemetry

// The firewall of the merchants' port. The API's own schema is its first step; these follow:
//
//                                     rules  ban, limit    Core Rule Set
//   secret or restricted key, token   yes    no            no
//   publishable key, payment page     yes    yes           suspicious fields, but no payer's texts
//   no valid key                      yes    yes           all of it; a hit is an offence
//   sign-in                           yes    yes           no
//   console's API, OAuth              yes    after a 401   no
//   files                             yes    no            no
//   notification, return from a bank  no     no            no

/// The checks that a page gets.
package enum Exposure: Sendable {
    /// It ends a payment that is under way.
    case exempt
    case file
    /// Its handler checks a credential first, and answers 401 to a wrong one.
    case guarded
    case open
    case payer(of: MerchantMode?)
}

/// One request between `FrontDoor.begin` and `end`.
package struct Passage: Sendable {
    fileprivate let visit: Reputation.Visit
    fileprivate var isAuthenticated = false
    /// Whether an operators' rule exempts it from the later steps.
    fileprivate var isAllowed = false
    /// The id of its refusal.
    fileprivate(set) var refusal: String?
}

/// The firewall of one node since its start.
package struct FirewallReport: Sendable {
    package let mode: FirewallMode
    /// By the rule's id.
    package let hits: [String: Int]
    package let recent: [Finding]
    package let refusedCount: Int
    package let reportedCount: Int
    package let ruleSetState: String
}

/// The policy of the whole cluster, for the merchants' console.
package protocol FirewallStore: AnyObject, Sendable {
    func policy() async -> FirewallPolicy
    func change(_ change: FirewallChange) async throws(FirewallMistake) -> FirewallPolicy
    /// By the rule's id, at all nodes that answer.
    func hits() async -> [String: Int]
}

/// Decides on requests by the node's copy of the policy. Its nonisolated methods are loop only.
package actor FrontDoor: LoopActor {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    package nonisolated let atlas: (any AddressAtlas)?
    package private(set) weak var store: (any FirewallStore)?
    package private(set) var mode: FirewallMode
    package private(set) var edgePolicy: FirewallPolicy
    package private(set) var hits: [String: Int] = [:]
    package private(set) var findings = FindingLog()
    private let node: String
    private let trustedProxies: [IPRange]
    nonisolated let reputation: Reputation
    private let inspector: (any RequestInspector)?
    private let random: any RandomSource
    private let counter: MetricRegistry.Counter
    private var counts: [Finding.Action: Int] = [:]
    /// The operators' have no owner.
    private var rules: [MerchantMode?: RequestRules] = [:]
    private var rates = RequestRates()

    /// - Parameter mode: in force until the policy has one.
    package init(
        loop: any NodeLoop, node: String, mode: FirewallMode, trustedProxies: [IPRange],
        reputation: Reputation, inspector: (any RequestInspector)?, atlas: (any AddressAtlas)?,
        random: any RandomSource, metrics: MetricRegistry
    ) {
        self.loop = loop
        self.node = node
        self.mode = mode
        edgePolicy = FirewallPolicy().forEdges(mode: mode)
        self.trustedProxies = trustedProxies
        self.reputation = reputation
        self.inspector = inspector
        self.atlas = atlas
        self.random = random
        counter = metrics.counter(
            "sunny_firewall_requests_total", "Findings of the firewall.",
            labels: "cause", "action")
    }

    package nonisolated var modeInForce: FirewallMode { onLoop { $0.mode } }

    package func use(_ store: any FirewallStore) { self.store = store }

    package func use(_ policy: FirewallPolicy) {
        mode = policy.mode ?? mode
        edgePolicy = policy.forEdges(mode: mode)
        reputation.use(decoys: policy.decoys, limits: policy.limits)
        let before = rules
        rules = [:]
        for (name, stored) in Dictionary(grouping: policy.rules, by: \.owner) {
            let owner = name.flatMap(RequestRules.merchant)
            guard name == nil || owner != nil else { continue }
            let isSame = before[owner]?.all.map(\.stored) == stored
            rules[owner] = isSame ? before[owner] : RequestRules(stored)
        }
        let ids = Set(policy.rules.map(\.id))
        hits = hits.filter { ids.contains($0.key) }
    }

    package func report() -> FirewallReport {
        FirewallReport(
            mode: mode, hits: hits, recent: findings.latest(20),
            refusedCount: counts[.refused] ?? 0, reportedCount: counts[.reported] ?? 0,
            ruleSetState: inspector?.state ?? "off")
    }

    /// Tries the Core Rule Set, which loads only at its first use. Nil while it is busy.
    package func findsSampleAttack() async -> Bool? {
        guard let inspector else { return false }
        let field = (name: "name", value: "<script>alert(1)</script>")
        let sample = InspectedRequest(method: "POST", path: "/", headers: [], fields: [field])
        return switch await inspector.inspect(sample) {
        case .attack: true
        case .clean, .unfinished: false
        case .skipped: inspector.state.hasPrefix("unavailable") ? false : nil
        }
    }

    // MARK: Requests

    package typealias SparedFields = nonisolated(nonsending) @Sendable () async -> Set<String>

    /// Nil while the firewall is off.
    package nonisolated func begin(_ request: APIRequest) -> Passage? {
        modeInForce == .off ? nil : Passage(visit: reputation.begin(request))
    }

    package nonisolated func end(_ passage: Passage, _ request: APIRequest) {
        reputation.end(passage.visit, request, isAuthenticated: passage.isAuthenticated)
    }

    /// Checks a request to the API.
    ///
    /// - Parameter caller: nil where the API has found none, and rejects the request anyway.
    func admit(
        _ passage: inout Passage, _ request: APIRequest, of caller: Caller?
    ) async throws(APIError) {
        let owner = caller.map { MerchantMode(merchant: $0.merchant, isLive: $0.isLive) }
        let isAuthenticated = caller.map { $0.access != .publishable } ?? false
        passage.isAuthenticated = isAuthenticated
        try applyRules(&passage, request, owner, isAuthenticated: isAuthenticated)
        guard !isAuthenticated else { return }
        try checkAddress(&passage, request, owner)
        try await inspect(&passage, request, owner)
    }

    /// The answer in the place of a page; nil when the page may be shown.
    ///
    /// - Parameter spared: finds the fields of the form that are not inspected. It is asked only
    ///   for a suspicious request that the rules and the bans have let through.
    package func refusal(
        _ passage: inout Passage, _ request: APIRequest, _ exposure: Exposure,
        spared: SparedFields? = nil
    ) async -> APIResponse? {
        do throws(APIError) {
            switch exposure {
            case .exempt: break
            case .file: try applyRules(&passage, request, nil, isAuthenticated: false)
            case .guarded: try applyRules(&passage, request, nil, isAuthenticated: nil)
            case .open:
                try applyRules(&passage, request, nil, isAuthenticated: false)
                try checkAddress(&passage, request, nil)
            case .payer(let owner):
                try applyRules(&passage, request, owner, isAuthenticated: false)
                try checkAddress(&passage, request, owner)
                if owner != nil { try await inspect(&passage, request, owner, spared) }
            }
            return nil
        } catch {
            return RefusalPage.response(error, id: passage.refusal, to: request)
        }
    }

    /// A page's answer, or the refusal of a caller that has turned out to be a stranger.
    package func review(
        _ response: APIResponse, _ passage: inout Passage, _ request: APIRequest,
        _ exposure: Exposure
    ) -> APIResponse {
        guard case .guarded = exposure else { return response }
        passage.isAuthenticated = response.status == 200 || response.status == 402
        do throws(APIError) {
            if response.status == 401 { try checkAddress(&passage, request, nil) }
            return response
        } catch {
            return RefusalPage.response(error, id: passage.refusal, to: request)
        }
    }

    // MARK: Steps

    /// An enforced `Allow` overrides the `Block` rules of its own owner only.
    @inline(never)
    private func applyRules(
        _ passage: inout Passage, _ request: APIRequest, _ merchant: MerchantMode?,
        isAuthenticated: Bool?
    ) throws(APIError) {
        guard !rules.isEmpty else { return }
        let facts = RequestFacts(request, isAuthenticated: isAuthenticated, atlas)
        for owner in merchant == nil ? [nil] : [nil, merchant] {
            guard let own = rules[owner] else { continue }
            if own.readsRate {
                facts.rate = rates.add(request.remoteAddress, for: owner, at: loop.now)
            }
            var matches = own.all.filter { $0.rule.condition.matches(facts) }
            if matches.contains(where: { $0.rule.action == .allow && $0.stored.isEnforced }) {
                matches.removeAll { $0.rule.action == .block }
                if owner == nil { passage.isAllowed = true }
            }
            for match in matches { hits[match.stored.id, default: 0] += 1 }
            let blocks = matches.filter { $0.rule.action == .block }.map(\.stored)
            guard let rule = blocks.first(where: \.isEnforced) ?? blocks.first else { continue }
            try record(
                owner == nil ? .rule : .merchantRule, rule.number, rule.text,
                isShadow: !rule.isEnforced, &passage, request, merchant)
        }
    }

    private func checkAddress(
        _ passage: inout Passage, _ request: APIRequest, _ merchant: MerchantMode?
    ) throws(APIError) {
        guard !passage.isAllowed else { return }
        if let reason = reputation.ban(of: passage.visit) {
            try record(.ban, 0, reason, &passage, request, merchant)
        }
        if let error = reputation.take(stranger: passage.visit) { throw error }
    }

    @inline(never)
    private func inspect(
        _ passage: inout Passage, _ request: APIRequest, _ merchant: MerchantMode?,
        _ spared: SparedFields? = nil
    ) async throws(APIError) {
        guard let inspector, !passage.isAllowed, !passage.visit.isDecoy, isPublic(request),
            var parts = Redaction.suspiciousParts(of: request, isRejected: merchant == nil)
        else { return }
        if let names = await spared?(), !names.isEmpty {
            guard
                let rest = Redaction.suspiciousParts(of: request, isRejected: false, spared: names)
            else { return }
            parts = rest
        }
        guard case .attack(let rule, let kind) = await inspector.inspect(parts) else { return }
        // A payer with an awkward name tries again, and must not be banned for that.
        if merchant == nil { reputation.noteAttack(in: request) }
        try record(.attack, rule, kind, &passage, request, merchant)
    }

    private func isPublic(_ request: APIRequest) -> Bool {
        guard let payer = request.remoteAddress.flatMap({ PayerAddress($0) }), payer.isPublic,
            let address = IPAddress(bytes: payer.bytes)
        else { return false }
        return !trustedProxies.contains { $0.contains(address) }
    }

    /// Throws where the finding is a refusal.
    private func record(
        _ cause: Finding.Cause, _ number: Int, _ detail: String, isShadow: Bool = false,
        _ passage: inout Passage, _ request: APIRequest, _ merchant: MerchantMode?
    ) throws(APIError) {
        var finding = Finding(
            cause, isShadow ? .shadow : mode == .block ? .refused : .reported, number: number,
            detail: detail, random: Base62.random(Finding.randomCharacterCount, from: random))
        (finding.at, finding.node) = (loop.wallTime, node)
        finding.address = request.remoteAddress ?? ""
        finding.merchant = merchant.map { "\($0.merchant)" } ?? ""
        // The rest of such an address opens the payer's page.
        let isOfPayer = request.path.hasPrefix(PaymentPageAddress.prefix)
        let path = isOfPayer ? PaymentPageAddress.prefix : Redaction.path(request.path)
        finding.request = "\(request.shownMethod) \(APIError.shown(path))"
        findings.add(finding)
        counts[finding.action, default: 0] += 1
        counter.add(1, cause.rawValue, finding.action.rawValue)
        guard finding.action == .refused else { return }
        passage.refusal = finding.id
        throw RefusalPage.error(finding.id)
    }
}
