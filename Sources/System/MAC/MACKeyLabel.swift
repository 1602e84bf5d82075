/// The label of a MAC key in an HSM.
public enum MACKeyLabel {
    public static let rule =
        "1 to 26 letters, digits, dots, dashes or underscores that do not begin with sunny-"

    /// With the suffix of a retail key's second object, it fits the 32 bytes that some HSMs have.
    /// The vault's keys begin with `sunny-`.
    public static func isValid(_ label: String) -> Bool {
        (1...26).contains(label.count) && !label.hasPrefix("sunny-")
            && label.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
    }
}
