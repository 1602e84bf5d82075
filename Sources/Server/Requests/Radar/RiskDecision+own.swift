public import Payments
import Primitives
public import Risk

// A merchant's view of a decision, which has nothing of a card's history at other merchants.
//
// After assessment and run, the evidence of such a card has one bit for each shared feature whose
// own value differs, and those values.

extension RiskDecision {
    /// Follows `keep` of the assessment.
    package mutating func keep(own: FeatureVector, beside scored: FeatureVector) {
        var (bits, writer) = (UInt64(0), ByteWriter(capacity: 64))
        for (place, feature) in Profiles.sharedFeatures.enumerated()
        where own[feature] != scored[feature] { bits |= 1 << place }
        writer.fields(bits)
        for (place, feature) in Profiles.sharedFeatures.enumerated() where bits & 1 << place != 0 {
            writer.fields(own[feature])
        }
        evidence += writer.bytes
    }

    /// The features that rules saw.
    public var ownFeatures: FeatureVector? { try? ownView.features }

    /// The champion's reasons without the shared features. These are left out also where no other
    /// merchant has seen the card, or their presence would tell that.
    public var ownReasons: [Reason] { (try? ownView.reasons) ?? [] }

    private var ownView: (features: FeatureVector, reasons: [Reason]) {
        get throws {
            var reader = ByteReader(evidence)
            let assessment = try reader.field(Assessment.self)
            _ = try reader.field(CardTesting?.self)
            var features = assessment.features
            guard reader.remainingCount > 0 else { return (features, assessment.reasons) }
            let bits = try reader.field(UInt64.self)
            for (place, feature) in Profiles.sharedFeatures.enumerated()
            where bits & 1 << place != 0 {
                features[feature] = try reader.field(Int64?.self)
            }
            return (
                features,
                assessment.reasons.filter { !Profiles.sharedFeatures.contains($0.feature) }
            )
        }
    }
}
