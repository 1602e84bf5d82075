public import Payments
public import Primitives

// The content of a pack of card ranges, in words of eight bytes:
//
//     count │ count × (first prefix << 24 | number of its facts) │ the distinct facts
//
// Prefixes rise, and each word holds until the next. Number 0 is a gap. A look-up reads the pieces
// as they arrived, so a node holds a table once and never converts it.

/// The facts of the cards of one range.
public struct RangeFacts: Hashable, Sendable {
    public let country: Country?
    public let funding: CardFunding
    public let product: String?

    /// Every payment stores its card's product. The schemes' longest names have some 60 letters.
    public static let productByteCountMax = 100

    public init(country: Country?, funding: CardFunding, product: String?) {
        self.country = country
        self.funding = funding
        self.product = product
    }
}

/// Card ranges that do not overlap.
public struct RangeTable: Sendable {
    private let pieces: [[UInt8]]
    private let count: Int
    private let facts: [RangeFacts]

    /// The schemes' ranges have up to eleven digits. With more, a pack could hold card numbers.
    public static let digitCount = 11
    static let prefixEnd: UInt64 = 100_000_000_000
    /// All countries with every funding and some hundred products each.
    static let factsCountMax = 1 << 18
    private static let wordsPerPiece = PackHead.pieceByteCount / 8

    init(pieces: [[UInt8]]) throws(PackFile.Refusal) {
        let byteCount = pieces.reduce(0) { $0 + $1.count }
        guard byteCount >= 8, pieces.dropLast().allSatisfy({ $0.count == PackHead.pieceByteCount }),
            let count = Int(exactly: Self.word(0, in: pieces)), count < byteCount / 8
        else { throw .damaged }
        let (piece, offset) = ((count + 1) * 8).quotientAndRemainder(
            dividingBy: PackHead.pieceByteCount)
        var reader = ByteReader(pieces[piece...].flatMap { $0 }.dropFirst(offset))
        guard let facts = try? reader.field([RangeFacts].self), reader.remainingCount == 0 else {
            throw .damaged
        }
        var next: UInt64 = 0
        for place in 0..<count {
            let word = Self.word(place + 1, in: pieces)
            guard word >> 24 >= next, word >> 24 < Self.prefixEnd, word & 0xFF_FFFF <= facts.count
            else { throw .damaged }
            next = (word >> 24) + 1
        }
        (self.pieces, self.count, self.facts) = (pieces, count, facts)
    }

    /// The content for prefixes that rise, each with the place of its facts from 1, or 0.
    static func content(_ starts: [(prefix: UInt64, facts: UInt32)], _ facts: [RangeFacts])
        -> [UInt8]
    {
        var writer = ByteWriter(capacity: starts.count * 8 + 4096)
        writer.writeFixed(UInt64(starts.count))
        for start in starts { writer.writeFixed(start.prefix << 24 | UInt64(start.facts)) }
        writer.fields(facts)
        return writer.takeBytes()
    }

    /// Nil for a card outside all ranges. Allocates nothing.
    public func facts(of number: CardNumber) -> RangeFacts? {
        facts(at: place(of: number.prefix(digitCount: Self.digitCount)))
    }

    /// The ranges that share prefixes with `prefixes`, each whole, up to a count.
    public func ranges(
        in prefixes: ClosedRange<UInt64>, countMax: Int
    ) -> [(prefixes: ClosedRange<UInt64>, facts: RangeFacts)] {
        var found: [(prefixes: ClosedRange<UInt64>, facts: RangeFacts)] = []
        var place = max(1, place(of: prefixes.lowerBound))
        while place <= count, found.count < countMax, start(at: place) <= prefixes.upperBound {
            let end = place < count ? start(at: place + 1) : Self.prefixEnd
            if let facts = facts(at: place) { found.append((start(at: place)...end - 1, facts)) }
            place += 1
        }
        return found
    }

    /// The prefixes of eleven digits that begin with these; further digits are left out. Nil
    /// without digits, or with anything else.
    public static func prefixes(beginning digits: some Collection<UInt8>) -> ClosedRange<UInt64>? {
        guard !digits.isEmpty, digits.allSatisfy({ $0 &- 48 < 10 }) else { return nil }
        var (low, width): (UInt64, UInt64) = (0, prefixEnd)
        for digit in digits.prefix(digitCount) {
            width /= 10
            low += UInt64(digit - 48) * width
        }
        return low...low + width - 1
    }

    /// The last word that begins at or before a prefix; 0 for none.
    private func place(of prefix: UInt64) -> Int {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high + 1) / 2
            if start(at: middle) <= prefix { low = middle } else { high = middle - 1 }
        }
        return low
    }

    private func start(at place: Int) -> UInt64 { Self.word(place, in: pieces) >> 24 }

    private func facts(at place: Int) -> RangeFacts? {
        let number = place == 0 ? 0 : Int(Self.word(place, in: pieces) & 0xFF_FFFF)
        return number == 0 ? nil : facts[number - 1]
    }

    private static func word(_ place: Int, in pieces: [[UInt8]]) -> UInt64 {
        let bytes = pieces[place / wordsPerPiece]
        return UInt64(
            littleEndian: bytes.span.bytes.unsafeLoadUnaligned(
                fromByteOffset: place % wordsPerPiece * 8, as: UInt64.self))
    }
}

extension RangeFacts: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(country, funding.rawValue, product)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        country = try reader.field()
        funding = try reader.readEnum()
        product = try reader.field()
        guard product?.utf8.count ?? 0 <= Self.productByteCountMax else {
            throw .invalid(what: "product", offset: reader.offset)
        }
    }
}
