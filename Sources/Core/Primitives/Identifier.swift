/// The place of a merchant, and of everything it owns, in the cluster: 0 to 32,767. It never
/// changes, is part of every id, and maps to a shard.
public struct Slot: Hashable, Comparable, Sendable {
    public let rawValue: UInt16

    /// How many slots there are; shards can grow up to as many.
    public static let count = 32_768

    public init?(_ rawValue: Int) {
        guard rawValue >= 0, rawValue < Slot.count else { return nil }
        self.rawValue = UInt16(rawValue)
    }

    public static func < (left: Slot, right: Slot) -> Bool { left.rawValue < right.rawValue }

    /// The shard that serves the slot when there are `shardCount` shards of equal ranges.
    public func shard(of shardCount: Int) -> Int {
        Int(rawValue) * shardCount / Slot.count
    }
}

/// The body shared by the ids of one object family: the slot in three characters and fourteen
/// random ones (83 bits), so that any node routes by the id alone.
///
/// `pi_<stem>` is a payment; the charges and refunds of it are `ch_<stem><n>` and `re_<stem><n>`.
public struct IdentifierStem: Hashable, Comparable, Sendable {
    // The characters as bytes, eight, eight and one, the first in the highest byte: a stem is
    // copied and compared without a look at memory elsewhere, and ordered as its text.
    @usableFromInline var head: UInt64 = 0
    @usableFromInline var middle: UInt64 = 0
    @usableFromInline var last: UInt8 = 0

    /// Characters in a stem.
    public static let characterCount = 17
    private static let slotCharacterCount = 3

    /// A new stem in `slot`, with chance from `random`.
    public init(slot: Slot, random: some RandomSource) {
        self.init(slot: slot, time: nil, random: random)
    }

    /// A new stem that sorts beside the others of its seconds, so that their rows share pages. Four
    /// characters are the time, which comes round in 22 months; ten stay random.
    public init(slot: Slot, at time: Timestamp, random: some RandomSource) {
        self.init(slot: slot, time: time, random: random)
    }

    private init(slot: Slot, time: Timestamp?, random: some RandomSource) {
        var count = 0
        for shift in stride(from: 5 * (Self.slotCharacterCount - 1), through: 0, by: -5) {
            set(Self.slotDigit(slot.rawValue >> UInt16(shift) & 31), at: count)
            count += 1
        }
        Base62.draw(Self.characterCount - count, from: random) { digit in
            set(digit, at: count)
            count += 1
        }
        guard let time else { return }
        head &= ~0xFF_FFFF_FF00
        var rest = time.milliseconds.magnitude / 4000
        for place in (0..<4).reversed() {
            set(Base62.digit(UInt8(rest % 62)), at: Self.slotCharacterCount + place)
            rest /= 62
        }
    }

    /// Reads a stem; nil when it is not one.
    @_specialize(where Text == String)
    public init?<Text: StringProtocol>(_ text: Text) {
        self.init(utf8: text.utf8)
    }

    /// Reads a stem behind a prefix.
    @_specialize(where Text == String)
    public init?<Text: StringProtocol>(prefix: String, _ text: Text) {
        var bytes = text.utf8.makeIterator()
        for expected in prefix.utf8 where bytes.next() != expected { return nil }
        self.init(utf8: IteratorSequence(bytes))
    }

    /// Reads a stem from its bytes; nil when they are not those of one.
    @_specialize(where Text == ArraySlice<UInt8>)
    public init?<Text: Sequence<UInt8>>(utf8 bytes: Text) {
        var count = 0
        for byte in bytes {
            guard count < Self.characterCount, Base62.isDigit(byte),
                count >= Self.slotCharacterCount || Self.slotValue(of: byte) != nil
            else { return nil }
            set(byte, at: count)
            count += 1
        }
        guard count == Self.characterCount else { return nil }
    }

    /// Seventeen characters of `[0-9A-Za-z]`.
    public var text: String { text(prefix: "") }

    /// The characters between two texts, in one allocation.
    public func text(prefix: String, suffix: String = "") -> String {
        let count = prefix.utf8.count + Self.characterCount + suffix.utf8.count
        return String(unsafeUninitializedCapacity: count) { buffer in
            var rest = UnsafeMutableRawBufferPointer(buffer)
            func add(_ bytes: UnsafeRawBufferPointer) {
                rest.copyMemory(from: bytes)
                rest = UnsafeMutableRawBufferPointer(rebasing: rest[bytes.count...])
            }
            var (prefix, suffix) = (prefix, suffix)
            prefix.withUTF8 { add(UnsafeRawBufferPointer($0)) }
            withBytes(add)
            if !suffix.isEmpty { suffix.withUTF8 { add(UnsafeRawBufferPointer($0)) } }
            return count
        }
    }

