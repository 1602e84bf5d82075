import ConfigText
import ISO8583

/// The encodings that fields have unless they name their own.
struct Encodings {
    var digits = FieldDefinition.Encoding.ascii
    var text = FieldDefinition.Encoding.ascii
    var bytes = FieldDefinition.Encoding.ascii
    var prefix = FieldDefinition.PrefixEncoding.ascii
    var bitmap = MessageSpecification.BitmapEncoding.hexadecimal

    /// Those within a field of characters, which is translated as a whole.
    static let characters = Encodings()

    /// Reads the name of an encoding that a class can have.
    static func read(
        _ section: ConfigurationSection, _ key: String, for content: FieldDefinition.Content,
        else usual: FieldDefinition.Encoding? = nil
    ) throws(CommandFailure) -> FieldDefinition.Encoding {
        let ofText: [(name: String, encoding: FieldDefinition.Encoding)] = [
            ("ascii", .ascii), ("ebcdic037", .ebcdic(.ibm037)), ("ebcdic500", .ebcdic(.ibm500)),
            ("ebcdic1047", .ebcdic(.ibm1047)),
        ]
        let names: [(name: String, encoding: FieldDefinition.Encoding)] =
            switch content {
            case .numeric, .track: ofText + [("bcd", .bcd)]
            case .signedNumeric, .alphanumeric, .text: ofText
            case .binary: [("binary", .binary), ("hex", .ascii), ("ebcdic_hex", .ebcdic(.ibm037))]
            }
        return try section.value(
            key, expecting: names.map(\.name).joined(separator: " or "), else: usual
        ) { name in names.first { $0.name == name }?.encoding }
    }

    subscript(content: FieldDefinition.Content) -> FieldDefinition.Encoding {
        switch content {
        case .numeric, .track: digits
        case .signedNumeric, .alphanumeric, .text: text
        case .binary: bytes
        }
    }
}

/// A field's format in the standard's notation: `n6`, `ans..25`, `b...255`, `x+n8`.
struct FieldFormat {
    let content: FieldDefinition.Content
    /// The digits of the prefix; 0 for a fixed length.
    let dotCount: Int
    /// Characters, or bytes of class `b`.
    let room: Int

    static let expectation =
        "a format such as n6, an12, ans..25, b...255, z..37 or x+n8, with a dot for each digit of "
        + "the length prefix"
    /// The keys with which a field or a subfield departs from the usual encodings.
    static let keys = ["format", "encoding", "prefix", "prefix_counts", "odd_nibble", "padding"]

    private static let classes: [String: FieldDefinition.Content] = [
        "n": .numeric, "x+n": .signedNumeric, "a": .alphanumeric, "an": .alphanumeric,
        "anp": .text, "ans": .text, "ns": .text, "b": .binary, "z": .track,
    ]

    init?(_ written: String) {
        // Specifications print `ans ...999`, and word processors make an ellipsis of it.
        let text = written.lowercased().replacing("…", with: "...").filter { $0 != " " }
        let name = text.prefix { $0.isLetter || $0 == "+" }
        let dots = text.dropFirst(name.count).prefix { $0 == "." }
        guard let content = Self.classes[String(name)], dots.count <= 6,
            let number = Int(text.dropFirst(name.count + dots.count)), 1...999_999 ~= number
        else { return nil }
        self.content = content
        dotCount = dots.count
        room = content == .signedNumeric ? number + 1 : number
    }

    /// Reads a format alone, or a mapping that has `format` and some of `keys`.
    static func definition(
        _ parent: ConfigurationSection, _ key: String, _ usual: Encodings,
        moreKeys: [String] = []
    ) throws(CommandFailure) -> FieldDefinition {
        let options = parent.isMapping(key) ? try parent.section(key, keys: keys + moreKeys) : nil
        let format = try (options ?? parent).value(
            options == nil ? key : "format", expecting: expectation, FieldFormat.init)
        var (encoding, prefixEncoding) = (usual[format.content], usual.prefix)
        var countsBytes = false
        var oddNibble: FieldDefinition.OddNibble?
        var padding: FieldDefinition.Padding?
        if let options {
            encoding = try Encodings.read(options, "encoding", for: format.content, else: encoding)
            prefixEncoding = try options.choice("prefix", else: prefixEncoding)
            countsBytes = try options.value(
                "prefix_counts", expecting: "digits or bytes", else: false
            ) {
                ["digits": false, "bytes": true][$0]
            }
            if options.has("odd_nibble") {
                oddNibble = try options.choice("odd_nibble") as FieldDefinition.OddNibble
            }
            if options.has("padding") { padding = try format.padding(options) }
        }
        let isHexadecimal = format.content == .binary && encoding != .binary
        let maximum = isHexadecimal ? 2 * format.room : format.room
        var length = FieldDefinition.Length.fixed
        if format.dotCount > 0 {
            let prefix = FieldDefinition.Prefix(digitCount: format.dotCount, prefixEncoding)
            let isHalved = countsBytes && (isHexadecimal || encoding == .bcd)
            let longest = isHalved ? (maximum + 1) / 2 : maximum
            guard longest <= prefix.largest else {
                let unit = isHexadecimal && !isHalved ? " hexadecimal digits" : ""
                throw parent.failure(
                    key,
                    "its prefix counts up to \(prefix.largest), and cannot say \(longest)\(unit)",
                    remedy: "write a dot for each digit of the prefix, or a smaller maximum")
            }
            length = .prefixed(prefix)
        }
        return FieldDefinition(
            format.content, length, maximum, encoding: encoding, prefixCountsBytes: countsBytes,
            oddNibble: oddNibble, padding: padding)
    }

    private func padding(
        _ options: ConfigurationSection
    ) throws(CommandFailure) -> FieldDefinition.Padding {
        let padding: FieldDefinition.Padding = try options.choice("padding")
        guard !padding.isBlank || content == .alphanumeric || content == .text else {
            throw options.failure(
                "padding", "this class has no blanks",
                remedy: "pad with zeros, or make it an or ans")
        }
        return padding
    }
}
