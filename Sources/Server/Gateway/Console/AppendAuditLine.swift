import Payments
import Primitives
import Records
import Vault

/// Adds a line to the audit log. One at a time, as each has the digest of the line before it.
struct AppendAuditLine: RecordCommand {
    let entry: AuditLine.Entry

    func lanes(in context: CommandContext) -> [Lane] { [.settings(context.merchant)] }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        guard context.merchant == .operators else { throw .object(.account(.missing)) }
        let last = await context.replica.lastAuditLine()
        let line = AuditLine(
            number: (last?.number ?? 0) + 1, at: context.shard.clock.nextStamp(),
            previous: last.map { sha256Digest(of: $0.encoded) } ?? AuditLine.noDigest,
            entry: entry)
        let place = await context.replica.place(of: line)
        return try .storing(.auditLine(line), after: place.map { [.auditPlaced($0)] } ?? [])
    }
}
