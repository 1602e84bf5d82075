import AdminPages
import ArgumentParser
import CommandKit
import ConfigText
import NodeTLS

struct AuditCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "audit",
        abstract: "Show what operators and merchants' teams have changed, and verify the log.",
        discussion: """
            EXAMPLE:
              sunny audit --dir /tmp/shop
              sunny audit --verify --authority ./shop/authority/authority.crt --admin 127.0.0.1:8081

            Each change has a line with the request, and one with its result. Every line \
            has the digest of the line before it: --verify finds lines that were changed, taken \
            out or put in, and signatures that are not of an operator. Exit code 1 when it does.

            --verify keeps the digest of the last line in a file. The next check finds by it an \
            end that was cut off, and a chain that was written anew.
            """)

    @Flag(help: "Check the chain of the lines, and the operators' signatures.")
    var verify = false

    @Option(help: "The authority's certificate. [default: of the operator's folder]")
    var authority: String?

    @Option(help: "The file for the last verified line. [default: in the operator's folder]")
    var head: String?

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let lines: [AuditPage.Line]
        /// What is wrong with the log; left out for a whole one, and without --verify.
        let fault: String?
        /// Left out without --verify.
        let isVerified: Bool?
    }

    func run() throws {
        var page: AuditPage = try node.page("audit?after=0")
        var hasMore = page.hasMore
        while hasMore == true, let last = page.lines.last {
            let next: AuditPage = try node.page("audit?after=\(last.number)")
            page.lines += next.lines
            hasMore = next.hasMore
        }
        let fault = verify ? try check(page) : nil
        let verdict =
            verify ? "\n\n" + (fault ?? "\(page.lines.count) lines, and none is wrong") : ""
        output.tell(
            Report(lines: page.lines, fault: fault, isVerified: verify ? fault == nil : nil),
            Self.table(page) + verdict)
        if fault != nil { throw ExitCode(ExitStatus.failed.rawValue) }
    }

    /// The log's first fault. A log without one becomes the next check's measure.
    private func check(_ page: AuditPage) throws(CommandFailure) -> String? {
        let path = head ?? node.operatorFolderPath.map { $0 + "/audit-head.json" }
        var known: AuditHead?
        if let path, Files.exists(path) {
            known = Files.read(path).flatMap { JSON.decode(AuditHead.self, $0) }
            guard known != nil else {
                throw CommandFailure(
                    .badConfiguration, "this is not what an earlier check wrote", at: path,
                    remedy: "put back a copy of it, or remove it to begin anew")
            }
        }
        if let fault = AuditCheck.fault(in: page, authorities: try authorities(), since: known) {
            return fault
        }
        guard let path, let last = AuditHead(of: page.lines) else { return nil }
        do throws(CommandFailure) {
            try Files.write(JSON.text(last) + "\n", to: path)
        } catch {
            // An operator's folder may be read-only.
            guard head == nil else { throw error }
            Console.complain(
                "The last line is not kept for the next check: name a file with --head.")
        }
        return nil
    }

    private func authorities() throws(CommandFailure) -> [UInt8] {
        guard let path = authority ?? node.operatorAuthority else {
            throw CommandFailure(
                .usage, "which authority are the operators' certificates of?",
                remedy: "name its certificate: --authority FILE")
        }
        do throws(CredentialError) {
            return try CredentialFiles.authorities(in: path)
        } catch {
            throw CommandFailure(
                .usage, "the authority's certificate cannot be read", at: path,
                remedy: "name the file authority.crt that sunny cluster init made")
        }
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
