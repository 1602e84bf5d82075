package import Archive
import Clearing
package import Gateway
import Payments
package import Primitives
import Records

/// A part of an archived log that follows a restored moment.
package struct LaterLog: Hashable, Sendable {
    package let group: GroupID
    package let history: String
    /// The entry before it.
    package let start: LogIndex
    /// The restored moment of its shard.
    let restoredTo: Timestamp

    /// The entry of an earlier log whose state a copy has continued.
    struct Fork: Sendable {
        let group: GroupID
        let history: String
        let index: LogIndex
    }

    init(_ group: GroupID, _ history: String, after restoration: Restoration) {
        (self.group, self.history, restoredTo) = (group, history, restoration.stamp)
        // The log of a copy begins behind its restored state, and no first entry is a command.
        start = history == restoration.history ? max(1, restoration.index) : 1
    }

    /// Of the original, and of the copies that have succeeded it. Blocks.
    package static func all(after restoration: Restoration, in archive: ShardArchive) throws
        -> [LaterLog]
    {
        var (logs, next) = ([LaterLog](), Optional(restoration.history))
        while let history = next, !history.isEmpty, !logs.contains(where: { $0.history == history })
        {
            logs.append(LaterLog(archive.group, history, after: restoration))
            next = try archive.successor(of: history)
        }
        return logs
    }

    /// Nil for a log that is no copy's, or whose beginning is damaged. A copy that has replayed
    /// nothing continues its restored moment. Blocks.
    func fork(in archive: ShardArchive) throws -> Fork? {
        var (replayed, fork) = (ReplayPosition?.none, Fork?.none)
        do {
            _ = try archive.readLog(of: history, after: 1) { _, payload in
                for event in try ShardEntry(encoded: payload).events {
                    switch event {
                    case .split: return false
                    case .backup(.replay(let position)): replayed = position
                    case .backup(.restoration(let origin)):
                        fork = Fork(
                            group: replayed?.group ?? group,
                            history: replayed?.history ?? origin.history,
                            index: replayed?.index ?? origin.index)
                        return false
                    default: continue
                    }
                }
                return true
            }
        } catch let error as ArchiveError where error.isDamage { return nil }
        return fork
    }
}

extension ShardEvent {
    /// Whether a restore must not undo it, even where it cannot replay the log.
    package var outlivesRestore: Bool {
        switch self {
        case .erased: true
        case .opaque(let rows): rows.contains(where: RetentionRows.outlivesRestore)
        case .recordChanged(let record, _): record.outlivesRestore
        case .stored(let rows): rows.contains(where: \.hasBooking)
        default: false
        }
    }
}

extension MoneyRow {
    var hasBooking: Bool {
        if case .break(let found) = self { found.booking != nil } else { false }
    }
}
