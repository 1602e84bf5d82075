import Cluster
import Environment
import Payments
import Primitives
import Topology
import Vault

// An idempotency key is found by a keyed digest, and each jurisdiction has its own key. A node of
// another jurisdiction than the merchant's has the digests made there; under its own key a retry
// would be a new request.
//
//   ask      the messages
//   answer   the lineage of the keyring, and the digests

/// Makes the digests of requests.
actor RequestDigests: LoopActor, AskHandler {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let keys: KeyCache
    private let cluster: ClusterNode
    private let guide: NodeGuide
    /// Jurisdictions that have this node's key, from one key file.
    private var alike: Set<String> = []
    /// Counts failed asks, and so selects the node to ask.
    private var failureCount = 0

    private static let timeout = Duration.seconds(1)
    private static let pause = Duration.milliseconds(25)

    init(_ keys: KeyCache, _ cluster: ClusterNode, _ guide: NodeGuide) {
        self.keys = keys
        self.cluster = cluster
        loop = cluster.loop
        self.guide = guide
    }

    /// The jurisdiction of a slot's data; nil for this node's own. Loop only.
    nonisolated func otherJurisdiction(of slot: Slot) -> String? {
        let found = guide.jurisdiction(of: slot)
        return found == guide.jurisdiction ? nil : found
    }

    func digests(
        of messages: [[UInt8]], for merchant: MerchantID, deadline: MonotonicInstant
    ) async -> [[UInt8]]? {
        guard let jurisdiction = otherJurisdiction(of: merchant.stem.slot),
            !alike.contains(jurisdiction)
        else { return own(messages) }
        return await digests(of: messages, in: jurisdiction, deadline: deadline)
    }

    /// A message's digest in each jurisdiction; nil when one does not answer.
    func digestsEverywhere(of message: [UInt8]) async -> [[UInt8]]? {
        var all = own([message])
        let deadline = loop.now + Self.timeout * 5
        for other in Set(cluster.knownNodes.map(\.jurisdiction)).sorted()
        where other != guide.jurisdiction {
            guard let found = await digests(of: [message], in: other, deadline: deadline) else {
                return nil
            }
            all += found
        }
        return all
    }

    private func digests(
        of messages: [[UInt8]], in jurisdiction: String, deadline: MonotonicInstant
    ) async -> [[UInt8]]? {
        while loop.now < deadline {
            let nodes = cluster.knownNodes.filter { $0.jurisdiction == jurisdiction }
            guard !nodes.isEmpty else { return nil }
            let turn = failureCount
            let outcome = await cluster.ask(
                nodes[turn % nodes.count].id, of: ClusterNode.digestGroup, Self.encode(messages),
                deadline: min(deadline, loop.now + Self.timeout))
            // An older release makes none.
            if case .moved = outcome, !cluster.version.supports(.keyRotation) {
                return own(messages)
            }
            if case .answer(let bytes) = outcome, let parts = Self.decode(bytes),
                parts.dropFirst().map(\.count) == messages.map({ _ in KeyedDigest.byteCount })
            {
                if parts[0] == lineage { alike.insert(jurisdiction) }
                return Array(parts.dropFirst())
            }
            failureCount = max(failureCount, turn + 1)
            await loop.sleep(for: Self.pause)
        }
        return nil
    }

    nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        // A key and a request.
        guard let messages = Self.decode(payload), messages.count <= 2 else { return .overloaded }
        return .answer(Self.encode([lineage] + own(messages)))
    }

    private nonisolated var lineage: [UInt8] { Array("\(keys.fingerprint)".utf8) }

    nonisolated func own(_ messages: [[UInt8]]) -> [[UInt8]] {
        messages.map { keys.fingerprint(Secret($0), domain: .idempotentRequest(scope: "")).bytes }
    }

    private static func encode(_ parts: [[UInt8]]) -> [UInt8] {
        var writer = ByteWriter()
        writer.fields(parts)
        return writer.bytes
    }

    private static func decode(_ bytes: [UInt8]) -> [[UInt8]]? {
        var reader = ByteReader(bytes)
        return try? reader.field([[UInt8]].self)
    }
}
