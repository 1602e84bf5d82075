import Admin
package import ArgumentParser
import CommandKit
import ConfigText

package struct AssessmentsCommand: ParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "assessments",
        abstract: "Track the dates of certifications, audits and penetration tests.",
        discussion: """
            EXAMPLE:
              sunny compliance assessments record soc2 --done 2026-03-01 --by Acme --dir /tmp/shop
              sunny compliance assessments --dir /tmp/shop
            """,
        subcommands: [List.self, Record.self, Remove.self], defaultSubcommand: List.self)

    package init() {}
}

private struct List: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the latest assessment of each kind and region.",
        discussion: """
            EXAMPLE:
              sunny compliance assessments list --dir /tmp/shop
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let entries = try (node.page("assessments") as AssessmentsPage).assessments
        var table = TextTable("KIND", "REGION", "DONE", "DUE", "STATE", "BY", "REFERENCE")
        for one in entries {
            table.add(
                one.kind, one.region, one.done, one.due, one.state.rawValue, one.assessor,
                one.reference)
        }
        let none = "none is recorded: sunny compliance assessments record enters one"
        output.tell(entries, entries.isEmpty ? none : table.text)
    }
}

private struct Subject: ParsableArguments {
    private static let kinds = AssessmentKind.allCases.map(\.rawValue)

    @Argument(
        help: "The kind of assessment: \(kinds.joined(separator: ", ")).", completion: .list(kinds))
    var kind: String
    @Option(help: "The assessed region.") var region = AssessmentsPage.everyRegion
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func change(_ action: AssessmentInput.Action, _ input: AssessmentInput) throws {
        let remedy = "sunny compliance assessments \(action.rawValue) --help"
        let line = try node.change(action, input, remedy: remedy).line
        output.tell(["kind": kind, "region": region, "result": line], line)
    }
}

private struct Record: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "record",
        abstract: "Record a passed assessment. It replaces the previous one.",
        discussion: """
            EXAMPLE:
              sunny compliance assessments record external-pentest --region eu \\
                  --done 2026-03-01 --by Acme --reference PT-17 --dir /tmp/shop
            """)

    @OptionGroup var subject: Subject
    @Option(help: "The assessment's date, such as 2026-03-01.") var done: String
    @Option(help: "The due date of the next one. [default: the latest that its kind allows]")
    var due: String?
    @Option(help: "The assessor.") var by: String
    @Option(help: "The report's id or location.") var reference: String?

    func run() throws {
        try subject.change(
            .record,
            AssessmentInput(
                kind: subject.kind, region: subject.region, done: done, due: due, by: by,
                reference: reference))
    }
}

private struct Remove: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Stop tracking an assessment.",
        discussion: """
            EXAMPLE:
              sunny compliance assessments remove external-pentest --region eu --dir /tmp/shop
            """)

    @OptionGroup var subject: Subject

    func run() throws {
        try subject.change(.remove, AssessmentInput(kind: subject.kind, region: subject.region))
    }
}
