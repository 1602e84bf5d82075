/// Reads the bytes of one message, checks each of them, and locates the elements.
struct MessageReader {
    typealias Slot = MessageLayout.Slot

    /// The number of bytes consumed so far.
    private(set) var position = 0

    mutating func read(
        _ bytes: Span<UInt8>, _ specification: MessageSpecification
    ) throws(MessageError) -> MessageLayout {
        let type = try readType(bytes, specification.typeEncoding)
        let bitmap = try readBitmaps(bytes, specification)
        let capacity = max(bitmap.count, MessageLayout.usualCount)
        let slots = try [Slot](capacity: capacity) { slots throws(MessageError) in
            var rest = bitmap
            while let number = rest.popFirst() {
                guard let definition = specification.fields[number] else {
                    throw MessageError(.noDefinition, .field(number), at: position)
                }
                slots.append(try readField(bytes, .field(number), definition))
            }
        }
        guard position == bytes.count else {
            throw MessageError(
                .trailingBytes(count: bytes.count - position), .end, at: position)
        }
        return MessageLayout(type, bitmap, slots: slots)
    }

    /// The place of the next `count` bytes, which are consumed.
    mutating func take(
        _ count: Int, of bytes: Span<UInt8>, _ part: MessagePart
    ) throws(MessageError) -> Range<Int> {
        guard count <= bytes.count - position else {
            throw MessageError(.truncated, part, at: position)
        }
        defer { position += count }
        return position..<(position + count)
    }

    private mutating func readType(
        _ bytes: Span<UInt8>, _ encoding: MessageSpecification.TypeEncoding
    ) throws(MessageError) -> MessageType {
        var packed: UInt16 = 0
        switch encoding {
        case .ascii, .ebcdic:
            let zero: UInt8 = encoding == .ascii ? 0x30 : 0xF0
            for index in try take(4, of: bytes, .messageType) {
                guard bytes[index] &- zero <= 9 else {
                    throw MessageError(.wrongCharacter, .messageType, at: index)
                }
                packed = packed << 4 | UInt16(bytes[index] & 0xF)
            }
        case .bcd:
            for index in try take(2, of: bytes, .messageType) {
                guard bytes[index].isPackedDigits else {
                    throw MessageError(.wrongCharacter, .messageType, at: index)
                }
                packed = packed << 8 | UInt16(bytes[index])
            }
        }
        return MessageType(unchecked: packed)
    }

    /// The bitmaps, without the bit that announces the second one. A second bitmap without bits is
    /// accepted: hosts send it.
    private mutating func readBitmaps(
        _ bytes: Span<UInt8>, _ specification: MessageSpecification
    ) throws(MessageError) -> Bitmap {
        let secondIsThere: UInt64 = 1 << 63
        let start = position
        var bitmap = Bitmap()
        bitmap.first = try readWord(bytes, specification.bitmapEncoding, .primaryBitmap)
        guard bitmap.first & secondIsThere != 0 else { return bitmap }
        guard specification.bitmapCount == .two else {
            throw MessageError(.noDefinition, .secondaryBitmap, at: start)
        }
        bitmap.first &= ~secondIsThere
        bitmap.second = try readWord(bytes, specification.bitmapEncoding, .secondaryBitmap)
        return bitmap
    }

    mutating func readWord(
        _ bytes: Span<UInt8>, _ encoding: MessageSpecification.BitmapEncoding, _ part: MessagePart
    ) throws(MessageError) -> UInt64 {
        var word: UInt64 = 0
        switch encoding {
        case .hexadecimal:
            for index in try take(16, of: bytes, part) {
                guard let nibble = bytes[index].hexadecimalValue else {
                    throw MessageError(.wrongCharacter, part, at: index)
                }
                word = word << 4 | UInt64(nibble)
            }
        case .ebcdicHexadecimal:
            for index in try take(16, of: bytes, part) {
                guard let nibble = bytes[index].ebcdicHexadecimalValue else {
                    throw MessageError(.wrongCharacter, part, at: index)
                }
                word = word << 4 | UInt64(nibble)
            }
        case .binary:
            for index in try take(8, of: bytes, part) { word = word << 8 | UInt64(bytes[index]) }
        }
        return word
    }

