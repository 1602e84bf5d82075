/// A word of a name.
struct Word: Hashable, Sendable {
    let letters: [UInt32]
    /// The letters without the differences between the usual romanizations.
    let sounds: [UInt32]
    /// Whether it tells names apart, as "trading" and "bin" do not.
    let isDistinctive: Bool
    /// A bit for each of its sounds, which rejects most pairs at once.
    private let mask: UInt32

    /// Bounds a comparison. Longer words are compared by their start.
    private static let letterCountMax = 200
    /// Two edits.
    static let distanceMax = 4

    init(_ text: String) {
        let letters = text.unicodeScalars.prefix(Self.letterCountMax)
        var sounds: [Unicode.Scalar] = []
        let isNumber = text.utf8.count { $0 <= UInt8(ascii: "9") } * 2 >= text.utf8.count
        for letter in letters {
            if isNumber { sounds.append(letter) } else { Self.add(letter, to: &sounds) }
        }
        self.init(
            letters.map(\.value), sounds.map(\.value),
            isDistinctive: text.utf8.count > 1 && !Vocabulary.common.contains(text))
    }

    static func + (first: Word, second: Word) -> Word {
        Word(first.letters + second.letters, first.sounds + second.sounds, isDistinctive: true)
    }

    private init(_ letters: [UInt32], _ sounds: [UInt32], isDistinctive: Bool) {
        (self.letters, self.sounds, self.isDistinctive) = (letters, sounds, isDistinctive)
        mask = sounds.reduce(0) { $0 | 1 << ($1 & 31) }
    }

    private static func add(_ letter: Unicode.Scalar, to sounds: inout [Unicode.Scalar]) {
        switch (sounds.last, letter) {
        case (_, "y"), (_, "j"), (_, "1"): add("i", to: &sounds)
        case (_, "0"): add("o", to: &sounds)
        case (_, "w"): add("v", to: &sounds)
        case (_, "q"), (_, "c"): add("k", to: &sounds)
        case (_, "z"): add("s", to: &sounds)
        case (_, "x"): sounds += ["k", "s"]
        case ("p", "h"): sounds[sounds.count - 1] = "f"
        case ("o", "u"), ("o", "o"): sounds[sounds.count - 1] = "u"
        case ("e", "e"): sounds[sounds.count - 1] = "i"
        case ("d", "h"), ("t", "h"), ("g", "h"), (letter, _): break
        default: sounds.append(letter)
        }
    }

    /// The cost of the edits that lead to the other word; nil where they make it another word.
    /// Another romanization, or one vowel for another, costs 1; any other letter changed, added or
    /// swapped, 2.
    ///
    /// - Parameter limit: in place of the one that follows from the words' length.
    func distance(to other: Word, limit: Int? = nil) -> Int? {
        guard (mask ^ other.mask).nonzeroBitCount <= 4 else { return nil }
        if sounds == other.sounds { return letters == other.letters ? 0 : 1 }
        let length = max(letters.count, other.letters.count)
        let limit = limit ?? (length < 4 ? length - 1 : length < 6 ? 3 : Self.distanceMax)
        let cost = min(Self.edits(letters, other.letters), Self.edits(sounds, other.sounds))
        return cost <= limit ? cost : nil
    }

    /// Whether less than two edits lie between them. A hit needs one such pair.
    func isClose(to other: Word) -> Bool {
        (mask ^ other.mask).nonzeroBitCount <= 3 && distance(to: other, limit: 3) != nil
    }

    private static func edits(_ first: [UInt32], _ second: [UInt32]) -> Int {
        guard 2 * abs(first.count - second.count) <= distanceMax else { return .max }
        let width = second.count + 1
        var costs = [Int](repeating: 0, count: (first.count + 1) * width)
        for column in 0..<width { costs[column] = 2 * column }
        for (row, one) in first.enumerated() {
            costs[(row + 1) * width] = 2 * (row + 1)
            for (column, two) in second.enumerated() {
                let here = (row + 1) * width + column + 1
                let change = one == two ? 0 : Self.isVowel(one) && Self.isVowel(two) ? 1 : 2
                costs[here] = min(
                    costs[here - width - 1] + change, costs[here - width] + 2, costs[here - 1] + 2)
                if row > 0, column > 0, one == second[column - 1], two == first[row - 1] {
                    costs[here] = min(costs[here], costs[here - 2 * width - 2] + 2)
                }
            }
        }
        return costs[costs.count - 1]
    }

    private static func isVowel(_ letter: UInt32) -> Bool {
        letter == 0x61 || letter == 0x65 || letter == 0x69 || letter == 0x6F || letter == 0x75
    }
}
