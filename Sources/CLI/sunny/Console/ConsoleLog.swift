import AdminPages
import NodeTLS
import Settings

/// The operators' log, checked here as `sunny audit --verify` checks it.
struct ConsoleLog: Sendable {
    /// A request with its result.
    struct Entry: Encodable {
        let number: UInt64
        let at: String
        /// Empty for a request without a certificate.
        let `operator`: String
        let request: String
        /// Nil without a result.
        let isDone: Bool?
        let result: String?
    }

    struct Page: Encodable {
        /// The newest first.
        let entries: [Entry]
        let hasMore: Bool
        let lineCount: Int
        /// False without an authority to check the signatures by.
        let isChecked: Bool
        let fault: String?
    }

    private let watch: ClusterWatch
    private let authority: String?

    private static let entryCountMax = 100

    init(_ watch: ClusterWatch, authority: String?) {
        self.watch = watch
        self.authority = authority
    }

    func page(before: UInt64?) throws -> Page {
        guard
            let answer = try? LocalHTTP.get(
                "/admin/audit", from: watch.node().address, seconds: 30),
            let log = JSON.decode(AuditPage.self, answer.body)
        else {
            throw ConsoleRefusal(
                503, "the log's shard does not answer", remedy: "start a majority of its nodes")
        }
        let results = log.lines.reduce(into: [UInt64: AuditPage.Line]()) { results, line in
            if let request = line.ofLine { results[request] = line }
        }
        let requests = log.lines.filter { $0.request != nil && $0.number < before ?? .max }
        let trusted = authority.flatMap { try? CredentialFiles.authorities(in: $0) }
        return Page(
            entries: requests.suffix(Self.entryCountMax).reversed().map { line in
                Entry(
                    number: line.number, at: line.at, operator: line.operator ?? "",
                    request: line.request ?? "", isDone: results[line.number]?.isDone,
                    result: results[line.number]?.result)
            }, hasMore: requests.count > Self.entryCountMax, lineCount: log.lines.count,
            isChecked: trusted != nil,
            fault: trusted.flatMap { AuditCheck.fault(in: log, authorities: $0, since: nil) })
    }
}
