/// An amount as files and spreadsheets write it: `1,234.50`, `1.234,50-`, `(12.50)`, `€ 12,50 DR`.
struct WrittenAmount {
    enum Fault: Error {
        case malformed
        /// `1,234`, without a known decimal mark.
        case ambiguous
    }

    private var digits: Int128 = 0
    private(set) var placeCount = 0

    /// As far as `BookAmount` goes.
    private static let unitsMax: Int128 = 1 << 46
    private static let signs = ["$", "€", "£", "¥"]

    /// - Parameters:
    ///   - code: the currency's, in lower case, which may stand beside the number.
    ///   - exponent: the currency's decimal places in the file; nil where it has whole numbers.
    init(_ text: String, mark: Character?, code: String, exponent: Int?) throws(Fault) {
        var rest = text.lowercased()[...]
        guard rest.utf8.count <= 48 else { throw .malformed }
        var minusCount = 0
        func strip(_ words: [String]) -> Bool {
            for word in words {
                if rest.hasPrefix(word) {
                    rest = rest.dropFirst(word.count)
                } else if rest.hasSuffix(word) {
                    rest = rest.dropLast(word.count)
                } else {
                    continue
                }
                return true
            }
            return false
        }
        while !rest.utf8.allSatisfy({ Self.isDigit($0) || $0 == 0x2E || $0 == 0x2C }) {
            if rest.first == "(", rest.last == ")" {
                (rest, minusCount) = (rest.dropFirst().dropLast(), minusCount + 1)
            } else if strip(["-", "−"]) {
                minusCount += 1
            } else if strip([code, "+", " ", "cr"] + Self.signs) {
                continue
            } else if strip(["dr"]) {
                minusCount += 1
            } else {
                break
            }
        }
        guard minusCount <= 1 else { throw .malformed }
        try read(rest, mark: mark == nil ? Self.mark(of: rest, exponent: exponent) : mark!)
        if minusCount == 1 { digits = -digits }
    }

    private static func isDigit(_ byte: UInt8) -> Bool { (0x30...0x39).contains(byte) }

    /// The last mark, unless it can only separate thousands.
    private static func mark(of text: Substring, exponent: Int?) throws(Fault) -> Character {
        guard let place = text.lastIndex(where: { $0 == "." || $0 == "," }) else { return "." }
        let (last, other): (Character, Character) = text[place] == "." ? (".", ",") : (",", ".")
        let whole = text[..<place]
        if whole.contains(last) { return other }
        guard text[place...].count == 4, !whole.contains(other), whole.first != "0",
            (1...3).contains(whole.count)
        else { return last }
        guard let exponent else { return other }
        guard exponent == 3, last == "." else { throw .ambiguous }
        return last
    }

    private mutating func read(_ text: Substring, mark: Character) throws(Fault) {
        let parts = text.split(separator: mark, omittingEmptySubsequences: false)
        guard parts.count <= 2 else { throw .malformed }
        let groups = parts[0].split(omittingEmptySubsequences: false) {
            $0.isWhitespace || ".,'’".contains($0)
        }
        let fraction = parts.count == 2 ? parts[1] : ""
        let all = Array((groups.joined() + fraction).utf8)
        // India groups by two, but for the last three.
        let isGrouped =
            groups.count == 1
            || (1...3).contains(groups[0].count) && groups[0].first != "0"
                && groups.last?.count == 3
                && groups.dropFirst().allSatisfy { $0.count == 2 || $0.count == 3 }
        guard isGrouped, (1...30).contains(all.count), all.allSatisfy(Self.isDigit) else {
            throw .malformed
        }
        digits = all.reduce(0) { $0 * 10 + Int128($1 & 15) }
        placeCount = fraction.count
    }

    /// Multiplied by a power of ten from -4 to 4; nil unless that is whole, and within bounds.
    func units(shiftedBy places: Int) -> Int64? {
        var value = digits
        for _ in 0..<max(0, places - placeCount) { value *= 10 }
        for _ in 0..<max(0, placeCount - places) {
            guard value % 10 == 0 else { return nil }
            value /= 10
        }
        return value.magnitude < Self.unitsMax ? Int64(value) : nil
    }
}
