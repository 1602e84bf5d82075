import Admin
import CommandKit
import Topology

/// A release, for people.
enum ReleaseText {
    static func text(_ page: ReleasePage) -> String {
        var table = TextTable("NODE", "SET", "REGION", "STATE", "VERSIONS", "SHARDS", "LEADS")
        for member in page.members {
            table.add(
                member.name, member.set ?? "-", member.region,
                member.isUp ? member.standing : "down", member.versions ?? "-",
                "\(member.replicas)", "\(member.leads)")
        }
        let version = page.stage == .idle ? "works in" : "is held at"
        let lines: [String?] = [
            page.verdict.map { "the canary was rolled back: \($0.text)" }, progress(page),
            "the cluster \(version) version \(page.version)", next(page),
        ]
        let parts: [String?] = [
            table.text, page.canary.map(figures), lines.compactMap { $0 }.joined(separator: "\n"),
        ]
        return parts.compactMap { $0 }.joined(separator: "\n\n")
    }

    static func progress(_ page: ReleasePage) -> String {
        if page.pending > 0 {
            return "\(page.pending) of \(page.groups) groups have yet to move"
                + (page.canary == nil ? page.obstacle.map { "; \($0)" } ?? "" : "")
        }
        if !page.leaving.isEmpty { return "leaving: \(page.leaving.joined(separator: ", "))" }
        guard let canary = page.canary else {
            return page.stage == .idle ? "no release is under way" : "\(page.stage) serves"
        }
        let percent = (200 * canary.merchants / max(1, canary.allMerchants) + 1) / 2
        return "the canary serves \(canary.merchants) of \(canary.allMerchants) merchants "
            + "(\(percent) %), and is judged in \(canary.mode) mode"
            + (canary.missingPayments > 0 ? "; too few payments so far" : "")
    }

    private static func next(_ page: ReleasePage) -> String? {
        guard page.pending == 0 else { return nil }
        switch page.stage {
        case .idle: return nil
        case .blue where page.names(in: .green).isEmpty:
            return "next: start the green nodes (sunny cluster join), or sunny release abort"
        case .blue where page.verdict != nil:
            return "next: repair green and run another canary, or sunny release abort"
        case .blue, .canary:
            return page.obstacle.map { "before a switch: \($0)" }
                ?? "next: sunny release canary, switch or abort"
        case .green:
            return page.obstacle.map { "before a rollback: \($0)" }
                ?? "next: sunny release finish or rollback"
        }
    }

    private static func figures(_ canary: ReleasePage.Trial) -> String {
        var table = TextTable("SHARDS", "REQUESTS", "ERRORS", "PAYMENTS", "DECLINED", "P90")
        for row in canary.figures {
            table.add(
                row.name, "\(row.requests)", "\(row.errors)", "\(row.payments)",
                "\(row.declines)", row.p90Milliseconds.map { "< \($0) ms" } ?? "-")
        }
        return table.text
    }
}
