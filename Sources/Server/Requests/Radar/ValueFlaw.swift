import Records

/// Checks new values of lists. It is stricter than `key(of:)`, which also has to find the items
/// that earlier releases took.
extension ValueList.ItemType {
    /// The reason why a value would look right and match nothing; nil for a good one.
    package func flaw(of value: String) -> String? {
        let scalars = value.unicodeScalars
        guard let first = scalars.first, let last = scalars.last else { return "is empty" }
        if value.utf8.count > ListItem.byteCountMax {
            return "has more than \(ListItem.byteCountMax) bytes"
        }
        if scalars.contains("\u{FFFD}") { return "has lost a letter in another encoding" }
        if scalars.contains(where: \.isInvisible) { return "has an invisible character" }
        if first.properties.isWhitespace || last.properties.isWhitespace {
            return "has a blank at an end"
        }
        if value.unquoted != nil { return "stands in quotes" }
        return hasForm(value) ? nil : "is no \(name)"
    }

    /// Whether commas, semicolons and brackets may belong to a value.
    package var isFreeText: Bool { self == .string || self == .exactString }

    /// A value without the signs that files and mail programs put around it.
    package func cleaned(_ text: String) -> String {
        var value = String(String.UnicodeScalarView(text.unicodeScalars.filter { !$0.isMark }))
        value = value.trimmed { $0.isWhitespace || !isFreeText && ",;".contains($0) }
        value = value.unquoted ?? value
        guard self == .email else { return value }
        // `Eve <eve@example.com>`. With a second bracket the text has two addresses.
        if value.last == ">", let open = value.firstIndex(of: "<") {
            value = String(value[open...].dropFirst().dropLast())
        }
        return value.lowercased().hasPrefix("mailto:") ? String(value.dropFirst(7)) : value
    }

    private func hasForm(_ value: String) -> Bool {
        switch self {
        case .string, .exactString: true
        case .country, .address, .customer: key(of: value) != nil
        case .email: Self.isMailbox(value)
        case .card, .debitAccount: Self.isFingerprint(value)
        }
    }

    private static func isMailbox(_ value: String) -> Bool {
        let halves = value.split(separator: "@", omittingEmptySubsequences: false)
        // A star is meant as a pattern, and an apostrophe in front is a spreadsheet's.
        guard halves.count == 2, let first = halves[0].first, first != "'", !value.contains("*")
        else { return false }
        let labels = halves[1].split(separator: ".", omittingEmptySubsequences: false)
        return !halves[0].contains { $0.isWhitespace || "\"“”„<>()[],;:\\".contains($0) }
            && labels.allSatisfy { label in
                !label.isEmpty
                    && label.allSatisfy { $0.isLetter || $0.isNumber || "-_".contains($0) }
            }
    }

    /// Sixteen letters and digits. A card number or a Belgian IBAN has as many.
    private static func isFingerprint(_ value: String) -> Bool {
        value.utf8.count == 16 && value.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) }
            && !value.dropFirst(2).allSatisfy(\.isNumber)
    }
}

extension Unicode.Scalar {
    /// Byte order marks, marks of direction, soft hyphens and spaces without width. The two joiners
    /// belong to the spelling of Persian and Indic names.
    fileprivate var isMark: Bool {
        switch value {
        case 0xAD, 0x200B, 0x200E, 0x200F, 0x202A...0x202E, 0x2060...0x2069, 0xFEFF: true
        default: false
        }
    }

    fileprivate var isInvisible: Bool { isMark || properties.generalCategory == .control }
}

extension String {
    /// Nil unless all of it stands in one pair of quotes. An apostrophe within is no quote.
    fileprivate var unquoted: String? {
        let (pairs, inner) = (["\"\"", "''", "“”", "„“", "‘’"], dropFirst().dropLast())
        guard count > 1, let first, let last, pairs.contains("\(first)\(last)"),
            first == "'" || !inner.contains(first)
        else { return nil }
        return String(inner)
    }

    fileprivate func trimmed(while isDropped: (Character) -> Bool) -> String {
        var rest = drop(while: isDropped)
        while rest.last.map(isDropped) == true { rest.removeLast() }
        return String(rest)
    }
}
