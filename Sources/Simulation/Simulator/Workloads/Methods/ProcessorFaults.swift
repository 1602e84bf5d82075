import Primitives
import ProcessorHost

/// Faults of processors that meet the next one or two calls of a workload.
final class ProcessorFaults {
    private let processors: [WorldProcessor]
    private var random: SeededRandom
    /// Only in some worlds, so that in the others every notice has to count.
    private let losesNotices: Bool
    private var hasStalled = false
    /// The faults that are counted, each as often as it was set.
    private(set) var cases: [String] = []
    /// Whether a processor may refuse a capture or a refund.
    var refusesOrders = true

    /// The longest time for which a call or a notice is held up.
    private static let stall = Duration.milliseconds(4500)

    private static let names = [
        "silence", "dark", "stall", "stall", "late", "disconnect before", "disconnect after", "cut",
        "401", "429", "500", "502", "503", "unknown-status", "decline", "refuse", "notices early",
        "notices twice", "notices twice", "notices late",
    ]

    init(_ processors: [WorldProcessor], _ random: SeededRandom) {
        (self.processors, self.random) = (processors, random)
        losesNotices = self.random.chance(1, in: 3)
    }

    func disturb() {
        let processor = pick(processors)
        // The bank for debits has no calls: its files are cut, doubled and late.
        let line =
            processor.kind == .sepa || random.chance(1, in: 8)
            ? pick(["return", "settle"]) : callFault()
        if refusesOrders || !line.hasPrefix("refuse") { processor.tell(line) }
    }

    /// Waits after the healing until the calls that were held up have arrived.
    func outlast(in world: World) throws {
        if hasStalled { try world.run(for: Self.stall) }
    }

    private func callFault() -> String {
        let name = losesNotices && random.chance(1, in: 3) ? "notices never" : pick(Self.names)
        var words = [name, pick(["authorization", "advice", "advice", "reversal", "all"])]
        if name == "decline" { words[1] = "51" }
        if name == "refuse" { words[1] = "advice 05" }
        if name.hasPrefix("notices") {
            words[1] = "all"
            cases.append("fault_notices_\(name.dropFirst(8))")
        }
        if ["stall", "late", "notices late"].contains(name) {
            words.append("\(pick([300, 2000, Self.stall.wholeMilliseconds]))")
            hasStalled = true
        }
        return words.joined(separator: " ") + " count \(pick([1, 2]))"
    }

    private func pick<Value>(_ values: [Value]) -> Value { values.randomElement(using: &random)! }
}
