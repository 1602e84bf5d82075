import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Gateway
import Law
import Packs
import Payments
import Primitives
import Settings
import Telemetry
import Vault

/// Names a rule pack outside a cluster.
struct RulePackArgument: ParsableArguments {
    @Argument(
        help: "A built-in pack (eea, uk, india, us, schemes), a YAML file, or a signed pack.",
        completion: .file())
    var pack: String

    /// - Parameter jurisdiction: asked for a source, which has none.
    func read(jurisdiction: () throws(CommandFailure) -> String) throws(CommandFailure)
        -> (file: PackFile, pack: RulePack, isSource: Bool)
    {
        let shipped = RulePackSource.yaml(ofShipped: pack).map { Array($0.utf8) }
        guard let bytes = shipped ?? Files.read(pack) else {
            throw CommandFailure(
                .unavailable, "there is no shipped pack of this name, and no readable file",
                at: pack,
                remedy:
                    "the built-in packs are \(RulePackSource.shippedNames.joined(separator: ", "))"
            )
        }
        let isSource = !bytes.starts(with: "SUNNYPACK".utf8)
        let file =
            isSource
            ? try Self.file(
                of: RulePackSource.read(
                    ConfigurationText.read(bytes, file: pack), file: pack,
                    jurisdiction: jurisdiction(), today: CivilDay(CivilClock.now)))
            : try PackFile(path: pack)
        do throws(LawError) {
            let rules = try file.rulePack(sha256: sha256Digest)
            try rules.test()
            return (file, rules, isSource)
        } catch {
            throw CommandFailure(
                .badConfiguration, error.description, at: pack,
                remedy: "sunny compliance packs sign makes a rule pack")
        }
    }

    /// Of today, and without a signature.
    static func file(of text: RulePackText) throws(CommandFailure) -> PackFile {
        do {
            return try PackFile(
                .rules, date: CivilDay(CivilClock.now),
                entryCount: text.rules.count + text.parameters.count, content: text.encoded,
                sha256: sha256Digest)
        } catch { throw error.failure(at: text.name) }
    }

    func require(_ rules: RulePack, toBeFor jurisdiction: String?) throws(CommandFailure) {
        guard let jurisdiction, jurisdiction != rules.text.jurisdiction else { return }
        throw CommandFailure(
            .badConfiguration, "the pack is signed for the jurisdiction \(rules.text.jurisdiction)",
            at: pack, remedy: "sign its source for \(jurisdiction)")
    }
}

struct RulePackSourceCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "source", abstract: "Print the YAML of a built-in rule pack.",
        discussion: """
            EXAMPLE:
              sunny compliance packs source eea > eea.yaml
            """)

    @Argument(help: "The pack's name: eea, uk, india, us or schemes.")
    var name: String

    @OptionGroup var output: OutputOption

    func run() throws {
        guard let yaml = RulePackSource.yaml(ofShipped: name) else {
            throw CommandFailure(
                .usage, "no pack \(name) is shipped",
                remedy:
                    "the built-in packs are \(RulePackSource.shippedNames.joined(separator: ", "))")
        }
        output.tell(["name": name, "source": yaml], String(yaml.dropLast()))
    }
}

