package import Clearing
package import Cluster
import Environment
import Payments
public import Primitives
import StateStore

/// The last entry of the archive's later log that a restored shard has replayed. From version 21
/// of the cluster on.
public struct ReplayPosition: Hashable, Sendable {
    /// `Restoration.stamp`. The restored rows may have the position of an earlier restore.
    package let restoredTo: Timestamp
    /// The test clock's lead at that moment.
    private let testLead: Int64
    package var group: GroupID
    package var history: String
    package var index: LogIndex
    /// The shard has everything that was committed by then.
    package var stamp: Timestamp

    package init(
        restoredTo: Timestamp, testLead: Int64, group: GroupID, history: String, index: LogIndex
    ) {
        (self.restoredTo, self.testLead, stamp) = (restoredTo, testLead, restoredTo)
        (self.group, self.history, self.index) = (group, history, index)
    }

    /// Whether a time by the clock of a mode follows the restored moment.
    package func isLater(_ time: Timestamp, isLive: Bool) -> Bool {
        time > restoredTo.advanced(byMilliseconds: isLive ? 0 : testLead)
    }
}

extension ReplayPosition: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(restoredTo, testLead, UInt64(group.rawValue), history)
        writer.fields(index, stamp)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        restoredTo = try reader.field()
        testLead = try reader.field()
        group = GroupID(try reader.readInteger(UInt32.self))
        history = try reader.field()
        index = try reader.field()
        stamp = try reader.field()
    }
}

extension Replica where Machine == GatewayMachine {
    /// Nil unless the last restore has replayed its later log, or begun to.
    package func replayPosition() async -> ReplayPosition? {
        guard case .backup(.replay(let found))? = await fetch(.backup("replay", in: group)),
            await restoration()?.stamp == found.restoredTo
        else { return nil }
        return found
    }
}

extension ShardGateway {
    /// Commits entries of the original's later log in a closed shard.
    package func replay(_ entries: [ShardEntry]) async -> Bool {
        // Each further entry of this shard stores the clock's lead.
        for case .testClock(let lead) in entries.lazy.flatMap(\.events) {
            await clock.raiseTestLead(to: lead)
        }
        while replica.unwrittenCount > Self.unwrittenCountMax, !hasEnded {
            await loop.sleep(for: .milliseconds(10))
        }
        return await proposeCertainly([.replayed(entries)])
    }

    /// Whether an order waits for an operator.
    package func holds(_ order: HeldOrder) async -> Bool {
        guard openedAt != nil, let found = await replica.clearingBreak(order.breakID) else {
            return false
        }
        return found.resolution == nil
    }

    /// Continues behind the traces and STANs that a replay has brought.
    package func resumeTraces() async {
        guard let holding else { return }
        await traces.resume(after: replica.facts(), holding)
    }
}
