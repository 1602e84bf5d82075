public import Primitives

/// An input of models. A model file names its features, and stored vectors keep their order: new
/// ones come last, and none changes its meaning.
public enum Feature: UInt8, CaseIterable, Hashable, Sendable {
    case amount, hourOfDay, robotLikeness
    case cardAgeHours, cardIdleMinutes, cardPaymentsHour, cardPaymentsDay, cardPaymentsMonth
    case cardDeclinesDay, cardExpiriesDay, cardAmountPercent, cardAmountDistance
    case cardRecentPercent, cardOutliers, cardOutlierHours
    case cardFrauds, cardUnusualFrauds, cardFirstFraudHours, cardLastFraudHours
    case customerAgeHours, customerPaymentsDay, customerCardsDay, customerDeclinesDay
    case customerAmountPercent, customerFrauds
    case addressPaymentsHour, addressCardsDay, addressDeclinesHour, addressFrauds
    case deviceAgeHours, devicePaymentsDay, deviceCardsDay, deviceDeclinesHour, deviceFrauds
    case merchantPaymentsMonth, merchantAmountPercent, merchantDeclinesHour
    case merchantFrauds, merchantFraudPercent, merchantFirstFraudHours, merchantLastFraudHours
    case merchantUsualFrauds, merchantPaymentsSinceReport
    case cardPlace, addressPlace, addressAbroad, billingAbroad, shippingAbroad
    case fieldsPasted, fieldsFilled, traceRepeats

    public static let count: Int = allCases.count
    /// The features that nodes before version 15 of the cluster know.
    public static let firstCount = 43

    /// Whether it needs version 15 of the cluster.
    public var isRecent: Bool { rawValue >= Self.firstCount }
    /// Whether its value is the number of a `Place`.
    public var isPlace: Bool { self == .cardPlace || self == .addressPlace }

    /// A value as people read it.
    public func text(of value: Int64) -> String {
        (isPlace ? Place.code(of: value) : nil) ?? String(value)
    }

    /// As in model files and explanations: `card_payments_hour`.
    public var name: String { Self.names[Int(rawValue)] }

    private static let names: [String] = allCases.map { feature in
        "\(feature)".reduce(into: "") { $0 += $1.isUppercase ? "_" + $1.lowercased() : "\($1)" }
    }
}

/// The features of one attempt: whole numbers, any of which may be missing.
public struct FeatureVector: Sendable {
    /// By `Feature.rawValue`; NaN where missing, as the trainer takes them.
    public private(set) var values: [Float]

    /// Up to here a `Float` holds every whole number.
    private static let valueMax: Int64 = 1 << 24

    /// All features missing.
    public init() { values = [Float](repeating: .nan, count: Feature.count) }

    public subscript(feature: Feature) -> Int64? {
        get {
            let value = values[Int(feature.rawValue)]
            return value.isNaN ? nil : Int64(value)
        }
        set {
            values[Int(feature.rawValue)] =
                newValue.map { Float(min(max($0, -Self.valueMax), Self.valueMax)) } ?? .nan
        }
    }

    /// The count of features without the recent ones that are missing at the end.
    public var width: Int {
        var count = values.count
        while count > Feature.firstCount, values[count - 1].isNaN { count -= 1 }
        return count
    }

    /// For a model of another unit.
    var withoutAmount: FeatureVector {
        var copy = self
        copy[.amount] = nil
        return copy
    }

    /// The features before the attempt is counted.
    public init(_ profiles: Profiles) {
        self.init()
        let seen = profiles.observation
        self[.amount] = seen.amount
        self[.hourOfDay] = (profiles.now.seconds % 86_400 + 86_400) % 86_400 / 3600
        self[.robotLikeness] = seen.rhythm.map { Int64($0) }
        seen.signals.write(to: &self)
        if let card = profiles.card { read(card: card, seen) }
        if let customer = profiles.customer {
            self[.customerAgeHours] = customer.age / 3600
            self[.customerPaymentsDay] = customer.paymentsLastDay
            self[.customerCardsDay] = customer.newCardsLastDay
            self[.customerDeclinesDay] = customer.declinesLastDay
            self[.customerAmountPercent] =
                customer.spending.ratio(of: seen.amount, in: seen.currency)
            self[.customerFrauds] = customer.fraudCount
        }
        if let address = profiles.address {
            self[.addressPaymentsHour] = address.paymentsLastHour
            self[.addressCardsDay] = address.newCardsLastDay
            self[.addressDeclinesHour] = address.declinesLastHour
            self[.addressFrauds] = address.fraudCount
        }
        if let device = profiles.device {
            self[.deviceAgeHours] = device.age / 3600
            self[.devicePaymentsDay] = device.paymentsLastDay
            self[.deviceCardsDay] = device.newCardsLastDay
            self[.deviceDeclinesHour] = device.declinesLastHour
            self[.deviceFrauds] = device.fraudCount
        }
        if let merchant = profiles.merchant { read(merchant: merchant, seen) }
    }

