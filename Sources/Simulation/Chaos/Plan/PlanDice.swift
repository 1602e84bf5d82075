import Primitives

/// The chance with which a seed draws its plan.
public struct PlanDice: Sendable {
    private var random: SeededRandom

    /// Each name has numbers of its own.
    public init(seed: UInt64, _ name: String) { random = SeededRandom(seed: seed, of: name) }

    public mutating func draw(_ range: ClosedRange<Int>) -> Int {
        Int.random(in: range, using: &random)
    }

    public mutating func oneIn(_ count: Int) -> Bool { draw(1...count) == 1 }

    public mutating func milliseconds(_ range: ClosedRange<Int>) -> Duration {
        .milliseconds(draw(range))
    }

    /// - Parameter choices: at least one.
    public mutating func pick<Choice>(_ choices: [Choice]) -> Choice {
        choices[draw(0...choices.count - 1)]
    }

    public mutating func shuffle<Choice>(_ choices: [Choice]) -> [Choice] {
        choices.shuffled(using: &random)
    }

    /// Sets each option that has values to draw, with a chance of one in `count`.
    mutating func options(_ declared: [PlanOption], oneIn count: Int) -> PlanOptions {
        var options: PlanOptions = [:]
        for option in declared where !option.drawn.isEmpty && oneIn(count) {
            options[option.name] = pick(option.drawn)
        }
        return options
    }
}
