import Primitives

/// The card numbers of test mode and their tokens, as the public API documents them
/// (docs.stripe.com/testing, read in December 2026). The acquirer decides what a number does; this
/// list only has the numbers, and those whose feature is not supported yet.
public enum TestCards {
    /// Features that cards of test mode stand for, and this gateway does not have yet.
    public enum MissingFeature: Sendable, CaseIterable {
        /// A special case of 3-D Secure, or another page that the payer has to answer.
        case authentication
        case riskChecks
        /// The networks' programs that prevent or decide disputes.
        case disputePrograms
        /// A terminal, and a PIN.
        case inPersonPayments
    }

    /// The number behind a `pm_card_…` token; nil for any other text.
    @_specialize(where Text == String)
    public static func number<Text: StringProtocol>(token: Text) -> String? {
        if let found = tokens.first(where: { $0.token == token }) { return found.number }
        guard token.hasPrefix("pm_card_") else { return nil }
        let country = token.dropFirst("pm_card_".count)
        return countries.first { $0.code == country }?.number
    }

    /// The token of a number; for one without a token, that of an approving card of its brand.
    public static func token(of number: CardNumber) -> String {
        if let found = tokens.first(where: { number.hasDigits($0.number) }) { return found.token }
        if let country = countries.first(where: { number.hasDigits($0.number) }) {
            return "pm_card_" + country.code
        }
        let ofBrand = "pm_card_" + number.brand.name
        return tokens.contains { $0.token == ofBrand } ? ofBrand : "pm_card_visa"
    }

    /// True for a number that may be used with test keys, and never with live ones.
    public static func contains(_ number: CardNumber) -> Bool {
        let ending = number.digits.read { Int($0[$0.count - 2]) * 10 + Int($0[$0.count - 1]) }
        return numbersByEnding[ending].contains(where: number.hasDigits)
    }

    /// Whether its history counts across merchants, so that this can be tried: the cards of
    /// countries. The others, that of the United States among them, are in all merchants' tests.
    public static func sharesHistory(_ number: CardNumber) -> Bool {
        countries.first { number.hasDigits($0.number) }.map { $0.code != "us" } ?? false
    }

    /// The reason why a test card cannot be used yet; nil for other cards.
    public static func missingFeature(of number: CardNumber) -> MissingFeature? {
        unbuilt.first { $0.numbers.contains(where: number.hasDigits) }?.feature
    }

    /// The funding of a test card, and the country of its issuer.
    public static func range(of number: CardNumber) -> (funding: CardFunding, country: Country?) {
        let funding: CardFunding =
            number.hasDigits("5105105105105100")
            ? .prepaid : debitCards.contains(where: number.hasDigits) ? .debit : .credit
        let listed =
            countries.first { number.hasDigits($0.number) }
            ?? foreignCards.first { number.hasDigits($0.number) }
        let usual = number.brand == .jcb ? "jp" : number.brand == .unionpay ? "cn" : "us"
        return (funding, Country(code: listed?.code ?? usual))
    }

    /// The published results of the cards whose address checks do not pass; nil for others, as no
    /// acquirer is sent an address.
    public static func addressChecks(of card: CardFacts) -> (line: String?, postalCode: String?) {
        switch card.brand == .visa ? card.lastFour : "" {
        case "0010": ("fail", "fail")
        case "0028": ("fail", "pass")
        case "0036": ("pass", "fail")
        case "0044": ("unavailable", "unavailable")
        default: (nil, nil)
        }
    }

    /// The scores of the cards that stand for a risk level; nil for others.
    public static func risk(of card: CardFacts) -> (score: Int, isAlwaysBlocked: Bool)? {
        switch card.brand == .visa ? card.lastFour : "" {
        case "0019": (95, true)
        case "4954": (85, false)
        case "9235": (70, false)
        default: nil
        }
    }

    /// True for the cards whose issuer asks a cardholder who is present.
    static func asksCardholder(_ card: CardFacts) -> Bool {
        switch card.brand == .visa ? card.lastFour : "" {
        case "3155", "3184", "0446", "3178", "3220", "1629", "1280": true
        default: false
        }
    }

    /// Every number of the lists, some of them twice.
    package static let allNumbers: [String] =
        tokens.map { $0.number } + countries.map { $0.number } + others
        + unbuilt.flatMap { $0.numbers }

    /// By their last two digits, as every live card is looked for.
    private static let numbersByEnding: [[String]] = {
        var lists = [[String]](repeating: [], count: 100)
        for number in allNumbers {
            let ending = number.utf8.suffix(2).reduce(0) { $0 * 10 + Int($1 - UInt8(ascii: "0")) }
            lists[ending].append(number)
        }
        return lists
    }()

