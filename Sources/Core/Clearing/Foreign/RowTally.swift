public import Connectors
public import Primitives

/// The identity of a row of an acquirer's own file, which is the same in every file that has it.
public struct RowMark: Hashable, Sendable {
    /// The digest of all its mapped values.
    public let key: String
    /// The number of the file's transfer that it is a part of, from 1.
    public var transfer: Int
    /// Its part of that transfer; zero where it has none.
    public let share: BookAmount
    /// False where the next file may have another row with this key.
    public var isExact = true

    /// The same part of a transfer under another key.
    public func named(_ key: String) -> RowMark {
        RowMark(key: key, transfer: transfer, share: share)
    }
}

/// Counts the rows of one identity. Equal rows within a file are different movements, so a row is
/// new once its file has more of them than any file before.
public struct RowTally: Hashable, Sendable {
    private struct Part: Hashable, Sendable {
        let label: String
        let count: Int
    }

    /// The day on which a file last had it.
    public private(set) var day: CivilDay
    private var bookedCount = 0
    /// The latest files with it, the newest last.
    private var parts: [Part] = []

    /// Files are read one after the other, unless one is interrupted or grows.
    private static let partCountMax = 8
    /// Exports overlap by days or weeks, and sources number their batches anew after this time.
    public static let dayCount: Int64 = 180

    public init(on day: CivilDay) { self.day = day }

    /// The latest file with it, apart from this one.
    public func file(besides label: String) -> String? { parts.last { $0.label != label }?.label }

    /// Takes a file's next row with this identity; false where it repeats another file's.
    ///
    /// - Parameter isAwaited: whether its payment shows that it is a further movement.
    public mutating func count(inFile label: String, on today: CivilDay, isAwaited: Bool = false)
        -> Bool
    {
        let count = (parts.last { $0.label == label }?.count ?? 0) + 1
        let others = parts.filter { $0.label != label }.suffix(Self.partCountMax - 1)
        (parts, day) = (others + [Part(label: label, count: count)], today)
        guard count > bookedCount || isAwaited else { return false }
        bookedCount += 1
        return true
    }
}

extension ClearingBreak {
    /// Begins the detail of the break of a row that was not counted, and may be a second movement.
    public static let equalRow = "an earlier file has an equal row"

    /// Whether it is of a refund's row that was not counted. Such a break names no payment, and
    /// its amount may include a fee, so it may be any refund of its link.
    public func mayBeRefund(at link: String) -> Bool {
        source == link && detail.hasPrefix("\(Self.equalRow), so the refund of ")
    }
}

extension AcquirerLine {
    /// The money of such a break. Reserves, balances and payouts stay the gateway's either way.
    ///
    /// - Parameter isConfirmed: whether it is a part of a transfer that the bank books. A second
    ///   movement is then in the breaks of that transfer.
    public func moneyInDoubt(isConfirmed: Bool) -> BreakMoney? {
        let money = BreakMoney(moved: net)
        let isNoted = isConfirmed || [.reserve, .carried, .payout].contains(kind)
        return isNoted ? money.map { .noted($0.amount) } : money
    }
}

extension RowMark: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(key, transfer, share, isExact) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(key: try reader.field(), transfer: try reader.field(), share: try reader.field())
        isExact = try reader.field()
    }
}

extension RowTally: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(day, bookedCount)
        writer.writeArray(parts) { $0.fields($1.label, $1.count) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        day = try reader.field()
        bookedCount = try reader.field()
        parts = try reader.readArray { (reader) throws(DecodingError) in
            Part(label: try reader.field(), count: try reader.field())
        }
    }
}