struct RulePackCheckCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check", abstract: "Run a rule pack's examples, or test a payment against it.",
        discussion: """
            EXAMPLE:
              sunny compliance packs check eea --fact 'amount=40 eur' --fact card_country=DE

            The command needs no cluster, and checks no signature.
            """)

    @OptionGroup var source: RulePackArgument

    @Option(help: ArgumentHelp("An attribute of the payment to test.", valueName: "name=value"))
    var fact: [String] = []

    @Option(help: "The payment's date or time, such as 2027-04-01. [default: now]")
    var at: String?

    @Flag(help: "Time the evaluation of this pack together with all built-in packs.")
    var time = false

    @OptionGroup var output: OutputOption

    private struct Trial: Encodable {
        let outcome: String
        let rules: [String]
        let nanoseconds: Int64?
    }

    func run() throws {
        let pack = try source.read { "" }.pack
        guard !fact.isEmpty || at != nil || time else {
            let page = RulePacksPage.Pack(
                SignedRules(pack, signer: ""), role: "file", at: CivilClock.now)
            return output.tell(
                page, page.text + "\n\nexamples passed: \(pack.text.examples.count)",
                warning: page.isExpired ? "the pack expired on \(page.until)" : nil)
        }
        let (facts, instant): (LawFacts, Timestamp)
        do {
            facts = try LawFacts(written: fact)
            instant =
                try at.map { try CivilDay(written: $0)?.start ?? LawPeriod.instant($0) }
                ?? CivilClock.now
        } catch { throw ValidationError("\(error)") }
        let ruling = Statutes([pack]).ruling(on: facts, at: instant)
        let nanoseconds = time ? try Self.measure(facts, under: pack, at: instant) : nil
        var lines = [ruling.outcome] + ruling.grounds.map { "  \($0.rule): \($0.citation)" }
        if let nanoseconds { lines.append("\(nanoseconds) ns for a ruling") }
        output.tell(
            Trial(
                outcome: ruling.outcome, rules: ruling.grounds.map(\.rule), nanoseconds: nanoseconds
            ), lines.joined(separator: "\n"))
    }

    /// The nanoseconds in which a shard rules on a payment, and counts and encodes the result.
    private static func measure(_ facts: LawFacts, under pack: RulePack, at time: Timestamp) throws
        -> Int64
    {
        let others = try RulePackSource.shippedNames.filter { $0 != pack.text.name }.map {
            let text = try RulePackSource.shipped(
                $0, jurisdiction: "", today: CivilDay(CivilClock.now))
            return try RulePack(text, id: pack.id)
        }
        let (statutes, metrics) = (Statutes([pack] + others), GatewayMetrics(MetricRegistry()))
        let (start, count) = (ContinuousClock.now, Int64(100_000))
        for _ in 0..<count {
            let question = LawQuestion(facts, statutes, at: time, isLive: true)
            guard let law = question.applied(canAuthenticate: true) else { continue }
            metrics.applied(law)
            withExtendedLifetime(law.encoded) {}
        }
        return (ContinuousClock.now - start).wholeNanoseconds / count
    }
}

struct RulePackSignCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sign", abstract: "Sign a rule pack for a feed or for another operator.",
        discussion: """
            EXAMPLE:
              sunny compliance packs sign eea.yaml --jurisdiction eu --into eea.pack \\
                --operator ./ada

            Signing a pack again keeps its content and sets its date to today. Do this regularly, \
            so that a feed does not become stale.
            """)

    @OptionGroup var source: RulePackArgument

    @Option(help: "The jurisdiction in which the pack applies.")
    var jurisdiction: String

    @Option(help: "The pack file to write.", completion: .file())
    var into: String

    @OptionGroup var signer: SignerOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let pack = try source.read { jurisdiction }.pack
        try source.require(pack, toBeFor: jurisdiction)
        let summary = try RulePackArgument.file(of: pack.text)
            .write(to: into, signedBy: signer.folder)
        let unsigned = "no operator is named, and clusters refuse the pack until it is signed"
        output.tell(summary, summary.text, warning: summary.signedBy == nil ? unsigned : nil)
    }
}

extension RulePacksPage.Pack {
    /// Its parameters and rules.
    var text: String {
        func lines(_ head: String, _ from: String?, _ until: String?, _ source: String) -> String {
            let dates = (from.map { ", from \($0)" } ?? "") + (until.map { ", until \($0)" } ?? "")
            return "\n  \(head)\(dates)\n      \(source)"
        }
        func time(_ milliseconds: Int64) -> String {
            let instant = Timestamp(milliseconds: milliseconds)
            let (day, clock) = (CivilDay(instant), CivilTime(instant))
            let digits = [clock.hour, clock.minute, clock.second].map { "\(100 + $0)".dropFirst() }
            return day.start == instant ? "\(day)" : "\(day)T\(digits.joined(separator: ":"))Z"
        }
        var text = "\(name) version \(version), from \(from) until \(until), for merchants "
        text += countries.isEmpty ? "anywhere" : "in \(countries.joined(separator: " "))"
        for item in parameters {
            text += lines(
                "\(item.name) = \(item.value)", item.from.map(time), item.until.map(time),
                "\(item.citation) (checked: \(item.checked))")
        }
        for item in rules {
            text += lines(
                "\(item.name): \(item.action) if \(item.condition)", item.from, item.until,
                "\(item.citation) (checked: \(item.checked))")
        }
        return text
    }
}
