/// Pairs the words of a name with those of a listed one, in any order, and scores the result.
///
///     equal words ─▶ two words written as one ─▶ similar words ─▶ a person's initials
///
/// The score starts at 100. Edits take points in proportion to the distinctive letters that were
/// paired, so short names have to be nearly equal. Words that are left over take points too. The
/// weights were tuned on labelled pairs, which `LabelledPairsTests` scores.
struct Alignment {
    /// The words without a partner so far.
    private var own: [Word]
    private var listed: [Word]
    private var cost = 0
    /// The distinctive words that were paired, and their letters.
    private var pairCount = 0
    private var letterCount = 0
    private var initialCount = 0

    /// The lowest score of a hit.
    static let threshold = 70

    static func score(_ name: ComparedName, _ listed: ComparedName, _ kind: ListedParty.Kind) -> Int
    {
        if name.joined.letters == listed.joined.letters { return 100 }
        // Abbreviations sound alike by chance.
        if name.joined.sounds == listed.joined.sounds, name.joined.sounds.count > 5 { return 95 }
        var pairs = Alignment(own: name.words, listed: listed.words)
        pairs.pair { $0.letters == $1.letters ? 0 : nil }
        for _ in 0..<2 {
            pairs.pairCompounds()
            (pairs.own, pairs.listed) = (pairs.listed, pairs.own)
        }
        pairs.pair { $0.distance(to: $1) }
        if pairs.pairCount > 1, pairs.cost == 0 {
            // Beside two equal words, a short one may differ more.
            pairs.pair {
                $0.isDistinctive && $1.isDistinctive
                    ? $0.distance(to: $1, limit: Word.distanceMax) : nil
            }
        }
        if kind == .person { pairs.pairInitials() }
        let isSameStart = name.words.first?.letters == listed.words.first?.letters
        return pairs.loss(kind, isSameStart: isSameStart).map { 100 - $0 } ?? 0
    }

    private init(own: [Word], listed: [Word]) { (self.own, self.listed) = (own, listed) }

    private mutating func pair(by distance: (Word, Word) -> Int?) {
        for place in own.indices.reversed() {
            var best: (place: Int, cost: Int)?
            for other in listed.indices {
                if let cost = distance(own[place], listed[other]), cost < best?.cost ?? .max {
                    best = (other, cost)
                }
            }
            guard let best else { continue }
            let (one, two) = (own.remove(at: place), listed.remove(at: best.place))
            cost += best.cost
            if one.isDistinctive, two.isDistinctive {
                pairCount += 1
                letterCount += max(one.letters.count, two.letters.count)
            } else {
                letterCount += (one.letters.count + 1) / 2
            }
        }
    }

    private mutating func pairCompounds() {
        var place = 0
        while place + 1 < own.count {
            let compound = own[place] + own[place + 1]
            let found = listed.firstIndex {
                $0.letters.count == compound.letters.count && $0.distance(to: compound) ?? 2 < 2
            }
            guard let found else {
                place += 1
                continue
            }
            own.removeSubrange(place...place + 1)
            cost += listed.remove(at: found).letters == compound.letters ? 0 : 1
            letterCount += compound.letters.count
            pairCount += 1
        }
    }

    private mutating func pairInitials() {
        let (count, before) = (own.count, (pairCount, letterCount))
        func abbreviates(_ short: Word, _ long: Word) -> Bool {
            // Two letters are a name of their own.
            short.letters.count != 2 && long.letters.starts(with: short.letters)
        }
        pair { abbreviates($0, $1) || abbreviates($1, $0) ? 0 : nil }
        initialCount = count - own.count
        (pairCount, letterCount) = before
    }

    /// The points that are lost; nil where the names are different ones.
    private func loss(_ kind: ListedParty.Kind, isSameStart: Bool) -> Int? {
        let (added, missing) = (own.count { $0.isDistinctive }, listed.count { $0.isDistinctive })
        // Where each has a word that the other lacks, they are relatives or strangers.
        guard pairCount > 0, added == 0 || missing == 0 else { return nil }
        let commonCount = own.count + listed.count - added - missing
        let edits = 80 * cost / letterCount + 8 * initialCount
        switch (pairCount, kind) {
        // Ships have everyday names.
        case (1, .vessel), (1, .aircraft): return nil
        case (1, _) where added + missing == 0:
            // No number of common words hides a long listed one.
            let counted = listed.isEmpty && letterCount > 6 ? min(1, commonCount) : commonCount
            return edits + 6 + 110 * counted / letterCount
        // A long first word may be that of a group, and the other one that of its branch.
        case (1, .organization) where isSameStart && added + missing + commonCount == 1:
            return letterCount > 6 + missing ? edits + 28 : nil
        case (1, _): return nil
        // Lists have middle names and patronymics, which people leave out.
        case (_, .person):
            return edits + min((cost > 2 ? 14 : 8) * (added + missing) + 2 * commonCount, 24)
        // A name that contains a listed one is a hit, whatever it adds.
        case _ where listed.isEmpty: return edits + min(20 * added + 10 * commonCount, 26)
        default: return edits + 20 * (added + missing) + 10 * commonCount
        }
    }
}
