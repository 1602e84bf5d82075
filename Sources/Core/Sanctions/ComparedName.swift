/// A name as it is compared.
struct ComparedName: Sendable {
    let words: [Word]
    /// All words as one, for names that differ in their spaces.
    let joined: Word

    /// A merchant's name of a hundred characters has no more.
    private static let wordCountMax = 50
    /// The parts of the longest legal form: "S. de R.L."
    private static let formPartCountMax = 4

    init(_ text: String) {
        let all = Array(Spelling.words(of: text).prefix(Self.wordCountMax))
        var (kept, place) = ([String](), 0)
        while place < all.count {
            var (form, count) = ("", 0)
            for (length, word) in zip(1...Self.formPartCountMax, all[place...]) {
                form += word
                // The first two of "A.B.C." are no legal form.
                let isAmidLetters =
                    word.utf8.count == 1
                    && [place - 1, place + length].contains {
                        all.indices.contains($0) && all[$0].utf8.count == 1
                    }
                if !isAmidLetters, Vocabulary.ignored.contains(form) { count = length }
            }
            if count == 0, !Vocabulary.resemblesLegalForm(all[place]) {
                kept.append(Vocabulary.numbers[all[place]] ?? all[place])
            }
            place += max(1, count)
        }
        if kept.isEmpty { kept = all }
        words = kept.map { Word($0) }
        joined = Word(kept.joined())
    }
}
