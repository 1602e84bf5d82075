import Acquirer
import ArgumentParser
import CommandKit
import ConfigText
import Dialects
import ISO8583
import MAC
import Payments
import Primitives

/// The options of `sunny acquirer` that only an ISO 8583 host has.
struct ISO8583HostOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "\(Dialect.shippedNames.joined(separator: ", ")), or a dialect's file. "
                + "[default: sunny]", valueName: "name|file"), completion: .file())
    var dialect: String?

    @Option(help: "A file with the dialect's MAC key, in hexadecimal.", completion: .file())
    var macKeyFile: String?

    @Option(
        name: .customLong("merchant-number"),
        help: ArgumentHelp(
            "A merchant number that the host has assigned; it refuses others. Repeatable.",
            valueName: "number"))
    var merchants: [String] = []

    @Option(
        help: ArgumentHelp(
            "The assigned terminals, such as T0000001..T0000004,T0000009. The host refuses "
                + "other terminals, and a STAN that a terminal reuses within a day.",
            valueName: "ids"))
    var terminals: String?

    @Flag(help: "Acknowledge and forget reversals of unknown originals, as some hosts do.")
    var forgetUnknownReversals = false

    @Flag(help: "Accept one session at a time from each region, as some hosts do.")
    var oneSession = false

    /// One of those that were given.
    var firstFlag: String? {
        [
            ("--dialect", dialect != nil), ("--mac-key-file", macKeyFile != nil),
            ("--merchant-number", !merchants.isEmpty), ("--terminals", terminals != nil),
            ("--forget-unknown-reversals", forgetUnknownReversals), ("--one-session", oneSession),
        ].first { $0.1 }?.0
    }

    /// Reads the files.
    func apply(to options: inout AcquirerHost.Options) throws(CommandFailure) {
        if let dialect { options.dialect = try Dialect.load(dialect) }
        options.macKey = try key(of: options.dialect)
        options.assignments = try assignments(in: options.dialect)
        options.forgetsUnknownReversals = forgetUnknownReversals
        options.takesOneSession = oneSession
    }

    private func assignments(in dialect: Dialect) throws(CommandFailure) -> Assignments {
        var link = LinkIdentities(common: AcquirerIdentity())
        link.terminalLengthMax = dialect.longest(.terminal) ?? link.terminalLengthMax
        link.merchantNumberLengthMax =
            dialect.longest(.merchantNumber) ?? link.merchantNumberLengthMax
        do throws(TypingError) {
            return Assignments(
                merchants: Set(try merchants.map(link.merchantNumber(typed:))),
                terminals: Set(try terminals.map(link.terminals(typed:)) ?? []))
        } catch {
            throw CommandFailure(
                .usage, "\(error)", remedy: "give the values of the link's `identity`")
        }
    }

    private func key(of dialect: Dialect) throws(CommandFailure) -> SoftwareMACKey? {
        guard let algorithm = dialect.mac?.algorithm else {
            guard macKeyFile != nil else { return nil }
            throw CommandFailure(
                .usage, "the dialect has no MAC", at: dialect.name,
                remedy: "leave --mac-key-file out, or name another --dialect")
        }
        let counts = algorithm.keyByteCounts
        let remedy =
            "create a key, and give the link the same one: openssl rand -hex \(counts[0]) > mac.key"
        guard let macKeyFile else {
            throw CommandFailure(
                .usage, "the dialect has a MAC, and --mac-key-file is missing", at: dialect.name,
                remedy: remedy)
        }
        guard let bytes = KeyText.bytes(try Files.contents(of: macKeyFile)),
            let key = SoftwareMACKey(algorithm: algorithm, key: bytes)
        else {
            throw CommandFailure(
                .badConfiguration,
                "the file has no key of \(counts.map { "\(2 * $0)" }.joined(separator: " or ")) "
                    + "hexadecimal digits", at: macKeyFile, remedy: remedy)
        }
        return key
    }
}
