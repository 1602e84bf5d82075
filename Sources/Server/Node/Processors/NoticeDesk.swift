import Cluster
import Connectors
import Environment
import Gateway
import Links
import MerchantAPI
import Payments
import Primitives
import StoredCards
import Telemetry
import Topology
import Treasury
import WebWire

// A processor's notification, at any node:
//
//   link and credential ─▶ signature, on the raw bytes ─▶ each notice to its shard's leader
//   ─▶ all committed ─▶ the connector's acknowledgement
//
// One that has only the processor's id of its payment is first looked up, by the link's owner.
// After any other answer the processor sends it again.

/// Reasons not to acknowledge a notification. Answers, metrics and logs have the raw values.
public enum NoticeRefusal: String, Error, Sendable {
    case unknownLink = "unknown_link"
    case noCredential = "no_credential"
    case forged, stale, foreign, unreadable
    case notCommitted = "not_committed"
    case overloaded

    fileprivate init(_ fault: NoticeFault) {
        self =
            switch fault {
            case .forged: .forged
            case .stale: .stale
            case .foreign: .foreign
            case .unreadable: .unreadable
            }
    }

    fileprivate var response: WebResponse {
        let (status, message) =
            switch self {
            case .unknownLink: (404, "No link takes notifications at this path.")
            case .noCredential: (404, "No notice secret is set for this link and account.")
            case .forged: (401, "The signature is not that of the notice secret.")
            case .stale: (400, "The signature is too old.")
            case .foreign: (403, "The notification is of another account or mode.")
            case .unreadable: (422, "The notification cannot be read.")
            case .notCommitted: (503, "The notification was not stored: send it again.")
            case .overloaded: (503, "Too many notifications are in flight: send it again.")
            }
        return WebResponse(
            status, json: ["error": ["code": .string(rawValue), "message": .string(message)]])
    }
}

