import Connectors
import Payments
import WebWire

/// Writes the calls that begin a payment: with a card or a regional method, or on Adyen's page.
struct AdyenPayment {
    private let operation: LinkOperation
    private var presence: ConfirmationContext { operation.presence }
    private var shopper: AdyenShopper { AdyenShopper(operation) }

    /// The limits of `returnUrl` and `origin`.
    private static let returnURLByteCountMax = 1024
    private static let originByteCountMax = 80
    /// Adyen demands a return URL also where it may not redirect.
    private static let noReturnURL = "https://return.invalid/"

    /// Adyen redirects only a payment that describes a browser. The gateway has not seen one; the
    /// issuer's page measures the real one.
    private static let browser: JSONValue = [
        "acceptHeader": "text/html", "userAgent": "Mozilla/5.0", "language": "en",
        "colorDepth": 24, "screenHeight": 1080, "screenWidth": 1920, "timeZoneOffset": 0,
        "javaEnabled": false,
    ]

    init(_ operation: LinkOperation) {
        self.operation = operation
    }

    /// Nil where a challenge is asked for and could not be shown: it is never skipped in silence.
    var call: WebCall? {
        if let method = AdyenMethod(operation) { return call(by: method) }
        guard let card, challengeURL != nil || !asksForChallenge else { return nil }
        let authentication: JSONValue =
            presence.authentication != nil
            ? .null
            : challengeURL == nil
                ? ["attemptAuthentication": "never"]
                : asksForChallenge ? ["attemptAuthentication": "always"] : .null
        let members: JSONValue = [
            "amount": operation.adyenAmount, "reference": "\(operation.reference)",
            "additionalData": ["manualCapture": "true", "scaExemption": exemption],
            "shopperStatement": statement,
            "returnUrl": .string(challengeURL ?? Self.noReturnURL),
            "shopperInteraction": interaction,
            "recurringProcessingModel": processingModel, "authenticationData": authentication,
            "threeDS2RequestData": challengeRequest, "mpiData": importedResult,
            "billingAddress": shopper.address,
            "shopperReference": JSONValue(operation.storedCard?.customer),
        ]
        // A token knows its first payment.
        let namesFirst = operation.storedCard == nil && (isByMerchant || !isRecurring)
        let first = namesFirst ? presence.credential?.networkTransactionID : nil
        let method: JSONValue = ["networkPaymentReference": JSONValue(first)]
        return AdyenCall.payments.post(
            "/payments", members, key: operation.idempotencyKey(),
            more: [
                AdyenCall.part(continuing: challengeFacts),
                .text(#","paymentMethod":{"type":"scheme""#),
                AdyenCall.part(continuing: method),
            ] + card + [.text("}")])
    }

    private func call(by method: AdyenMethod) -> WebCall? {
        guard operation.kind == .authorize, returnURL != nil || !method.redirects,
            let parts = method.parts(of: operation)
        else { return nil }
        let members: JSONValue = [
            "amount": operation.adyenAmount, "reference": "\(operation.reference)",
            "returnUrl": .string(returnURL ?? Self.noReturnURL), "shopperStatement": statement,
            "shopperEmail": text(operation.method.billing.email, limit: 256),
        ]
        return AdyenCall.payments.post(
            "/payments", members, key: operation.idempotencyKey(), more: parts)
    }

    private func text(_ text: String?, limit: Int) -> JSONValue {
        JSONValue(text.flatMap { (1...limit).contains($0.utf8.count) ? $0 : nil })
    }

    /// The link lasts a day, and is expired by the attempt's close.
    var link: WebCall? {
        guard operation.arrangement?.usesPage == true else { return nil }
        let storage: JSONValue = [
            "shopperReference": .string(operation.newCustomerName),
            "storePaymentMethodMode": "enabled",
            "recurringProcessingModel": isRecurring ? "Subscription" : "UnscheduledCardOnFile",
        ]
        let members: JSONValue = [
            "amount": operation.adyenAmount, "reference": "\(operation.reference)",
            "manualCapture": true, "reusable": false,
            "allowedPaymentMethods": ["scheme", "applepay", "googlepay"],
            "returnUrl": JSONValue(returnURL), "shopperStatement": statement,
            "threeDS2RequestData": challengeRequest, "billingAddress": shopper.address,
            "shopperEmail": shopper.email, "telephoneNumber": shopper.phone,
        ]
        return AdyenCall.createLink.post(
            "/paymentLinks", members, key: operation.idempotencyKey(),
            more: operation.storesCard ? [AdyenCall.part(continuing: storage)] : [])
    }

    /// Further members of `paymentMethod`.
    private var card: [WebCall.Part]? {
        if let token = operation.storedCard?.method {
            return [AdyenCall.part(continuing: ["storedPaymentMethodId": .string(token)])]
        }
        // A test card must never stand in for the token of another link or account.
        guard let card = operation.method.instrument.card, card.custody.hasNumber else {
            return nil
        }
        guard operation.mayCarryNumber else {
            return operation.isLive ? nil : AdyenTestCard.parts(for: card, operation)
        }
        let name = operation.method.billing.name.flatMap { $0.isEmpty ? nil : $0.prefix(80) }
        let members: JSONValue = [
            "expiryMonth": "\(card.expiry.yearMonthDigits.suffix(2))",
            "expiryYear": "\(card.expiry.year)", "holderName": JSONValue(name.map(String.init)),
        ]
        return [
            AdyenCall.part(continuing: members), .text(#","number":""#), .cardNumber, .text("\""),
            .verificationCode(before: #","cvc":""#, after: "\""),
        ]
    }

    // MARK: 3-D Secure

    private var asksForChallenge: Bool {
        operation.arrangement?.asksForChallenge == true && presence.authentication == nil
    }

    private var returnURL: String? {
        operation.returnURL.flatMap { $0.utf8.count <= Self.returnURLByteCountMax ? $0 : nil }
    }

    /// Nil where Adyen may not redirect.
    private var challengeURL: String? {
        let canWait = operation.kind == .authorize || operation.arrangement != nil
        return canWait && presence.canAuthenticate && !isByMerchant ? returnURL : nil
    }

    /// Adyen derives the others from the interaction and the card.
    private var exemption: JSONValue {
        switch operation.exemption {
        case .lowValue: "lowValue"
        case .riskAnalysis: "transactionRiskAnalysis"
        case .merchantInitiated, .mailOrder, .oneLegOut, .mandate, nil: .null
        }
    }

    private var challengeRequest: JSONValue {
        asksForChallenge ? ["threeDSRequestorChallengeInd": "03"] : .null
    }

    /// Visa and JCB authenticate only with a way to contact the cardholder. Other payments do
    /// not need these personal data.
    private var challengeFacts: JSONValue {
        guard challengeURL != nil else { return [:] }
        return [
            "channel": "Web", "browserInfo": Self.browser,
            "origin": text(presence.redirect?.origin, limit: Self.originByteCountMax),
            "shopperEmail": shopper.email, "telephoneNumber": shopper.phone,
            "shopperIP": shopper.ipAddress,
        ]
    }

    private var importedResult: JSONValue {
        guard let proof = presence.authentication else { return .null }
        // These indicators stand for an attempt without a result.
        let result = [1, 6].contains(proof.indicator) ? "A" : "Y"
        let isFirstVersion = proof.version.hasPrefix("1.")
        // In version 1 the directory only tells that the card is enrolled.
        let status = isFirstVersion ? "Y" : proof.imported?.status ?? result
        return [
            "cavv": .string(proof.verificationValue), "eci": "0\(proof.indicator)",
            isFirstVersion ? "xid" : "dsTransID": .string(proof.transactionID),
            "threeDSVersion": .string(proof.version), "directoryResponse": .string(status),
            "authenticationResponse": isFirstVersion || status == "C" ? .string(result) : .null,
        ]
    }

    // MARK: Stored cards

    private var isByMerchant: Bool { presence.isMerchantInitiated }

    private var isRecurring: Bool { presence.credential?.isRecurring == true }

    /// Adyen takes a subscription's `ContAuth` as the merchant's, and would ask no cardholder.
    private var interaction: JSONValue {
        if presence.isMailOrder { return "Moto" }
        return (isRecurring ? isByMerchant : isOnFile) ? "ContAuth" : "Ecommerce"
    }

    private var isOnFile: Bool {
        isByMerchant || operation.storedCard != nil
            || presence.credential?.networkTransactionID != nil
    }

    private var processingModel: JSONValue {
        if isRecurring { return "Subscription" }
        if isByMerchant { return "UnscheduledCardOnFile" }
        return operation.storesCard || isOnFile || presence.credential != nil ? "CardOnFile" : .null
    }

    /// The characters that Adyen allows, and as many as banks show.
    private var statement: JSONValue {
        let text = (operation.statementText ?? "").filter {
            $0.isASCII && ($0.isLetter || $0.isNumber || " .,'_-?+*/".contains($0))
        }
        return text.isEmpty ? .null : "\(text.prefix(22))"
    }
}
