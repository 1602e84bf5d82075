import Admin
import CommandKit
import ConfigText
import Environment
import Foundation
import Primitives
import Synchronization

// Reads the admin pages of all nodes while a viewer asks, and nothing otherwise. A node is read at
// its own admin port if that was named and answers, or else by way of a node that reaches it. So
// the map lasts while any named node does, and shows both sides of a partition.

/// The cluster, as the console last read it.
final class ClusterWatch: Sendable {
    /// A node's page, and the admin port that gave it.
    struct Source: Sendable {
        let address: SocketAddress
        let page: ClusterPage
        let isDirect: Bool
        let byteCount: Int
    }

    /// The answer to a viewer.
    struct View: Encodable {
        /// The last one that any node gave.
        let map: ClusterMap?
        let ageMilliseconds: Int64
        /// Whether a named node answered the last time.
        let isReached: Bool
        let addresses: [String]
        let links: [LinksPage.Region]?
        let vitals: [NodeVitals]
        let declines: [RecentOutcomes.Streak]
        let approvals: [ApprovalRates.Counts]
        /// When to ask again.
        let pauseMilliseconds: Int64
    }

    struct NodeVitals: Encodable, Sendable {
        let node: String
        /// Nil until the second reading.
        let load: NodeLoad?
        let release: String?
        let commit: String?
        let vault: VaultVitals?
    }

    private struct State {
        /// Of the first node that answered: a port may be another cluster's later.
        var identity: String?
        var map: (value: ClusterMap, at: ContinuousClock.Instant)?
        var metrics: [String: (value: Vitals, at: ContinuousClock.Instant)] = [:]
        var outcomes = RecentOutcomes()
        var approvals = ApprovalRates()
        /// The last metrics of each node, also of one that has missed a reading since.
        var counted: [String: Vitals] = [:]
        var changedAt: ContinuousClock.Instant?
        var usualPause = ClusterWatch.pauseMin
        /// Of the nodes that are read by way of another.
        var relayed: [String: SharedReading<Source?>] = [:]
    }

    private let addresses: [SocketAddress]
    private let state = Mutex(State())
    /// One for each address.
    private let direct: [SharedReading<Source?>]
    private let links = SharedReading<LinksPage?>()
    private let vitals = SharedReading<[NodeVitals]>()

    /// Between two readings, at least. A page costs a node two milliseconds, so that three nodes
    /// with their links and metrics take less than half a per cent of a core.
    private static let pauseMin = Duration.seconds(3)
    /// The cost of a reading grows with its bytes, and so does the pause, up to a limit: a view of
    /// a larger cluster is slower, and costs no more.
    private static let bytesPerSecond = 5000
    private static let pauseMax = Duration.seconds(20)
    /// After a change, made here or seen, more follow: for two rounds of balancing.
    private static let hurry = (factor: 4, time: Duration.seconds(12))
    /// Metrics cost more than the other pages together, and change slowly.
    private static let metricsPauseFactor = 4
    /// A node that takes longer counts as silent. It may itself wait a second for a leader.
    private static let timeoutSeconds = 3

    init(_ addresses: [SocketAddress]) {
        self.addresses = addresses
        direct = addresses.map { _ in SharedReading() }
    }

    // MARK: Viewers

