import Primitives

/// The format of a data element: its characters, its encoding, and its length.
public struct FieldDefinition: Hashable, Sendable {
    /// The classes of characters of ISO 8583:1987.
    public enum Content: Hashable, Sendable {
        /// `n`: the digits 0 to 9.
        case numeric
        /// `x+n`: the letter C or D (credit, debit), then digits.
        case signedNumeric
        /// `an`: digits and letters; blanks only as padding, at either end.
        case alphanumeric
        /// `ans`: printable ASCII, 0x20 to 0x7E.
        case text
        /// `b`: any bytes. A message holds them raw, whatever the encoding.
        case binary
        /// `z`: the code set of tracks 2 and 3 (ISO/IEC 7813), 0x30 to 0x3F; hosts that write `D`
        /// for the separator are understood.
        case track
    }

    /// How the content becomes bytes.
    public enum Encoding: Hashable, Sendable {
        /// A byte for each character; `b` becomes two hexadecimal digits for each byte.
        case ascii
        /// The same in EBCDIC.
        case ebcdic(CodePage)
        /// Two digits in a byte, for `n` and `z`.
        case bcd
        /// The bytes themselves, for `b`.
        case binary
    }

    /// The encoding of a length prefix.
    public enum PrefixEncoding: String, Hashable, Sendable, CaseIterable {
        /// A byte for each digit.
        case ascii, ebcdic
        /// Two digits in a byte, so that LL takes one byte and LLL two.
        case bcd
        /// A big-endian number in as many bytes as BCD takes.
        case binary
    }

    /// A length in front of a value.
    public struct Prefix: Hashable, Sendable {
        /// 1 to 6.
        public let digitCount: UInt8
        public let encoding: PrefixEncoding

        public init(digitCount: Int, _ encoding: PrefixEncoding) {
            precondition(1...6 ~= digitCount, "a prefix of \(digitCount) digits")
            self.digitCount = UInt8(digitCount)
            self.encoding = encoding
        }

        public var byteCount: Int {
            switch encoding {
            case .ascii, .ebcdic: Int(digitCount)
            case .bcd, .binary: Int(digitCount + 1) / 2
            }
        }

        /// The greatest length that it can say.
        public var largest: Int {
            encoding == .binary
                ? 1 << (8 * byteCount) - 1 : (0..<digitCount).reduce(0) { sum, _ in sum * 10 + 9 }
        }
    }

    /// Whether the length is fixed or has a prefix.
    public enum Length: Hashable, Sendable {
        /// Always the maximum.
        case fixed
        case prefixed(Prefix)

        /// A prefix of two digits.
        public static func llvar(_ encoding: PrefixEncoding) -> Length {
            .prefixed(Prefix(digitCount: 2, encoding))
        }

        /// A prefix of three digits.
        public static func lllvar(_ encoding: PrefixEncoding) -> Length {
            .prefixed(Prefix(digitCount: 3, encoding))
        }
    }

    /// The nibble that completes an odd count of BCD digits.
    public enum OddNibble: String, Hashable, Sendable, CaseIterable {
        case leadingZero = "leading_0", leadingF = "leading_f"
        case trailingZero = "trailing_0", trailingF = "trailing_f"

        var isLeading: Bool { self == .leadingZero || self == .leadingF }
        var value: UInt8 { self == .leadingF || self == .trailingF ? 0xF : 0 }
    }

    /// How a dialect fills a fixed element that its value is too short for.
    public enum Padding: String, Hashable, Sendable, CaseIterable {
        case leadingZeros = "leading_zeros", trailingZeros = "trailing_zeros"
        case leadingBlanks = "leading_blanks", trailingBlanks = "trailing_blanks"

        public var isLeading: Bool { self == .leadingZeros || self == .leadingBlanks }
        public var isBlank: Bool { self == .leadingBlanks || self == .trailingBlanks }
    }

