import Admin
package import ArgumentParser
import ConfigText

/// A command line before it is parsed: the command that it names, and the words after that name.
package struct CommandCall {
    /// Such as `["keys", "create"]`.
    package private(set) var path: [String] = []
    let arguments: [String]
    private var command: any ParsableCommand.Type

    package init(_ words: [String], root: any ParsableCommand.Type) {
        command = root
        for word in words {
            let subcommands = command.configuration.subcommands
            guard let next = subcommands.first(where: { $0._commandName == word }) else { break }
            command = next
            path.append(word)
        }
        arguments = Array(words.dropFirst(path.count))
    }

    /// The command with its arguments; nil for a mistake or a request for help, whose texts need
    /// the commands above it. From the root, the parser would first read all commands, which takes
    /// longer than most of them run.
    package var parsed: (any ParsableCommand)? {
        guard let parsed = try? command.parseAsRoot(arguments) else { return nil }
        let own = command.configuration.defaultSubcommand ?? command
        return type(of: parsed) == own ? parsed : nil
    }

    /// The arguments that the command declares, from the parser's description of it.
    var declared: [DeclaredArgument] {
        struct Description: Decodable {
            struct Command: Decodable { let arguments: [DeclaredArgument]? }
            let command: Command
        }
        let text = (command.configuration.defaultSubcommand ?? command)._dumpHelp()
        return JSON.decode(Description.self, Array(text.utf8))?.command.arguments ?? []
    }

    /// A word that stands where a subcommand belongs, and resembles one.
    package var mistypedCommand: CommandLineMistake? {
        let names = command.configuration.subcommands.filter { $0.configuration.shouldDisplay }
            .map { $0._commandName }
        guard let word = arguments.first, word != "help", !word.hasPrefix("-"),
            let nearest = Self.nearest(to: word, among: names)
        else { return nil }
        return CommandLineMistake("there is no command '\(word)'", nearest: nearest)
    }

    /// The first unknown option, or duration without a unit. The parser would report the effect
    /// instead, such as a required option that is missing.
    package var mistypedOption: CommandLineMistake? {
        let declared = declared
        let names = declared.flatMap(\.spellings) + Self.builtIn
        let options = arguments.prefix { $0 != "--" }
        for (index, text) in options.enumerated() {
            // A single dash also begins short options and negative numbers.
            let word = OptionWord(names.contains("-" + text) ? "-" + text : text)
            guard word.name.hasPrefix("--") else { continue }
            guard names.contains(word.name), text.hasPrefix("--") else {
                let nearest =
                    ReleasedSpellings.successors(of: word.name).first(where: names.contains)
                    ?? Self.nearest(to: word.name, among: names.filter { $0.hasPrefix("--") })
                return CommandLineMistake(
                    "Unknown option '\(OptionWord(text).name)'", nearest: nearest)
            }
            if let usual = declared.first(where: { $0.spellings.contains(word.name) })?.duration,
                let value = word.value ?? options.dropFirst(index + 1).first,
                Double(value) != nil, DurationArgument(argument: value + "d") != nil, value != "0"
            {
                return CommandLineMistake(
                    "\(word.name) takes a duration with a unit (s, min, h or d), such as \(usual)")
            }
        }
        return nil
    }

    private static let builtIn = ["--help", "--version", "--generate-completion-script"]

    /// A name that begins with the word counts too: `--merch` is an abbreviation, not a slip.
    private static func nearest(to word: String, among names: [String]) -> String? {
        Spelling.nearest(to: word, among: names)
            ?? names.first { word.count >= 4 && $0.hasPrefix(word) }
    }
}

/// An option, a flag or a positional argument, as `--experimental-dump-help` describes it.
struct DeclaredArgument: Decodable {
    enum Kind: String, Decodable { case positional, option, flag }

    struct Name: Decodable {
        let kind: String
        let name: String
    }

    let kind: Kind
    let names: [Name]?
    let defaultValue: String?

    var spellings: [String] { (names ?? []).map { ($0.kind == "long" ? "--" : "-") + $0.name } }

    /// The default of an option that takes a duration.
    var duration: DurationArgument? {
        defaultValue.flatMap { $0 == "0" ? nil : DurationArgument(argument: $0) }
    }
}

/// `--name` or `--name=value`.
struct OptionWord {
    let name: String
    let value: String?

    init(_ text: String) {
        let sign = text.firstIndex(of: "=")
        name = String(text[..<(sign ?? text.endIndex)])
        value = sign.map { String(text[text.index(after: $0)...]) }
    }
}