    func view() -> View {
        let (usual, pause) = (state.withLock { $0.usualPause }, self.pause)
        let found = readSources(olderThan: pause * 0.8, coldAfter: usual * 3)
        note(found)
        links.refresh(olderThan: pause * 0.8) { self.readLinks(found) }
        // Rates need two readings, and the second need not wait long.
        let lacksRates = vitals.last?.value.contains { $0.load == nil } ?? true
        let metricsPause = lacksRates ? pause : usual * Self.metricsPauseFactor
        vitals.refresh(olderThan: metricsPause * 0.9) { self.readVitals(found) }
        let soon = DispatchTime.now() + .milliseconds(200)
        links.wait(until: soon)
        vitals.wait(until: soon)
        let (map, answering) = (state.withLock { $0.map }, found.map(\.page.node))
        // The page of links is late when a region has lost its owner, as the node waits for one.
        let regions = links.last?.value?.regions.filter { region in
            map?.value.linkShards.contains { $0.region == region.region && $0.leader != nil }
                == true
        }
        return View(
            map: map?.value, ageMilliseconds: map.map { (.now - $0.at).wholeMilliseconds } ?? 0,
            isReached: !found.isEmpty, addresses: addresses.map { "\($0)" },
            links: regions,
            vitals: (vitals.last?.value ?? []).filter { answering.contains($0.node) },
            declines: state.withLock { $0.outcomes.streaks },
            approvals: state.withLock { $0.approvals.byLink },
            pauseMilliseconds: self.pause.wholeMilliseconds)
    }

    func noteChange() { state.withLock { $0.changedAt = .now } }

    private var pause: Duration {
        state.withLock { state in
            let isHurried = state.changedAt.map { .now - $0 < Self.hurry.time } ?? false
            return state.usualPause / (isHurried ? Self.hurry.factor : 1)
        }
    }

    private func note(_ sources: [Source]) {
        guard let map = ClusterMap(sources.map(\.page)) else { return }
        let byteCount = sources.reduce(0) { $0 + $1.byteCount }
        state.withLock { state in
            if let old = state.map?.value, old.outline != map.outline { state.changedAt = .now }
            state.map = (map, .now)
            state.usualPause = min(
                Self.pauseMax, max(Self.pauseMin, .seconds(byteCount) / Self.bytesPerSecond))
        }
    }

    // MARK: Nodes

    /// A named node that answers now.
    func node() throws(CommandFailure) -> Source {
        guard let source = Self.best(of: own(Self.each(addresses, Self.source(at:)))) else {
            throw CommandFailure(
                .unavailable, "no node answers",
                at: addresses.map { "\($0)" }.joined(separator: ", "),
                remedy: "is a node running, and is this its admin port?")
        }
        return source
    }

    /// A named node of this jurisdiction; without one, of any.
    func node(in jurisdiction: String?) throws(CommandFailure) -> Source {
        guard let jurisdiction else { return try node() }
        let there = own(Self.each(addresses, Self.source(at:))).filter { source in
            source.page.members.contains { $0.link == .own && $0.jurisdiction == jurisdiction }
        }
        guard let source = Self.best(of: there) else {
            throw CommandFailure(
                .unavailable, "none of the console's nodes in this jurisdiction answers",
                remedy: "add a node of that jurisdiction: sunny console --admin ADDRESS")
        }
        return source
    }

    /// One on the side of a majority, if there is one.
    private static func best(of sources: [Source]) -> Source? {
        func reach(_ source: Source) -> (Int, Int) {
            (
                source.page.topologyLeader == nil ? 0 : 1,
                source.page.members.count { $0.link != .down }
            )
        }
        return sources.filter(\.isDirect).max { reach($0) < reach($1) }
    }

    private static func source(at address: SocketAddress) -> Source? {
        source("/admin/cluster", at: address, isDirect: true)
    }

    /// One of each node of this cluster.
    private func own(_ found: [Source]) -> [Source] {
        var names: Set<String> = []
        return state.withLock { state in
            found.filter { source in
                let identity = source.page.id ?? source.page.cluster
                state.identity = state.identity ?? identity
                return identity == state.identity && names.insert(source.page.node).inserted
            }
        }
    }

