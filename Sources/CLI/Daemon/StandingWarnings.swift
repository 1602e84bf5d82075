import Admin
import CommandKit
import Links
import Logging
import Node
import Payments
import Primitives
import Records
import Renewal
import Settings
import Telemetry
import Transport

/// Logs what will harm later unless an operator acts: certificates in the last third of their
/// lives, live links without TLS, a mark of the first start that is still offered, and assessments
/// that are due.
struct StandingWarnings {
    private static let interval = Duration.seconds(60)
    /// Operators also sign at other nodes, and have signed before this process began.
    private static let looksPerAuditRead = 60

    private let process: NodeProcess
    /// Twice a day: a warning that is repeated more often is not read any more.
    private var throttle = LogThrottle<String>(interval: .seconds(12 * 3600))

    /// Looks until the loop ends.
    static func repeatedly(_ process: NodeProcess) async {
        var warnings = StandingWarnings(process: process)
        for count in 0... {
            // Not at the first look, when the log's shard has no leader yet.
            if count % looksPerAuditRead == 1 { await warnings.readAudit() }
            await warnings.lookAtCertificates()
            warnings.lookAtLinks()
            warnings.lookAtFirstStart()
            await warnings.lookAtAssessments()
            await process.node.pause(for: interval)
        }
    }

    private init(process: NodeProcess) {
        self.process = process
    }

    private func readAudit() async {
        for line in await AuditLog(process.node).auditLines(last: RevocationInput.auditLineCount)
            ?? []
        {
            if case .requested(let request, _) = line.entry { process.certificates.note(request) }
        }
    }

    private mutating func lookAtCertificates() async {
        let now = CivilClock.now
        let lives = await process.certificateLives()
        for (name, life) in lives.sorted(by: { $0.key < $1.key }) where life.due <= now {
            let isOver = life.end <= now
            guard isDue("\(name) \(life.end.seconds) \(isOver)") else { continue }
            process.logger.log(
                level: isOver ? .error : .warning,
                isOver ? "certificate expired" : "certificate expires soon",
                metadata: [
                    "certificate": "\(name)", "valid_until": "\(CivilText.text(life.end))",
                    "remedy": "\(SafeguardsPage.Certificate.remedy(for: name))",
                ])
        }
    }

    private mutating func lookAtAssessments() async {
        for entry in await process.assessments.refresh(from: process.node).assessments
        where entry.state != .current && isDue("\(entry.kind) \(entry.region) \(entry.state)") {
            process.logger.warning(
                entry.state == .overdue ? "assessment overdue" : "assessment due soon",
                metadata: [
                    "kind": "\(entry.kind)", "region": "\(entry.region)", "due": "\(entry.due)",
                ])
        }
    }

    private mutating func lookAtLinks() {
        for link in process.file.configuration.links
        where link.exposesCards && isDue("plain \(link.name)") {
            process.logger.warning(
                "live link has no TLS",
                metadata: [
                    "link": "\(link.name)",
                    "remedy": """
                    add tls to it (docs/reference/links/iso8583.md), unless a tunnel encrypts its \
                    cards
                    """,
                ])
        }
    }

    private mutating func lookAtFirstStart() {
        guard FirstStartMark.isStillOffered, isDue("first-start") else { return }
        process.logger.warning(
            "first-start is still offered: a node with a lost disk could vote twice",
            metadata: ["remedy": "kubectl delete configmap first-start, once all pods have begun"])
    }

    private mutating func isDue(_ key: String) -> Bool {
        throttle.admit(key, at: process.loop.now) != nil
    }
}