    /// Reads an element, or a subfield of the same form.
    @inline(__always)
    mutating func readField(
        _ bytes: Span<UInt8>, _ part: MessagePart, _ definition: FieldDefinition
    ) throws(MessageError) -> Slot {
        var length = definition.maximumLength
        if case .prefixed(let prefix) = definition.length {
            let start = position
            length = try readLength(prefix, bytes, part)
            if definition.prefixCountsBytes {
                length =
                    definition.encoding == .bcd ? digitCount(length, bytes, definition) : 2 * length
            }
            guard length <= definition.maximumLength else {
                throw MessageError(
                    .lengthOverMaximum(found: length, maximum: definition.maximumLength), part,
                    at: start)
            }
        }
        return try readContent(length, bytes, part, definition)
    }

    /// The digits in the next bytes of BCD. A zero that pads cannot be told from a digit, unless
    /// the count would exceed the maximum.
    func digitCount(_ byteCount: Int, _ bytes: Span<UInt8>, _ definition: FieldDefinition) -> Int {
        guard byteCount > 0, byteCount <= bytes.count - position else { return 2 * byteCount }
        let nibble =
            definition.oddNibble.isLeading
            ? bytes[position] >> 4 : bytes[position + byteCount - 1] & 0xF
        let isOdd = nibble == 0xF || 2 * byteCount == definition.maximumLength + 1
        return 2 * byteCount - (isOdd ? 1 : 0)
    }

    /// Reads a value whose length, in the definition's units, is known.
    @inline(__always)
    mutating func readContent(
        _ length: Int, _ bytes: Span<UInt8>, _ part: MessagePart, _ definition: FieldDefinition
    ) throws(MessageError) -> Slot {
        guard case .none = definition.packing else {
            return try readPacked(length, bytes, part, definition)
        }
        let range = try take(length, of: bytes, part)
        if let index = definition.content.firstWrong(bytes.extracting(range)) {
            throw MessageError(.wrongCharacter, part, at: range.lowerBound + index)
        }
        return Slot(range.lowerBound, count: length)
    }

    private mutating func readPacked(
        _ length: Int, _ bytes: Span<UInt8>, _ part: MessagePart, _ definition: FieldDefinition
    ) throws(MessageError) -> Slot {
        let packing = definition.packing
        guard !packing.isHexadecimal || length % 2 == 0 else {
            throw MessageError(.oddNibbles, part, at: position)
        }
        let count = packing.isHexadecimal ? length / 2 : length
        let range = try take(packing.byteCount(ofValue: count), of: bytes, part)
        let value = bytes.extracting(range)
        var wrong: Int?
        switch packing {
        case .none: break
        case .ebcdic(let page):
            let table = page.toASCII
            wrong = definition.content.firstWrong(value) { table[Int($0)] }
        case .hexadecimal: wrong = value.indices.first { value[$0].hexadecimalValue == nil }
        case .ebcdicHexadecimal:
            wrong = value.indices.first { value[$0].ebcdicHexadecimalValue == nil }
        case .nibblesAtEnd, .nibblesAtStart:
            var (padded, mask): (Int, UInt8) = (-1, 0xFF)
            if length % 2 == 1 {
                let isLeading = definition.oddNibble.isLeading
                (padded, mask) = isLeading ? (0, 0x0F) : (value.count - 1, 0xF0)
                let nibble = isLeading ? value[padded] >> 4 : value[padded] & 0xF
                guard nibble == definition.oddNibble.value else {
                    throw MessageError(.oddNibbles, part, at: range.lowerBound + padded)
                }
            }
            guard definition.content == .numeric else { break }
            wrong = value.indices.first {
                !(value[$0] & ($0 == padded ? mask : 0xFF)).isPackedDigits
            }
        }
        if let wrong { throw MessageError(.wrongCharacter, part, at: range.lowerBound + wrong) }
        return Slot(range.lowerBound, count: count, packing)
    }

    mutating func readLength(
        _ prefix: FieldDefinition.Prefix, _ bytes: Span<UInt8>, _ part: MessagePart
    ) throws(MessageError) -> Int {
        var length = 0
        for index in try take(prefix.byteCount, of: bytes, part) {
            let byte = bytes[index]
            switch prefix.encoding {
            case .ascii where byte.isDigit, .ebcdic where byte &- 0xF0 <= 9:
                length = length * 10 + Int(byte & 0xF)
            case .bcd where byte.isPackedDigits:
                length = length * 100 + Int(byte >> 4) * 10 + Int(byte & 0xF)
            case .binary: length = length << 8 | Int(byte)
            case .ascii, .ebcdic, .bcd: throw MessageError(.wrongCharacter, part, at: index)
            }
        }
        return length
    }
}
