import ConfigText
import ISO8583

/// The part `mac` of a dialect.
enum MACPart {
    static func read(
        _ root: ConfigurationSection, _ fields: FieldsPart,
        _ plans: [Dialect.Operation: MessagePlan], _ answers: AnswerRules
    ) throws(CommandFailure) -> MACRule? {
        guard root.has("mac") else { return nil }
        let section = try root.section("mac", keys: ["algorithm", "covers", "bytes", "network"])
        let algorithm: MACAlgorithm = try section.choice("algorithm")
        let byteCount = try section.integer("bytes", in: 4...algorithm.byteCount, else: 8)
        let hasSecondBitmap = fields.table.numbers.contains { $0 > 64 }
        for number: FieldNumber in hasSecondBitmap ? [64, 128] : [64] {
            guard let field = fields.table[number], field.content == .binary,
                field.length == .fixed, field.room >= byteCount
            else {
                throw section.failure(
                    "algorithm", "field \(number) cannot hold a MAC of \(byteCount) bytes",
                    remedy: "define it under fields: \(number): b\(max(8, byteCount))")
            }
            guard
                !plans.values.contains(where: { $0.entries.contains { $0.place.field == number } })
            else {
                throw section.failure(
                    "algorithm", "a message sets field \(number), which has the MAC",
                    remedy: "remove it from the message")
            }
        }
        return MACRule(
            algorithm: algorithm, coverage: try coverage(section, fields, plans, answers),
            byteCount: byteCount, coversNetworkMessages: try section.flag("network", else: false))
    }

    private static func coverage(
        _ section: ConfigurationSection, _ fields: FieldsPart,
        _ plans: [Dialect.Operation: MessagePlan], _ answers: AnswerRules
    ) throws(CommandFailure) -> MACRule.Coverage {
        guard section.isList("covers") else {
            return try section.value("covers", expecting: "message, or a list of fields") {
                $0 == "message" ? .message : nil
            }
        }
        let numbers = try fields.numbers(section, "covers")
        let amounts = plans.values.flatMap(\.entries).filter {
            answers.confirmed.contains($0.place) && $0.value.facts.contains(.amount)
        }
        let needed = [answers.code.field] + answers.matching + amounts.map(\.place.field).sorted()
        for number in needed where !numbers.contains(number) {
            throw section.failure(
                "covers", "without field \(number), an approval could be forged",
                remedy: "add it: a MAC has to cover the response code, the amount and answers.match"
            )
        }
        return .fields(numbers)
    }
}
