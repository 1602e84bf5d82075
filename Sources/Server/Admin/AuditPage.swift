import ConfigText
import Node
import NodeTLS
import Payments
import Primitives
package import Records
import Settings
import Vault

/// `/admin/audit`: the audit log, the oldest line first. With `after=LINE` a part of it; with
/// `last=COUNT` its end; with `audience=NAME` the fields of that audience.
package struct AuditPage: Codable, Sendable {
    package struct Line: Codable, Sendable {
        package let number: UInt64
        package let at: String
        /// The operator; empty for a request without a certificate, left out of results.
        package private(set) var `operator`: String?
        /// Of a team member's request: the member's address, and the merchant.
        package private(set) var member: String?
        package private(set) var merchant: String?
        /// The request in words; left out of results.
        package private(set) var request: String?
        /// Of a result: the line of the request, whether it was done, and how it is now.
        package private(set) var ofLine: UInt64?
        package private(set) var isDone: Bool?
        package private(set) var result: String?
        /// The whole line as it is chained, in hexadecimal; empty if a part of it is hidden.
        package private(set) var content = ""
        /// In place of the content: the SHA-256 of the line, and that of the line before it.
        fileprivate private(set) var digest: String?
        fileprivate private(set) var previous: String?
    }

    package let cluster: String
    package var lines: [Line]
    /// Whether lines follow; left out of the whole log.
    package let hasMore: Bool?
    /// The name of the audience whose fields are shown; left out by earlier releases.
    package let audience: String?

    /// The lines of a part: about two megabytes.
    private static let partCount = 1000

    /// Without `audience`, a reader gets the most that needs no signature.
    private static func reader(_ parameters: [String: String], signsReads: Bool) -> AuditAudience {
        let asked = parameters["audience"].flatMap { AuditAudience(rawValue: $0) }
        return max(asked ?? (signsReads ? .staff : .compliance), .staff)
    }

    /// Whether only an operator may have this page, also without `operators.signed_reads`.
    package static func needsSignature(_ parameters: [String: String], signsReads: Bool) -> Bool {
        reader(parameters, signsReads: signsReads) > reader([:], signsReads: signsReads)
    }

    /// Nil when the log's shard does not answer. The caller has checked `needsSignature`.
    package init?(_ served: ServedNode, _ parameters: [String: String], signsReads: Bool) async {
        let after = parameters["after"].flatMap { UInt64($0) }
        let last = parameters["last"].flatMap { Int($0) }.map { min(max($0, 1), Self.partCount) }
        let found =
            if let after {
                await AuditLog(served.node).auditLines(after: after, count: Self.partCount)
            } else {
                await AuditLog(served.node).auditLines(last: last ?? .max)
            }
        guard let found else { return nil }
        // A result without an audience has that of its request, which may precede the part.
        var earlier: [AuditLine] = []
        for case .concluded(let request, _, _, nil) in found.map(\.entry)
        where (1..<max(found[0].number, 1)).contains(request) {
            earlier += await AuditLog(served.node).auditLines(after: request - 1, count: 1) ?? []
        }
        self.init(
            found, after: earlier, of: served.clusterName,
            for: Self.reader(parameters, signsReads: signsReads),
            hasMore: after.map { _ in found.count >= Self.partCount })
    }

    package init(
        _ found: [AuditLine], after earlier: [AuditLine] = [], of cluster: String,
        for reader: AuditAudience, hasMore: Bool? = nil
    ) {
        let entries = Dictionary((earlier + found).map { ($0.number, $0.entry) }) { $1 }
        lines = found.map { Line($0, among: entries, for: reader) }
        (self.cluster, self.hasMore, audience) = (cluster, hasMore, reader.rawValue)
    }

    /// Reads the log part by part; `part` gives the page of the lines after one.
    package static func whole<Failure>(
        _ part: (UInt64) throws(Failure) -> AuditPage
    ) throws(Failure) -> AuditPage {
        var page = try part(0)
        var hasMore = page.hasMore
        while hasMore == true, let last = page.lines.last {
            let next = try part(last.number)
            page.lines += next.lines
            hasMore = next.hasMore
        }
        return page
    }

    package var hasChain: Bool { audience != AuditAudience.staff.rawValue }

    /// The lines without their bytes, whose text and signature no check can cover.
    package var hiddenLines: [UInt64] { lines.filter(\.content.isEmpty).map(\.number) }

    /// The end of a verdict, which names those lines.
    package var reservation: String {
        let numbers = hiddenLines.map { "\($0)" }.joined(separator: ", ")
        return numbers.isEmpty
            ? "" : "; of lines with hidden parts only the place in the chain is checked: \(numbers)"
    }
}

