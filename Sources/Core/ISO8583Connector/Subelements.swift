import Payments
import Primitives

/// The card verification code as subelement 92 of DE 48: `92`, two digits of length, the digits.
enum VerificationCodeElement {
    static func encode(_ code: Secret<[UInt8]>) -> Secret<[UInt8]> {
        code.reveal { digits in
            let length = Array((digits.count < 10 ? "0\(digits.count)" : "\(digits.count)").utf8)
            return Secret(Array("92".utf8) + length + digits)
        }
    }
}

/// The circumstances of an attempt as subelements of DE 46, each with two digits of number and two
/// of length:
///
///     42  electronic commerce indicator: two digits
///     43  cardholder authentication verification value: Base64
///     44  the directory server's transaction id
///     47  the initiator of a payment with a stored card: C for the cardholder, M for the merchant
///     63  the network's id of the transaction with which the card was stored
enum PresenceElement {
    static func text(of presence: ConfirmationContext) -> String? {
        var text = ""
        func append(_ number: String, _ value: String) {
            let count = value.utf8.count
            // Longer values are of no scheme.
            guard count < 100 else { return }
            text += number + (count < 10 ? "0" : "") + "\(count)" + value
        }
        if let proof = presence.authentication {
            append("42", (proof.indicator < 10 ? "0" : "") + "\(proof.indicator)")
            append("43", proof.verificationValue)
            append("44", proof.transactionID)
        }
        if let credential = presence.credential {
            append("47", credential.initiator == .merchant ? "M" : "C")
            if let id = credential.networkTransactionID { append("63", id) }
        }
        return text.isEmpty ? nil : text
    }

    /// The kind that the subelements give an attempt; nil where its message's type decides.
    static func kind(in element: ArraySlice<UInt8>) -> PaymentKind? {
        if element.starts(with: "42".utf8) { return .authenticated }
        return element.starts(with: "4701M".utf8) ? .recurring : nil
    }
}

/// The station of a session, as subelement 91 of DE 48 of a sign-on: `91`, two digits of length,
/// the region's name. A host that allows one session for each station distinguishes them by it.
enum StationElement {
    static func text(of region: String) -> String {
        let name = region.unicodeScalars.filter { (0x21...0x7E).contains($0.value) }.prefix(99)
        let length = name.count < 10 ? "0\(name.count)" : "\(name.count)"
        return "91" + length + String(String.UnicodeScalarView(name))
    }
}
