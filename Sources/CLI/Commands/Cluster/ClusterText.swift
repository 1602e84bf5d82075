import Admin
import CommandKit
import Settings

/// Tables about a cluster, for operators.
enum ClusterText {
    static func status(_ page: ClusterPage) -> String {
        let identity = page.id.map { " (\($0))" } ?? ""
        let state = page.isReady ? "ready" : "not ready"
        let reasons = (page.reasons ?? []).map { "\n  \($0)" }.joined()
        let isClockRight = page.clock == nil || page.clock == "right"
        let clock = isClockRight ? "" : ", clock \(page.clock!)"
        let certificate = page.certificateEnd.map { ", certificate valid until \($0)" } ?? ""
        let names = (page.revokedOperators ?? []).joined(separator: ", ")
        let revoked = names.isEmpty ? "" : "\n  revoked operators: \(names)"
        return """
            \(page.node) in \(page.region), cluster \(page.cluster)\(identity): \
            \(state)\(certificate)\(clock)\(reasons)\(warnings(page))\(revoked)\(health(page))

            \(members(page))

            \(shards(page))

            \(linkShards(page))
            """
    }

    private static func health(_ page: ClusterPage) -> String {
        var lines = (page.health.map { [$0] } ?? []) + (page.splits ?? []).map(line)
        for shard in page.shards {
            lines += (shard.snapshots ?? []).map { "shard \(shard.shard): \(line($0))" }
        }
        for member in page.members where member.health == "replaced" {
            lines.append(
                "\(member.name) is replaced; key rotations and upgrades wait for its return, "
                    + "or for sunny cluster remove \(member.name)")
        }
        return lines.map { "\n  \($0)" }.joined()
    }

    static func line(_ split: SplitEntry) -> String {
        "shard \(split.parent) is giving slots \(split.slots) to shard \(split.child)"
    }

    private static func line(_ snapshot: ClusterPage.Snapshot) -> String {
        func size(_ count: some BinaryInteger) -> String { ByteProgress.text(Int(clamping: count)) }
        let work =
            switch (snapshot.phase, snapshot.to) {
            case (_, nil): "receiving a snapshot"
            case ("making", let name?): "making a snapshot for \(name)"
            case ("catching_up", let name?): "\(name) is catching up after a snapshot"
            case (_, let name?): "sending a snapshot to \(name)"
            }
        let total = snapshot.totalBytes.map { " of \(size($0))" } ?? ""
        let lack = snapshot.missingRoomBytes.map { "; this disk lacks at least \(size($0))" } ?? ""
        return "\(work), \(size(snapshot.bytes))\(total)\(lack)"
    }

    /// What operators should look at, a line each.
    private static func warnings(_ page: ClusterPage) -> String {
        var lines = (page.differences ?? [:]).sorted { $0.key < $1.key }.map { setting, nodes in
            "\(setting) in the files of \(nodes.joined(separator: ", ")) differ from this node's"
        }
        if let holder = page.heldBackBy {
            lines.append("\(holder) runs an older release, which blocks the new release's features")
        }
        if let reason = page.archiveAwaited {
            lines.append(
                "work from before the start waits for the archive: \(reason); "
                    + "if no copy has taken over, sunny backup resume releases the work")
        }
        lines += (page.linksWithoutCredential ?? []).map {
            "the link \($0) has no credential, and takes no payment: sunny links credentials set"
        }
        if let doubts = page.doubts {
            let names = doubts.prefix(10).map(\.source).joined(separator: ", ")
            lines.append("a window of doubt holds money at \(names): sunny backup window")
        }
        return lines.map { "\n  warning: \($0)" }.joined()
    }

    static func linkShards(_ page: ClusterPage) -> String {
        var table = TextTable("LINKS OF", "LEADER", "ON")
        for shard in page.linkShards {
            table.add(
                shard.region, shard.leader ?? "-",
                shard.replicas.joined(separator: " ") + (shard.isSettled ? "" : ", moving"))
        }
        return table.text
    }

    static func flags(_ page: ClusterPage) -> String {
        var table = TextTable("FLAG", "VALUE", "SET", "WHAT IT DOES")
        for flag in page.flags {
            table.add(
                flag.name, flag.isOn ? "on" : "off", flag.isSet ? "yes" : "by default", flag.help)
        }
        return table.text
    }

    static func version(_ page: ClusterPage) -> String {
        var table = TextTable("NODE", "SUPPORTS")
        for member in page.members {
            table.add(member.name, member.versions.map { "version \($0)" } ?? "not heard lately")
        }
        let version = page.version.map { "\($0)" } ?? "1"
        let holder =
            page.heldBackBy.map { "; \($0) holds it back" }
            ?? (page.isUpgrading ? "; held until sunny cluster upgrade --confirm" : "")
        return "the cluster works in version \(version)\(holder)\n\n\(table.text)"
    }

    static func members(_ page: ClusterPage) -> String {
        var table = TextTable(
            "NODE", "ID", "REGION", "JURISDICTION", "LINK", "STANDING", "SHARDS", "ADDRESS")
        for member in page.members {
            let place = member.zone.isEmpty ? "" : "/\(member.zone)"
            table.add(
                member.name, "\(member.id)",
                member.region + place + (member.machine.map { " on \($0)" } ?? ""),
                member.jurisdiction,
                member.link == .down ? member.health ?? "down" : member.link.rawValue,
                member.standing, "\(member.replicas)", member.address)
        }
        return table.text
    }

    static func shards(_ page: ClusterPage) -> String {
        var table = TextTable(
            "SHARD", "LEADER", "TERM", "COMMITTED", "APPLIED", "SLOTS", "ON", "HERE")
        for shard in page.shards {
            let isHere = shard.role != .elsewhere
            table.add(
                "\(shard.shard)", shard.leader ?? (isHere ? "none" : "-"),
                isHere ? "\(shard.term)" : "-", isHere ? "\(shard.commitIndex)" : "-",
                isHere ? "\(shard.appliedIndex)" : "-", shard.slots ?? "-",
                shard.replicas.joined(separator: " ") + (shard.isSettled ? "" : ", moving"),
                here(shard))
        }
        return table.text
    }

    /// Followers that lag, as the leader knows.
    private static func behind(_ shard: ClusterPage.Shard) -> String {
        let late = (shard.lags ?? [:]).filter { $0.value > lagMin }.sorted { $0.key < $1.key }
        guard !late.isEmpty else { return "" }
        return "; " + late.map { "\($0.key) is \($0.value) entries behind" }.joined(separator: ", ")
    }

    /// Entries in flight on a busy shard.
    private static let lagMin = 100

    private static func here(_ shard: ClusterPage.Shard) -> String {
        if !shard.blockedBy.isEmpty {
            return "halted: entries are damaged at \(shard.blockedBy.joined(separator: ", "))"
        }
        if let index = shard.recoversThrough { return "recovering through \(index)" }
        switch shard.role {
        case .follower: return shard.isBehind == true ? "catches up" : "follows"
        case .elsewhere: return "is elsewhere"
        case .leader: return leading(shard) + behind(shard)
        }
    }

    private static func leading(_ shard: ClusterPage.Shard) -> String {
        switch (shard.isServing, shard.holdsLease) {
        case (true, true): "leads, with a lease"
        case (true, false): "leads, and asks its peers before it reads"
        case (false, _): "leads, but does not serve yet"
        }
    }
}
