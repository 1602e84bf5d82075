import Cluster
import Environment
package import Firewall
package import MerchantAPI
import PayerPages
import Payments
import Primitives
import Telemetry
import Vault

/// The reason why a decoy cannot be planted.
package struct DecoyMistake: Error, CustomStringConvertible {
    package let description: String

    fileprivate init(_ description: String) { self.description = description }
}

/// Connects a node's `Reputation` to its peers, its keys and its operators.
package struct NodeReputation: Sendable {
    package let local: Reputation
    private let gossip: ReputationGossip
    private let digests: RequestDigests
    private let random: any RandomSource

    /// Of a place or a path: they fit a line of an alert.
    private static let textByteCountMax = 120

    init(
        _ cluster: ClusterNode, _ digests: RequestDigests, trustedProxies: [IPRange],
        takesCardNumbers: Bool, random: any RandomSource,
        onNotice: @escaping @Sendable (NodeNotice) -> Void
    ) {
        local = Reputation(
            loop: cluster.loop, trustedProxies: trustedProxies, time: { cluster.time.timestamp },
            sha256: { sha256Digest(of: $0) },
            cardDigest: { takesCardNumbers ? digests.own([Self.message($0)])[0] : [] },
            onNotice: { onNotice(.reputation($0)) })
        gossip = ReputationGossip(cluster, local)
        (self.digests, self.random) = (digests, random)
    }

    func start() async { await gossip.start() }

    package var messageCount: Int { get async { await gossip.messageCount } }

    func reportMetrics(_ found: MetricRegistry) async {
        await local.reportMetrics(found)
        found.report(
            "sunny_reputation_messages_total", "Messages to peers about scores and limits.",
            await messageCount)
    }

    /// Replaces CrowdSec's bans. Parses on the caller's thread, and skips what is no range.
    package func setListedAddresses(_ bans: [(range: String, seconds: Int)]) async {
        let now = local.loop.wallTime
        var ranges = ListedRanges()
        for (text, seconds) in bans {
            guard let range = IPRange(text) else { continue }
            let milliseconds = 1000 * Int64(Int32(clamping: seconds))
            ranges.add(range, until: now.advanced(byMilliseconds: milliseconds))
        }
        await local.use(ranges)
    }

    // MARK: Decoys

    /// Makes a decoy for the policy, which does not keep the text of a key or a card.
    ///
    /// - Parameter path: nil for a key or a card, which are invented.
    package func makeDecoy(
        _ kind: Decoy.Kind, text path: String?, place: String
    ) async throws(DecoyMistake) -> (decoy: Decoy, text: String) {
        guard (1...Self.textByteCountMax).contains(place.utf8.count),
            place.unicodeScalars.allSatisfy({ $0.properties.generalCategory != .control }),
            !CardNumber.appears(in: place)
        else {
            throw DecoyMistake(
                "a place is a line of 1 to \(Self.textByteCountMax) bytes without a card number")
        }
        let text: String
        var found: [[UInt8]] = []
        switch kind {
        case .path:
            text = path ?? ""
            try Self.check(path: text)
        case .key:
            // It names an account, as real keys do.
            let account = IdentifierStem(
                slot: Slot(Int(random.next() % UInt64(Slot.count)))!, random: random)
            let name = MerchantID(stem: account).description.suffix(IdentifierStem.characterCount)
            text = "sk_live_\(name)" + Base62.random(24, from: random)
            found = [sha256Digest(of: Array(text.utf8))]
        case .card:
            let card = inventCard()
            guard let all = await digests.digestsEverywhere(of: Self.message(card.number)) else {
                throw DecoyMistake("a decoy card needs a running node in each jurisdiction; retry")
            }
            (text, found) = (card.text, all)
        }
        let decoy = Decoy(
            id: "decoy_" + Base62.random(14, from: random), kind: kind, place: place,
            shown: kind == .path ? text : String(text.suffix(4)), digests: found)
        return (decoy, text)
    }

    private static func check(path: String) throws(DecoyMistake) {
        guard path.hasPrefix("/"), path.utf8.count <= textByteCountMax,
            path.utf8.allSatisfy({ Base62.alphabet.contains($0) || "/._-~".utf8.contains($0) })
        else {
            throw DecoyMistake(
                "a decoy path begins with / and has at most \(textByteCountMax) letters, digits "
                    + "and characters of /._-~")
        }
        guard !DecoyPath.isInUse(path, among: PayerRoutes.all()) else {
            throw DecoyMistake("honest callers ask for \(path); choose an unused path")
        }
    }

    /// One in ten numbers has the right check digit.
    private func inventCard() -> (text: String, number: CardNumber) {
        while true {
            let text = "\(4_500_000_000_000_000 + random.next() % 100_000_000_000_000)"
            if let number = try? CardNumber(text.utf8) { return (text, number) }
        }
    }

    private static func message(_ number: CardNumber) -> [UInt8] {
        var digits = Secret(number.asciiDigits)
        defer { digits.wipe() }
        return Array("decoy card".utf8) + digits.reveal { sha256Digest(of: $0) }
    }
}
