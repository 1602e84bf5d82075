package import Payments
import Primitives

/// A card as the caller wrote it, checked and not sealed yet.
package struct CardDraft: Sendable {
    package let number: CardNumber
    let expiry: CardExpiry
    /// ASCII digits.
    let verificationCode: SensitiveBytes?
    package var billing: BillingDetails
    var metadata: Metadata
    /// The stored method whose number this is; nil for a new card.
    private(set) var method: PaymentMethodID?

    /// The only parameters that may hold a card number.
    static let numberNames = ["card[number]", "payment_method_data[card][number]"]
    /// The parameters that a request's fingerprint leaves out.
    static let verificationCodeNames = ["card[cvc]", "payment_method_data[card][cvc]"]
    /// The parameters of which no text is made.
    static let secretNames = Set(
        numberNames + RegionalDraft.numberNames + verificationCodeNames + [
            AuthenticationParameters.cryptogramName
        ])
    private static let secretFilter = NameFilter(secretNames)
    /// A card that is good for longer was mistyped.
    private static let expiryYearsMax = 50

    static func isSecret(_ name: String) -> Bool {
        secretFilter.mayContain(name) && secretNames.contains(name)
    }

    /// The names of a card's parameters, which are put together once.
    private final class Names: Sendable {
        let type, card, number, month, year, code, billing, metadata: String

        static let top = Names { $0 }
        static let nested = Names { "payment_method_data[\($0)]" }

        private init(_ name: (String) -> String) {
            let card = name("card")
            (type, self.card) = (name("type"), card)
            (number, code) = (card + "[number]", card + "[cvc]")
            (month, year) = (card + "[exp_month]", card + "[exp_year]")
            (billing, metadata) = (name("billing_details"), name("metadata"))
        }
    }

    /// Reads `type` and `card` below `prefix`, which is empty or `payment_method_data`.
    package init(
        _ parameters: inout Parameters, below prefix: String, in context: ReadingContext
    ) throws(APIError) {
        let names = prefix.isEmpty ? Names.top : Names.nested
        let type = names.type
        switch Instrument.Kind(name: try parameters.required(type)) {
        case .card?: break
        case .processorPage?:
            throw .invalid(
                "Invalid \(type): processor_page can only be used in the payment_method_data with "
                    + "which a PaymentIntent or a SetupIntent is confirmed.", param: type)
        default:
            let kinds = ([.card] + Instrument.Kind.regional).map(\.name).joined(separator: ", ")
            throw .invalid("Invalid \(type): must be one of \(kinds)", param: type)
        }
        guard try parameters.group(names.card) else { throw .missing(names.card) }
        number = try Self.number(&parameters, names.number, in: context)
        expiry = try Self.expiry(&parameters, names, in: context)
        verificationCode = try Self.verificationCode(&parameters, names.code, number.brand)
        billing = try parameters.billingDetails(names.billing)
        metadata = try parameters.metadata(names.metadata)
    }

    /// Reads the `card` of a token, which has the cardholder's address among its own members.
    init(
        ofToken parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) {
        guard try parameters.group("card") else { throw .missing("card") }
        number = try Self.number(&parameters, "card[number]", in: context)
        expiry = try Self.expiry(&parameters, .top, in: context)
        verificationCode = try Self.verificationCode(&parameters, "card[cvc]", number.brand)
        var billing = BillingDetails()
        billing.name = try parameters.clearableText("card[name]")
        billing.email = try parameters.emailAddress("card[email]")
        billing.line1 = try parameters.clearableText("card[address_line1]")
        billing.line2 = try parameters.clearableText("card[address_line2]")
        billing.city = try parameters.clearableText("card[address_city]")
        billing.state = try parameters.clearableText("card[address_state]")
        billing.postalCode = try parameters.clearableText("card[address_zip]")
        billing.country = try parameters.country("card[address_country]")
        self.billing = billing
        metadata = []
    }

    /// Reads the number that is added to a card by reference; nil when none was sent.
    init?(
        numberOf method: PaymentMethodID, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) {
        let (name, today) = ("card[number]", CivilTime(context.now))
        // The seal has no expiry, and the method keeps the processor's.
        guard try parameters.takeSecret(name) != nil,
            let expiry = CardExpiry(month: today.month, year: today.year)
        else { return nil }
        number = try Self.number(&parameters, name, in: context)
        (self.expiry, self.method) = (expiry, method)
        (verificationCode, billing, metadata) = (nil, BillingDetails(), [])
    }

    /// The card of a `pm_card_…` token of test mode; nil for an unknown token.
    init?(token: String, in context: ReadingContext) throws(APIError) {
        guard !context.isLive, let text = TestCards.number(token: token),
            let number = try? CardNumber(text.utf8),
            let expiry = CardExpiry(month: 12, year: CivilTime(context.now).year + 1)
        else { return nil }
        if let feature = TestCards.missingFeature(of: number) {
            throw .unbuilt(feature, param: "payment_method")
        }
        self.number = number
        self.expiry = expiry
        verificationCode = SensitiveBytes(
            copying: "1234".utf8.prefix(number.brand.verificationCodeDigitCount))
        billing = BillingDetails()
        metadata = []
    }

    private static func number(
        _ parameters: inout Parameters, _ name: String, in context: ReadingContext
    ) throws(APIError) -> CardNumber {
        guard context.takesCardNumbers else { throw .cardNumbersOff(param: name) }
        guard let written = try parameters.takeSecret(name) else { throw .missing(name) }
        let number: CardNumber
        do {
            number = try written.read { (digits) throws(CardNumber.Fault) in
                try CardNumber(digits, in: context.clusterVersion)
            }
        } catch {
            switch error {
            case .malformed:
                throw .card(
                    "The card number is not a valid credit card number.", code: "invalid_number",
                    param: "number")
            case .checkDigit:
                throw .card(
                    "Your card number is incorrect.", code: "incorrect_number", param: "number")
            }
        }
        switch (TestCards.contains(number), context.isLive) {
        case (true, true):
            throw .card(
                "Your card was declined. Your request was in live mode, but "
                    + "used a known test card.",
                code: "card_declined", declineCode: "live_mode_test_card", param: "number")
        case (false, false):
            throw .card(
                "Your card was declined. Your request was in test mode, but used a non test (live) "
                    + "card. For a list of valid test cards, visit: "
                    + "https://stripe.com/docs/testing.",
                code: "card_declined", declineCode: "test_mode_live_card", param: "number")
        case (true, false), (false, true):
            break
        }
        if !context.isLive, let feature = TestCards.missingFeature(of: number) {
            throw .unbuilt(feature, param: name)
        }
        guard number.brand != .unknown else {
            throw .card(
                "Your card is not supported.", code: "card_declined",
                declineCode: "card_not_supported", param: "number")
        }
        return number
    }

    private static func expiry(
        _ parameters: inout Parameters, _ names: Names, in context: ReadingContext
    ) throws(APIError) -> CardExpiry {
        guard let month = try parameters.integer(names.month) else { throw .missing(names.month) }
        guard let writtenYear = try parameters.integer(names.year) else {
            throw .missing(names.year)
        }
        let invalidMonth = APIError.card(
            "Your card's expiration month is invalid.", code: "invalid_expiry_month",
            param: "exp_month")
        let invalidYear = APIError.card(
            "Your card's expiration year is invalid.", code: "invalid_expiry_year",
            param: "exp_year")
        guard (1...12).contains(month) else { throw invalidMonth }
        let year = (0...99).contains(writtenYear) ? writtenYear + 2000 : writtenYear
        let thisYear = CivilTime(context.now).year
        guard year >= thisYear, year <= thisYear + expiryYearsMax,
            let expiry = CardExpiry(month: Int(month), year: Int(year))
        else { throw invalidYear }
        guard !expiry.isPast(at: context.now) else { throw invalidMonth }
        return expiry
    }

    private static func verificationCode(
        _ parameters: inout Parameters, _ name: String, _ brand: CardBrand
    ) throws(APIError) -> SensitiveBytes? {
        guard let written = try parameters.takeSecret(name) else { return nil }
        let areDigits = written.read { bytes in
            bytes.allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        }
        guard written.count == brand.verificationCodeDigitCount, areDigits else {
            throw .card(
                "Your card's security code is invalid.", code: "invalid_cvc", param: "cvc")
        }
        return written.read { SensitiveBytes(copying: $0) }
    }
}

