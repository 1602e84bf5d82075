/// Reasons why a step towards a total is refused.
package enum TotalsRefusal: Error, Equatable, Sendable {
    package enum Fault: String, Sendable {
        case otherKey = "is for another key"
        case otherPeriod = "is of another period or mode than the first"
        case wrongSignature = "has a wrong signature"
        case wrongProof = "does not prove that its sender knows its content"
        case givenTwice = "is given twice"
    }

    case badTerms(String)
    case damagedKey
    case badPeriod(TotalsPeriod.Length)
    case oneContributor
    case missing([String])
    case tooSmall(chargesMin: Int64)
    case contribution(of: String, Fault)
    case wrongSum
    case tooFewParts(refused: [String])
    case outOfRange

    package var what: String {
        switch self {
        case .badTerms(let fault): fault
        case .damagedKey: "the key or the secret is damaged"
        case .badPeriod(let length): "the period is not a \(length.rawValue), as this key demands"
        case .oneContributor: "a total with one contributor would show that one's figures"
        case .missing(let names): "the contribution of \(names.joined(separator: ", ")) is missing"
        case .tooSmall(let count):
            "fewer than two jurisdictions have \(count) or more charges: the total would show the "
                + "figures of one contributor"
        case .contribution(let name, let fault):
            "the contribution of \(String(name.prefix(64)).debugDescription) \(fault.rawValue)"
        case .wrongSum: "the sum is not that of its contributions"
        case .tooFewParts(let refused):
            (refused + ["a total needs the right parts of two holders"]).joined(separator: "; ")
        case .outOfRange: "a contributor's counter is out of range"
        }
    }

    package var remedy: String {
        switch self {
        case .badTerms: "see sunny totals ceremony --help"
        case .damagedKey: "use the file as the ceremony wrote it"
        case .badPeriod(let length): "name one such as 2026-11\(length == .day ? "-30" : "")"
        case .oneContributor, .missing: "a key has two or more jurisdictions, and all contribute"
        case .tooSmall: "this period stays closed"
        case .contribution: "ask that jurisdiction for its file of this period"
        case .wrongSum: "add them again, at another node: sunny totals add"
        case .tooFewParts: "ask another holder for a part: sunny totals part"
        case .outOfRange: "a counter holds up to 2^58 minor units of the key's currency"
        }
    }
}
