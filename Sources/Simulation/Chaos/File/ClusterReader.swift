import ConfigText
import Primitives

/// Reads the `cluster` of a scenario file.
enum ClusterReader {
    /// One thread runs all nodes, and each replica of each shard.
    private static let (nodeCountMax, shardCountMax) = (9, 1024)
    /// The keys that node files replace.
    static let keysOfFiles = ["nodes", "acquirers", "shards", "replicas"]

    static func read(
        _ root: ConfigurationSection, file: String,
        _ resolve: (ChaosCluster) throws(CommandFailure) -> ChaosCluster
    ) throws(CommandFailure) -> ChaosCluster {
        var cluster = ChaosCluster(places: ["eu", "us", "ap"].map { .init(region: $0) })
        guard root.has("cluster") else { return cluster }
        let section = try root.section(
            "cluster",
            keys: [
                "nodes", "round_trips", "acquirers", "replicas", "replace_after", "edges", "shards",
                "founders", "bounds", "files",
            ] + PlanOption.ofCluster.map(\.name))
        if section.has("nodes") { cluster.places = try readPlaces(section) }
        if section.has("acquirers") { cluster.links = try readLinks(section) }
        try readSettings(section, into: &cluster)
        if section.has("files") {
            cluster.files = try readFiles(section, beside: file)
            do throws(CommandFailure) { cluster = try resolve(cluster) } catch {
                // A mistake within such a file has its own line.
                guard error.status == .unavailable, let path = error.place else { throw error }
                throw section.failure(
                    "files", "\(path): \(error.what)",
                    remedy: "name a readable file; paths count from the scenario's folder")
            }
        }
        if section.has("round_trips") { cluster.roundTrips = try readRoundTrips(section, cluster) }
        if section.has("founders") {
            cluster.founderCount = try section.integer("founders", in: 1...cluster.places.count)
        }
        guard cluster.edgeCount == 0 || cluster.places.count > 1 else {
            throw section.failure(
                "edges", "edges need a cluster", remedy: "name three nodes or more")
        }
        return cluster
    }

    private static func readPlaces(
        _ section: ConfigurationSection
    ) throws(CommandFailure) -> [ChaosCluster.Place] {
        let remedy = "name the region of each node: nodes: [eu, us, ap]"
        guard section.isList("nodes") else {
            throw section.failure("nodes", "it must be a list", remedy: remedy)
        }
        let places = try section.list(
            "nodes", expecting: "regions in lower case, such as eu, or with a zone eu/a"
        ) { text -> ChaosCluster.Place? in
            let parts = text.split(separator: "/", omittingEmptySubsequences: false)
                .map(String.init)
            guard parts.count < 3, parts.allSatisfy(isName) else { return nil }
            return ChaosCluster.Place(region: parts[0], zone: parts.count > 1 ? parts[1] : "")
        }
        guard (1...nodeCountMax).contains(places.count) else {
            throw section.failure(
                "nodes", "a cluster has 1 to \(nodeCountMax) nodes, and these are \(places.count)",
                remedy: remedy)
        }
        return places
    }

    /// Regions, zones and links go into the nodes' files and certificates.
    private static func isName(_ text: String) -> Bool {
        (1..<20).contains(text.utf8.count) && text.first != "-"
            && text.allSatisfy { $0.isASCII && ($0.isLowercase || $0.isNumber || $0 == "-") }
    }

    private static func readRoundTrips(
        _ section: ConfigurationSection, _ cluster: ChaosCluster
    ) throws(CommandFailure) -> [ChaosCluster.RoundTrip] {
        let regions = Set(cluster.places.map(\.region))
        return try section.list(
            "round_trips", expecting: "two regions of the cluster and a time, such as eu us 80ms"
        ) { text -> ChaosCluster.RoundTrip? in
            let words = text.split(separator: " ").map(String.init)
            guard words.count == 3, words[0] != words[1], regions.contains(words[0]),
                regions.contains(words[1]), let time = ConfigurationSection.time(words[2]),
                time <= .seconds(2)
            else { return nil }
            return ChaosCluster.RoundTrip(first: words[0], second: words[1], duration: time)
        }
    }