extension APIError {
    /// A test card for a missing feature: an approval would mislead.
    fileprivate static func unbuilt(_ feature: TestCards.MissingFeature, param: String) -> APIError
    {
        let purpose =
            switch feature {
            case .authentication: "whose cardholder is asked in an unusual way (3D Secure)"
            case .riskChecks: "that is judged by its risk of fraud"
            case .disputePrograms: "whose dispute a program of its network decides"
            case .inPersonPayments: "at a terminal"
            }
        return .invalid(
            "This test card is for a payment \(purpose), which this gateway does not support "
                + "yet. Use another test card, such as pm_card_visa.", param: param)
    }
}

/// Where the method of a payment is to come from.
indirect enum MethodDraft: Sendable {
    case stored(PaymentMethodID)
    /// A token, with the details that its payment method is to have.
    case token(PaymentMethodID, PaymentMethodUpdate)
    case card(CardDraft)
    case processorPage(BillingDetails, Metadata)
    case regional(RegionalDraft)

    static let nestedTokenName = "payment_method_data[card][token]"

    /// Reads the details beside a token, with the names that `name` gives them.
    static func read(
        token: String, _ parameters: inout Parameters, in context: ReadingContext,
        _ name: (String) -> String
    ) throws(APIError) -> MethodDraft {
        let param = name("card") + "[token]"
        switch try source(token, in: context, param: param) {
        case .card(var card):
            card.billing = try parameters.billingDetails(name("billing_details"))
            card.metadata = try parameters.metadata(name("metadata"))
            return .card(card)
        case .stored(let id) where token.hasPrefix("tok_"):
            guard context.clusterVersion.supports(.planIDs) else { throw .beingUpdated }
            return .token(id, try PaymentMethodParameters.details(&parameters, name))
        case .stored, .token, .processorPage, .regional:
            throw .noSuch("token", token, param: param, status: 400)
        }
    }

    /// Reads a new method below `prefix`, which is empty or `payment_method_data`.
    static func readNew(
        _ parameters: inout Parameters, below prefix: String, in context: ReadingContext
    ) throws(APIError) -> MethodDraft {
        let type = try parameters.required(prefix.isEmpty ? "type" : "payment_method_data[type]")
        guard let kind = Instrument.Kind.regional.first(where: { $0.name == type }) else {
            return .card(try CardDraft(&parameters, below: prefix, in: context))
        }
        return .regional(try RegionalDraft(kind, &parameters, below: prefix, in: context))
    }

    /// Reads `payment_method` or `payment_method_data`; nil when neither was sent.
    ///
    /// - Parameter mayUsePage: whether the request confirms an intent.
    static func read(
        _ parameters: inout Parameters, in context: ReadingContext, mayUsePage: Bool = false
    ) throws(APIError) -> MethodDraft? {
        let named = try parameters.text("payment_method")
        guard try parameters.group("payment_method_data") else {
            return try named.map { (id) throws(APIError) in try method(id, in: context) }
        }
        guard named == nil else {
            throw .invalid(
                "You may only specify one of these parameters: payment_method, "
                    + "payment_method_data.", param: "payment_method_data")
        }
        if let token = try parameters.text(nestedTokenName) {
            _ = try parameters.choice("payment_method_data[type]", of: [("card", true)])
            let name = { (member: String) in "payment_method_data[\(member)]" }
            let hasDetails = ["billing_details", "metadata"].map(name).contains {
                parameters.has($0) || parameters.hasGroup($0)
            }
            return try hasDetails
                ? read(token: token, &parameters, in: context, name)
                : source(token, in: context, param: nestedTokenName)
        }
        guard mayUsePage,
            try parameters.text("payment_method_data[type]") == Instrument.Kind.processorPage.name
        else {
            return try readNew(&parameters, below: "payment_method_data", in: context)
        }
        guard context.clusterVersion.supports(.processors) else { throw .beingUpdated }
        return .processorPage(
            try parameters.billingDetails("payment_method_data[billing_details]"),
            try parameters.metadata("payment_method_data[metadata]"))
    }

    /// The method of an id, or the card of a test token.
    ///
    /// - Parameter status: that of the error, as for `APIError.noSuch`.
    static func method(
        _ id: String, in context: ReadingContext, status: Int = 400
    ) throws(APIError) -> MethodDraft {
        if let card = try CardDraft(token: id, in: context) { return .card(card) }
        if let id = PaymentMethodID(id) { return .stored(id) }
        throw .noSuch("PaymentMethod", id, param: "payment_method", status: status)
    }
}
