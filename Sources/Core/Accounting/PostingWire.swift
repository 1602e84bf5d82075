public import Clearing
public import Primitives
import Topology

/// Asks a shard's leader for a part of its books. It may be repeated.
public struct PostingAsk: Hashable, Sendable {
    public enum Part: Hashable, Sendable {
        /// Closes the days before this one, as far as they have passed.
        case close(before: CivilDay)
        /// The opening balances of merchants and links, behind a row's id.
        case openings(after: String?)
        /// Those of the accounts at these processors, and at the configured ones.
        case accounts([String])
        case pages(from: PostingPlace, before: CivilDay, count: Int)
    }

    /// The shard's first slot, which it keeps in a split.
    public let slot: Slot
    public let isLive: Bool
    public let part: Part

    /// Keeps an answer below 400 KB.
    public static let pageCountMax = 96
}

public struct PostingAnswer: Hashable, Sendable {
    public enum Part: Hashable, Sendable {
        case closed
        /// With the links that have books, and the id for the next ask.
        case openings([PostingSum], links: [String], next: String?)
        case pages([PostingPage])
    }

    let part: Part
    /// These two are from after the reading, and so show a split or a removal during it.
    let lastSlot: Slot
    let head: PostingHead

    public init(_ part: Part, lastSlot: Slot, head: PostingHead) {
        (self.part, self.lastSlot, self.head) = (part, lastSlot, head.emptied)
    }
}

extension PostingAsk: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(Int(slot.rawValue), isLive)
        switch part {
        case .close(let day): writer.fields(0, day)
        case .openings(let id): writer.fields(1, id)
        case .accounts(let links): writer.fields(2, links)
        case .pages(let place, let end, let count): writer.fields(3, place, end, count)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        slot = try reader.readSlot()
        isLive = try reader.field()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: part = .close(before: try reader.field())
        case 1: part = .openings(after: try reader.field())
        case 2: part = .accounts(try reader.field())
        case 3:
            part = .pages(
                from: try reader.field(), before: try reader.field(), count: try reader.field())
        default: throw .invalid(what: "ask for postings", offset: start)
        }
    }
}

extension PostingAnswer: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(Int(lastSlot.rawValue), head)
        switch part {
        case .closed: writer.fields(0)
        case .openings(let sums, let links, let next): writer.fields(1, sums, links, next)
        case .pages(let pages): writer.fields(2, pages)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        lastSlot = try reader.readSlot()
        head = try reader.field()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: part = .closed
        case 1:
            part = .openings(
                try reader.field(), links: try reader.field(), next: try reader.field())
        case 2: part = .pages(try reader.field())
        default: throw .invalid(what: "answer with postings", offset: start)
        }
    }
}
