import MerchantAPI
import Payments
import Primitives

/// A reason why the page shows its form again.
enum PageProblem: String, Error, Sendable {
    case email, number, expiry, expired, code, name
    case declined, funds, retry, authentication, testCard, tooMany
    /// The result is not known: sending the same form again finds it.
    case busy
    /// The gateway has no acquirer in this mode: no retry and no other card can help.
    case unavailable
    /// Of one of the `PayerFields`, which the query names.
    case entry
    /// The merchant has changed lines or questions since the form was shown.
    case changed
    /// Of regional methods.
    case holder, iban, mobile, taxID, address, failed, timedOut

    /// The id of the field at fault; nil where it is none.
    var field: String? {
        switch self {
        case .email, .number, .expiry, .code, .name, .holder, .iban, .mobile, .taxID: rawValue
        case .expired: "expiry"
        case .testCard: "number"
        case .declined, .funds, .retry, .authentication, .tooMany, .busy, .unavailable, .entry,
            .changed, .address, .failed, .timedOut:
            nil
        }
    }

    /// Lost and stolen cards are declined like any other: their holder must not learn more.
    init(_ reason: Decline.Reason, isCard: Bool) {
        switch reason {
        case .attemptExpired: self = .timedOut
        case _ where !isCard: self = .failed
        case .insufficientFunds: self = .funds
        case .expiredCard: self = .expired
        case .incorrectCVC: self = .code
        case .incorrectNumber: self = .number
        case .processingError, .issuerNotAvailable: self = .retry
        case .processorRefused, .amountTooSmall, .amountTooLarge, .currencyNotSupported:
            self = .unavailable
        case .generic, .doNotHonor, .lostCard, .stolenCard, .velocityExceeded,
            .transactionNotAllowed, .authenticationRequired, .invalidAmount, .fraudulent,
            .customerDeclined, .accountClosed, .debitNotAuthorized, .invalidAccount, .cardRemoved:
            self = .declined
        }
    }

    fileprivate init(_ error: APIError) {
        switch (error.declineCode, error.code, error.param) {
        case (_, APIError.cardNumbersOffCode, _): self = .unavailable
        case ("test_mode_live_card", _, _), (_, nil, "card[number]"): self = .testCard
        case (.some, _, _): self = .declined
        case (_, _, "exp_month"), (_, _, "exp_year"): self = .expired
        case (_, _, "cvc"): self = .code
        case (_, _, "billing_details[email]"): self = .email
        case (_, _, "billing_details[name]"): self = .name
        default: self = .number
        }
    }
}

/// The fields of the page's form. Other fields are ignored: a browser has no say in the price.
struct CardEntry {
    private let fields: Parameters

    /// The length of a form's random name: 131 bits.
    static let nameLength = 22

    /// Nil for a body that no form of the page has sent. Wipes the body.
    init?(_ body: SensitiveBytes) {
        defer { body.wipe() }
        guard let fields = body.read({ try? FormDecoder.decode($0) }) else { return nil }
        self.fields = fields
        guard name.utf8.count == Self.nameLength,
            name.utf8.allSatisfy({ Base62.value(of: $0) != nil })
        else {
            wipe()
            return nil
        }
    }

    var name: String { text("form") }

    var method: Instrument.Kind { Instrument.Kind(name: text("method")) ?? .card }

    /// The timing of typing and pointer; empty without the page's script.
    var rhythm: String { text("rhythm") }

    /// Of the terms that the form has shown.
    var revision: UInt64 { UInt64(text("revision")) ?? 0 }

    /// The customer gives up the bank's question, to enter another card.
    var abandonsChallenge: Bool { fields.has("abandon") }

    func wipe() { fields.wipeSecrets() }

    /// Checks the card as the API does.
    ///
    /// - Parameter email: the address that the page has not asked for.
    func card(email: String?, in context: ReadingContext) throws(PageProblem) -> CardDraft {
        let address = email ?? TypedText.address(text("email"))
        guard address.hasDomainEnding else { throw .email }
        guard let number = digits("card[number]") else { throw .number }
        defer { number.wipe() }
        guard let (month, year) = TypedText.expiry(text("expiry")) else { throw .expiry }
        guard let code = digits("card[cvc]") else { throw .code }
        defer { code.wipe() }
        guard let holder else { throw .name }
        do throws(APIError) {
            var parameters = try Parameters([
                Parameters.Entry(path: ["type"], value: "card"),
                Parameters.Entry(path: ["card", "number"], secret: number),
                Parameters.Entry(path: ["card", "exp_month"], value: "\(month)"),
                Parameters.Entry(path: ["card", "exp_year"], value: "\(year)"),
                Parameters.Entry(path: ["card", "cvc"], secret: code),
                Parameters.Entry(path: ["billing_details", "email"], value: address),
                Parameters.Entry(path: ["billing_details", "name"], value: holder),
            ])
            try parameters.refuseCardNumbers(key: nil)
            return try CardDraft(&parameters, below: "", in: context)
        } catch { throw PageProblem(error) }
    }

    /// The entries of a form without a card.
    func payer(email: String?, hasName: Bool) throws(PageProblem) -> BillingDetails {
        let address = email ?? TypedText.address(text("email"))
        guard address.hasDomainEnding else { throw .email }
        guard !hasName || holder != nil else { throw .holder }
        do throws(APIError) {
            var parameters = try Parameters([
                Parameters.Entry(path: ["billing_details", "email"], value: address)
            ])
            try parameters.refuseCardNumbers(key: nil)
            var payer = try parameters.billingDetails("billing_details")
            if hasName { payer.name = holder }
            return payer
        } catch { throw .email }
    }

    /// Checks a regional method as the API does; nil for another form.
    func regional(_ choice: MethodChoice, of payer: BillingDetails, isLive: Bool)
        throws(PageProblem) -> RegionalDraft?
    {
        guard choice.chosen != .card else { return nil }
        let number = fields.entries.first { $0.name == choice.number?.name }?.secret
        if let problem = choice.number?.problem, number?.isEmpty != false { throw problem }
        do throws(APIError) {
            return try RegionalDraft(
                choice.chosen, number: number,
                choice: choice.chosen == .mobileMoney ? text("provider") : nil, billing: payer,
                isLive: isLive)
        } catch {
            if error.param?.hasPrefix("billing_details[address]") == true { throw .address }
            throw choice.number?.problem ?? .failed
        }
    }

    private var holder: String? {
        let name = text("name")
        guard (1...200).contains(name.unicodeScalars.count) else { return nil }
        return CardNumber.isEvident(in: name) ? nil : name
    }

    func text(_ name: String) -> String {
        TypedText.line(fields.entries.first { $0.name == name }?.value ?? "")
    }

    /// A copy of the digits of a secret field; nil where it has none.
    private func digits(_ name: String) -> SensitiveBytes? {
        let copy = fields.entries.first { $0.name == name }?.secret.map(TypedText.digits)
        return copy?.isEmpty == false ? copy : nil
    }
}
