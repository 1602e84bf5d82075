/// Writes the bytes of one message.
struct MessageWriter {
    let specification: MessageSpecification

    /// The largest size of a message with these values, in any specification: type, two bitmaps,
    /// and for each element six digits of length and two bytes for each of its own.
    static func byteCountMaximum(of message: Message) -> Int {
        var count = 4 + 2 * 16
        for slot in message.layout.slots { count += 6 + 2 * Int(slot.count) }
        return count
    }

    /// Appends the bytes, of which `output` has room for `byteCountMaximum`.
    func write(_ message: Message, to output: inout OutputSpan<UInt8>) throws(EncodingError) {
        writeType(message.type, to: &output)
        try writeBitmaps(message.layout.bitmap, to: &output)
        let bytes = message.storage.span
        let slots = message.layout.slots.span
        var rest = message.layout.bitmap
        var rank = 0
        while let number = rest.popFirst() {
            let slot = slots[rank]
            rank += 1
            guard let definition = specification.fields[number] else {
                throw EncodingError(.noDefinition, number)
            }
            if case .none = slot.packing {
                try Self.writeField(number, bytes.extracting(slot.range), definition, to: &output)
            } else {
                try Self.writeField(
                    number, slot.unpacked(from: bytes).span, definition, to: &output)
            }
        }
    }

    private func writeType(_ type: MessageType, to output: inout OutputSpan<UInt8>) {
        switch specification.typeEncoding {
        case .ascii, .ebcdic:
            let zero: UInt8 = specification.typeEncoding == .ascii ? 0x30 : 0xF0
            for shift in stride(from: 12, through: 0, by: -4) {
                output.append(zero | UInt8(type.packed >> UInt16(shift) & 0xF))
            }
        case .bcd:
            output.append(UInt8(type.packed >> 8))
            output.append(UInt8(type.packed & 0xFF))
        }
    }

    /// Writes the bitmaps; the second only when it has a bit, which bit 1 of the first announces.
    private func writeBitmaps(
        _ bitmap: Bitmap, to output: inout OutputSpan<UInt8>
    ) throws(EncodingError) {
        let encoding = specification.bitmapEncoding
        guard bitmap.second != 0 else { return Self.writeWord(bitmap.first, encoding, to: &output) }
        guard specification.bitmapCount == .two else {
            let number = FieldNumber(ofBit: 65 + bitmap.second.leadingZeroBitCount)
            throw EncodingError(.noDefinition, number)
        }
        Self.writeWord(bitmap.first | 1 << 63, encoding, to: &output)
        Self.writeWord(bitmap.second, encoding, to: &output)
    }

    static func writeWord(
        _ word: UInt64, _ encoding: MessageSpecification.BitmapEncoding,
        to output: inout OutputSpan<UInt8>
    ) {
        switch encoding {
        case .ebcdicHexadecimal:
            for shift in stride(from: 60, through: 0, by: -4) {
                output.append(UInt8(ebcdicHexadecimal: UInt8(word >> UInt64(shift) & 0xF)))
            }
        case .hexadecimal:
            for shift in stride(from: 60, through: 0, by: -4) {
                output.append(UInt8(hexadecimal: UInt8(word >> UInt64(shift) & 0xF)))
            }
        case .binary:
            for shift in stride(from: 56, through: 0, by: -8) {
                output.append(UInt8(truncatingIfNeeded: word >> UInt64(shift)))
            }
        }
    }

    /// Writes an element, or a subfield of the same form.
    @inline(__always)
    static func writeField(
        _ number: FieldNumber, _ value: Span<UInt8>, _ definition: FieldDefinition,
        to output: inout OutputSpan<UInt8>
    ) throws(EncodingError) {
        let length = try checkedLength(of: value, definition, number)
        if case .prefixed(let prefix) = definition.length {
            let count = definition.prefixCountsBytes ? (length + 1) / 2 : length
            writeLength(count, prefix, to: &output)
        }
        writeContent(value, definition, to: &output)
    }

    /// The length, in the definition's units, of a value that fits it.
    @inline(__always)
    static func checkedLength(
        of value: Span<UInt8>, _ definition: FieldDefinition, _ number: FieldNumber
    ) throws(EncodingError) -> Int {
        if let offset = definition.content.firstWrong(value) {
            throw EncodingError(.wrongCharacter(offset: offset), number)
        }
        let length = definition.packing.isHexadecimal ? 2 * value.count : value.count
        let maximum = definition.maximumLength
        if case .fixed = definition.length, length != maximum {
            throw EncodingError(.wrongLength(found: length, expected: maximum), number)
        }
        guard length <= maximum else {
            throw EncodingError(.lengthOverMaximum(found: length, maximum: maximum), number)
        }
        return length
    }

    @inline(__always)
    static func writeContent(
        _ value: Span<UInt8>, _ definition: FieldDefinition, to output: inout OutputSpan<UInt8>
    ) {
        switch definition.packing {
        case .none:
            for index in value.indices { output.append(value[index]) }
        case .ebcdic(let page):
            let table = page.fromASCII
            for index in value.indices { output.append(table[Int(value[index])]) }
        case .hexadecimal:
            for index in value.indices {
                output.append(UInt8(hexadecimal: value[index] >> 4))
                output.append(UInt8(hexadecimal: value[index] & 0xF))
            }
        case .ebcdicHexadecimal:
            for index in value.indices {
                output.append(UInt8(ebcdicHexadecimal: value[index] >> 4))
                output.append(UInt8(ebcdicHexadecimal: value[index] & 0xF))
            }
        case .nibblesAtEnd, .nibblesAtStart: writeNibbles(value, definition.oddNibble, to: &output)
        }
    }

    static func writeLength(
        _ length: Int, _ prefix: FieldDefinition.Prefix, to output: inout OutputSpan<UInt8>
    ) {
        // The bytes come out last first, and gather in a word.
        var (rest, word) = (UInt(length), UInt64(0))
        let byteCount = prefix.byteCount
        for _ in 0..<byteCount {
            let byte: UInt
            switch prefix.encoding {
            case .ascii: (byte, rest) = (0x30 | rest % 10, rest / 10)
            case .ebcdic: (byte, rest) = (0xF0 | rest % 10, rest / 10)
            case .bcd: (byte, rest) = ((rest / 10 % 10) << 4 | rest % 10, rest / 100)
            case .binary: (byte, rest) = (rest & 0xFF, rest >> 8)
            }
            word = word << 8 | UInt64(byte)
        }
        for _ in 0..<byteCount {
            output.append(UInt8(truncatingIfNeeded: word))
            word >>= 8
        }
    }

    /// Two characters in a byte, by their low halves: 0 to 9, and `=` (or `D`) as D.
    private static func writeNibbles(
        _ characters: Span<UInt8>, _ odd: FieldDefinition.OddNibble,
        to output: inout OutputSpan<UInt8>
    ) {
        var pending = odd.isLeading && characters.count % 2 == 1 ? odd.value : nil
        for index in characters.indices {
            let character = characters[index]
            let nibble = character == UInt8(ascii: "D") ? 0xD : character & 0xF
            if let high = pending {
                output.append(high << 4 | nibble)
                pending = nil
            } else {
                pending = nibble
            }
        }
        if let high = pending { output.append(high << 4 | odd.value) }
    }
}
