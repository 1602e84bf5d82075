public import Primitives

/// The rulings that packs in the shadow would have changed.
public struct ShadowTally: Hashable, Sendable {
    public struct Difference: Hashable, Sendable {
        public let inForce: String
        /// With its rules.
        public let shadow: String
        public fileprivate(set) var count: Int64
        /// The id of a payment or setup.
        public let example: String

        /// Nil where both demand the same, by whatever rules.
        public init?(_ ruling: Ruling, _ other: Ruling, of id: () -> String) {
            guard ruling.actions != other.actions else { return nil }
            let rules = other.grounds.map { " (\($0.pack): \($0.rule))" }.joined()
            (inForce, shadow, count, example) = (ruling.outcome, other.outcome + rules, 1, id())
        }
    }

    public private(set) var comparedCount: Int64 = 0
    public private(set) var changedCount: Int64 = 0
    public private(set) var differences: [Difference] = []

    /// A screen. Further kinds are only counted.
    private static let differenceCountMax = 32

    public init() {}

    public mutating func count(_ difference: Difference?) {
        comparedCount += 1
        guard let difference else { return }
        changedCount += 1
        add(difference)
    }

    /// Adds another node's.
    public mutating func add(_ other: ShadowTally) {
        comparedCount &+= other.comparedCount
        changedCount &+= other.changedCount
        for difference in other.differences { add(difference) }
    }

    private mutating func add(_ new: Difference) {
        let place = differences.firstIndex { $0.inForce == new.inForce && $0.shadow == new.shadow }
        if let place {
            differences[place].count &+= new.count
        } else if differences.count < Self.differenceCountMax {
            differences.append(new)
        }
    }
}

extension ShadowTally: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(comparedCount, changedCount, differences)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        comparedCount = try reader.field()
        changedCount = try reader.field()
        differences = try reader.field()
    }
}

extension ShadowTally.Difference: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(inForce, shadow, count, example)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        inForce = try reader.field()
        shadow = try reader.field()
        count = try reader.field()
        example = try reader.field()
    }
}
