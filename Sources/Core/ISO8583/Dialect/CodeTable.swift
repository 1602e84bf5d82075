/// The meanings of a host's response codes in the answers to one operation.
public struct CodeTable: Sendable {
    public enum Meaning: Hashable, Sendable {
        /// Done as asked; for a reversal, the original can never hold money again.
        case approved
        /// Approved for less, which is reversed.
        case partial
        case unknown
        /// Certainly not done, with the card schemes' code of two characters.
        case declined(as: String)
    }

    public struct Entry: Hashable, Sendable {
        /// One to four letters or digits. A `?` stands for any one, and a decline as `??` keeps
        /// the host's code.
        public let code: String
        public let meaning: Meaning

        public init(code: String, meaning: Meaning) {
            self.code = code
            self.meaning = meaning
        }
    }

    /// The codes without a `?`: the operation's own first, then in the order of the file.
    public let entries: [Entry]
    /// The codes of `entries` as numbers, ascending, each with its index there.
    private let index: [(code: UInt32, entry: Int)]
    private let patterns: [(bytes: [UInt8], meaning: Meaning)]
    private let repeats: [UInt32]

    /// - Parameter entries: Of two that have one code, the first counts.
    public init(_ entries: [Entry], approvedIfRepeated: [String]) {
        var seen: Set<String> = []
        let exact = entries.filter { !$0.code.contains("?") && seen.insert($0.code).inserted }
        self.entries = exact
        index = exact.indices.map { (code: Self.number(exact[$0].code.utf8), entry: $0) }
            .sorted { $0.code < $1.code }
        patterns = entries.filter { $0.code.contains("?") }.map {
            (Array($0.code.utf8), $0.meaning)
        }
        repeats = approvedIfRepeated.map { Self.number($0.utf8) }
    }

    /// The first code that approves; empty without one.
    public var approval: String { entries.first { $0.meaning == .approved }?.code ?? "" }

    /// A code that declines, if possible as "function not supported"; nil without one.
    public var refusal: String? {
        if meaning(of: ArraySlice("40".utf8)) == .declined(as: "40") { return "40" }
        let declines = entries.filter { if case .declined = $0.meaning { true } else { false } }
        return (declines.first { $0.meaning == .declined(as: "40") } ?? declines.first)?.code
    }

    /// Nil for a code that is not listed.
    public func meaning(of code: ArraySlice<UInt8>) -> Meaning? {
        guard code.count <= 4, code.allSatisfy(\.isAlphanumeric) else { return nil }
        let number = Self.number(code)
        var (low, high) = (0, index.count)
        while low < high {
            let middle = (low + high) / 2
            if index[middle].code == number { return entries[index[middle].entry].meaning }
            if index[middle].code < number { low = middle + 1 } else { high = middle }
        }
        let meaning = patterns.first { pattern in
            pattern.bytes.elementsEqual(code) { $0 == $1 || $0 == UInt8(ascii: "?") }
        }?.meaning
        guard case .declined(let name) = meaning, name.contains("?") else { return meaning }
        return .declined(as: String(decoding: code, as: UTF8.self))
    }

    /// Whether the code tells a repetition that the host has the first message.
    public func approvesRepeat(_ code: ArraySlice<UInt8>) -> Bool {
        code.count <= 4 && repeats.contains(Self.number(code))
    }

    private static func number(_ code: some Sequence<UInt8>) -> UInt32 {
        code.reduce(0) { $0 << 8 | UInt32($1) }
    }
}
