public import Primitives

/// A shard's step from the lines that version 19 of the cluster makes of an account's batches, to
/// the present ones. The two differ in kinds, order and references, and so in the shard that gets a
/// line. Each line is therefore booked once only if all shards read a batch in the same way.
///
///     pending ──version 20──▶ halted ──all shards have halted──▶ agreed
public enum Changeover: Hashable, Sendable {
    /// All batches are read in the former way.
    case pending
    /// The shard takes no lines, so that every reader finds the same agreement.
    case halted
    /// The batches up to this day are read in the former way; nil where no shard has begun one.
    case agreed(formerThrough: CivilDay?)

    /// The agreement of all shards that read an account; nil unless each of them has halted.
    public init?(among accounts: [BookAccount]) {
        if let known = accounts.first(where: \.changeover.isAgreed) {
            self = known.changeover
            return
        }
        guard !accounts.isEmpty, accounts.allSatisfy({ $0.changeover == .halted }) else {
            return nil
        }
        // Also where all are level: an undone skip or a recovery may lead back to those days.
        let days = accounts.compactMap { $0.cursor.progress?.file.header.day }
        self = .agreed(formerThrough: days.max())
    }

    public var isAgreed: Bool { if case .agreed = self { true } else { false } }

    /// Whether a batch of this day is read in the former way.
    public func isFormer(_ day: CivilDay) -> Bool {
        guard case .agreed(let last) = self else { return true }
        return last.map { day <= $0 } ?? false
    }

    /// Never goes back, and never changes an agreement.
    public mutating func advance(to next: Changeover) {
        if !isAgreed, next != .pending { self = next }
    }
}

extension Changeover: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .pending: writer.fields(0)
        case .halted: writer.fields(1)
        case .agreed(let day): writer.fields(2, day)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .pending
        case 1: self = .halted
        case 2: self = .agreed(formerThrough: try reader.field())
        default: throw .invalid(what: "changeover", offset: start)
        }
    }
}
