package import Clearing
import Gateway
package import Payments
package import Primitives
package import Records
package import Topology

/// A request to a shard's leader, from the reader of a folder or from an operator.
package enum ClearingAsk: Hashable, Sendable {
    case cursor(source: String)
    case batch(ClearingBatch)
    case obstruct(source: String, file: Int, reason: String)
    /// Moves the test clock, unless it is further ahead.
    case setClock(lead: Int64)
    case standing
    /// A source's newest files up to a number.
    case files(source: String, through: Int, count: Int)
    case breaks(areOpen: Bool)
    case resolve(id: String, note: String)
    /// From version 8 of the cluster on.
    case correct(PaymentID, note: String)
    /// From version 9 on.
    case books(BooksAsk)
    /// From version 11 on.
    case resend(id: String, note: String)
    case inbox(source: String, InboxAsk)
    /// Asks which lines are about the shard's payments. From version 11 on.
    case find(source: String, [ClearingLine])
    /// An operator's decision about a refused surplus; answered like `correct`. From version 12 on.
    case surplus(PaymentID, number: Int, isRepaid: Bool, note: String)
    /// For a shard that serves exactly these slots. Any other ask is for a shard with the slots of
    /// its founding. From version 13 on.
    indirect case within(SlotRange, ClearingAsk)
    case sanctions(SanctionsAsk)
    case `break`(BreakAsk)
    case window(WindowAsk)
    /// The debts whose names follow `after`. This and the next case need version 26.
    case debts(isLive: Bool, after: String)
    /// Answered like a break, with `noSuchBreak` by the shards of other merchants.
    case endDebt(DebtBooking, isTrial: Bool)
    /// The message of another service, which was released inside this ask. Its tag is F0.
    case forwarded(message: [UInt8])
}

package enum ClearingAnswer: Hashable, Sendable {
    /// After the request's effect, if it had one.
    case cursor(ClearingCursor)
    case standing(ShardStanding)
    case files([FileProgress])
    case breaks([ClearingBreak])
    /// Nil from a shard that does not have the payment.
    case corrected(eventCount: Int?)
    case accounts([BookAccount])
    case submissions([DueSubmission])
    case resent(Resending)
    case inbox(InboxAnswer)
    /// For each line the start of its attempt; nil where the shard has none.
    case found([Timestamp?])
    /// The asker's slot map is outdated, and nothing was done.
    case otherSlots
    case sanctions(SanctionsStanding)
    case `break`(BreakAnswer)
    case doubts([Doubt])
    case debts([Debt], hasMore: Bool)
    /// The answer of another service.
    case forwarded([UInt8])
}

/// A shard's progress with its sources.
package struct ShardStanding: Hashable, Sendable {
    package let testLead: Int64
    package let cursors: [ClearingCursor]
    /// Whether everything that is due by the clocks and the files so far has been done.
    package let isAtRest: Bool
}