    /// Lends the characters as bytes.
    @inlinable
    public func withBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        withUnsafeBytes(of: (head.bigEndian, middle.bigEndian, last), body)
    }

    /// The slot that the stem was made in.
    public var slot: Slot {
        var value = 0
        for place in 0..<Self.slotCharacterCount {
            value = value * 32 + Self.slotValue(of: byte(at: place))!
        }
        return Slot(value)!
    }

    public static func < (left: IdentifierStem, right: IdentifierStem) -> Bool {
        (left.head, left.middle, left.last) < (right.head, right.middle, right.last)
    }

    private func byte(at place: Int) -> UInt8 {
        switch place {
        case 0..<8: UInt8(truncatingIfNeeded: head >> (56 - 8 * place))
        case 8..<16: UInt8(truncatingIfNeeded: middle >> (56 - 8 * (place - 8)))
        default: last
        }
    }

    /// Sets a byte that is zero.
    private mutating func set(_ byte: UInt8, at place: Int) {
        switch place {
        case 0..<8: head |= UInt64(byte) << (56 - 8 * place)
        case 8..<16: middle |= UInt64(byte) << (56 - 8 * (place - 8))
        default: last = byte
        }
    }

    private static func slotDigit(_ value: UInt16) -> UInt8 {
        value < 10 ? UInt8(ascii: "0") + UInt8(value) : UInt8(ascii: "a") + UInt8(value - 10)
    }

    /// A slot is written in base 32: digits and the lower-case letters up to v.
    private static func slotValue(of byte: UInt8) -> Int? {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): Int(byte - UInt8(ascii: "0"))
        case UInt8(ascii: "a")...UInt8(ascii: "v"): Int(byte - UInt8(ascii: "a")) + 10
        default: nil
        }
    }
}

extension IdentifierStem: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        withBytes { writer.write(raw: $0) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard reader.remainingCount >= Self.characterCount else { throw .truncated(offset: start) }
        head = try reader.readFixed(UInt64.self).byteSwapped
        middle = try reader.readFixed(UInt64.self).byteSwapped
        last = try reader.readByte()
        let isStem =
            Base62.areDigits(head) && Base62.areDigits(middle) && Base62.isDigit(last)
            && (0..<Self.slotCharacterCount).allSatisfy { Self.slotValue(of: byte(at: $0)) != nil }
        guard isStem else { throw .invalid(what: "id", offset: start) }
    }
}

/// Digits, upper-case and lower-case letters as the digits of base 62.
public enum Base62 {
    public static let alphabet = Array(
        "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz".utf8)

    /// The value of one digit, or nil for any other byte.
    public static func value(of byte: UInt8) -> Int? {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): Int(byte - UInt8(ascii: "0"))
        case UInt8(ascii: "A")...UInt8(ascii: "Z"): Int(byte - UInt8(ascii: "A")) + 10
        case UInt8(ascii: "a")...UInt8(ascii: "z"): Int(byte - UInt8(ascii: "a")) + 36
        default: nil
        }
    }

    /// Without a branch, which random digits would mislead.
    static func isDigit(_ byte: UInt8) -> Bool {
        let letters: UInt64 = 0x07FF_FFFE_07FF_FFFE
        let digits: UInt64 = 0x03FF_0000_0000_0000
        let (low, high) = (digits >> byte, letters >> (byte &- 64))
        return (low | high) & 1 == 1
    }

    /// The same for all eight bytes of a word.
    static func areDigits(_ word: UInt64) -> Bool {
        let (ones, tops): (UInt64, UInt64) = (0x0101_0101_0101_0101, 0x8080_8080_8080_8080)
        // Sets the top bit of each byte in the range. Bytes of ASCII carry nothing to the next.
        func within(_ word: UInt64, _ low: UInt64, _ high: UInt64) -> UInt64 {
            (word &+ ones &* (0x80 - low)) & ~(word &+ ones &* (0x7F - high))
        }
        let found = within(word, 0x30, 0x39) | within(word | ones &* 0x20, 0x61, 0x7A)
        return word & tops == 0 && found & tops == tops
    }

    /// The digit of a value below 62.
    static func digit(_ value: UInt8) -> UInt8 {
        value &+ 48 &+ (value < 10 ? 0 : 7) &+ (value < 36 ? 0 : 6)
    }

    /// `count` random digits.
    public static func random(_ count: Int, from source: some RandomSource) -> String {
        String(unsafeUninitializedCapacity: count) { digits in
            var filled = 0
            draw(count, from: source) { digit in
                digits[filled] = digit
                filled += 1
            }
            return filled
        }
    }

    /// Takes two words at a time from the source; recorded seeds rely on that.
    @inline(__always)
    static func draw(_ count: Int, from source: some RandomSource, _ take: (UInt8) -> Void) {
        var missing = count
        while missing > 0 {
            let (first, second) = (source.next(), source.next())
            for place in 0..<16 where missing > 0 {
                let byte = UInt8(truncatingIfNeeded: (place < 8 ? first : second) &>> (8 * place))
                // A byte of 248 or more is thrown away, so that every digit is equally likely.
                guard byte < 248 else { continue }
                take(digit(byte % 62))
                missing -= 1
            }
        }
    }
}

/// Upper-case base 36 of a fixed width, as acquirers take it in alphanumeric fields.
public enum Base36 {
    /// `value` in `width` digits; the highest digits are dropped when it does not fit.
    public static func text(_ value: UInt64, width: Int) -> String {
        String(unsafeUninitializedCapacity: width) { digits in
            var rest = value
            for place in (0..<width).reversed() {
                digits[place] = Base62.digit(UInt8(rest % 36))
                rest /= 36
            }
            return width
        }
    }

    /// The value of digits as `text` writes them; nil for anything else, or more than 64 bits.
    public static func value(_ digits: some StringProtocol) -> UInt64? {
        var value: UInt64 = 0
        for digit in digits.utf8 {
            guard let place = Base62.alphabet[..<36].firstIndex(of: digit) else { return nil }
            let (product, isTooLarge) = value.multipliedReportingOverflow(by: 36)
            let (sum, isOver) = product.addingReportingOverflow(UInt64(place))
            guard !isTooLarge, !isOver else { return nil }
            value = sum
        }
        return digits.isEmpty ? nil : value
    }
}
