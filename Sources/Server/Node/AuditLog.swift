import Cluster
import Gateway
import Payments
import Primitives
package import Records

/// Writes and reads the audit log, at the leader of the operators' shard.
package actor AuditLog: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    /// A round trip and a sync: a repair does not wait for what it repairs.
    private static let logDeadline = Duration.seconds(2)

    /// Adds a line to the audit log; nil when that is not certain.
    ///
    /// - Parameters:
    ///   - mayWait: whether there is time for an election.
    ///   - checked: the fields that the caller has searched for card numbers by their own form.
    package func log(_ entry: AuditLine.Entry, mayWait: Bool, checked: Set<String> = []) async
        -> AuditLine?
    {
        guard cluster.version.supports(.accounts),
            let entry = entry.stored(in: cluster.version, checked: checked),
            case .outcome(.record(.auditLine(let line)), _) = await node.perform(
                .log(entry), of: .operators,
                within: mayWait ? Node.requestTimeout : Self.logDeadline)
        else { return nil }
        return line
    }

    /// The end of the log, the oldest line first; nil when its shard does not answer.
    package func auditLines(last count: Int = .max) async -> [AuditLine]? {
        guard cluster.version.supports(.accounts) else { return [] }
        return await node.records(.auditLine, of: .operators, count: count)?.reversed().auditLines
    }

    /// The same for the lines that follow one.
    package func auditLines(after line: UInt64, count: Int) async -> [AuditLine]? {
        guard let newest = await auditLines(last: 1) else { return nil }
        guard let end = newest.first?.number, line < end else { return [] }
        // Lists are read backwards, from behind a line that exists.
        let wanted = Int(min(end - line, UInt64(count)))
        let next = line + UInt64(wanted) + 1
        guard next <= end else {
            let older = await node.records(
                .auditLine, of: .operators, after: AuditLine.stem(of: end), count: wanted - 1)
            return older.map { $0.reversed().auditLines + newest }
        }
        return await node.records(
            .auditLine, of: .operators, after: AuditLine.stem(of: next), count: wanted)?
            .reversed().auditLines
    }
}

extension Sequence<MerchantRecord> {
    fileprivate var auditLines: [AuditLine] {
        compactMap { if case .auditLine(let line) = $0 { line } else { nil } }
    }
}