    private func readSources(olderThan age: Duration, coldAfter coldAge: Duration) -> [Source] {
        // Each node has a reading of its own, so that a slow one delays no other: its answer is in
        // the next view. Only without a recent page is a node worth waiting for.
        func gather(_ readings: [SharedReading<Source?>]) -> [Source] {
            let start = DispatchTime.now()
            return readings.compactMap { reading in
                let isCold = reading.last.map { $0.age > coldAge } ?? true
                reading.wait(
                    until: start + (isCold ? .seconds(Self.timeoutSeconds + 1) : .milliseconds(400))
                )
                return reading.last.flatMap { $0.value }
            }
        }
        for (address, reading) in zip(addresses, direct) {
            reading.refresh(olderThan: age) { Self.source(at: address) }
        }
        let named = own(gather(direct))
        var ways: [String: SocketAddress] = [:]
        for source in named {
            for member in source.page.members where member.link == .up {
                ways[member.name] = source.address
            }
        }
        for source in named { ways[source.page.node] = nil }
        let readings = state.withLock { state in
            state.relayed = ways.keys.reduce(into: [:]) { [old = state.relayed] in
                $0[$1] = old[$1] ?? SharedReading()
            }
            return state.relayed
        }
        for (name, address) in ways {
            readings[name]?.refresh(olderThan: age) {
                Self.source(Self.peerPath("cluster", of: name), at: address, isDirect: false)
            }
        }
        return named + gather(readings.sorted { $0.key < $1.key }.map(\.value))
    }

    private func readLinks(_ sources: [Source]) -> LinksPage? {
        // A node waits three seconds for an owner, and half a second for each further one.
        Self.best(of: sources).flatMap { Self.get("/admin/links", at: $0.address, seconds: 12) }
            .flatMap { JSON.decode(LinksPage.self, $0) }
    }

    private func readVitals(_ sources: [Source]) -> [NodeVitals] {
        let names =
            NodeLoad.metrics + RecentOutcomes.metrics + [ApprovalRates.metric, "sunny_build_info"]
            + VaultVitals.metrics
        let found = Self.each(sources) { source -> (String, Vitals, ContinuousClock.Instant)? in
            let name = source.page.node
            let path = source.isDirect ? "/metrics" : Self.peerPath("metrics", of: name)
            return Self.get(path, at: source.address).map {
                (name, Vitals($0, only: names), .now)
            }
        }
        state.withLock { state in
            let growths = found.map { name, now, _ in
                now.since(state.counted.updateValue(now, forKey: name) ?? Vitals())
            }
            state.outcomes.add(growths, at: .now)
            state.approvals.add(growths, at: .now)
        }
        let earlier = state.withLock { state in
            defer { state.metrics = found.reduce(into: [:]) { $0[$1.0] = ($1.1, $1.2) } }
            return state.metrics
        }
        let ageMax = state.withLock { $0.usualPause } * Self.metricsPauseFactor * 3
        return found.map { name, now, at in
            // A rate over the time in which no viewer asked would not be of the present.
            let before = earlier[name].flatMap {
                at - $0.at < ageMax ? $0 : nil
            }
            return NodeVitals(
                node: name,
                load: before.map {
                    NodeLoad(now, since: $0.value, seconds: max(0.001, (at - $0.at) / .seconds(1)))
                }, release: now.label("version", of: "sunny_build_info"),
                commit: now.label("commit", of: "sunny_build_info"), vault: VaultVitals(now))
        }
    }

    private static func source(
        _ path: String, at address: SocketAddress, isDirect: Bool
    ) -> Source? {
        guard let bytes = get(path, at: address), let page = JSON.decode(ClusterPage.self, bytes)
        else { return nil }
        return Source(address: address, page: page, isDirect: isDirect, byteCount: bytes.count)
    }

    private static func get(
        _ path: String, at address: SocketAddress, seconds: Int = timeoutSeconds
    ) -> [UInt8]? {
        let answer = try? LocalHTTP.get(path, from: address, seconds: seconds)
        return answer?.status == 200 ? answer?.body : nil
    }

    private static func peerPath(_ page: String, of node: String) -> String {
        "/admin/peer?" + PercentCoding.query([("node", node), ("page", page)])
    }

    /// All at once, so that silent nodes cost one timeout together.
    private static func each<Input: Sendable, Output: Sendable>(
        _ inputs: [Input], _ read: @escaping @Sendable (Input) -> Output?
    ) -> [Output] {
        ((try? inputs.mapSideBySide(jobs: inputs.count, read)) ?? []).compactMap { $0 }
    }
}
