import Payments
public import Primitives

/// The numbers that a device has used. They outlive the sales' rows, keys and payments.
public struct SaleNumbers: Hashable, Sendable {
    public private(set) var last: UInt64 = 0
    /// The numbers below it that may still come, in ascending order.
    public private(set) var gaps: [ClosedRange<UInt64>] = []
    /// Also counts the numbers of gaps that were given up.
    public private(set) var missingCount: UInt64 = 0

    /// Each sale's entry has all gaps. Beyond this the oldest is given up, and counts as used.
    public static let gapCountMax = 64

    public init() {}

    public func isUsed(_ number: UInt64) -> Bool {
        number <= last && !gaps.contains { $0.contains(number) }
    }

    public mutating func use(_ number: UInt64) {
        if number > last {
            if number > last + 1 { gaps.append(last + 1...number - 1) }
            missingCount += number - last - 1
            last = number
        } else if let place = gaps.firstIndex(where: { $0.contains(number) }) {
            let gap = gaps.remove(at: place)
            if number < gap.upperBound { gaps.insert(number + 1...gap.upperBound, at: place) }
            if number > gap.lowerBound { gaps.insert(gap.lowerBound...number - 1, at: place) }
            missingCount -= 1
        }
        if gaps.count > Self.gapCountMax { gaps.removeFirst() }
    }
}

extension SaleNumbers: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(last, missingCount, gaps.count)
        for gap in gaps { writer.fields(gap.lowerBound, gap.upperBound) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let invalid = DecodingError.invalid(what: "numbers of sales", offset: reader.offset)
        last = try reader.field()
        missingCount = try reader.field()
        var openCount: UInt64 = 0
        for _ in 0..<(try reader.field(Int.self)) {
            let (lower, upper): (UInt64, UInt64) = (try reader.field(), try reader.field())
            guard lower > gaps.last?.upperBound ?? 0, lower <= upper, upper < last else {
                throw invalid
            }
            gaps.append(lower...upper)
            openCount += upper - lower + 1
        }
        guard openCount <= missingCount, missingCount <= last, last <= SaleHeader.numberMax else {
            throw invalid
        }
    }
}
