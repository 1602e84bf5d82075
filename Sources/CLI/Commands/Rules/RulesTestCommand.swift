import ArgumentParser
import CommandKit

struct RulesTestCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "test",
        abstract: "Backtest a rule: count the past charges that it would have matched.",
        discussion: """
            EXAMPLE:
              sunny rules test "Block if :declined_charges_per_card_number_daily: > 3" \
            --dir /tmp/shop

            The test uses the attributes and the risk score that each charge had at the time. It \
            changes nothing.
            """)

    @Argument(
        help: "The rule: ACTION if CONDITION. Actions: Allow, Block, Review, Request 3D Secure.")
    var rule: String

    @Option(help: "The number of charges after which the test stops. It begins with the newest.")
    var limit: Int64 = 100_000

    @OptionGroup var merchant: MerchantOption
    @OptionGroup var output: OutputOption

    private struct Tally: Codable {
        var tested: [String: Int64] = [:]
        var matched: [String: Int64] = [:]
        var examples: [String] = []
        /// The payment behind which the test would go on.
        var next: String?
        /// Nil from an older node.
        var warnings: [String]?

        var testedCount: Int64 { tested.values.reduce(0, &+) }

        var text: String {
            let rows = ["succeeded", "fraudulent", "refunded", "declined", "blocked"].map { fate in
                "  \(fate)" + String(repeating: " ", count: 12 - fate.count)
                    + "\(matched[fate] ?? 0) of \(tested[fate] ?? 0)"
            }
            let head =
                "The rule matches \(matched.values.reduce(0, &+)) of "
                + "\(next == nil ? "all" : "the newest") \(testedCount) "
                + "charge\(testedCount == 1 ? "" : "s"):"
            let tail =
                examples.isEmpty ? [] : ["The newest matches: \(examples.joined(separator: " "))"]
            return ([head] + rows + tail).joined(separator: "\n")
        }
    }

    func run() throws {
        try RuleText.check(rule)
        var tally = Tally()
        repeat {
            let cursor = tally.next.map { [("starting_after", $0)] } ?? []
            let answer = try merchant.call(
                "POST", "/v1/radar/rules/test", [("rule", rule)] + cursor)
            let part = try RuleText.read(Tally.self, answer)
            tally.tested.merge(part.tested, uniquingKeysWith: &+)
            tally.matched.merge(part.matched, uniquingKeysWith: &+)
            tally.examples = Array((tally.examples + part.examples).prefix(3))
            (tally.next, tally.warnings) = (part.next, part.warnings)
        } while tally.next != nil && tally.testedCount < limit
        output.tell(tally, tally.text, warning: RuleText.warning(tally.warnings ?? []))
    }
}
