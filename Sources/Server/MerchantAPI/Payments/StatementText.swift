import Payments
import Primitives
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
            guard name.utf8.count > characterCountMax else { return name.isEmpty ? nil : name }
            return String(name.prefix(characterCountMax))
        }
        let room = characterCountMax - separator.utf8.count - suffix.utf8.count
        guard room > 0, !name.isEmpty else { return suffix }
        return name.prefix(room) + separator + suffix
    }
}

extension Parameters {
    /// `statement_descriptor` or `statement_descriptor_suffix`.
    mutating func statementText(_ name: String) throws(APIError) -> String? {
        let text = try clearableText(name, characterCountMax: StatementText.characterCountMax)
        guard text?.utf8.allSatisfy(LatinText.isAllowed) ?? true else {
            let subject = "statement descriptor" + (name.contains("_suffix") ? " suffix" : "")
            throw .invalid(
                "The \(subject) can have letters without accents, digits, blanks "
                    + "and signs of ASCII, but none of < > \\ ' \" *",
                code: "invalid_characters", param: name)
        }
        return text
    }

    /// `statement_descriptor` of an intent: the whole text for a payer who uses no card.
    mutating func statementDescriptor(
        _ name: String = "statement_descriptor", in context: ReadingContext
    ) throws(APIError) -> String? {
        guard let text = try statementText(name) else { return nil }
        guard text.contains(where: \.isLetter) else {
            throw .invalid("The statement descriptor needs at least one letter.", param: name)
        }
        // An older node would send the account's name in its place.
        guard context.clusterVersion.supports(.shopParameters) else { throw .beingUpdated }
        return text
    }
}

extension APIError {
    /// A `statement_descriptor` of a payment that only a card can pay.
    static func descriptorOfCard(param: String) -> APIError {
        invalid(
            "statement_descriptor cannot be used with cards. Send statement_descriptor_suffix: "
                + "cardholders read it behind the name of your account.", param: param)
    }
}
