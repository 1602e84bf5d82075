public import Primitives

/// The models that score a shard's payments.
public struct Scorers: Hashable, Sendable {
    /// Its score decides.
    public var champion: RiskModel?
    /// Scores in the shadow: its margin is kept, and decides nothing.
    public var challenger: RiskModel?

    public init(champion: RiskModel? = nil, challenger: RiskModel? = nil) {
        self.champion = champion
        self.challenger = challenger
    }

    /// - Parameter unit: of the feature `amount`.
    public func assess(_ features: FeatureVector, in unit: AmountUnit = .cents) -> Assessment {
        var (score, reasons) = (ModelScore?.none, [Reason]())
        if let champion {
            var (margin, parts) = champion.forest.explain(champion.comparable(features, in: unit))
            if champion.unit != unit { parts[Int(Feature.amount.rawValue)] = 0 }
            (score, reasons) = (ModelScore(champion, margin: margin), Reason.strongest(parts))
        }
        let shadow = challenger.map {
            ModelScore($0, margin: $0.forest.margin(of: $0.comparable(features, in: unit)))
        }
        return Assessment(features: features, champion: score, challenger: shadow, reasons: reasons)
    }
}

/// The result of scoring one attempt: a fact that is committed, and never computed again.
public struct Assessment: Hashable, Sendable {
    public let features: FeatureVector
    /// Nil without a model: rules alone decide.
    public let champion: ModelScore?
    public let challenger: ModelScore?
    /// The champion's, the strongest first.
    public let reasons: [Reason]
}

public struct ModelScore: Hashable, Sendable {
    public let model: ModelID
    /// The log-odds of fraud.
    public let margin: Float
    /// From 0 to 99: see `ScoreScale`.
    public let score: Int

    init(_ model: RiskModel, margin: Float) {
        self.model = model.id
        self.margin = margin
        score = model.scale.score(of: margin)
    }
}

/// A feature's part of a margin.
public struct Reason: Hashable, Sendable {
    public let feature: Feature
    /// In thousandths of the log-odds; positive towards fraud.
    public let weight: Int64

    public static let countMax = 5

    static func strongest(_ contributions: [Double]) -> [Reason] {
        var reasons: [Reason] = []
        reasons.reserveCapacity(countMax + 1)
        for (place, part) in contributions.enumerated() {
            let weight = Int64((part * 1000).rounded())
            guard weight != 0, let feature = Feature(rawValue: UInt8(place)) else { continue }
            let rank = reasons.firstIndex { abs($0.weight) < abs(weight) } ?? reasons.count
            guard rank < countMax else { continue }
            reasons.insert(Reason(feature: feature, weight: weight), at: rank)
            if reasons.count > countMax { reasons.removeLast() }
        }
        return reasons
    }
}

extension Assessment: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(features, champion, challenger, reasons)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        features = try reader.field()
        champion = try reader.field()
        challenger = try reader.field()
        reasons = try reader.field()
    }
}

extension ModelScore: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(model, score)
        writer.writeFixed(margin.bitPattern)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        model = try reader.field()
        score = try reader.field()
        margin = Float(bitPattern: try reader.readFixed(UInt32.self))
        guard margin.isFinite else { throw .invalid(what: "margin", offset: reader.offset - 4) }
    }
}

extension Reason: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(feature.rawValue, weight)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        guard let feature = Feature(rawValue: try reader.readByte()) else {
            throw .invalid(what: "feature", offset: reader.offset - 1)
        }
        self.feature = feature
        weight = try reader.readBounded()
    }
}