/// Verifies notifications, and answers them once their notices are committed.
actor NoticeDesk: LoopActor, NoticeReceiver, AskHandler {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let links: [String: WebLink]
    private let credentials: CredentialCopy
    private let router: GatewayRouter
    private let cluster: ClusterNode
    private let keeper: TopologyKeeper
    private let onNotice: @Sendable (NodeNotice) -> Void
    private let notifications: MetricRegistry.Counter
    private let strays: MetricRegistry.Counter
    private var inFlightCount = 0
    /// By link, the last time of each outcome since the node's start.
    private(set) var lastOutcomes: [String: [String: Timestamp]] = [:]
    /// The last notices about payments of `sunny links check`.
    private var checked: [ProcessorNotice] = []

    /// Adyen waits ten seconds for an answer.
    private static let patience = Duration.seconds(8)
    /// Verified notifications that wait for a shard; each holds a body.
    private static let inFlightCountMax = 1024
    /// One object of a processor has some kilobytes.
    private static let lookUpByteCountMax = 128 << 10
    /// Those of several checks.
    private static let checkedCountMax = 256

    init(
        _ links: [String: WebLink], _ credentials: CredentialCopy, _ router: GatewayRouter,
        _ cluster: ClusterNode, _ keeper: TopologyKeeper, metrics: MetricRegistry,
        onNotice: @escaping @Sendable (NodeNotice) -> Void
    ) {
        self.links = links
        self.credentials = credentials
        self.router = router
        self.cluster = cluster
        self.keeper = keeper
        self.onNotice = onNotice
        loop = cluster.loop
        notifications = metrics.counter(
            "sunny_link_notifications_total", "Processors' notifications.",
            labels: "link", "outcome")
        strays = metrics.counter(
            "sunny_link_notices_ignored_total",
            "Verified notices whose reference names no shard of this cluster.", labels: "link")
    }

    func respond(to request: APIRequest, at address: NoticeAddress?) async -> APIResponse {
        let link = address.flatMap { links[$0.link] }
        // A stranger's path must not become a label.
        let name = link?.options.name ?? "unknown"
        let response: WebResponse
        do throws(NoticeRefusal) {
            guard let link else { throw .unknownLink }
            try await take(request, link, account: address?.account)
            note("acknowledged", of: name)
            response = link.connector.acknowledgement
        } catch {
            note(error.rawValue, of: name)
            onNotice(.notificationRefused(link: name, error))
            response = error.response
        }
        return APIResponse(status: response.status, headers: response.headers, body: response.body)
    }

    private func note(_ outcome: String, of link: String) {
        notifications.add(1, link, outcome)
        lastOutcomes[link, default: [:]][outcome] = cluster.time.timestamp
    }

    private func take(
        _ request: APIRequest, _ link: WebLink, account: MerchantID?
    ) async throws(NoticeRefusal) {
        let name = link.options.name
        guard let credential = credentials.credential(of: name, merchant: account),
            link.connector.noticeProof != .noticeSecret || !credential.noticeSecrets.isEmpty
        else { throw .noCredential }
        let raw = WebRequest(
            request.method, request.path, headers: request.headers,
            body: request.body.read { Array($0) })
        var notices: [ProcessorNotice]
        do {
            notices = try link.connector.notices(
                in: raw, credential: credential, isLive: link.options.isLive,
                now: cluster.time.timestamp)
        } catch { throw NoticeRefusal(error) }
        let isSigned = link.connector.noticeProof != .unsigned
        if isSigned { request.onAuthentication() }
        // Unsigned notifications leave half of the places to signed ones.
        guard inFlightCount < Self.inFlightCountMax / (isSigned ? 1 : 2) else { throw .overloaded }
        inFlightCount += 1
        defer { inFlightCount -= 1 }
        guard await knowsVersion() else { throw .notCommitted }
        if notices.isEmpty, isSigned, cluster.version.supports(.processorActs),
            var call = link.connector.lookUp(for: raw)
        {
            call.merchant = account
            guard let answer = await send(call, over: name, by: request.receivedAt + Self.patience),
                let found = link.connector.notices(in: raw, lookedUp: answer)
            else { throw .notCommitted }
            notices = found
        }
        for notice in notices.compactMap({ $0.known(in: cluster.version) })
        where isSigned || notice.fact == .changed {
            if notice.reference.isOfCheck {
                checked = checked.suffix(Self.checkedCountMax - 1) + [notice]
                continue
            }
            let told = LinkedNotice(notice, link: name, account: account)
            switch await router.take(told, deadline: request.receivedAt + Self.patience) {
            case .committed: break
            case .noSuchShard: strays.add(1, name)
            case .unavailable: throw .notCommitted
            }
        }
        guard isSigned, cluster.version.supports(.cardReferences) else { return }
        for card in link.connector.storedCards?.changedCards(in: raw) ?? [] {
            let deadline = request.receivedAt + Self.patience
            guard await router.take(changed: card, at: name, account: account, deadline: deadline)
            else { throw .notCommitted }
        }
    }

    /// A node that has just started may take the cluster for older than it is. It would then
    /// acknowledge the kinds of notices that an older cluster ignores.
    private func knowsVersion() async -> Bool {
        guard cluster.version < .newest else { return true }
        guard await keeper.host.readBarrier() else { return false }
        return await keeper.current().version <= cluster.version
    }

    // MARK: Look-ups

    /// Has the node that owns the link make a call; nil without an answer.
    private func send(_ call: WebCall, over link: String, by deadline: MonotonicInstant) async
        -> WebAnswer?
    {
        if let reply = await router.links.call(link, call.message) {
            return if case .answered(let message, _) = reply { WebAnswer(message) } else { nil }
        }
        var writer = ByteWriter()
        writer.fields(link, call)
        for peer in await cluster.runningPeers where loop.now < deadline {
            let outcome = await cluster.ask(
                peer, of: ClusterNode.noticeGroup, writer.bytes, deadline: deadline)
            if case .answer(let bytes) = outcome { return WebAnswer(LinkMessage(bytes)) }
        }
        return nil
    }

    /// The owner's side. From version 20 of the cluster on.
    private func lookUp(_ payload: [UInt8]) async -> AskAnswer {
        var reader = ByteReader(payload)
        guard let link = try? reader.field(String.self), let call = try? reader.field(WebCall.self),
            call.method == "GET",
            case .answered(let message, _)? = await router.links.call(link, call.message),
            message.bytes.count <= Self.lookUpByteCountMax
        else { return .moved(to: nil) }
        return .answer(message.bytes)
    }

    // MARK: Checks

    /// The notices of checks that any reachable node was told.
    func noticesOfChecks() async -> [ProcessorNotice] {
        var all = checked
        for peer in await cluster.runningPeers {
            let outcome = await cluster.ask(
                peer, of: ClusterNode.noticeGroup, [], deadline: loop.now + .seconds(1))
            guard case .answer(let bytes) = outcome else { continue }
            var reader = ByteReader(bytes)
            all += (try? reader.field([ProcessorNotice].self)) ?? []
        }
        return all
    }

    nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        guard payload.isEmpty else { return await lookUp(payload) }
        var writer = ByteWriter()
        writer.fields(await checked)
        return .answer(writer.bytes)
    }
}
