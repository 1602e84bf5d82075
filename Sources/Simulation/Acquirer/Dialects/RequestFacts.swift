import ISO8583
import Primitives

/// The facts of a request, read backwards by the plan that wrote it.
struct RequestFacts {
    private var texts: [Fact: String] = [:]
    private var times: [TimePattern.Clock: [TimePattern.Part: Substring]] = [:]

    init(of request: Message, by plan: MessagePlan, in dialect: Dialect) {
        for entry in plan.entries {
            guard let text = dialect.text(at: entry.place, in: request) else { continue }
            read(text[...], as: entry.value)
        }
    }

    subscript(fact: Fact) -> String? { texts[fact] }

    func number(_ fact: Fact) -> UInt64? { texts[fact].flatMap { UInt64($0) } }

    func trace(_ fact: Fact) -> TraceNumber? {
        texts[fact].flatMap { UInt32($0) }.flatMap { TraceNumber($0) }
    }

    /// The time of the request or of its original, at UTC; nil unless the dialect tells all of it.
    func time(isOfOriginal: Bool, zone: ZoneOffsets, now: Timestamp) -> TransmissionTime? {
        if let time = digits(of: isOfOriginal ? .originalUTC : .utc) { return time }
        guard let local = digits(of: isOfOriginal ? .originalLocal : .local) else { return nil }
        let (text, year) = (local.description, CivilTime(zone.local(now)).year)
        guard let day = CivilDay("\(year)-\(text.prefix(2))-\(text.dropFirst(2).prefix(2))") else {
            return nil
        }
        let seconds = Int64((local.hour * 60 + local.minute) * 60 + local.second)
        let shown = day.start.advanced(byMilliseconds: seconds * 1000)
        let offset = zone.local(shown).milliseconds - shown.milliseconds
        return TransmissionTime(shown.advanced(byMilliseconds: -offset))
    }

    private func digits(of clock: TimePattern.Clock) -> TransmissionTime? {
        let parts = [.month, .day, .hour, .minute, .second].compactMap { times[clock]?[$0] }
        return TransmissionTime(digits: parts.joined().utf8.map { $0 })
    }

    /// False, and nothing noted, when the value cannot have written the text.
    @discardableResult
    private mutating func read(_ text: Substring, as value: FieldValue) -> Bool {
        switch value {
        case .pieces(let pieces):
            let before = self
            if read(text, as: pieces[...]) { return true }
            self = before
            return false
        case .choice(let fact, let cases, let present, let otherwise):
            for option in cases where read(text, as: option.value) {
                texts[fact] = String(decoding: option.text, as: UTF8.self)
                return true
            }
            return [present, otherwise].contains { $0.map { read(text, as: $0) } ?? false }
        }
    }

    /// A fact without a width of its own reaches to the next constant, or leaves the later pieces
    /// their widths.
    private mutating func read(_ text: Substring, as pieces: ArraySlice<FieldValue.Piece>) -> Bool {
        let widths = pieces.map(Self.width)
        // Zeros in front pad a fixed place. The blanks behind are cut off already.
        let excess = widths.contains(nil) ? 0 : text.count - widths.reduce(0) { $0 + ($1 ?? 0) }
        var rest = text.dropFirst(min(max(0, excess), text.prefix { $0 == "0" }.count))
        for (index, piece) in pieces.enumerated() {
            let later = pieces.dropFirst(index + 1)
            let taken = rest.prefix(widths[index] ?? Self.reach(in: rest, before: later))
            rest = rest.dropFirst(taken.count)
            switch piece {
            case .text(let constant):
                guard constant.starts(with: taken.utf8),
                    constant.dropFirst(taken.count).allSatisfy({ $0 == 0x20 })
                else { return false }
            case .fact(let fact): note(fact, taken)
            case .time(let clock, let pattern):
                var digits = taken
                for part in pattern.parts {
                    times[clock, default: [:]][part] = digits.prefix(part.digitCount)
                    digits = digits.dropFirst(part.digitCount)
                }
            }
        }
        return rest.isEmpty
    }

    private mutating func note(_ fact: Fact, _ text: Substring) {
        // Zeros fill the position of an absent fact; the first shard's first names are zeros too.
        let mayBeZero = [.amount, .remainingAmount, .releasedAmount, .cvc, .terminal, .reference]
            .contains(fact)
        guard !text.isEmpty, mayBeZero || text.contains(where: { $0 != "0" }) else { return }
        texts[fact] = String(text)
    }

    private static func reach(in text: Substring, before later: ArraySlice<FieldValue.Piece>) -> Int
    {
        if case .text(let constant)? = later.first, later.contains(where: { width($0) == nil }) {
            return text.utf8.prefix { $0 != constant.first }.count
        }
        return max(0, text.count - later.reduce(0) { $0 + (width($1) ?? 0) })
    }

    private static func width(_ piece: FieldValue.Piece) -> Int? {
        switch piece {
        case .text(let constant): constant.count
        case .time(_, let pattern): pattern.digitCount
        case .fact(.stan), .fact(.originalSTAN): 6
        case .fact(.originalType): 4
        case .fact(.currency), .fact(.currencyCode): 3
        case .fact: nil
        }
    }
}
