import AdminPages
import ArgumentParser
import Settings

/// How results are printed.
struct OutputOption: ParsableArguments {
    enum Format: ExpressibleByArgument, CaseIterable {
        case text, json

        init?(argument: String) {
            switch argument {
            // Tables were the only text once.
            case "text", "table": self = .text
            case "json": self = .json
            default: return nil
            }
        }

        var defaultValueDescription: String { "\(self)" }
        static var allValueStrings: [String] { allCases.map { "\($0)" } }
    }

    @Option(
        name: [.customShort("o"), .customLong("output")],
        help: "The output format, also of errors: text or json.")
    var format = Format.text

    /// Prints the result. In text form the warning goes to standard error; in JSON the result has
    /// it.
    func tell(
        _ result: some Encodable, _ text: @autoclosure () -> String, warning: String? = nil
    ) {
        switch format {
        case .json: Console.print(JSON.text(result))
        case .text:
            Console.print(text())
            if let warning { Console.complain("sunny: warning: \(warning)") }
        }
    }

    /// Prints progress, in text form only.
    func tellProgress(_ line: String) {
        switch format {
        case .json: return
        case .text: Console.print(line)
        }
    }

    /// Whether JSON was requested, also on an otherwise wrong command line.
    static var isJSONAsked: Bool {
        let words = CommandLine.arguments
        return words.contains("--output=json") || words.contains("-o=json")
            || zip(words, words.dropFirst()).contains {
                ["--output", "-o"].contains($0) && $1 == "json"
            }
    }
}

/// An error as JSON: `{"error": {…}}`.
struct ErrorReport: Encodable {
    struct Content: Encodable {
        let exitCode: Int32
        let what: String
        let place: String?
        let remedy: String?
    }

    let error: Content

    init(exitCode: Int32, what: String, place: String?, remedy: String?) {
        error = Content(exitCode: exitCode, what: what, place: place, remedy: remedy)
    }

    init(_ failure: CommandFailure) {
        self.init(
            exitCode: failure.status.rawValue, what: failure.what, place: failure.place,
            remedy: failure.remedy)
    }
}
