import Payments
import Primitives

/// Reads the parameters of 3-D Secure.
enum AuthenticationParameters {
    private static let group = "payment_method_options[card][three_d_secure]"
    /// Like a verification code, it is no part of a fingerprint, and never in a URL.
    static let cryptogramName = group + "[cryptogram]"

    /// `request_three_d_secure`; nil for `automatic`.
    static func request(
        _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> ChallengeRequest? {
        var requests: [(word: String, value: ChallengeRequest?)] {
            ChallengeRequest.allCases.map { ($0.name, $0) } + [("automatic", nil)]
        }
        let chosen = try parameters.choice(
            "payment_method_options[card][request_three_d_secure]", of: requests)
        guard let request = chosen ?? nil else { return nil }
        guard context.clusterVersion.supports(.processors) else { throw .beingUpdated }
        return request
    }

    /// The result of the merchant's own provider; nil when none was sent.
    ///
    /// - Parameter confirms: whether the request confirms its intent.
    static func proof(
        _ parameters: inout Parameters, confirms: Bool, in context: ReadingContext
    ) throws(APIError) -> CardholderAuthentication? {
        guard try parameters.group(group) else { return nil }
        guard context.clusterVersion.supports(.processors) else { throw .beingUpdated }
        guard confirms else {
            throw .invalid(
                "The parameter \(group) can only be used with confirm=true, as its cryptogram is "
                    + "never stored: pass it when you confirm.", param: group)
        }
        func word(_ name: String, of words: String...) throws(APIError) -> String? {
            try parameters.choice("\(group)[\(name)]", of: words.map { ($0, $0) })
        }
        guard let version = try word("version", of: "1.0.2", "2.1.0", "2.2.0", "2.3.0", "2.3.1")
        else { throw .missing(group + "[version]") }
        // It says who is liable, and so is never guessed.
        let commerce = "electronic_commerce_indicator"
        guard let text = try word(commerce, of: "01", "02", "05", "06", "07"),
            let indicator = UInt8(text)
        else { throw .missing("\(group)[\(commerce)]") }
        let facts = CardholderAuthentication.Import(
            version: version,
            status: try word("ares_trans_status", of: "A", "C", "I", "N", "R", "U", "Y"),
            exemption: try word("exemption_indicator", of: "low_risk", "none"),
            challengeIndicator: try challengeIndicator(&parameters))
        return CardholderAuthentication(
            indicator: indicator, verificationValue: try cryptogram(&parameters),
            transactionID: try transactionID(&parameters, isXID: version == "1.0.2"),
            imported: facts)
    }

    /// The scheme's id of the payment with which a card was stored elsewhere. It exempts a payment
    /// without the cardholder from authentication.
    static func exemption(
        _ parameters: inout Parameters, isOffSession: Bool
    ) throws(APIError) -> StoredCredential? {
        let name = "payment_method_options[card][mit_exemption][network_transaction_id]"
        guard let id = try parameters.text(name) else { return nil }
        guard isOffSession else {
            throw .invalid("The parameter \(name) needs off_session=true.", param: name)
        }
        guard id.utf8.count <= 15, id.utf8.allSatisfy({ Base62.value(of: $0) != nil }) else {
            throw invalid(name, "up to 15 letters and digits")
        }
        return StoredCredential(initiator: .merchant, networkTransactionID: id)
    }

    /// `moto`: the merchant took the card by mail or telephone.
    static func isMailOrder(
        _ parameters: inout Parameters, confirms: Bool, in context: ReadingContext
    ) throws(APIError) -> Bool {
        let name = "payment_method_options[card][moto]"
        guard try parameters.boolean(name) == true else { return false }
        guard confirms else {
            throw .invalid("The parameter \(name) can only be used with confirm=true.", param: name)
        }
        guard context.clusterVersion.supports(.rulePacks) else { throw .beingUpdated }
        return true
    }

    private static func cryptogram(_ parameters: inout Parameters) throws(APIError) -> String {
        guard let secret = try parameters.takeSecret(cryptogramName) else {
            throw .missing(cryptogramName)
        }
        let text = secret.read { String(decoding: $0, as: UTF8.self) }
        guard text.utf8.count == 28, isBase64(text) else {
            throw invalid(cryptogramName, "20 bytes in Base64, which are 28 characters")
        }
        return text
    }

    private static func transactionID(
        _ parameters: inout Parameters, isXID: Bool
    ) throws(APIError) -> String {
        let name = group + "[transaction_id]"
        let text = try parameters.required(name)
        if isXID {
            guard text.utf8.count <= 28, isBase64(text) else {
                throw invalid(name, "the XID in Base64, of up to 28 characters")
            }
            return text
        }
        let parts = text.split(separator: "-", omittingEmptySubsequences: false)
        guard parts.map(\.utf8.count) == [8, 4, 4, 4, 12],
            parts.joined().allSatisfy({ $0.isASCII && $0.isHexDigit })
        else { throw invalid(name, "the directory server's transaction id, a UUID") }
        return text
    }

    private static func challengeIndicator(
        _ parameters: inout Parameters
    ) throws(APIError) -> String? {
        let name = group + "[requestor_challenge_indicator]"
        guard let text = try parameters.text(name) else { return nil }
        guard text.utf8.count == 2, text != "00", text.allSatisfy({ $0.isASCII && $0.isNumber })
        else { throw invalid(name, "two digits from 01 to 99") }
        return text
    }

    private static func isBase64(_ text: String) -> Bool {
        let digits = text.utf8.prefix { Base62.value(of: $0) != nil || "+/".utf8.contains($0) }
        let padding = text.utf8.dropFirst(digits.count)
        return !digits.isEmpty && "==".utf8.starts(with: padding)
    }

    private static func invalid(_ name: String, _ form: String) -> APIError {
        .invalid("Invalid \(name): it must be \(form).", param: name)
    }
}

extension APIError {
    init(_ reason: UnservedConfirmation) {
        let request = "payment_method_options[card][request_three_d_secure]"
        self =
            switch reason {
            case .noLinkForCardNumbers:
                .invalid(
                    "No processor of this gateway is cleared for card numbers in live mode. "
                        + "Nothing was charged. Confirm a PaymentIntent with "
                        + "payment_method_data[type]=processor_page and a return_url, or use a "
                        + "Checkout Session. Once a processor has approved card numbers, the "
                        + "operator sets `card_numbers: true` on its link.", param: "payment_method"
                )
            case .noLinkForMethod:
                .invalid(
                    "No processor of this gateway takes this type of payment method in this mode. "
                        + "Nothing was charged. The gateway's operator adds it to the `methods` of "
                        + "a link.", code: "payment_method_unactivated", param: "payment_method")
            case .noLinkWithPage:
                .invalid(
                    "No processor of this gateway has a payment page for this account in this "
                        + "mode. Its operator has to set the account's credential at a link of the "
                        + "kind stripe or adyen (`sunny links credentials set LINK --merchant "
                        + "acct_…`), or add such a link if there is none.",
                    param: "payment_method_data[type]")
            case .noLinkWithChallenge:
                .invalid(
                    "No processor of this gateway can run 3D Secure in live mode. Nothing was "
                        + "charged. Pass the result of your own provider in "
                        + "payment_method_options[card][three_d_secure], or have the operator "
                        + "add a link of the kind stripe or adyen.", param: request)
            case .cardholderAbsent:
                .invalid(
                    "3D Secure needs the cardholder: request_three_d_secure cannot be used with "
                        + "moto, off_session or error_on_requires_action.", param: request)
            case .pageSavesNoCard:
                .invalid(
                    "A card that is entered on a processor's page cannot be saved yet: "
                        + "setup_future_usage with processor_page needs version 22 of the "
                        + "cluster, which `sunny cluster version` shows to its operator.",
                    param: "setup_future_usage")
            case .cardOutOfReach:
                .invalid(
                    "A processor keeps this card, and only the link and account that saved it can "
                        + "charge it. That link was removed or changed, has no credential, or a "
                        + "routing rule excludes it. Nothing was charged. Have the gateway's "
                        + "operator restore the link, or ask the customer for the card again.",
                    code: "payment_method_not_available", param: "payment_method")
            case .paymentsPaused:
                .invalid(
                    "Your payment provider has paused new payments of this account. Nothing was "
                        + "charged, and the payment method was not declined. Captures, refunds "
                        + "and disputes still work. Contact your provider.",
                    code: "payments_paused")
            case .dailyVolumeReached:
                .invalid(
                    "This payment would exceed the account's daily volume, or there is no "
                        + "exchange rate to count it. Nothing was charged, and the payment method "
                        + "was not declined. Try again after midnight UTC, or ask your payment "
                        + "provider for a higher limit or the rate.",
                    code: "daily_volume_exceeded")
            case .noIdentity:
                APIError(
                    status: 400, kind: .invalidRequest,
                    message: "No acquirer of this mode has assigned this account a merchant "
                        + "number, a category and a terminal. Nothing was charged. The gateway's "
                        + "operator enters them with `sunny merchants assign`.", shouldRetry: false)
            case .terminalsExhausted:
                APIError(
                    status: 429, kind: .invalidRequest, code: "rate_limit",
                    message: "This account's terminals have sent as many payments as their "
                        + "acquirer takes in a day. Nothing was charged; captures, cancellations "
                        + "and refunds still work. Try again later, or have the gateway's operator "
                        + "add terminals with `sunny merchants assign`.", shouldRetry: false)
            }
    }
}
