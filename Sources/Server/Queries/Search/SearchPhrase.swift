import Gateway

/// The value of a `text` condition: words that one text has to have, in any order.
///
/// An e-mail address is one word, so that one person's never finds another's. Other signs end a
/// word, and words that they join stay in a row: `17` finds `A-17-2`, and `A-2-17` does not.
package struct SearchPhrase: Sendable {
    private let runs: [[Substring]]

    package init(_ text: String) { runs = Self.runs(of: text) }

    package static func words(of text: String) -> [Substring] { Array(runs(of: text).joined()) }

    /// False for a phrase without words.
    package func isIn(_ texts: [String]) -> Bool {
        !runs.isEmpty
            && texts.contains { text in
                let words = Self.words(of: text)
                return runs.allSatisfy { run in
                    words.indices.contains { words[$0...].starts(with: run) }
                }
            }
    }

    private static func runs(of text: String) -> [[Substring]] {
        text.lowercased().split { $0.isWhitespace || ",;:<>()\"".contains($0) }
            .map { $0.contains("@") ? address(in: $0) : words(in: $0) }.filter { !$0.isEmpty }
    }

    /// The address, without a sentence's trailing full stop.
    private static func address(in part: Substring) -> [Substring] {
        [part.last == "." ? part.dropLast() : part]
    }

    /// Chinese and Japanese have no blanks, so each ideograph is a word.
    private static func words(in part: Substring) -> [Substring] {
        var words: [Substring] = []
        var start = part.startIndex
        for place in part.indices {
            let sign = part[place]
            let isIdeograph =
                !sign.isASCII && sign.unicodeScalars.contains { $0.properties.isIdeographic }
            guard isIdeograph || !(sign.isLetter || sign.isNumber) else { continue }
            words.append(part[start..<place])
            start = part.index(after: place)
            if isIdeograph { words.append(part[place..<start]) }
        }
        return (words + [part[start...]]).filter { !$0.isEmpty }
    }
}
