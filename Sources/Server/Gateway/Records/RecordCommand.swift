package import Payments
package import Primitives
package import Records

/// A change of a merchant's records. `CommandContext.commit` runs it:
///
///     lanes ─▶ taken in their order ─▶ decide ─▶ one entry, with the key's answer
package protocol RecordCommand: Sendable {
    /// The lanes of the rows that it changes, and of those that must not change meanwhile. A record
    /// with a new random id needs none. This is called repeatedly, and must only read.
    func lanes(in context: CommandContext) async -> [Lane]

    /// Decides on the newest rows. An entry has at most one version of each record.
    func decide(in context: CommandContext) async throws(Refusal) -> Change
}

/// The decision of a `RecordCommand`.
package enum Change {
    /// Commits the facts. The record is the answer, and is stored under the caller's key.
    case commit([ShardEvent], showing: MerchantRecord)
    /// The same, but the key stays free: a retry has to run again, as further steps follow.
    case begin([ShardEvent], showing: MerchantRecord)
    /// Commits nothing.
    case reply(CommandReply)

    /// Stores a record's next version behind other facts, and answers with it.
    ///
    /// - Parameter event: in place of the one in the table of records.
    package static func storing(
        _ record: MerchantRecord, as event: EventType? = nil, after facts: [ShardEvent] = []
    ) throws(Refusal) -> Change {
        .commit(facts + [try .storing(record, as: event)], showing: record)
    }
}

extension ShardEvent {
    /// The fact that stores a record's next version.
    package static func storing(
        _ record: MerchantRecord, as event: EventType? = nil
    ) throws(Refusal) -> ShardEvent {
        // Longer metadata could not be read again.
        guard record.metadata.isWithinLimits else { throw .metadataTooLarge }
        return .recordChanged(record, told: event ?? record.event)
    }
}

extension CommandReply {
    package static func showing(_ record: MerchantRecord) -> CommandReply {
        .outcome(.record(record), replayOf: nil)
    }

    package var record: MerchantRecord? {
        if case .outcome(.record(let record), _) = self { record } else { nil }
    }
}

extension Refusal {
    package static func noSuch(_ kind: RecordKind, _ stem: IdentifierStem) -> Refusal {
        .object(.noSuchRecord(RecordID(kind, stem)))
    }
}
