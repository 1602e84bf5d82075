import Admin
import CommandKit
import Primitives
import Settings

/// The firewall's page for a terminal.
enum FirewallText {
    static func status(_ page: FirewallPage) -> String {
        let head = [
            "mode       \(page.mode)",
            "addresses  \(page.bannedCount) banned, \(page.scoredCount) scored",
            "rules      \(page.rules.count(where: \.isEnforced)) of \(page.rules.count) enforced",
            "decoys     \(page.decoys.count { $0.touches > 0 }) of \(page.decoys.count) touched",
        ]
        let silent = page.silentNodes.joined(separator: ", ")
        let parts: [String?] = [
            head.joined(separator: "\n"),
            table(
                page.nodes, "NODE", "MODE", "REFUSED", "REPORTED", "LIMITED", "CROWDSEC BANS",
                "CORE RULE SET"
            ) {
                [$0.name, $0.mode, $0.refused, $0.reported, $0.limited, $0.listed, $0.coreRuleSet]
            },
            silent.isEmpty
                ? nil
                : "Not counted, because these nodes are down or run an older release: \(silent)",
            table(page.unusual, "UNUSUAL TRAFFIC", "MODE", "ROUTE", "NODE", "A MINUTE", "USUALLY") {
                [$0.merchant, $0.mode, $0.route, $0.node, $0.requests, $0.baseline]
            },
            table(page.heaviest, "HEAVIEST ADDRESSES", "REQUESTS") { [$0.address, $0.requests] },
            table(page.refusals, "REFUSAL", "AT", "ACTION", "ADDRESS", "REASON") {
                [$0.id, time($0.at), $0.action, $0.address, $0.reason]
            },
        ]
        return parts.compactMap { $0 }.joined(separator: "\n\n")
    }

    static func explanation(_ refusal: FirewallPage.Refusal) -> String {
        guard refusal.at != nil else {
            return "No node has a record of the request. Its id names \(printable(refusal.reason))"
        }
        var table = TextTable("reason", printable(refusal.reason))
        let facts = [
            ("action", refusal.action), ("at", time(refusal.at)), ("node", refusal.node),
            ("address", refusal.address), ("request", refusal.request),
            ("merchant", refusal.merchant),
        ]
        for (name, value) in facts where !value.isEmpty { table.add(name, printable(value)) }
        return table.text
    }

    static func addresses(_ addresses: [FirewallPage.Address]) -> String {
        table(addresses, "ADDRESS", "SCORE", "BANNED UNTIL", "CAUSES") {
            let ban = $0.isExempt ? "never banned" : time($0.bannedUntil)
            return [$0.address, $0.score, ban, $0.causes.joined(separator: ", ")]
        } ?? "No address has a score."
    }

    static func rules(_ rules: [FirewallPage.Rule]) -> String {
        table(rules, "ID", "STATE", "HITS", "RULE") {
            [$0.id, $0.isEnforced ? "enforced" : "shadow", $0.hits, $0.rule]
        } ?? "There are no rules."
    }

    static func decoys(_ decoys: [FirewallPage.Planted]) -> String {
        table(decoys, "ID", "KIND", "DECOY", "TOUCHES", "LAST", "FROM", "PLACE") {
            let shown = $0.kind == "path" ? $0.shown : "…" + $0.shown
            return [
                $0.id, $0.kind, shown, $0.touches, time($0.lastAt), $0.lastAddress ?? "-", $0.place,
            ]
        } ?? "No decoy is planted."
    }

    static func limits(_ limits: [FirewallPage.Limit]) -> String {
        table(limits, "LIMIT", "VALUE") { [$0.name, $0.value] } ?? "No limit is set."
    }

    /// Nil without rows.
    private static func table<Row>(
        _ rows: [Row], _ header: String..., cells: (Row) -> [any CustomStringConvertible]
    ) -> String? {
        var table = TextTable(row: header)
        for row in rows { table.add(row: cells(row).map { printable($0.description) }) }
        return rows.isEmpty ? nil : table.text
    }

    private static func time(_ seconds: Int64?) -> String {
        seconds.map { CivilText.text(Timestamp(milliseconds: $0 &* 1000)) } ?? "-"
    }

    /// Paths and merchants' rules are others' text, whose controls would drive the terminal.
    private static func printable(_ text: String) -> String {
        text.unicodeScalars.map {
            [.control, .format].contains($0.properties.generalCategory) ? "?" : String($0)
        }.joined()
    }
}
