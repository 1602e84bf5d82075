import ConfigText
import ISO8583

/// The parts `encoding` and `fields` of a dialect, and the places that other parts name.
struct FieldsPart {
    private(set) var table: FieldTable = [:]
    private var subfields: [FieldNumber: SubfieldsPart] = [:]
    private var secrets: Set<FieldNumber> = []
    private let typeEncoding: MessageSpecification.TypeEncoding
    private let usual: Encodings

    init(_ root: ConfigurationSection) throws(CommandFailure) {
        let encoding = try root.section(
            "encoding", keys: ["type", "bitmap", "digits", "text", "bytes", "prefix"])
        typeEncoding = try encoding.choice("type")
        usual = Encodings(
            digits: try Encodings.read(encoding, "digits", for: .numeric),
            text: try Encodings.read(encoding, "text", for: .text),
            bytes: try Encodings.read(encoding, "bytes", for: .binary),
            prefix: try encoding.choice("prefix"), bitmap: try encoding.choice("bitmap"))
        let section = try root.section("fields", keys: nil)
        var definers: [FieldNumber: String] = [:]
        for key in section.keys {
            for number in try Self.numbers(key, section) {
                if let first = definers.updateValue(key, forKey: number) {
                    throw section.failure(
                        key,
                        "field \(number) is defined twice: also at \(section.place(of: first))",
                        remedy: "remove one of the two, or split the range")
                }
            }
            try read(key, section)
        }
    }

    var compiled: DialectFields {
        DialectFields(
            MessageSpecification(
                typeEncoding: typeEncoding, bitmapEncoding: usual.bitmap, fields: table),
            subfields: subfields.mapValues(\.format), secrets: secrets)
    }

    func format(of number: FieldNumber) -> SubfieldFormat? { subfields[number]?.format }

    /// The place that a text such as `39` or `48.92` names. A tag needs no definition of its own.
    ///
    /// - Parameter key: of `section`, for errors.
    mutating func place(
        _ text: String, _ section: ConfigurationSection, _ key: String
    ) throws(CommandFailure) -> Place {
        let parts = text.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
        guard let number = UInt8(parts[0]).flatMap(FieldNumber.init(rawValue:)) else {
            throw section.failure(
                key, "this names no field",
                remedy: "write a number from 2 to 128, and a subfield behind a dot: 48.92")
        }
        guard let definition = table[number] else {
            throw section.failure(
                key, "field \(number) is not defined", remedy: "give its format under fields")
        }
        guard parts.count == 2 else { return Place(number, definition) }
        guard let subfield = try subfields[number]?.subfield(String(parts[1]), section, key) else {
            throw section.failure(
                key, "field \(number) has no subfields",
                remedy: "give it positional, tlv, ber_tlv or bitmapped under fields")
        }
        return Place(number, subfield)
    }

    /// The place that is the value of a key.
    mutating func place(
        at key: String, _ section: ConfigurationSection
    ) throws(CommandFailure) -> Place {
        try place(
            section.value(key, expecting: "a field, such as 39 or 48.92") { $0 }, section, key)
    }

    /// A list of whole fields, each defined and named once.
    func numbers(_ section: ConfigurationSection, _ key: String) throws(CommandFailure)
        -> [FieldNumber]
    {
        var seen: Set<FieldNumber> = []
        return try section.list(key, expecting: "a list of fields that are defined, each once") {
            UInt8($0).flatMap(FieldNumber.init(rawValue:)).flatMap {
                table[$0] != nil && seen.insert($0).inserted ? $0 : nil
            }
        }
    }

    private mutating func read(_ key: String, _ section: ConfigurationSection)
        throws(CommandFailure)
    {
        let moreKeys = ["secret", "bitmap"] + SubfieldsPart.keys
        let definition = try FieldFormat.definition(section, key, usual, moreKeys: moreKeys)
        var (parts, isSecret): (SubfieldsPart?, Bool) = (nil, false)
        if section.isMapping(key) {
            let options = try section.section(key, keys: nil)
            parts = try SubfieldsPart(options, in: definition, usual)
            isSecret = try options.flag("secret", else: false)
        }
        for number in try Self.numbers(key, section) {
            table[number] = definition
            subfields[number] = parts
            if isSecret { secrets.insert(number) }
        }
    }

    /// `4`, or `4-6`.
    private static func numbers(
        _ key: String, _ section: ConfigurationSection
    ) throws(CommandFailure) -> [FieldNumber] {
        let ends = key.split(separator: "-", omittingEmptySubsequences: false).map {
            UInt8($0) ?? 0
        }
        guard ends.count <= 2, let first = ends.first, let last = ends.last, 2 <= first,
            first <= last, last <= 128
        else {
            throw section.failure(
                key, "this names no field",
                remedy: "write a number from 2 to 128, or a range such as 4-6; type and bitmaps "
                    + "stand under encoding")
        }
        return (first...last).compactMap(FieldNumber.init(rawValue:))
    }
}