    private static let others: [String] = [
        "2223003122003222", "371449635398431", "6011000990139424", "6011981111111113",
        "38520000023237", "36227206271667", "6555900000604105", "6200000000000047",
        "6205500000000000004", "4000002500001001", "5555552500001001", "4000050360000001",
        "5555050360000080", "5062210000000009", "5200007840000022", "4000058260000005",
        "5555558265554449", "3530111333300000", "4000057640000008", "4000051230000072",
        "5200828282828897", "4000000000000010", "4000000000000028", "4000000000000044",
        "4000003720000278", "4000000000003055", "4000000000003097", "4000002500003155",
        "4000002760003184", "4000003800000446", "4000008260003178", "4000000000003220",
        "4000008400001629", "4000008400001280",
    ]

    private static let debitCards: [String] = [
        "4000056655665556", "5200828282828210", "6011981111111113", "6200000000000047",
        "4000058260000005", "4000057640000008", "4000051230000072",
    ]

    /// Further cards from outside the United States.
    private static let foreignCards: [(code: String, number: String)] = [
        ("ae", "5200007840000022"), ("gb", "4000058260000005"), ("gb", "5555558265554449"),
        ("th", "4000057640000008"), ("mx", "5062210000000009"), ("ca", "4000051230000072"),
        ("fr", "4000002500001001"), ("fr", "5555552500001001"), ("au", "4000050360000001"),
        ("au", "5555050360000080"), ("ie", "4000003720000278"), ("fr", "4000002500003155"),
        ("de", "4000002760003184"), ("it", "4000003800000446"), ("gb", "4000008260003178"),
    ]

    /// Cards of a country, whose token ends with its code.
    private static let countries: [(code: String, number: String)] = [
        ("us", "4242424242424242"), ("ar", "4000000320000021"), ("br", "4000000760000002"),
        ("ca", "4000001240000000"), ("cl", "4000001520000001"), ("co", "4000001700000003"),
        ("cr", "4000001880000005"), ("ec", "4000002180000000"), ("mx", "4000004840008001"),
        ("pa", "4000005910000000"), ("py", "4000006000000066"), ("pe", "4000006040000068"),
        ("uy", "4000008580000003"), ("ae", "4000007840000001"), ("at", "4000000400000008"),
        ("be", "4000000560000004"), ("bg", "4000001000000000"), ("by", "4000001120000005"),
        ("hr", "4000001910000009"), ("cy", "4000001960000008"), ("cz", "4000002030000002"),
        ("dk", "4000002080000001"), ("ee", "4000002330000009"), ("fi", "4000002460000001"),
        ("fr", "4000002500000003"), ("de", "4000002760000016"), ("gi", "4000002920000005"),
        ("gr", "4000003000000030"), ("hu", "4000003480000005"), ("ie", "4000003720000005"),
        ("it", "4000003800000008"), ("lv", "4000004280000005"), ("li", "4000004380000004"),
        ("lt", "4000004400000000"), ("lu", "4000004420000006"), ("mt", "4000004700000007"),
        ("nl", "4000005280000002"), ("no", "4000005780000007"), ("pl", "4000006160000005"),
        ("pt", "4000006200000007"), ("ro", "4000006420000001"), ("sa", "4000006820000007"),
        ("si", "4000007050000006"), ("sk", "4000007030000001"), ("es", "4000007240000007"),
        ("se", "4000007520000008"), ("ch", "4000007560000009"), ("gb", "4000008260000000"),
        ("au", "4000000360000006"), ("cn", "4000001560000002"), ("hk", "4000003440000004"),
        ("in", "4000003560000008"), ("jp", "4000003920000003"), ("my", "4000004580000002"),
        ("nz", "4000005540000008"), ("sg", "4000007020000003"), ("tw", "4000001580000008"),
        ("th", "4000007640000003"),
    ]

    private static let unbuilt: [(feature: MissingFeature, numbers: [String])] = [
        (
            .authentication,
            [
                "4000008400000027", "4000000032200000", "4000008405600003", "4000582600000094",
                "4000582600000045",
                "4000582600000102", "4000582600000110", "4000000000001208", "4000000000003725",
            ]
        ),
        (
            .riskChecks,
            [
                "4000008400000407", "4000008400000159", "4000008400001017", "4001858821843804",
                "4000058400307872", "4000058400306072",
            ]
        ),
        (
            .disputePrograms,
            [
                "4061219946393810", "6026507838377928", "4000000404000038",
                "4000008400000779", "5105008400000002", "4000000001000043", "4000008400000795",
                "4000000404004816", "4000000404005649", "5105000300000018",
            ]
        ),
        (
            .inPersonPayments,
            ["4001007020000002", "4000008260000075", "4001000360000005", "4000002760000008"]
        ),
    ]

