extension UInt8 {
    /// Whether the byte is an ASCII digit.
    var isDigit: Bool { self &- 0x30 <= 9 }

    /// Whether both nibbles are digits.
    var isPackedDigits: Bool { self <= 0x99 && self & 0xF <= 9 }

    /// The value of a hexadecimal digit of either case; nil for any other byte.
    var hexadecimalValue: UInt8? {
        if isDigit { return self &- 0x30 }
        let letter = (self | 0x20) &- 0x61
        return letter < 6 ? letter + 10 : nil
    }

    /// The digit for a value below 16, in capitals.
    init(hexadecimal value: UInt8) {
        self = value < 10 ? 0x30 + value : 0x37 + value
    }

    /// Whether the byte is an ASCII digit or letter.
    var isAlphanumeric: Bool { isDigit || (self | 0x20) &- 0x61 < 26 }

    /// Whether the byte is ASCII that shows, or a blank.
    var isPrintable: Bool { self &- 0x20 <= 0x7E - 0x20 }

    /// Whether the byte may be on a magnetic track 2 or 3, or is the separator as `D`.
    var isTrackCharacter: Bool { 0x30...0x3F ~= self || self == UInt8(ascii: "D") }

    /// The value of a hexadecimal digit in EBCDIC, of either case; nil for any other byte.
    var ebcdicHexadecimalValue: UInt8? {
        if self &- 0xF0 <= 9 { return self & 0xF }
        let letter = (self | 0x40) &- 0xC1
        return letter < 6 ? letter + 10 : nil
    }

    init(ebcdicHexadecimal value: UInt8) {
        self = value < 10 ? 0xF0 + value : 0xB7 + value
    }
}

extension FieldDefinition.Content {
    /// The place of the first byte of a value that the class does not allow.
    func firstWrong(_ value: Span<UInt8>) -> Int? { firstWrong(value) { $0 } }

    /// The same for bytes that `ascii` translates.
    @inline(__always)
    func firstWrong(_ value: Span<UInt8>, _ ascii: (UInt8) -> UInt8) -> Int? {
        var (start, end) = (0, value.count)
        switch self {
        case .numeric:
            for index in value.indices where !ascii(value[index]).isDigit { return index }
        case .signedNumeric:
            guard end > 0 else { return nil }
            let sign = ascii(value[0])
            guard sign == UInt8(ascii: "C") || sign == UInt8(ascii: "D") else { return 0 }
            for index in 1..<end where !ascii(value[index]).isDigit { return index }
        case .alphanumeric:
            // Text is left-justified by the standard, yet hosts pad on both sides.
            let blank = UInt8(ascii: " ")
            while start < end, ascii(value[start]) == blank { start += 1 }
            while start < end, ascii(value[end - 1]) == blank { end -= 1 }
            for index in start..<end where !ascii(value[index]).isAlphanumeric { return index }
        case .text:
            for index in value.indices where !ascii(value[index]).isPrintable { return index }
        case .binary: break
        case .track:
            for index in value.indices where !ascii(value[index]).isTrackCharacter { return index }
        }
        return nil
    }
}

extension MessageLayout.Slot {
    /// The value, of which the reader has checked every nibble.
    func unpacked(from bytes: Span<UInt8>) -> [UInt8] {
        let range = range
        let count = Int(count)
        return [UInt8](capacity: count) { value in
            switch packing {
            case .none:
                for index in range { value.append(bytes[index]) }
            case .hexadecimal:
                for index in stride(from: range.lowerBound, to: range.upperBound, by: 2) {
                    let high = bytes[index].hexadecimalValue ?? 0
                    let low = bytes[index + 1].hexadecimalValue ?? 0
                    value.append(high << 4 | low)
                }
            case .ebcdicHexadecimal:
                for index in stride(from: range.lowerBound, to: range.upperBound, by: 2) {
                    let high = bytes[index].ebcdicHexadecimalValue ?? 0
                    value.append(high << 4 | (bytes[index + 1].ebcdicHexadecimalValue ?? 0))
                }
            case .ebcdic(let page):
                let table = page.toASCII
                for index in range { value.append(table[Int(bytes[index])]) }
            case .nibblesAtEnd, .nibblesAtStart:
                // A nibble is the low half of the character 0x30 to 0x3F.
                let firstNibble = packing == .nibblesAtEnd ? count % 2 : 0
                for nibble in firstNibble..<(firstNibble + count) {
                    let byte = bytes[range.lowerBound + nibble / 2]
                    value.append(0x30 | (nibble % 2 == 0 ? byte >> 4 : byte & 0xF))
                }
            }
        }
    }
}

/// Decimal digits in ASCII and their values.
enum Digits {
    /// The value of 1 to 20 digits; nil for anything else or more than UInt64 holds.
    static func number(_ digits: some Collection<UInt8>) -> UInt64? {
        guard !digits.isEmpty else { return nil }
        var value: UInt64 = 0
        for digit in digits {
            guard digit.isDigit else { return nil }
            let (scaled, overflow) = value.multipliedReportingOverflow(by: 10)
            let (sum, carry) = scaled.addingReportingOverflow(UInt64(digit & 0xF))
            guard !overflow, !carry else { return nil }
            value = sum
        }
        return value
    }

    /// The last `width` digits of `value`. Up to 15 of them allocate nothing.
    static func string(_ value: UInt64, width: Int) -> String {
        String(unsafeUninitializedCapacity: width) { digits in
            var rest = value
            for index in (0..<width).reversed() {
                digits[index] = 0x30 | UInt8(truncatingIfNeeded: rest % 10)
                rest /= 10
            }
            return width
        }
    }

    /// `value` with zeros in front up to `width` digits; nil when it has more.
    static func text(_ value: UInt64, width: Int) -> [UInt8]? {
        var digits = [UInt8](repeating: UInt8(ascii: "0"), count: width)
        var rest = value
        var index = width
        while rest > 0 {
            guard index > 0 else { return nil }
            index -= 1
            digits[index] += UInt8(rest % 10)
            rest /= 10
        }
        return digits
    }
}
