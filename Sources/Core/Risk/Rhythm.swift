/// The timing of typing and pointer on a payment page, without keys or places. A client can forge
/// it, and people who use a password manager or a switch have none: it is one feature among many,
/// and never a verdict.
public struct Rhythm: Hashable, Sendable {
    /// One movement of the pointer, in pixels.
    public struct Step: Hashable, Sendable {
        public let x: Int
        public let y: Int

        public init(x: Int, y: Int) {
            self.x = min(max(x, -Rhythm.valueMax), Rhythm.valueMax)
            self.y = min(max(y, -Rhythm.valueMax), Rhythm.valueMax)
        }
    }

    /// The milliseconds between keys.
    public let gaps: [Int]
    public let steps: [Step]
    /// The times that a field was pasted, and filled in at once; nil where the page does not tell.
    public private(set) var pastedCount: UInt8?
    public private(set) var filledCount: UInt8?

    /// Of gaps and of steps: a card's digits, and a second of movement.
    public static let countMax = 64
    static let valueMax = 9999

    public init(gaps: [Int], steps: [Step]) {
        self.gaps = gaps.prefix(Self.countMax).map { min(max($0, 0), Self.valueMax) }
        self.steps = Array(steps.prefix(Self.countMax))
    }

    /// Reads `gap,gap,…;x,y,x,y,…`, which `;pasted,filled` may follow. Nil for any other text.
    public init?(_ text: String) {
        guard text.utf8.count <= 18 * Self.countMax else { return nil }
        var lists: [[Int]] = []
        for part in text.split(separator: ";", omittingEmptySubsequences: false) {
            let words = part.split(separator: ",")
            lists.append(words.compactMap { Int($0) })
            guard lists.last?.count == words.count else { return nil }
        }
        guard lists.count == 2 || lists.count == 3 && lists[2].count == 2, lists[1].count % 2 == 0
        else { return nil }
        let steps = stride(from: 0, to: lists[1].count, by: 2).map {
            Step(x: lists[1][$0], y: lists[1][$0 + 1])
        }
        self.init(gaps: lists[0], steps: steps)
        guard lists.count == 3 else { return }
        (pastedCount, filledCount) = (UInt8(clamping: lists[2][0]), UInt8(clamping: lists[2][1]))
    }

    /// A digest, FNV-1a. Nil for less than the digits of a card, in which two hands may agree.
    public var trace: UInt32? {
        guard gaps.count + steps.count >= 14 else { return nil }
        let counts = [gaps.count, Int(pastedCount ?? 0), Int(filledCount ?? 0)]
        let numbers: [Int] = counts + gaps.sorted() + steps.flatMap { [$0.x, $0.y] }
        return numbers.reduce(0x811C_9DC5) { ($0 ^ UInt32(truncatingIfNeeded: $1)) &* 0x100_0193 }
    }

    /// From 0 for a hand to 100 for a script; nil where there is too little to tell.
    public var robotLikeness: Int? {
        switch (typing, pointing) {
        case (let typing?, let pointing?): (2 * typing + pointing) / 3
        case (let typing, let pointing): typing ?? pointing
        }
    }

    /// Hands vary by a quarter of the median gap or more, and take more than 40 ms for a key.
    private var typing: Int? {
        guard gaps.count >= 8 else { return nil }
        let median = gaps.sorted()[gaps.count / 2]
        let deviation = gaps.map { abs($0 - median) }.sorted()[gaps.count * 3 / 4]
        let evenness = 100 - deviation * 400 / max(median, 1)
        let speed = (40 - median) * 4
        return min(max(evenness, speed, 0), 100)
    }

    /// The share of steps that repeat the step before them: hands curve and change their speed.
    private var pointing: Int? {
        // Slow hands move pixel by pixel, which looks alike too.
        let pairs = zip(steps, steps.dropFirst()).filter { abs($0.0.x) + abs($0.0.y) > 4 }
        guard pairs.count >= 8 else { return nil }
        return pairs.count { abs($0.x - $1.x) <= 1 && abs($0.y - $1.y) <= 1 } * 100 / pairs.count
    }
}
