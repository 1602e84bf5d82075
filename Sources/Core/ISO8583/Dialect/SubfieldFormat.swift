/// How a data element is made of subfields.
public struct SubfieldFormat: Hashable, Sendable {
    public enum Form: Hashable, Sendable {
        /// All of them, one behind the other.
        case positional
        /// Each with a tag of so many bytes and the count of its bytes, in ascending order of tags.
        /// A length that comes first counts the tag too.
        case tagged(tagByteCount: Int, length: FieldDefinition.Prefix, isLengthFirst: Bool)
        /// The tags and lengths of ISO/IEC 8825-1, as in chip data. A template is one subfield.
        case berTLV
        /// A bitmap of 64 bits, and the subfields whose bits are set.
        case bitmapped(MessageSpecification.BitmapEncoding)
    }

    public struct Subfield: Hashable, Sendable {
        public let name: String
        /// Its position from 0, the bytes of its tag as a number, or its bit from 1.
        public let key: UInt32
        public let definition: FieldDefinition

        public init(name: String, key: UInt32, definition: FieldDefinition) {
            self.name = name
            self.key = key
            self.definition = definition
        }
    }

    /// A subfield in a message: characters in ASCII, or bytes of class `b`. One whose tag has no
    /// definition keeps its bytes.
    public struct Element: Sendable {
        public let key: UInt32
        public var value: ArraySlice<UInt8>
    }

    public let form: Form
    public var subfields: [Subfield]

    public init(_ form: Form, _ subfields: [Subfield]) {
        self.form = form
        self.subfields = subfields
    }

    public func subfield(_ key: UInt32) -> Subfield? { subfields.first { $0.key == key } }

    /// The subfields of an element's value; nil when it has another form.
    public func split(_ value: ArraySlice<UInt8>) -> [Element]? {
        var splitter = Splitter(value: value)
        do throws(MessageError) {
            switch form {
            case .positional:
                // Hosts leave out what they do not need at the end.
                for subfield in subfields where !splitter.isAtEnd { try splitter.read(subfield) }
            case .bitmapped(let encoding):
                var bits = try splitter.reader.readWord(value.span, encoding, .end)
                while bits != 0 {
                    let zeros = bits.leadingZeroBitCount
                    bits &= ~((1 << 63) >> UInt64(zeros))
                    guard let subfield = subfield(UInt32(zeros + 1)) else { return nil }
                    try splitter.read(subfield)
                }
            case .tagged, .berTLV:
                while !splitter.isAtEnd {
                    guard let (key, count) = try splitter.readHead(form) else { return nil }
                    try splitter.read(key, byteCount: count, subfield(key)?.definition)
                }
            }
        } catch { return nil }
        return splitter.isAtEnd ? splitter.elements : nil
    }

    /// The value of an element that has these subfields, whose keys ascend and whose values are
    /// padded. Positions without a value are filled.
    func join(_ elements: [Element], of number: FieldNumber) throws(EncodingError) -> [UInt8] {
        // A bitmap; for each subfield a tag, a length, and at most two bytes for each of its own.
        var capacity = 16
        for element in elements { capacity += 10 + 2 * element.value.count }
        if case .positional = form {
            for subfield in subfields { capacity += 6 + subfield.definition.fixedByteCount }
        }
        return try [UInt8](capacity: capacity) { output throws(EncodingError) in
            switch form {
            case .positional:
                for subfield in subfields {
                    let definition = subfield.definition
                    let value =
                        elements.first { $0.key == subfield.key }?.value ?? definition.filler
                    try MessageWriter.writeField(number, value.span, definition, to: &output)
                }
            case .bitmapped(let encoding):
                let bits = elements.reduce(0 as UInt64) { $0 | 1 << UInt64(64 - $1.key) }
                MessageWriter.writeWord(bits, encoding, to: &output)
                for element in elements {
                    guard let definition = subfield(element.key)?.definition else {
                        throw EncodingError(.noDefinition, number)
                    }
                    let value = element.value
                    try MessageWriter.writeField(number, value.span, definition, to: &output)
                }
            case .tagged, .berTLV:
                for element in elements { try writeTagged(element, of: number, to: &output) }
            }
        }
    }

