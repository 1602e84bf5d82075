public import Primitives

/// The lowest risk scores of the levels `elevated` and `highest` at one merchant.
public struct RiskThresholds: Hashable, Sendable {
    public private(set) var review = 65
    public private(set) var block = 75

    public static let standard = RiskThresholds()
    /// Every score reaches 0, and none reaches 100.
    public static let range = 1...100

    private init() {}

    /// Nil unless both are in the range, and `review` is at most `block`.
    public init?(review: Int, block: Int) {
        guard Self.range.contains(review), Self.range.contains(block), review <= block else {
            return nil
        }
        self.review = review
        self.block = block
    }

    /// For audit logs and the report of a restore.
    public var text: String { "review from \(review), block from \(block)" }
}

extension RiskThresholds: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(review, block) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard let valid = Self(review: try reader.field(), block: try reader.field()) else {
            throw .invalid(what: "risk thresholds", offset: start)
        }
        self = valid
    }
}
