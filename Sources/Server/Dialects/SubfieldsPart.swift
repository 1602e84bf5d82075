import ConfigText
import ISO8583

/// The subfields of one field of a dialect.
struct SubfieldsPart {
    static let keys = ["positional", "tlv", "ber_tlv", "bitmapped"]
    /// Chip data has some thirty, and a bitmap 64.
    private static let countMax = 256

    private(set) var format: SubfieldFormat
    private let field: FieldDefinition
    /// The format of the tags of `tlv`.
    private var tag: FieldDefinition?

    /// Nil when the field has none.
    init?(
        _ options: ConfigurationSection, in field: FieldDefinition, _ encodings: Encodings
    ) throws(CommandFailure) {
        let kinds = Self.keys.filter(options.has)
        guard !options.has("bitmap") || kinds == ["bitmapped"] && field.content == .binary else {
            throw options.failure(
                "bitmap", "only a bitmapped field of class b has a choice of bitmaps",
                remedy: "remove it")
        }
        guard let kind = kinds.first else { return nil }
        guard kinds.count == 1 else {
            throw options.failure(kinds[1], "the field has \(kind) already", remedy: "keep one")
        }
        guard kind == "positional" || field.length != .fixed else {
            throw options.failure(
                kind, "such subfields vary in length, and the field is fixed",
                remedy: "give the field a length prefix, as in ans...999")
        }
        let allowed: [FieldDefinition.Content] =
            switch kind {
            case "positional": [.numeric, .alphanumeric, .text, .binary]
            case "ber_tlv": [.binary]
            default: [.text, .binary]
            }
        guard allowed.contains(field.content) else {
            throw options.failure(
                kind, "the field's class cannot hold such subfields",
                remedy: kind == "ber_tlv" ? "make it b" : "make it ans or b")
        }
        self.field = field
        let usual = field.content == .binary ? encodings : .characters
        var list: ConfigurationSection? = try options.section(
            kind, keys: kind == "tlv" ? ["tag", "length", "length_first", "tags"] : nil)
        switch kind {
        case "positional": format = SubfieldFormat(.positional, [])
        case "ber_tlv": format = SubfieldFormat(.berTLV, [])
        case "bitmapped":
            format = SubfieldFormat(
                .bitmapped(try options.choice("bitmap", else: usual.bitmap)), [])
        default:
            let section = try options.section(kind, keys: nil)
            let (tag, form) = try Self.tagged(section, field, usual)
            (self.tag, format) = (tag, SubfieldFormat(form, []))
            list = section.has("tags") ? try section.section("tags", keys: nil) : nil
        }
        if let list { for name in list.keys { try define(name, list, usual) } }
        if case .positional = format.form { try checkPositions(options) }
    }

    /// The subfield of a name. A tag without a definition gets the field's class.
    mutating func subfield(
        _ name: String, _ section: ConfigurationSection, _ place: String
    ) throws(CommandFailure) -> SubfieldFormat.Subfield {
        if let known = format.subfields.first(where: { $0.name == name }) { return known }
        guard let longest = longestTagged else {
            let names = format.subfields.map(\.name).joined(separator: ", ")
            throw section.failure(
                place, "the field has no subfield \(name)", remedy: "its subfields are \(names)")
        }
        let key = try key(name, section, place)
        if let known = format.subfield(key) { return known }
        let definition = FieldDefinition(
            field.content, .prefixed(FieldDefinition.Prefix(digitCount: 6, .ascii)),
            min(longest, field.room), encoding: field.content == .binary ? .binary : .ascii)
        return try add(
            SubfieldFormat.Subfield(name: name, key: key, definition: definition), section, place)
    }

    /// The bytes that a length can count; nil for forms without tags.
    private var longestTagged: Int? {
        switch format.form {
        case .positional, .bitmapped: nil
        case .berTLV: 0xFFFF
        case .tagged(let tagByteCount, let length, let isLengthFirst):
            length.largest - (isLengthFirst ? tagByteCount : 0)
        }
    }

    private static func tagged(
        _ section: ConfigurationSection, _ field: FieldDefinition, _ usual: Encodings
    ) throws(CommandFailure) -> (FieldDefinition, SubfieldFormat.Form) {
        let tag = try definition(section, "tag", in: field, usual)
        let tagByteCount = tag.byteCount(ofValue: tag.room)
        guard tag.length == .fixed, tagByteCount <= 4 else {
            throw section.failure(
                "tag", "a tag is fixed, and has up to four bytes", remedy: "write n2, an3 or b1")
        }
        let length = try definition(section, "length", in: field, usual)
        let prefix: FieldDefinition.Prefix? =
            switch (length.content, length.encoding) {
            case (.numeric, .ascii) where length.room <= 6: .init(digitCount: length.room, .ascii)
            case (.numeric, .ebcdic) where length.room <= 6: .init(digitCount: length.room, .ebcdic)
            case (.numeric, .bcd) where length.room <= 6: .init(digitCount: length.room, .bcd)
            case (.binary, .binary) where length.room <= 2:
                .init(digitCount: 2 * length.room, .binary)
            default: nil
            }
        guard let prefix, length.length == .fixed else {
            throw section.failure(
                "length", "this is no format of a length",
                remedy: "write n1 to n6, or in a field of class b also b1 or b2")
        }
        let isLengthFirst = try section.flag("length_first", else: false)
        return (
            tag, .tagged(tagByteCount: tagByteCount, length: prefix, isLengthFirst: isLengthFirst)
        )
    }

