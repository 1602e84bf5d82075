import Payments
import WebWire

/// The line on a cardholder's statement: the merchant's name, and behind an asterisk the payment's
/// suffix. It has 22 characters of ASCII, without those that break the schemes' records.
package enum StatementText {
    static let characterCountMax = 22
    private static let separator = "* "

    /// Nil when there is neither a name nor a suffix. A name gives way to the suffix.
    package static func make(name: String, suffix: String? = nil) -> String? {
        let name = LatinText.ascii(name)
        guard let suffix else {
            return name.isEmpty ? nil : String(name.prefix(characterCountMax))
        }
        let room = characterCountMax - separator.utf8.count - suffix.utf8.count
        guard room > 0, !name.isEmpty else { return suffix }
        return name.prefix(room) + separator + suffix
    }
}

extension Parameters {
    /// `statement_descriptor_suffix`. Of `statement_descriptor` the API has no use with cards.
    mutating func statementSuffix(_ named: (String) -> String = { $0 }) throws(APIError) -> String?
    {
        guard try clearableText(named("statement_descriptor")) == nil else {
            throw .invalid(
                "statement_descriptor cannot be used with cards. Send statement_descriptor_suffix: "
                    + "cardholders read it behind the name of your account.",
                param: named("statement_descriptor"))
        }
        let name = named("statement_descriptor_suffix")
        let text = try clearableText(name, characterCountMax: StatementText.characterCountMax)
        guard text?.utf8.allSatisfy(LatinText.isAllowed) ?? true else {
            throw .invalid(
                "The statement descriptor suffix can have letters without accents, digits, blanks "
                    + "and signs of ASCII, but none of < > \\ ' \" *",
                code: "invalid_characters", param: name)
        }
        return text
    }
}
