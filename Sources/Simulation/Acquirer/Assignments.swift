import ISO8583
import Primitives

/// The merchant numbers and terminals that a host has given out. An empty set admits any.
public struct Assignments: Hashable, Sendable {
    public var merchants: Set<String>
    public var terminals: Set<String>

    public init(merchants: Set<String> = [], terminals: Set<String> = []) {
        (self.merchants, self.terminals) = (merchants, terminals)
    }
}

/// Refuses messages with identities that the host has not assigned, and STANs that an assigned
/// terminal has used within a day.
struct Admission: Sendable {
    private struct Slot: Hashable {
        let terminal: String
        let trace: TraceNumber
    }

    /// The message that has a STAN. Its repeats have the same reference and group.
    private struct Use {
        let reference: String
        let group: MessageGroup
        let at: Timestamp
    }

    private let assignments: Assignments
    /// At most 999,999 for each assigned terminal.
    private var uses: [Slot: Use] = [:]

    private static let dayMilliseconds: Int64 = 86_400_000

    init(_ assignments: Assignments, after records: JournalRecords) {
        self.assignments = assignments
        for row in records.transactions where row.kind != .refund && row.outcome != .tombstone {
            note(row.key, .authorization, at: row.createdAt)
        }
        for advice in records.advices {
            note(advice.key, advice.kind == .reversal ? .reversal : .advice, at: advice.receivedAt)
        }
    }

    /// The code that refuses a message; nil admits it.
    mutating func refusal(
        of message: Message, _ key: TransactionKey, _ group: MessageGroup, at now: Timestamp
    ) -> ResponseCode? {
        if !assignments.merchants.isEmpty,
            !assignments.merchants.contains(message.trimmedText(.merchant) ?? "")
        {
            return ResponseCode("03")
        }
        guard !assignments.terminals.isEmpty else { return nil }
        guard assignments.terminals.contains(key.terminal) else { return ResponseCode("58") }
        guard let use = uses[Slot(terminal: key.terminal, trace: key.trace)],
            now.milliseconds - use.at.milliseconds < Self.dayMilliseconds
        else {
            note(key, group, at: now)
            return nil
        }
        // A reversal that came before its original may have had no reference.
        let isRepeat = use.group == group && [key.reference, ""].contains(use.reference)
        return isRepeat ? nil : .duplicateTransmission
    }

    private mutating func note(_ key: TransactionKey, _ group: MessageGroup, at time: Timestamp) {
        let slot = Slot(terminal: key.terminal, trace: key.trace)
        guard assignments.terminals.contains(key.terminal),
            uses[slot].map({ $0.at < time }) ?? true
        else { return }
        uses[slot] = Use(reference: key.reference, group: group, at: time)
    }
}
