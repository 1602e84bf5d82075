/// The score that needs no training: how far an attempt is from the habits of its card and its
/// merchant. Unusual is not yet fraud, so it decides nothing unless a rule reads it.
///
/// Each sign has a strength from 0 to 1 and a weight. They combine like independent chances: none
/// is enough for the highest score, and each further one adds less.
public enum Anomaly {
    /// Coarse, as a card's habits come from other merchants too.
    private static let step = 5

    /// From 0 to 95.
    ///
    /// - Parameter readsReports: false gives the score before any fraud has been reported.
    public static func score(of features: FeatureVector, readsReports: Bool = true) -> Int {
        /// 0 at `none` and where the feature is missing, 1 from `full` on.
        func rise(_ feature: Feature, _ none: Float, _ full: Float) -> Float {
            let value = features.values[Int(feature.rawValue)]
            return value.isNaN ? 0 : min(max((value - none) / (full - none), 0), 1)
        }
        var usual: Float = 1
        func add(_ weight: Float, _ strength: Float) { usual *= 1 - weight * strength }

        // A few payments make no habit.
        add(0.8, rise(.cardAmountDistance, 200, 800) * rise(.cardPaymentsMonth, 0, 5))
        add(0.4, rise(.cardAmountDistance, 100, 300) * rise(.cardOutliers, 0, 2))
        add(0.2, rise(.merchantAmountPercent, 300, 1000))
        add(0.4, rise(.cardPaymentsHour, 3, 10))
        add(0.4, rise(.cardDeclinesDay, 1, 5))
        add(0.5, rise(.addressDeclinesHour, 2, 10))
        add(0.3, rise(.deviceCardsDay, 2, 8))
        add(0.6, rise(.robotLikeness, 50, 100))
        add(0.6, rise(.traceRepeats, 0, 2))
        add(0.1, rise(.addressAbroad, 0, 2))
        add(0.1, rise(.shippingAbroad, 0, 2))
        if readsReports {
            add(0.3, rise(.cardUnusualFrauds, 0, 2))
            // A place where most payments were fraud, while the reports go on.
            add(
                0.7,
                rise(.merchantUsualFrauds, 0, 2) * rise(.merchantFraudPercent, 5, 50)
                    * rise(.merchantPaymentsSinceReport, 20, 0))
        }
        return min(Int((1 - usual) * 100 + 0.01), 99) / step * step
    }
}
