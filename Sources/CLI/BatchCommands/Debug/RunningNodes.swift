import Admin
import CommandKit
import ConfigText
import Environment
import Primitives

/// Collects the pages of running nodes. All of them are open, so no certificate is needed.
enum RunningNodes {
    /// An admin port takes 64 connections.
    private static let jobCount = 8
    private static let nodePages = ["safeguards", "setup"]
    /// These describe the whole cluster, as each named node sees it.
    private static let clusterPages = ["links", "backups", "release", "work"]

    /// Asks each member at its own address if that is given, and otherwise through the others.
    ///
    /// - Returns: the names of the nodes that answered.
    static func collect(_ addresses: [SocketAddress], into bundle: inout DebugBundle) throws
        -> [String]
    {
        let views = try addresses.mapSideBySide(jobs: jobCount) { address in
            get("cluster", from: address).flatMap { JSON.decode(ClusterPage.self, $0) }
        }
        var routes: [String: [SocketAddress]] = [:]
        for (address, view) in zip(addresses, views) {
            guard let view else {
                bundle.missing.append("no node answers at \(address)")
                continue
            }
            routes[view.node, default: []].insert(address, at: 0)
            for member in view.members where member.name != view.node {
                routes[member.name, default: []].append(address)
            }
            for page in clusterPages {
                let bytes = get(page, from: address).flatMap(Redaction.page)
                bundle.add(page + ".json", of: view.node, bytes)
            }
        }
        let members = routes.sorted { $0.key < $1.key }
        let parts = try members.mapSideBySide(jobs: jobCount) { member -> DebugBundle? in
            for address in member.value {
                if let part = read(member.key, through: address) { return part }
            }
            return nil
        }
        for (member, part) in zip(members, parts) {
            bundle.files += part?.files ?? []
            bundle.missing += part?.missing ?? ["\(member.key) does not answer"]
        }
        return zip(members, parts).filter { $0.1 != nil }.map { $0.0.key }
    }

    private static func read(_ node: String, through address: SocketAddress) -> DebugBundle? {
        func page(_ name: String) -> [UInt8]? {
            let path = "peer?" + PercentCoding.query([("node", node), ("page", name)])
            // A first answer may be late, as when the node loads the Core Rule Set for it.
            return get(path, from: address) ?? get(path, from: address)
        }
        func text(_ name: String) -> String? { page(name).map { TextDecoder.lenientText($0) } }
        guard let view = page("cluster") else { return nil }
        var part = DebugBundle()
        part.add("cluster.json", of: node, Redaction.page(view))
        part.add("metrics.txt", of: node, text("metrics").map { Array(Redaction.metrics($0).utf8) })
        part.add("log.txt", of: node, logLines(page).map(DebugBundle.log))
        // The node redacts these two itself.
        part.add("traps.txt", of: node, page("traps"))
        part.add("configuration.json", of: node, page("configuration"))
        for name in nodePages {
            part.add(name + ".json", of: node, page(name).flatMap(Redaction.page))
        }
        return part
    }

    private static func logLines(_ page: (String) -> [UInt8]?) -> [String]? {
        var lines: [String]?
        var next = -DebugBundle.logLineCountMax
        for _ in 0..<DebugBundle.logLineCountMax / LogPage.lineCountMax {
            guard let found = page("logs/\(next)").flatMap({ JSON.decode(LogPage.self, $0) })
            else { break }
            lines = (lines ?? []) + found.lines.map { $0.text(.json) }
            next = found.next
            if found.lines.count < LogPage.lineCountMax { break }
        }
        return lines
    }

    private static func get(_ page: String, from address: SocketAddress) -> [UInt8]? {
        let answer = try? LocalHTTP.get("/admin/" + page, from: address, seconds: 10)
        return answer?.status == 200 ? answer?.body : nil
    }
}