    private func writeTagged(
        _ element: Element, of number: FieldNumber, to output: inout OutputSpan<UInt8>
    ) throws(EncodingError) {
        let (value, definition) = (element.value, subfield(element.key)?.definition)
        var count = value.count
        if let definition {
            _ = try MessageWriter.checkedLength(of: value.span, definition, number)
            count = definition.byteCount(ofValue: count)
        }
        if case .tagged(let tagByteCount, let length, let isLengthFirst) = form {
            if isLengthFirst {
                MessageWriter.writeLength(tagByteCount + count, length, to: &output)
            }
            Self.write(element.key, byteCount: tagByteCount, to: &output)
            if !isLengthFirst { MessageWriter.writeLength(count, length, to: &output) }
        } else {
            Self.write(element.key, byteCount: 4 - element.key.leadingZeroBitCount / 8, to: &output)
            if count >= 0x80 { output.append(count > 0xFF ? 0x82 : 0x81) }
            Self.write(UInt32(count), byteCount: count > 0xFF ? 2 : 1, to: &output)
        }
        if let definition {
            MessageWriter.writeContent(value.span, definition, to: &output)
        } else {
            for byte in value { output.append(byte) }
        }
    }

    private static func write(_ word: UInt32, byteCount: Int, to output: inout OutputSpan<UInt8>) {
        for place in (0..<byteCount).reversed() {
            output.append(UInt8(truncatingIfNeeded: word >> UInt32(8 * place)))
        }
    }
}

/// Reads one subfield after the other.
private struct Splitter {
    let value: ArraySlice<UInt8>
    var reader = MessageReader()
    var elements: [SubfieldFormat.Element] = []

    var isAtEnd: Bool { reader.position == value.count }

    mutating func read(_ subfield: SubfieldFormat.Subfield) throws(MessageError) {
        let value = value
        append(subfield.key, try reader.readField(value.span, .end, subfield.definition))
    }

    mutating func read(
        _ key: UInt32, byteCount: Int, _ definition: FieldDefinition?
    ) throws(MessageError) {
        let value = value
        guard let definition else {
            let range = try reader.take(byteCount, of: value.span, .end)
            return append(key, MessageLayout.Slot(range.lowerBound, count: byteCount))
        }
        let length =
            definition.encoding == .bcd
            ? reader.digitCount(byteCount, value.span, definition) : byteCount
        append(key, try reader.readContent(length, value.span, .end, definition))
    }

    /// A tag and the count of its value's bytes; nil when they are malformed.
    mutating func readHead(_ form: SubfieldFormat.Form) throws(MessageError) -> (UInt32, Int)? {
        let value = value
        if case .tagged(let tagByteCount, let length, let isLengthFirst) = form {
            guard isLengthFirst else {
                return (try number(tagByteCount), try reader.readLength(length, value.span, .end))
            }
            let count = try reader.readLength(length, value.span, .end) - tagByteCount
            return count < 0 ? nil : (try number(tagByteCount), count)
        }
        var tag = try number(1)
        var continues = tag & 0x1F == 0x1F
        while continues {
            guard tag >> 24 == 0 else { return nil }
            tag = tag << 8 | (try number(1))
            continues = tag & 0x80 != 0
        }
        let first = Int(try number(1))
        if first < 0x80 { return (tag, first) }
        return 0x81...0x82 ~= first ? (tag, Int(try number(first & 0x7F))) : nil
    }

    private mutating func number(_ byteCount: Int) throws(MessageError) -> UInt32 {
        let value = value
        return try reader.take(byteCount, of: value.span, .end).reduce(0) {
            $0 << 8 | UInt32(value[value.startIndex + $1])
        }
    }

    private mutating func append(_ key: UInt32, _ slot: MessageLayout.Slot) {
        let value = value
        let content =
            slot.packing == .none
            ? value.dropFirst(slot.range.lowerBound).prefix(slot.range.count)
            : slot.unpacked(from: value.span)[...]
        elements.append(SubfieldFormat.Element(key: key, value: content))
    }
}

extension FieldDefinition {
    /// The character or byte that pads.
    var paddingByte: UInt8 { padding.isBlank ? 0x20 : content == .binary ? 0 : 0x30 }

    fileprivate var fixedByteCount: Int { length == .fixed ? byteCount(ofValue: room) : 0 }

    /// The value of a position that has none.
    fileprivate var filler: ArraySlice<UInt8> {
        guard length == .fixed else { return [] }
        guard content == .signedNumeric else {
            return ArraySlice(repeating: paddingByte, count: room)
        }
        return [UInt8(ascii: "C")] + ArraySlice(repeating: 0x30, count: room - 1)
    }
}
