import GRDB
import Primitives

/// The owners and the lives of one slot's rows, each stored once in the table `label`.
///
/// A packed payload begins with the life and the number of its seal. The label of a life has its
/// eight bytes, and for any but the first form of packing the number's highest byte.
struct Labels {
    let database: Database
    let slot: Slot
    let rules: LabelRules

    // Neighbours mostly share their labels.
    private var owner: (kind: AggregateKind, name: [UInt8], number: Int64)?
    private var life: (name: UInt64, mark: UInt64, number: Int64)?

    /// The kind of the labels that are lives; owners have the kinds of their rows.
    private static let lifeKind: Int64 = 256
    /// The bytes of life and number.
    static let sealByteCount = 16

    init(_ database: Database, _ slot: Slot, _ rules: LabelRules) {
        (self.database, self.slot, self.rules) = (database, slot, rules)
    }

    /// The number of an owner's label, negative where its rows are not listed.
    func find(owner: String, of kind: AggregateKind) throws -> Int64? {
        try find(Array(owner.utf8), Int64(kind.rawValue))
    }

    /// The same, made if need be.
    mutating func owner(of row: AggregateRow) throws -> Int64 {
        var text = row.owner
        let kind = row.key.kind
        if let owner, owner.kind == kind,
            text.withUTF8({ text in owner.name.withUnsafeBytes { $0.compare(.init(text)) == 0 } })
        {
            return owner.number
        }
        let name = Array(text.utf8)
        let number =
            try find(name, Int64(kind.rawValue))
            ?? make(name, Int64(kind.rawValue), sign: rules.isListed(row) ? 1 : -1)
        owner = (kind, name, number)
        return number
    }

    /// The label of a packed payload's life, made if need be, and its number without the mark.
    mutating func seal(
        of payload: UnsafeRawBufferPointer
    ) throws -> (life: Int64, number: UInt64)? {
        guard payload.count >= Self.sealByteCount else { return nil }
        let (name, marked) = (payload.word(at: 0), payload.word(at: 8))
        let mark = marked & 0xFFFF << 48
        let isFirst = mark == RowPacking.first.mark
        guard isFirst || rules.hasSecondForm && mark == RowPacking.second.mark else { return nil }
        if let life, life.name == name, life.mark == mark { return (life.number, marked - mark) }
        let bytes = Array(payload.prefix(8)) + (isFirst ? [] : [payload[15]])
        let number = try find(bytes, Self.lifeKind) ?? make(bytes, Self.lifeKind, sign: 1)
        life = (name, mark, number)
        return (number, marked - mark)
    }

    /// The payload that `seal` has shortened.
    static func payload(
        life: [UInt8], number: UInt64, rest: UnsafeRawBufferPointer
    ) throws -> [UInt8] {
        guard life.count == 8 || life.count == 9 else { throw SQLRun.damaged }
        var payload = ByteWriter(capacity: sealByteCount + rest.count)
        payload.writeRaw(life[..<8])
        payload.writeFixed(
            number | (life.count == 8 ? RowPacking.first.mark : UInt64(life[8]) << 56))
        payload.writeRaw(rest)
        return payload.takeBytes()
    }

    private func find(_ name: [UInt8], _ kind: Int64) throws -> Int64? {
        let run = try SQLRun(
            database, "SELECT number * sign FROM label WHERE slot = ? AND kind = ? AND name = ?")
        try run.bind(slot.number, at: 1)
        try run.bind(kind, at: 2)
        try run.bind(name, at: 3)
        return try run.next() ? try run.integer(0) : nil
    }

    private func make(_ name: [UInt8], _ kind: Int64, sign: Int64) throws -> Int64 {
        let run = try SQLRun(
            database, "INSERT INTO label (slot, kind, name, sign) VALUES (?, ?, ?, ?)")
        try run.bind(slot.number, at: 1)
        try run.bind(kind, at: 2)
        try run.bind(name, at: 3)
        try run.bind(sign, at: 4)
        try run.execute()
        return database.lastInsertedRowID * sign
    }
}

struct LabelRules {
    /// Whether a new owner's rows get lines in the index of lists.
    let isListed: (AggregateRow) -> Bool
    /// False in a file that earlier releases read.
    let hasSecondForm: Bool
}
