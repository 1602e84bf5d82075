import Primitives

/// A field or a subfield of a dialect.
public struct Place: Hashable, Sendable, CustomStringConvertible {
    public let field: FieldNumber
    /// The subfield's key; nil for the whole field.
    public let subfield: UInt32?
    public let definition: FieldDefinition
    /// As the file has it: `48.92`.
    public let description: String

    public init(_ field: FieldNumber, _ definition: FieldDefinition) {
        self.field = field
        subfield = nil
        self.definition = definition
        description = "\(field)"
    }

    public init(_ field: FieldNumber, _ subfield: SubfieldFormat.Subfield) {
        self.field = field
        self.subfield = subfield.key
        definition = subfield.definition
        description = "\(field).\(subfield.name)"
    }

    /// The characters that a text for it may have: two hexadecimal digits for a byte of class `b`.
    public var room: Int { definition.content == .binary ? 2 * definition.room : definition.room }

    /// Makes a text the value that a message holds: bytes for class `b`, and padded.
    public func fit(_ text: inout [UInt8]) throws(EncodingError) {
        if definition.content == .binary { try decodeHexadecimal(&text) }
        let missing = definition.room - text.count
        guard missing > 0, case .fixed = definition.length else { return }
        if definition.content == .signedNumeric, !text.isEmpty {
            return text.insert(contentsOf: repeatElement(0x30, count: missing), at: 1)
        }
        text.insert(
            contentsOf: repeatElement(definition.paddingByte, count: missing),
            at: definition.padding.isLeading ? 0 : text.count)
    }

    private func decodeHexadecimal(_ text: inout [UInt8]) throws(EncodingError) {
        for index in stride(from: 0, to: text.count, by: 2) {
            guard index + 1 < text.count, let high = text[index].hexadecimalValue,
                let low = text[index + 1].hexadecimalValue
            else { throw EncodingError(.wrongCharacter(offset: index), field) }
            text[index / 2] = high << 4 | low
        }
        text.removeLast(text.count / 2)
    }
}

/// The content of a place, as the file gives it.
public indirect enum FieldValue: Hashable, Sendable {
    public enum Piece: Hashable, Sendable {
        case text([UInt8])
        case fact(Fact)
        case time(TimePattern.Clock, TimePattern)
    }

    public struct Case: Hashable, Sendable {
        public let text: [UInt8]
        public let value: FieldValue

        public init(text: [UInt8], value: FieldValue) {
            self.text = text
            self.value = value
        }
    }

    /// One behind the other. Absent when it has facts, and all of them are.
    case pieces([Piece])
    /// The case that the fact equals; or else `present` if there is such a fact; or `otherwise`.
    case choice(Fact, cases: [Case], present: FieldValue?, otherwise: FieldValue?)

    /// Every list of pieces that it can become.
    public var alternatives: [[Piece]] {
        switch self {
        case .pieces(let pieces): [pieces]
        case .choice(_, let cases, let present, let otherwise):
            (cases.map(\.value) + [present, otherwise].compactMap { $0 }).flatMap(\.alternatives)
        }
    }

    /// The facts that it writes or chooses by.
    public var facts: [Fact] {
        switch self {
        case .pieces(let pieces):
            pieces.compactMap { if case .fact(let fact) = $0 { fact } else { nil } }
        case .choice(let fact, let cases, let present, let otherwise):
            [fact] + (cases.map(\.value) + [present, otherwise].compactMap { $0 }).flatMap(\.facts)
        }
    }

    /// Its text when that is always the same.
    public var constant: [UInt8]? {
        guard case .pieces(let pieces) = self, pieces.count == 1, case .text(let text) = pieces[0]
        else { return nil }
        return text
    }

    /// Whether it is always there.
    var isCertain: Bool {
        guard case .pieces = self else { return false }
        return facts.isEmpty || facts.contains(where: \.isCertain)
    }

    /// Replaces `text` by the value; false when it is absent. Descriptions are cut evenly until
    /// the whole fits `room`.
    func write(
        _ facts: some FactSource, _ zone: ZoneOffsets, room: Int, to text: inout [UInt8]
    ) -> Bool {
        text.removeAll(keepingCapacity: true)
        switch self {
        case .pieces(let pieces):
            var limit = room
            while true {
                let (isThere, longest) = Self.append(pieces, facts, zone, limit: limit, to: &text)
                guard text.count > room, longest > 0 else { return isThere }
                limit = longest - 1
                text.removeAll(keepingCapacity: true)
            }
        case .choice(let fact, let cases, let present, let otherwise):
            var chosen = otherwise
            if facts.append(fact, to: &text) {
                chosen = cases.first { $0.text == text }?.value ?? present ?? otherwise
            }
            return chosen?.write(facts, zone, room: room, to: &text) ?? false
        }
    }

    /// - Returns: also the length of the longest description, which is at most `limit`.
    private static func append(
        _ pieces: [Piece], _ facts: some FactSource, _ zone: ZoneOffsets, limit: Int,
        to text: inout [UInt8]
    ) -> (isThere: Bool, longest: Int) {
        var (hasFacts, hasOne, longest) = (false, false, 0)
        for piece in pieces {
            switch piece {
            case .text(let constant): text += constant
            case .fact(let fact):
                hasFacts = true
                let start = text.count
                guard facts.append(fact, to: &text) else { continue }
                hasOne = true
                guard fact.mayBeCut else { continue }
                text.removeLast(max(0, text.count - start - limit))
                longest = max(longest, text.count - start)
            case .time(let clock, let pattern):
                hasFacts = true
                guard let time = facts.time(clock) else { continue }
                hasOne = true
                pattern.append(clock.isLocal ? zone.local(time) : time, to: &text)
            }
        }
        return (hasOne || !hasFacts, longest)
    }
}