    private static func readSettings(
        _ section: ConfigurationSection, into cluster: inout ChaosCluster
    ) throws(CommandFailure) {
        cluster.options = try PlanOptions(PlanOption.ofCluster, in: section)
        cluster.edgeCount = try section.integer("edges", in: 0...8, else: 0)
        if section.has("shards") {
            cluster.shardCount = try section.integer("shards", in: 1...shardCountMax)
        }
        if section.has("bounds") {
            let bounds = try section.section("bounds", keys: PlanOption.ofBounds.map(\.name))
            cluster.bounds = try PlanOptions(PlanOption.ofBounds, in: bounds)
        }
        if section.has("replicas") {
            let count: Int = try section.value("replicas", expecting: "3, 5 or 7") { text in
                ["3", "5", "7"].contains(text) ? Int(text) : nil
            }
            cluster.replicaCount = count
        }
        guard section.has("replace_after") else { return }
        let time: Duration = try section.value("replace_after", expecting: "a time of 5s or more") {
            ConfigurationSection.time($0).flatMap { $0 >= .seconds(5) ? $0 : nil }
        }
        cluster.replaceAfter = time
    }

    private static func readLinks(
        _ cluster: ConfigurationSection
    ) throws(CommandFailure) -> [LinkPlan] {
        let options = PlanOption.ofLink + PlanOption.ofHost
        var links: [LinkPlan] = []
        for section in try cluster.entries(
            "acquirers", named: "kind", keys: ["kind"] + options.map(\.name))
        {
            let link = LinkPlan(try section.choice("kind"), try PlanOptions(options, in: section))
            if link.kind != .iso8583,
                let key = PlanOption.ofHost.map(\.name).first(where: section.has)
            {
                throw section.failure(key, "only an ISO 8583 host has it", remedy: "leave it out")
            }
            if link.kind != .adyen, section.has("external_settlement") {
                throw section.failure(
                    "external_settlement", "only Adyen has it", remedy: "leave it out")
            }
            if link.kind == .iso8583 {
                if let key = ["live", "payee", "card_numbers"].first(where: section.has) {
                    throw section.failure(key, "only a processor has it", remedy: "leave it out")
                }
                guard !links.contains(where: { $0.kind == .iso8583 }) else {
                    throw section.failure(
                        "kind", "the simulator has one ISO 8583 host",
                        remedy: "fall back to stripe or adyen")
                }
            }
            guard isName(link.name), !links.contains(where: { $0.name == link.name }) else {
                throw section.failure(
                    "name", "each link needs a short name of its own, in lower case",
                    remedy: "such as {kind: \(link.kind.rawValue), name: second}")
            }
            links.append(link)
        }
        guard (1...16).contains(links.count) else {
            throw cluster.failure(
                "acquirers", "a scenario has 1 to 16 links", remedy: "such as [stripe, adyen]")
        }
        return links
    }

    private static func readFiles(
        _ cluster: ConfigurationSection, beside file: String
    ) throws(CommandFailure) -> ChaosFiles {
        let section = try cluster.section("files", keys: ["nodes", "routing"])
        let folder = file.lastIndex(of: "/").map { String(file[..<$0]) } ?? "."
        var files = ChaosFiles(
            nodes: [], routing: try section.optionalPath("routing", from: folder))
        guard section.has("nodes") else { return files }
        if let key = keysOfFiles.first(where: cluster.has) {
            throw cluster.failure(key, "the node files say this", remedy: "leave it out")
        }
        files.nodes = try section.list("nodes", expecting: "paths of node files") {
            $0.isEmpty ? nil : $0.hasPrefix("/") ? $0 : "\(folder)/\($0)"
        }
        return files
    }
}
