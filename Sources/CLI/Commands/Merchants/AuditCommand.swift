import Admin
import ArgumentParser
import CommandKit
import ConfigText

struct AuditCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "audit",
        abstract: "Show and verify the audit log of changes by operators and team members.",
        discussion: """
            EXAMPLE:
              sunny audit --dir /tmp/shop
              sunny audit --verify --authority ./shop/authority/authority.crt --admin 127.0.0.1:8081

            Each change has one line for the request and one for its result. The lines form a hash \
            chain. --verify detects changed, removed and inserted lines, and signatures that are \
            not an operator's. Exit code 1 when it detects one.

            With an operator's certificate, the command shows all fields. Without one, it shows \
            only the fields of the unauthenticated admin pages. Card numbers are always hidden.

            --verify saves the digest of the last line in a file. The next check uses that digest \
            to detect a truncated or rewritten log.
            """)

    @Flag(help: "Verify the hash chain and the operators' signatures.")
    var verify = false

    @OptionGroup var audit: AuditOption
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let lines: [AuditPage.Line]
        /// What is wrong with the log; left out for a whole one, and without --verify.
        let fault: String?
        /// Left out without --verify.
        let isVerified: Bool?
        /// Of these lines only the place in the chain is checked. Left out without --verify.
        let hiddenLines: [UInt64]?
    }

    func run() throws {
        let page = try audit.read(from: node)
        let fault = verify ? try audit.check(page, of: node) : nil
        let whole =
            "\(page.lines.count) line\(page.lines.count == 1 ? "" : "s"), "
            + "and none is wrong\(page.reservation)"
        let verdict = verify ? "\n\n" + (fault ?? whole) : ""
        output.tell(
            Report(
                lines: page.lines, fault: fault, isVerified: verify ? fault == nil : nil,
                hiddenLines: verify ? page.hiddenLines : nil),
            Self.table(page) + verdict)
        if fault != nil { throw ExitCode(ExitStatus.failed.rawValue) }
    }

    private static func table(_ page: AuditPage) -> String {
        var table = TextTable("LINE", "AT", "WHO", "WHAT")
        for line in page.lines {
            if let request = line.request {
                let name =
                    line.member.map { "\($0) of \(line.merchant ?? "")" } ?? line.operator ?? ""
                table.add("\(line.number)", line.at, name.isEmpty ? "(unnamed)" : name, request)
            } else {
                let words = (line.result ?? "").split(whereSeparator: \.isNewline)
                    .map { $0.drop { $0 == " " } }.joined(separator: " ")
                table.add(
                    "\(line.number)", line.at, "",
                    "\(line.isDone == true ? "done" : "refused") (\(line.ofLine ?? 0)): \(words)")
            }
        }
        return table.text
    }
}
