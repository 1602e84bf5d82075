import ArgumentParser

/// A request of a merchant.
enum PaymentStep: String, CaseIterable, Sendable {
    /// Creates, confirms and captures in one request.
    case pay
    case create, confirm, capture, refund, retrieve, list

    /// The step that makes the payments that this one needs.
    var source: PaymentStep? {
        switch self {
        case .pay, .create, .list: nil
        case .confirm: .create
        case .capture: .confirm
        case .refund, .retrieve: .pay
        }
    }
}

/// The shares of the steps in a load, written as `create=2,retrieve=5`.
struct PaymentMix: ExpressibleByArgument, Sendable {
    /// Each step as often as its weight says, evenly spread.
    let cycle: [PaymentStep]
    let defaultValueDescription: String

    /// Weights are shares, and per mille is fine enough.
    static let weightMax: Int = 1000

    static let usual: PaymentMix = PaymentMix([
        (.create, 4), (.confirm, 4), (.capture, 4), (.refund, 1), (.retrieve, 6), (.list, 1),
    ])

    static func only(_ step: PaymentStep) -> PaymentMix { PaymentMix([(step, 1)]) }

    private init(_ weights: [(step: PaymentStep, weight: Int)]) {
        let places: [(step: PaymentStep, place: Double)] = weights.flatMap { step, weight in
            (0..<weight).map { (step, (Double($0) + 0.5) / Double(weight)) }
        }
        cycle = places.sorted { $0.place < $1.place }.map(\.step)
        defaultValueDescription = weights.map { "\($0.step)=\($0.weight)" }.joined(separator: ",")
    }

    init?(argument: String) {
        var weights: [(step: PaymentStep, weight: Int)] = []
        for part in argument.split(separator: ",", omittingEmptySubsequences: false) {
            let words: [Substring] = part.split(separator: "=", omittingEmptySubsequences: false)
            guard words.count == 2, let step = PaymentStep(rawValue: String(words[0])),
                let weight = Int(words[1]), (1...Self.weightMax).contains(weight),
                !weights.contains(where: { $0.step == step })
            else { return nil }
            weights.append((step, weight))
        }
        self.init(weights)
    }
}
