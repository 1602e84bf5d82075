public import Connectors
public import Primitives

/// One side of an acquirer's transfer: as its file announces it, or as the bank has booked it.
public struct Transfer: Hashable, Sendable {
    /// `LINK:FILE:transfer-N`, or `BANK:DIGEST`. Also the id of its break.
    public let id: String
    public let link: String
    /// In the API's units; negative where the acquirer collects.
    public private(set) var amount: BookAmount
    /// The day on which it was read.
    public let day: CivilDay
    /// Nil for the acquirer's side.
    public let bank: String?
    /// The id of the other side.
    public var match: String?
    /// False once it is matched or given up, and while its amount is zero.
    public var isOpen = true

    /// A transfer takes up to three working days.
    public static let overdueDayCount: Int64 = 5
    /// Its break stays, and nothing resolves it any more.
    public static let openDayCount: Int64 = 90

    public init(_ amount: BookAmount, number: Int, of link: String, file: String, on day: CivilDay)
    {
        id = "\(link):\(file):transfer-\(number)"
        (self.link, self.amount, self.day, bank) = (link, amount, day, nil)
    }

    /// A notice and a statement have the same entry: it is known by the bank's id of it.
    public init(_ line: ClearingLine, amount: Int64, at bank: String, on day: CivilDay) {
        let entry = line.item.isEmpty ? line.due?.description ?? "" : line.item
        let digest = ForeignDigest.of("\(line.reference) \(entry) \(amount) \(line.currency)")
        id = "\(bank):\(digest.prefix(16))"
        (link, self.amount) = (line.reference, BookAmount(amount, line.currency))
        (self.day, self.bank) = (day, bank)
    }

    /// Whether it was matched, or given up.
    public var isOver: Bool { !isOpen && amount.units != 0 }

    /// Takes out a part that another file has announced.
    public mutating func reduce(by units: Int64) {
        amount.units &-= units
        isOpen = amount.units != 0
    }

    /// Those with the same link and amount, the oldest first, matched and closed.
    public static func pairs(among open: [Transfer]) -> [Transfer] {
        struct Key: Hashable {
            let link: String
            let amount: BookAmount
        }
        let sorted = open.sorted { ($0.day, $0.id) < ($1.day, $1.id) }
        var booked: [Key: ArraySlice<Transfer>] = [:]
        for one in sorted where one.bank != nil {
            booked[Key(link: one.link, amount: one.amount), default: []].append(one)
        }
        var pairs: [Transfer] = []
        for var one in sorted where one.bank == nil {
            guard var other = booked[Key(link: one.link, amount: one.amount)]?.popFirst() else {
                continue
            }
            (one.match, one.isOpen, other.match, other.isOpen) = (other.id, false, one.id, false)
            pairs += [one, other]
        }
        return pairs
    }
}

extension Transfer: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, link, amount, day)
        writer.fields(bank, match, isOpen)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        link = try reader.field()
        amount = try reader.field()
        day = try reader.field()
        bank = try reader.field()
        match = try reader.field()
        isOpen = try reader.field()
    }
}
