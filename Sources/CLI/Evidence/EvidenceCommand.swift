import Admin
package import ArgumentParser
import CommandKit
import ConfigText
import Settings

package struct EvidenceCommand: ParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "evidence", abstract: "Check a running cluster against security controls.",
        discussion: """
            EXAMPLE:
              sunny compliance evidence --into ./evidence --dir /tmp/shop
              sunny compliance evidence --into ./evidence --config /etc/sunny/node.yaml

            The command changes nothing in the cluster. Its report is not a certification. Exit \
            code 1 when a check fails, and otherwise 75 when a check could not run.
            """)

    @Option(
        help: "The folder for evidence.html, evidence.json and OSCAL's assessment-results.json.",
        completion: .directory)
    var into: String?

    @Option(help: "Check only the nodes and regions of this jurisdiction.")
    var jurisdiction: String?

    @Option(
        help:
            """
            A node's configuration file, for decrypting its backups; may be repeated. [default: \
            --config]
            """,
        completion: .file())
    var backupsOf: [String] = []

    @OptionGroup var audit: AuditOption
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    package init() {}

    package func run() throws {
        if let into { try Files.makeFolder(into) }
        let survey = try Survey(node, jurisdiction: jurisdiction)
        let examiner = Examiner(survey, audit: audit, nodeFiles: try nodeFiles())
        let report = EvidenceReport(survey, examiner.findings)
        if let into {
            try Files.write(EvidencePage(report: report).html, to: into + "/evidence.html")
            try Files.write(JSON.text(report) + "\n", to: into + "/evidence.json")
            let oscal = JSON.text(OSCALResults(report).document) + "\n"
            try Files.write(oscal, to: into + "/assessment-results.json")
        }
        output.tell(report, report.text + (into.map { "\nThe page: \($0)/evidence.html" } ?? ""))
        switch report.checks.map(\.verdict).max() {
        case .failed: throw ExitCode(ExitStatus.failed.rawValue)
        case .unknown: throw ExitCode(ExitStatus.tryAgain.rawValue)
        case .passed, nil: return
        }
    }

    private func nodeFiles() throws -> [NodeFile] {
        var paths = backupsOf + (node.config.map { [$0] } ?? [])
        if let demo = node.dir.map(DemoFolder.init) {
            paths += try demo.readDemo().nodes.map { demo.configuration(of: $0.id) }
        }
        return try paths.map { try ConfigurationFile.read($0) }
    }
}

package struct ControlsCommand: ParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "controls",
        abstract: "List the security controls (PCI DSS and others). Needs no cluster.",
        discussion: """
            EXAMPLE:
              sunny compliance controls --output json
            """)

    @OptionGroup var output: OutputOption

    package init() {}

    package func run() {
        var table = TextTable("CONTROL", "SOC 2", "ISO 27001", "BASIS", "SUBJECT")
        for one in Control.all {
            let state = one.state(after: [])
            let basis = state == .gap || one.checks.isEmpty ? state.label : "checked"
            table.add(one.id, one.soc2, one.iso27001, basis, one.title)
        }
        output.tell(Control.all, table.text)
    }
}