    private static let tokens: [(token: String, number: String)] = [
        ("pm_card_visa", "4242424242424242"),
        ("pm_card_visa_debit", "4000056655665556"),
        ("pm_card_mastercard", "5555555555554444"),
        ("pm_card_mastercard_debit", "5200828282828210"),
        ("pm_card_mastercard_prepaid", "5105105105105100"),
        ("pm_card_amex", "378282246310005"),
        ("pm_card_amex_threeDSecureNotSupported", "378282246310005"),
        ("pm_card_discover", "6011111111111117"),
        ("pm_card_diners", "3056930009020004"),
        ("pm_card_jcb", "3566002020360505"),
        ("pm_card_unionpay", "6200000000000005"),
        ("pm_card_ae_mastercard", "5200007840000022"),
        ("pm_card_gb_debit", "4000058260000005"),
        ("pm_card_gb_mastercard", "5555558265554449"),
        ("pm_card_th_credit", "4000007640000003"),
        ("pm_card_th_debit", "4000057640000008"),
        ("pm_card_visa_chargeDeclined", "4000000000000002"),
        ("pm_card_chargeDeclined", "4000000000000002"),
        ("pm_card_visa_chargeDeclinedInsufficientFunds", "4000000000009995"),
        ("pm_card_chargeDeclinedInsufficientFunds", "4000000000009995"),
        ("pm_card_visa_chargeDeclinedLostCard", "4000000000009987"),
        ("pm_card_visa_chargeDeclinedStolenCard", "4000000000009979"),
        ("pm_card_chargeDeclinedExpiredCard", "4000000000000069"),
        ("pm_card_visa_chargeDeclinedExpiredCard", "4000000000000069"),
        ("pm_card_chargeDeclinedIncorrectCvc", "4000000000000127"),
        ("pm_card_visa_chargeDeclinedIncorrectCvc", "4000000000000127"),
        ("pm_card_chargeDeclinedProcessingError", "4000000000000119"),
        ("pm_card_visa_chargeDeclinedProcessingError", "4000000000000119"),
        ("pm_card_visa_chargeDeclinedVelocityLimitExceeded", "4000000000006975"),
        ("pm_card_chargeCustomerFail", "4000000000000341"),
        ("pm_card_visa_chargeCustomerFail", "4000000000000341"),
        ("pm_card_cvcCheckFail", "4000000000000101"),
        ("pm_card_avsZipFail", "4000000000000036"),
        ("pm_card_avsLine1Fail", "4000000000000028"),
        ("pm_card_avsFail", "4000000000000010"),
        ("pm_card_avsUnchecked", "4000000000000044"),
        ("pm_card_bypassPending", "4000000000000077"),
        ("pm_card_bypassPendingInternational", "4000003720000278"),
        ("pm_card_threeDSecureOptional", "4000000000003055"),
        ("pm_card_threeDSecureOptionalProcessingError", "4000000000003097"),
        ("pm_card_pendingRefund", "4000000000007726"),
        ("pm_card_refundFail", "4000000000005126"),
        ("pm_card_authenticationRequiredOnSetup", "4000002500003155"),
        ("pm_card_authenticationRequired", "4000002760003184"),
        ("pm_card_authenticationRequiredSetupForOffSession", "4000003800000446"),
        (
            "pm_card_authenticationRequiredChargeDeclinedInsufficientFunds", "4000008260003178"
        ),
        ("pm_card_threeDSecure2Required", "4000000000003220"),
        ("pm_card_threeDSecureRequiredChargeDeclined", "4000008400001629"),
        ("pm_card_threeDSecureRequiredProcessingError", "4000008400001280"),
        ("pm_card_adaptive3dsChallenge", "4000008405600003"),
        ("pm_card_chargeDeclinedFraudulent", "4100000000000019"),
        ("pm_card_radarBlock", "4100000000000019"),
        ("pm_card_riskLevelHighest", "4000000000004954"),
        ("pm_card_riskLevelElevated", "4000000000009235"),
        ("pm_card_highFraudDisputeScore", "4000008400000407"),
        ("pm_card_highEfwScore", "4000008400000159"),
        ("pm_card_radarDynamicRiskThreshold", "4000008400001017"),
        ("pm_card_freeTrialAbuseBlock", "4001858821843804"),
        ("pm_card_cvcCheckFailElevatedRisk", "4000058400307872"),
        ("pm_card_avsZipFailElevatedRisk", "4000058400306072"),
        ("pm_card_createDispute", "4000000000000259"),
        ("pm_card_createDisputeProductNotReceived", "4000000000002685"),
        ("pm_card_createDisputeInquiry", "4000000000001976"),
        ("pm_card_createIssuerFraudRecord", "4000000000005423"),
        ("pm_card_createMultipleDisputes", "4000000404000079"),
        ("pm_card_createCe3EligibleDispute", "4000000404000038"),
        ("pm_card_createComplianceDispute", "4000008400000779"),
        ("pm_card_createMastercardComplianceDispute", "5105008400000002"),
        ("pm_card_createAutoRepresentmentEligibleDispute", "4000000001000043"),
        ("pm_card_createRapidDisputeResolutionDispute", "4000000404004816"),
        ("pm_card_createCe3BlockDispute", "4000000404005649"),
        ("pm_card_createEthocaAlert", "5105000300000018"),
    ]
}