    mutating func read(card: Profile, _ seen: Observation) {
        self[.cardAgeHours] = card.age / 3600
        self[.cardIdleMinutes] = card.paymentCount > 0 ? (card.age - card.lastPaymentAt) / 60 : nil
        self[.cardPaymentsHour] = card.paymentsLastHour
        self[.cardPaymentsDay] = card.paymentsLastDay
        self[.cardPaymentsMonth] = card.paymentsLastMonth
        self[.cardDeclinesDay] = card.declinesLastDay
        self[.cardExpiriesDay] = card.newCardsLastDay
        self[.cardAmountPercent] = card.spending.ratio(of: seen.amount, in: seen.currency)
        self[.cardAmountDistance] = card.spending.distance(of: seen.amount, in: seen.currency)
        self[.cardRecentPercent] = card.spending.recentRatio
        self[.cardOutliers] = card.spending.outlierCount
        self[.cardOutlierHours] = card.lastOutlierAt.map { (card.age - $0) / 3600 }
        self[.cardFrauds] = card.fraudCount
        self[.cardUnusualFrauds] = card.frauds.map { $0.count - $0.usualCount } ?? 0
        self[.cardFirstFraudHours] = card.frauds.map { (card.age - $0.firstAt) / 3600 }
        self[.cardLastFraudHours] = card.frauds.map { (card.age - $0.lastAt) / 3600 }
    }

    private mutating func read(merchant: Profile, _ seen: Observation) {
        self[.merchantPaymentsMonth] = merchant.paymentsLastMonth
        self[.merchantAmountPercent] = merchant.spending.ratio(of: seen.amount, in: seen.currency)
        self[.merchantDeclinesHour] = merchant.declinesLastHour
        self[.merchantFrauds] = merchant.fraudCount
        guard let frauds = merchant.frauds else { return }
        // The frauds in per cent of the payments that the merchant usually has in their time.
        let period = min(max(merchant.age, SlidingCount.day), SlidingCount.month)
        let span = min(max(frauds.lastAt - frauds.firstAt, 0), 12 * SlidingCount.month)
        let expected = 100 + merchant.paymentsLastMonth * (span * 100 / period)
        self[.merchantFraudPercent] = frauds.count * 10_000 / max(expected, 100)
        self[.merchantFirstFraudHours] = (merchant.age - frauds.firstAt) / 3600
        self[.merchantLastFraudHours] = (merchant.age - frauds.lastAt) / 3600
        self[.merchantUsualFrauds] = frauds.usualCount
        self[.merchantPaymentsSinceReport] = merchant.paymentCount - frauds.reportedAtCount
    }
}

extension FeatureVector: Hashable {
    public static func == (left: FeatureVector, right: FeatureVector) -> Bool {
        left.values.elementsEqual(right.values) { $0.bitPattern == $1.bitPattern }
    }

    public func hash(into hasher: inout Hasher) {
        for value in values { hasher.combine(value.bitPattern) }
    }
}

/// A count, and a varint for each feature: 0 where it is missing, otherwise its zigzag form plus 1.
/// A reader with fewer features skips the rest; one with more finds them missing.
extension FeatureVector: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        let count = width
        writer.fields(count)
        for value in values[..<count] {
            let whole = value.isNaN ? 0 : Int64(value)
            writer.fields(value.isNaN ? 0 : UInt64((whole << 1) ^ (whole >> 63)) + 1)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init()
        for place in 0..<(try reader.readInteger(UInt8.self)) {
            let word = Int64(try reader.readInteger(UInt32.self)) - 1
            guard word >= 0, let feature = Feature(rawValue: place) else { continue }
            self[feature] = (word >> 1) ^ -(word & 1)
        }
    }
}
