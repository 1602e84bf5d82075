import Admin
import CommandKit
import Environment
import NodeTLS
import Records
import Settings

/// The audit log: its pages, and the check of `sunny audit --verify`.
struct ConsoleLog: Sendable {
    /// A request with its result.
    struct Entry: Encodable {
        let number: UInt64
        let at: String
        /// An operator or a team member; empty for a request without a certificate.
        let who: String
        /// Of a team member.
        let merchant: String?
        let request: String
        /// Nil without a result.
        let isDone: Bool?
        let result: String?
    }

    struct Page: Encodable {
        /// The newest first.
        let entries: [Entry]
        /// The `before` of the next page; nil at the log's beginning.
        let older: UInt64?
    }

    struct Check: Encodable {
        let lineCount: Int
        let fault: String?
        /// Of these lines only the place in the chain is checked.
        let hiddenLines: [UInt64]
    }

    private let watch: ClusterWatch
    private let folder: OperatorFolder?

    /// A hundred requests with their results.
    private static let lineCountMax: UInt64 = 200

    init(_ watch: ClusterWatch, folder: OperatorFolder?) {
        self.watch = watch
        self.folder = folder
    }

    /// - Parameter role: nil without single sign-on, where the console is its operator's.
    func page(before: UInt64?, for role: ConsolePerson.Role?) throws -> Page {
        // A part from a line on reaches further, and so has the results of the page's requests.
        let query = before.map { "after=\($0 - min($0, Self.lineCountMax + 1))" }
        let audience: AuditAudience =
            switch role {
            case .viewer: .staff
            case .support: .compliance
            case .admin, nil: .operators
            }
        let lines = try read(
            query ?? "last=\(Self.lineCountMax)", for: audience, at: watch.node().address
        ).lines
        let results = lines.reduce(into: [UInt64: AuditPage.Line]()) { results, line in
            if let request = line.ofLine { results[request] = line }
        }
        let shown = lines.filter { $0.number < before ?? .max }.suffix(Int(Self.lineCountMax))
        return Page(
            entries: shown.reversed().compactMap { line in
                line.request.map {
                    Entry(
                        number: line.number, at: line.at, who: line.member ?? line.operator ?? "",
                        merchant: line.merchant, request: $0, isDone: results[line.number]?.isDone,
                        result: results[line.number]?.result)
                }
            }, older: shown.first.flatMap { $0.number > 1 ? $0.number : nil })
    }

    /// Compares the end with the one that the command kept last, and leaves that file as it is.
    func check() throws -> Check {
        guard let folder,
            let authorities = try? CredentialFiles.authorities(in: folder.files.authorities)
        else {
            throw ConsoleRefusal(
                403, "verifying the log needs the operators' CA certificate",
                remedy: OperatorFolder.remedy)
        }
        let address = try watch.node().address
        let log = try AuditPage.whole { try read("after=\($0)", for: .operators, at: address) }
        guard log.hasChain else {
            throw ConsoleRefusal(
                403, "verifying the log needs a valid certificate", remedy: OperatorFolder.remedy)
        }
        let path = folder.path + "/audit-head.json"
        let head = Files.read(path).flatMap { JSON.decode(AuditHead.self, $0) }
        guard head != nil || !Files.exists(path) else {
            throw ConsoleRefusal(
                409, "the checkpoint of the last verification is damaged: \(path)",
                remedy: "restore the file from a copy, or delete it to verify without a checkpoint")
        }
        return Check(
            lineCount: log.lines.count,
            fault: AuditCheck.fault(in: log, authorities: authorities, since: head),
            hiddenLines: log.hiddenLines)
    }

    /// Falls back to the open page if the node takes no signature of this console.
    private func read(
        _ query: String, for audience: AuditAudience, at address: SocketAddress
    ) throws -> AuditPage {
        let (path, reader) = ("/admin/audit?" + query, AdminReader(as: folder))
        let answer =
            (try? reader.get("\(path)&audience=\(audience.rawValue)", from: address, seconds: 30))
            ?? (try? reader.get(path, from: address, seconds: 30))
        // A node of an earlier release shows all fields, whatever was asked for.
        guard let answer, let page = JSON.decode(AuditPage.self, answer.body),
            AuditAudience(rawValue: page.audience ?? "") ?? .operators <= audience
        else {
            throw ConsoleRefusal(
                503, "the log's shard does not answer",
                remedy: "start a majority of its nodes, with this release")
        }
        return page
    }
}
