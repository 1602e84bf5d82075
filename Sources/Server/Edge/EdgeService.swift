import EdgeWire
package import Environment
package import MerchantAPI
import MerchantConsole
import PayerPages
import Primitives
import Synchronization
package import Telemetry
import Vault

// The way of a request at an edge:
//
//   Ingress ─▶ EdgeDoor: a refusal or a file ─▶ MemberPool: a connection ─▶ the member's API
//
// A request goes to a second member only if the first has refused it unread, or if it is a read.
// A change is never repeated here, not even under an idempotency key: the second member might
// answer that nothing was done, while the first has done it.

/// The merchants' API at an edge.
package actor EdgeService: LoopActor {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    package private(set) var requestsInFlight = 0
    private let door: EdgeDoor
    private let pool: MemberPool
    private let outcomes: MetricRegistry.Counter
    private let calls: MetricRegistry.Counter
    /// The slots that members have named, by the digest of a request's credential.
    private var slots: [[UInt8]: Slot] = [:]

    private static let limits = MerchantAPILimits()
    /// Ten megabytes. A forgotten credential costs one hop.
    private static let slotCountMax = 100_000
    /// A fresh key at one member, and two further members.
    private static let tryCountMax = 4
    /// Long enough for a new connection across the world.
    private static let connectionWait = Duration.seconds(2)

    /// - Parameter instance: tells it apart from other edges with its certificate.
    package init(
        seeds: [MemberAddress], instance: String, release: String, trustedProxies: [IPRange],
        in environment: EdgeEnvironment, metrics: MetricRegistry
    ) {
        loop = environment.loop
        door = EdgeDoor(
            loop: environment.loop, name: environment.channels.identity.name,
            trustedProxies: trustedProxies, random: environment.random, metrics: metrics,
            pages: PayerRoutes.all())
        pool = MemberPool(
            seeds: seeds, hello: .hello(instance: instance, release: release), door: door,
            in: environment)
        outcomes = metrics.counter(
            "sunny_edge_answers_total", "Answers of this edge.",
            labels: "outcome")
        calls = metrics.counter(
            "sunny_edge_calls_total", "Requests and header checks sent to each member.",
            labels: "member")
    }

    package func start() { pool.onLoop { $0.tick() } }

    /// Shows a new certificate to the members, which end a connection with its certificate.
    package func reconnect() { pool.onLoop { $0.reconnect() } }

    package var status: EdgeStatus { pool.onLoop { $0.status } }

    /// Whether `refusal(ofHead:)` has to see each POST. From any thread.
    package nonisolated var hasForeignMerchants: Bool {
        pool.hasForeignMerchants.load(ordering: .relaxed)
    }

    package func respond(to request: APIRequest) async -> APIResponse {
        defer { request.body.wipe() }
        if ConsoleService.serves(request.path) { return await redirectToConsole(request) }
        if let refusal = await refusal(ofStranger: request) { return refusal }
        if let file = await door.file(for: request, hasForeignMerchants: hasForeignMerchants) {
            outcomes.add(1, "file")
            return file
        }
        let credential = request.credentialDigest
        do throws(EdgeFailure) {
            let (reply, connection) = try await send(request, credential, isHead: false)
            guard case .response(let id, let answer) = reply else { throw .outcomeUnknown }
            if answer.isAuthenticated { request.onAuthentication() }
            if let credential, let slot = answer.slot {
                if slots.count >= Self.slotCountMax { slots.removeAll() }
                slots[credential] = slot
            }
            outcomes.add(1, "forwarded")
            var response = answer.response
            if response.body.count < answer.byteCount {
                response.rest = ForwardedDownload(id, byteCount: answer.byteCount, at: connection)
            }
            return response
        } catch {
            return await response(error, to: request)
        }
    }

    /// The answer to a head whose body must not be read; nil for any other.
    package func refusal(ofHead head: APIRequest, isUpload: Bool) async -> APIResponse? {
        if ConsoleService.serves(head.path) { return await redirectToConsole(head) }
        let credential = head.credentialDigest
        if !isUpload, let slot = knownSlot(of: head, credential),
            pool.onLoop({ $0.map })?.shard(of: slot)?.isLocal == true
        {
            return nil
        }
        if let refusal = await refusal(ofStranger: head) { return refusal }
        do throws(EdgeFailure) {
            let (reply, _) = try await send(head, credential, isHead: true)
            if case .proceed = reply { return nil }
            guard case .response(_, let answer) = reply else { throw .disconnected }
            outcomes.add(1, "forwarded")
            return answer.response
        } catch {
            return await response(error, to: head)
        }
    }

    private func refusal(ofStranger request: APIRequest) async -> APIResponse? {
        guard let refusal = await door.refusal(of: request) else { return nil }
        outcomes.add(1, "blocked")
        return refusal
    }

    private func knownSlot(of request: APIRequest, _ credential: [UInt8]?) -> Slot? {
        credential.flatMap { slots[$0] } ?? request.slotInPath
    }

    /// The first reply that is no refusal.
    private func send(
        _ request: APIRequest, _ credential: [UInt8]?, isHead: Bool
    ) async throws(EdgeFailure) -> (EdgeReply, MemberConnection) {
        guard requestsInFlight < Self.limits.requestsInFlightMax else { throw .overloaded }
        requestsInFlight += 1
        defer { requestsInFlight -= 1 }
        let slot = knownSlot(of: request, credential) ?? request.slotInKey
        var (tried, failure) = ([String](), EdgeFailure.disconnected)
        let deadline = request.receivedAt + Self.limits.deadline
        for _ in 0..<Self.tryCountMax where loop.now < deadline {
            let connection = try await connection(
                for: slot, avoiding: tried, by: min(deadline, loop.now + Self.connectionWait))
            calls.add(1, connection.name)
            let reply = isHead ? await connection.check(request) : await connection.forward(request)
            switch reply {
            case .refused(_, .oldKey)?: continue
            case .refused(_, let refusal)?: failure = EdgeFailure(refusal)
            case let reply?: return (reply, connection)
            case nil: guard isHead || request.isRepeatable else { throw .outcomeUnknown }
            }
            tried.append(connection.name)
        }
        throw failure
    }

    private func connection(
        for slot: Slot?, avoiding tried: [String], by deadline: MonotonicInstant
    ) async throws(EdgeFailure) -> MemberConnection {
        while true {
            if let found = pool.onLoop({ $0.connection(for: slot, avoiding: tried) }) {
                return found
            }
            if let refusal = status.lastingRefusal { throw EdgeFailure(refusal) }
            guard loop.now < deadline else { throw .disconnected }
            await loop.sleep(for: .milliseconds(100))
        }
    }

    /// The console stays at the members, so that no password or session passes an edge.
    private func redirectToConsole(_ request: APIRequest) async -> APIResponse {
        let members = pool.onLoop { $0.map }?.members ?? []
        let member = members.first { $0.isActive && !$0.url.isEmpty && $0.url != request.origin }
        guard let member, request.method == "GET" else {
            return await response(.noConsole, to: request)
        }
        outcomes.add(1, "redirected")
        let location =
            member.url + request.path + (request.query.isEmpty ? "" : "?\(request.query)")
        return APIResponse(
            status: 302, headers: [("Location", location), ("Cache-Control", "no-store")], body: [])
    }

    private func response(_ failure: EdgeFailure, to request: APIRequest) async -> APIResponse {
        outcomes.add(1, failure.rawValue)
        let mayRetry = request.isRead || request.header("idempotency-key") != nil
        return await door.response(failure.error(mayRetry: mayRetry), to: request)
    }
}

extension APIRequest {
    /// Nil outside the API, where the address decides on the merchant.
    fileprivate var credentialDigest: [UInt8]? {
        guard path.hasPrefix("/v1/") else { return nil }
        return header("authorization").map { sha256Digest(of: Array($0.utf8)) }
    }

    fileprivate var isRead: Bool { method == "GET" || method == "HEAD" }

    /// A DPoP proof is spent by its first use.
    fileprivate var isRepeatable: Bool { isRead && header("dpop") == nil }
}

/// Fetches each part of a long answer once the one before is written.
private actor ForwardedDownload: BodyParts {
    nonisolated let byteCount: Int
    private let id: UInt64
    private let connection: MemberConnection

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        connection.loop.asUnownedSerialExecutor()
    }

    init(_ id: UInt64, byteCount: Int, at connection: MemberConnection) {
        self.id = id
        self.byteCount = byteCount
        self.connection = connection
    }

    func part(at offset: Int) async throws(APIError) -> [UInt8] {
        guard case .part(_, let bytes)? = await connection.nextPart(of: id), !bytes.isEmpty,
            bytes.count <= byteCount - offset
        else { throw EdgeFailure.disconnected.error(mayRetry: true) }
        return bytes
    }
}
