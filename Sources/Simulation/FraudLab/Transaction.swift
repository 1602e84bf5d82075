public import Primitives
public import Risk

/// The kinds of fraud that the generator makes.
public enum Scenario: String, CaseIterable, Hashable, Sendable {
    /// For two weeks a thief pays beside the owner, with larger amounts.
    case stolenCard = "stolen_card"
    /// For four weeks every payment at one terminal is fraud, and looks as usual.
    case terminal
    /// A script tries dozens of cards with tiny amounts.
    case cardTesting = "card_testing"
    /// Thirty accounts pay the same merchants at the same moments, and others as camouflage.
    case ring
    /// A script buys with one new card after another, each from another address.
    case robot
}

/// A payment whose truth is known.
public struct Transaction: Hashable, Sendable {
    public var at: Timestamp
    public var observation: Observation
    public var isFraud: Bool
    public var isDeclined = false
    /// Known of generated frauds only.
    public var scenario: Scenario?

    public init(at: Timestamp, observation: Observation, isFraud: Bool) {
        self.at = at
        self.observation = observation
        self.isFraud = isFraud
    }

    public var day: Int64 { CivilDay(at).number }

    public static let header: String =
        "TRANSACTION_ID,TX_DATETIME,CUSTOMER_ID,TERMINAL_ID,TX_AMOUNT,TX_FRAUD,TX_FRAUD_SCENARIO,"
        + "ACCOUNT_ID,DEVICE_ID,IP_ADDRESS,TX_DECLINED,ROBOT_LIKENESS"

    /// A line below `header`.
    public func line(number: Int) -> String {
        func two(_ value: some BinaryInteger) -> String { value < 10 ? "0\(value)" : "\(value)" }
        func text(_ id: UInt64?) -> String { id.map { String($0) } ?? "" }
        let (time, seen) = (CivilTime(at), observation)
        return [
            String(number),
            "\(CivilDay(at)) \(two(time.hour)):\(two(time.minute)):\(two(time.second))",
            text(seen.card), text(seen.merchant), "\(seen.amount / 100).\(two(seen.amount % 100))",
            isFraud ? "1" : "0", scenario?.rawValue ?? "", text(seen.customer), text(seen.device),
            text(seen.address), isDeclined ? "1" : "0", seen.rhythm.map { String($0) } ?? "",
        ].joined(separator: ",")
    }
}