extension AuditPage.Line {
    fileprivate init(
        _ line: AuditLine, among entries: [UInt64: AuditLine.Entry], for reader: AuditAudience
    ) {
        (number, at) = (line.number, CivilText.text(line.at))
        var fields = line.entry.fields
        switch line.entry {
        case .requested(let signed, _):
            self.operator = signed.name
            // Digests are for programs.
            let parameters = fields.filter { $0.name != "digest" }.map {
                "\(CardNumber.masked(in: $0.name))=\($0.value(for: reader) ?? CardNumber.mask)"
            }
            request = (signed.route.map { CardNumber.masked(in: $0) } + parameters)
                .joined(separator: " ")
        case .acted(let action):
            let mode = action.isLive.map { $0 ? "live" : "test" }
            let object = action.object.map { CardNumber.masked(in: $0, named: "id") }
            (member, merchant) = (CardNumber.masked(in: action.email), "\(action.merchant)")
            request = [action.name, object, mode, "from \(action.address)"]
                .compactMap { $0 }.joined(separator: " ")
        case .atSource(let change):
            (member, merchant) = (change.actor, "\(change.owner.merchant)")
            request = ([change.name] + change.objects + [change.owner.isLive ? "live" : "test"])
                .joined(separator: " ")
        case .concluded(let asked, let done, _, _):
            fields = line.entry.result(of: entries[asked]).map { [$0] } ?? []
            (ofLine, isDone) = (asked, done)
            result = fields.first?.value(for: reader) ?? CardNumber.mask
        }
        // Staff gets no part of the chain: a short result could be guessed from its digest.
        guard reader > .staff else { return }
        if !line.entry.hasCardNumber, fields.allSatisfy({ $0.audience <= reader }) {
            content = Hexadecimal.text(line.encoded)
        } else {
            digest = Hexadecimal.text(sha256Digest(of: line.encoded))
            previous = Hexadecimal.text(line.previous)
        }
    }

    /// Its SHA-256, as computed here or, for a hidden line, as the node gives it.
    fileprivate var ownDigest: String? {
        guard !content.isEmpty else { return digest }
        return Hexadecimal.bytes(content).map { Hexadecimal.text(sha256Digest(of: $0)) }
    }
}

/// The last line of a log that was verified. Kept outside the cluster, it shows what the chain
/// cannot: an end that was cut off, and a chain that was written anew.
package struct AuditHead: Codable, Sendable {
    let line: Int
    /// Its SHA-256.
    let digest: String
    /// The SHA-256 of all lines' digests, since a hidden line does not prove those before it. Left
    /// out by earlier releases.
    let summary: String?

    /// Nil for an empty log.
    package init?(of lines: some BidirectionalCollection<AuditPage.Line>) {
        guard let last = lines.last?.ownDigest else { return nil }
        (line, digest) = (lines.count, last)
        let digests = lines.compactMap(\.ownDigest).joined()
        summary = Hexadecimal.text(sha256Digest(of: Array(digests.utf8)))
    }
}

/// The check of a whole log.
package enum AuditCheck {
    /// The first fault, in words; nil for a log that is whole. Of a hidden line, only its place in
    /// the chain is checked.
    ///
    /// - Parameters:
    ///   - authorities: of operators, in PEM.
    ///   - head: of an earlier check.
    package static func fault(
        in page: AuditPage, authorities: [UInt8], since head: AuditHead?
    ) -> String? {
        var previous = Hexadecimal.text(AuditLine.noDigest)
        for (number, shown) in zip((1 as UInt64)..., page.lines) {
            let line = Hexadecimal.bytes(shown.content).flatMap { try? AuditLine(encoded: $0) }
            let claimed = shown.content.isEmpty ? shown.number : line?.number
            guard claimed == number, let digest = shown.ownDigest else {
                return "line \(number) is missing or cannot be read"
            }
            guard line.map({ Hexadecimal.text($0.previous) }) ?? shown.previous == previous else {
                return "line \(number) does not follow the line before it"
            }
            previous = digest
            guard let line, case .requested(let request, _) = line.entry, !request.name.isEmpty
            else { continue }
            do throws(OperatorRefusal) {
                let name = try OperatorSignature.verify(
                    Array(request.text.utf8), request.signature, certificate: request.certificate,
                    authorities: authorities, cluster: page.cluster, now: line.at)
                guard name == request.name else {
                    return "line \(line.number) names another operator"
                }
            } catch {
                return "line \(line.number): \(OperatorGate.explain(error))"
            }
        }
        guard let head else { return nil }
        guard head.line <= page.lines.count else {
            return "the log ends at line \(page.lines.count), and had \(head.line) lines before"
        }
        guard let now = AuditHead(of: page.lines.prefix(max(head.line, 0))),
            now.digest == head.digest, head.summary == nil || now.summary == head.summary
        else {
            return "line \(head.line) or an earlier one has changed since the last check"
        }
        return nil
    }
}