    public let content: Content
    public let encoding: Encoding
    public let length: Length
    /// Whether a prefix counts the value's bytes although they hold two digits each, or half a
    /// byte of class `b`.
    public let prefixCountsBytes: Bool
    public let oddNibble: OddNibble
    public let padding: Padding
    /// The encoding of a value.
    let packing: MessageLayout.Packing
    /// The longest content, and the only length of a fixed element, in written units: characters
    /// (hexadecimal digits for `b`), digits in BCD, else bytes.
    public let maximumLength: Int

    /// The longest value as a message holds it: characters, or bytes of class `b`.
    public var room: Int { packing.isHexadecimal ? maximumLength / 2 : maximumLength }

    /// The bytes that a value of this size takes, without a prefix.
    public func byteCount(ofValue count: Int) -> Int { packing.byteCount(ofValue: count) }

    /// Whether the class allows all characters of a value.
    public func allows(_ value: [UInt8]) -> Bool { content.firstWrong(value.span) == nil }

    /// The bytes of a value that it allows, without a prefix.
    public func bytes(of value: [UInt8]) -> [UInt8] {
        [UInt8](capacity: byteCount(ofValue: value.count)) {
            MessageWriter.writeContent(value.span, self, to: &$0)
        }
    }

    /// A definition. A combination that the standard does not have is a programming error.
    ///
    /// - Parameters:
    ///   - oddNibble: By default a zero in front of `n`, and an F behind `z`.
    ///   - padding: By default zeros in front of `n` and behind `b`, and blanks behind the others.
    public init(
        _ content: Content, _ length: Length, _ maximumLength: Int,
        encoding: Encoding = .ascii, prefixCountsBytes: Bool = false, oddNibble: OddNibble? = nil,
        padding: Padding? = nil
    ) {
        let oddNibble = oddNibble ?? (content == .track ? .trailingF : .leadingZero)
        switch encoding {
        case .ascii: packing = content == .binary ? .hexadecimal : .none
        case .ebcdic(let page): packing = content == .binary ? .ebcdicHexadecimal : .ebcdic(page)
        case .bcd:
            precondition(content == .numeric || content == .track, "BCD holds n or z")
            packing = oddNibble.isLeading ? .nibblesAtEnd : .nibblesAtStart
        case .binary:
            precondition(content == .binary, "binary holds b")
            packing = .none
        }
        precondition(!packing.isHexadecimal || maximumLength % 2 == 0, "half a byte of b")
        self.content = content
        self.encoding = encoding
        self.length = length
        self.maximumLength = maximumLength
        self.prefixCountsBytes = prefixCountsBytes && (encoding == .bcd || packing.isHexadecimal)
        self.oddNibble = oddNibble
        let usual: Padding =
            content == .numeric
            ? .leadingZeros : content == .binary ? .trailingZeros : .trailingBlanks
        self.padding = padding ?? usual
        precondition(maximumLength > 0, "an element without room")
        if case .prefixed(let prefix) = length {
            let longest = self.prefixCountsBytes ? (maximumLength + 1) / 2 : maximumLength
            precondition(longest <= prefix.largest, "a maximum of \(maximumLength) does not fit")
        }
    }
}

/// The definitions of a specification's data elements, by number.
public struct FieldTable: Hashable, Sendable, ExpressibleByDictionaryLiteral {
    /// Indexed by field number; 0 and 1 are always empty.
    private var definitions: [FieldDefinition?]

    /// A table with the given definitions; one that is given twice is a programming error.
    public init(dictionaryLiteral elements: (FieldNumber, FieldDefinition)...) {
        definitions = Array(repeating: nil, count: 129)
        for (number, definition) in elements {
            precondition(self[number] == nil, "DE \(number) is defined twice")
            self[number] = definition
        }
    }

    /// The definition of a data element; nil when messages may not carry it.
    public subscript(number: FieldNumber) -> FieldDefinition? {
        get { definitions[Int(number.rawValue)] }
        set { definitions[Int(number.rawValue)] = newValue }
    }

    /// The numbers that are defined, ascending.
    public var numbers: [FieldNumber] {
        definitions.indices.filter { definitions[$0] != nil }.map { FieldNumber(ofBit: $0) }
    }
}