extension ClearingAsk: ServiceAsk {
    package typealias Answer = ClearingAnswer
    package static let tag: [UInt8] = [0xC1]

    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .cursor(let source): writer.fields(0, source)
        case .batch(let batch): writer.fields(1, batch)
        case .obstruct(let source, let file, let reason): writer.fields(2, source, file, reason)
        case .setClock(let lead): writer.fields(3, lead)
        case .standing: writer.fields(4)
        case .forwarded(let message): writer.writeRaw(message)
        case .within(let slots, let ask): writer.fields(150 as UInt8, slots, ask)
        case .files(let source, let number, let count): writer.fields(5, source, number, count)
        case .breaks(let areOpen): writer.fields(6, areOpen)
        case .resolve(let id, let note): writer.fields(7, id, note)
        case .correct(let id, let note): writer.fields(8, id, note)
        case .sanctions(let ask): writer.fields(223 as UInt8, ask)
        case .break(let ask): writer.fields(40, ask)
        case .window(let ask): writer.fields(50, ask)
        case .debts(let isLive, let last): writer.fields(44, isLive, last)
        case .endDebt(let booking, let isTrial): writer.fields(45, booking, isTrial)
        case .books(let ask): writer.fields(9, ask)
        case .resend(let id, let note): writer.fields(10, id, note)
        case .inbox(let source, let ask): writer.fields(20, source, ask)
        case .find(let source, let lines): writer.fields(30, source, lines)
        case .surplus(let id, let number, let isRepaid, let note):
            writer.fields(100, id, number, isRepaid)
            writer.fields(note)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .cursor(source: try reader.field())
        case 1: self = .batch(try reader.field())
        case 2:
            self = .obstruct(
                source: try reader.field(), file: try reader.field(), reason: try reader.field())
        case 3: self = .setClock(lead: try reader.field())
        case 4: self = .standing
        case 240: self = .forwarded(message: [240] + (try reader.readRaw(reader.remainingCount)))
        case 5:
            self = .files(
                source: try reader.field(), through: try reader.field(), count: try reader.field())
        case 6: self = .breaks(areOpen: try reader.field())
        case 7: self = .resolve(id: try reader.field(), note: try reader.field())
        case 8: self = .correct(try reader.field(), note: try reader.field())
        case 9: self = .books(try reader.field())
        case 10: self = .resend(id: try reader.field(), note: try reader.field())
        case 20: self = .inbox(source: try reader.field(), try reader.field())
        case 30: self = .find(source: try reader.field(), try reader.field())
        case 40: self = .break(try reader.field())
        case 44: self = .debts(isLive: try reader.field(), after: try reader.field())
        case 45: self = .endDebt(try reader.field(), isTrial: try reader.field())
        case 50: self = .window(try reader.field())
        case 100:
            self = .surplus(
                try reader.field(), number: try reader.field(), isRepaid: try reader.field(),
                note: try reader.field())
        case 223: self = .sanctions(try reader.field())
        // Only at the start, so that asks do not nest.
        case 150 where start == 0: self = .within(try reader.field(), try reader.field())
        default: throw .invalid(what: "ask about clearing", offset: start)
        }
    }
}

extension ClearingAnswer: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .cursor(let cursor): writer.fields(0, cursor)
        case .standing(let standing): writer.fields(1, standing)
        case .files(let files): writer.fields(2, files)
        case .breaks(let breaks): writer.fields(3, breaks)
        case .corrected(let count): writer.fields(4, count)
        case .accounts(let accounts): writer.fields(5, accounts)
        case .submissions(let due): writer.fields(6, due)
        case .resent(let outcome): writer.fields(7, outcome)
        case .inbox(let answer): writer.fields(20, answer)
        case .found(let times): writer.fields(30, times)
        case .break(let answer): writer.fields(40, answer)
        case .doubts(let doubts): writer.fields(50, doubts)
        case .debts(let page, let hasMore): writer.fields(44, page, hasMore)
        case .sanctions(let standing): writer.fields(223 as UInt8, standing)
        case .forwarded(let answer): writer.writeRaw([240] + answer)
        case .otherSlots: writer.fields(150 as UInt8)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .cursor(try reader.field())
        case 1: self = .standing(try reader.field())
        case 2: self = .files(try reader.field())
        case 3: self = .breaks(try reader.field())
        case 4: self = .corrected(eventCount: try reader.field())
        case 5: self = .accounts(try reader.field())
        case 6: self = .submissions(try reader.field())
        case 7: self = .resent(try reader.field())
        case 20: self = .inbox(try reader.field())
        case 30: self = .found(try reader.field())
        case 40: self = .break(try reader.field())
        case 44: self = .debts(try reader.field(), hasMore: try reader.field())
        case 50: self = .doubts(try reader.field())
        case 150: self = .otherSlots
        case 240: self = .forwarded(Array(try reader.readRaw(reader.remainingCount)))
        case 223: self = .sanctions(try reader.field())
        default: throw .invalid(what: "answer about clearing", offset: start)
        }
    }
}

extension ShardStanding: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(testLead, cursors, isAtRest)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        testLead = try reader.field()
        cursors = try reader.field()
        isAtRest = try reader.field()
    }
}