    /// A definition whose bytes the field's class allows.
    private static func definition(
        _ section: ConfigurationSection, _ key: String, in field: FieldDefinition,
        _ usual: Encodings
    ) throws(CommandFailure) -> FieldDefinition {
        let definition = try FieldFormat.definition(section, key, usual)
        guard field.content != .binary else { return definition }
        var isPlain = definition.encoding == .ascii
        if case .prefixed(let prefix) = definition.length, prefix.encoding != .ascii {
            isPlain = false
        }
        guard isPlain else {
            throw section.failure(
                key, "a field of characters is encoded as a whole",
                remedy: "remove the subfield's encoding, or make the field's class b")
        }
        let fits =
            field.content == .text || definition.content == .numeric
            || field.content == .alphanumeric && definition.content == .signedNumeric
        guard fits else {
            throw section.failure(
                key, "the field's class does not allow all characters of this subfield",
                remedy: "make the field's class ans, or the subfield's n")
        }
        return definition
    }

    private mutating func define(
        _ name: String, _ list: ConfigurationSection, _ usual: Encodings
    ) throws(CommandFailure) {
        let definition = try Self.definition(list, name, in: field, usual)
        let key = try key(name, list, name)
        guard !format.subfields.contains(where: { $0.key == key || $0.name == name }) else {
            throw list.failure(name, "this subfield is defined twice", remedy: "remove one")
        }
        let byteCount = definition.byteCount(ofValue: definition.room)
        if let longest = longestTagged, byteCount > longest {
            throw list.failure(
                name, "its length counts up to \(longest) bytes, and cannot say \(byteCount)",
                remedy: "write a smaller maximum, or a longer length")
        }
        _ = try add(
            SubfieldFormat.Subfield(name: name, key: key, definition: definition), list, name)
    }

    private mutating func add(
        _ subfield: SubfieldFormat.Subfield, _ section: ConfigurationSection, _ place: String
    ) throws(CommandFailure) -> SubfieldFormat.Subfield {
        guard format.subfields.count < Self.countMax else {
            throw section.failure(
                place, "a field has at most \(Self.countMax) subfields",
                remedy: "leave out the tags that no message sets")
        }
        format.subfields.append(subfield)
        return subfield
    }

    private func key(
        _ name: String, _ section: ConfigurationSection, _ place: String
    ) throws(CommandFailure) -> UInt32 {
        var bytes: [UInt8]?
        let remedy: String
        switch format.form {
        case .positional: return UInt32(format.subfields.count)
        case .bitmapped:
            bytes = UInt8(name).flatMap { 1...64 ~= $0 ? [$0] : nil }
            remedy = "write its bit, from 1 to 64"
        case .berTLV:
            bytes = Hexadecimal.bytes(name).flatMap { Self.isBERTag($0) ? $0 : nil }
            remedy = "write a whole tag in hexadecimal digits, such as 9F26"
        case .tagged:
            let value = tag?.content == .binary ? Hexadecimal.bytes(name) : Array(name.utf8)
            if let tag, let value, value.count == tag.room, tag.allows(value) {
                bytes = tag.bytes(of: value)
            }
            remedy = "write the tag in the format of tlv.tag, with its leading zeros"
        }
        guard let bytes else {
            throw section.failure(place, "\(name) is no subfield of this form", remedy: remedy)
        }
        return bytes.reduce(0) { $0 << 8 | UInt32($1) }
    }

    private static func isBERTag(_ bytes: [UInt8]) -> Bool {
        guard let first = bytes.first, first != 0, bytes.count <= 4 else { return false }
        return bytes.indices.allSatisfy { index in
            let continues = index == 0 ? first & 0x1F == 0x1F : bytes[index] & 0x80 != 0
            return continues == (index < bytes.count - 1)
        }
    }

    private func checkPositions(_ options: ConfigurationSection) throws(CommandFailure) {
        let definitions = format.subfields.map(\.definition)
        let sum = definitions.reduce(0) { $0 + $1.byteCountWithPrefix(ofValue: $1.room) }
        let isFixed = field.length == .fixed
        guard !isFixed || definitions.allSatisfy({ $0.length == .fixed }) else {
            throw options.failure(
                "positional", "a subfield varies in length, and the field is fixed",
                remedy: "give the field a length prefix, or the subfield none")
        }
        guard isFixed ? sum == field.room : sum <= field.room else {
            throw options.failure(
                "positional", "the subfields take \(sum) places, and the field has \(field.room)",
                remedy: "correct a length, or add a subfield for the unused places")
        }
    }
}

extension FieldDefinition {
    func byteCountWithPrefix(ofValue count: Int) -> Int {
        guard case .prefixed(let prefix) = length else { return byteCount(ofValue: count) }
        return prefix.byteCount + byteCount(ofValue: count)
    }
}
