import AdminWire
import ConfigText
import Payments
import Records

/// Refuses a change that has a card number in any text, by the field's name. Nothing can be removed
/// from the audit log, so this comes before the signature and the log.
struct CardGuard: Sendable {
    /// The form of a value that may look like a card number. Other values of its field are texts.
    enum LongDigits: Sendable {
        /// A SHA-256 in hexadecimal.
        case digest
        /// That of an OpenPGP key.
        case fingerprint
        /// An IBAN with right check digits, or `ROUTING/ACCOUNT`.
        case bankAccount
        /// One identifier or a list of them, with at most so many digits in a row. As for order
        /// numbers, only test cards, printed groups and digits beside a word for cards are refused.
        case identifiers(digitsMax: Int)

        /// The id of a pack or of a model: the start of a hash.
        static let fileID = identifiers(digitsMax: 16)

        fileprivate func covers(_ text: String) -> Bool {
            switch self {
            case .digest: Hexadecimal.bytes(text)?.count == 32
            case .fingerprint: KeyFingerprint.normal(text) == text
            case .bankAccount:
                BankAccount.isNumber(text.filter { !$0.isWhitespace }.uppercased())
                    && !text.split(separator: "/").dropFirst().contains {
                        CardNumber.appears(in: $0, named: "id")
                    }
            case .identifiers(let digitsMax):
                text.split { !$0.isNumber }.allSatisfy { $0.count <= digitsMax }
                    && !CardNumber.appears(in: text, named: "id")
            }
        }
    }

    let longDigits: [String: LongDigits]
    let bodyTexts: @Sendable ([UInt8]) -> [String: String]

    func check(_ request: AdminRequest) throws(AdminError) {
        // The log keeps the query as it was sent, also the values that a repeated name hides.
        let sent = OperatorRequest(name: "", text: request.target, certificate: [], signature: [])
        let texts =
            AuditLine.Entry.requested(sent).fields.map { ($0.name, $0.value) }
            + request.parameters.map { ($0, $1) } + bodyTexts(request.body).map { ($0, $1) }
        for (name, text) in texts {
            if CardNumber.appears(in: name) { throw Self.refusal(of: "the name of a parameter") }
            // The console adds the subject of its identity provider, which may be any number.
            let form = name == "subject" ? .identifiers(digitsMax: .max) : longDigits[name]
            guard form?.covers(text) != true,
                CardNumber.appears(in: text) || CardNumber.appears(in: text, named: name)
            else { continue }
            throw Self.refusal(of: name.isShortLine ? name : "a parameter")
        }
    }

    private static func refusal(of field: String) -> AdminError {
        .invalid("\(field) has a card number, which the audit log must not keep")
    }
}
