/// The words of the payment page in one language. A new language is a value here, one in
/// `MethodTexts` and `ReceiptTexts`, and a format in `AmountFormat.all`.
struct PageTexts: Sendable {
    let testMode, total, back, payHeading, setupHeading: String
    let email, number, expiry, expiryHint, code, name: String
    /// Of the button: `#` stands for the amount.
    let pay, book, donate, save: String
    let privacy, consent: String
    let badEmail, badNumber, badExpiry, expiredCard, badCode, badName: String
    let declined, funds, retry, authentication, testCard, tooMany, busy, unavailable: String
    let waiting, reloads, confirm, bankAsks, proceed, otherCard: String
    let paid, saved, thanks, ended, missing, askShop: String
    var isRightToLeft = false
    var questions = QuestionTexts.english

    /// By the language's code of ISO 639-1.
    static let all: [String: PageTexts] = [
        "en": english.with(.english), "de": german.with(.german), "fr": french.with(.french),
        "es": spanish.with(.spanish), "it": italian.with(.italian),
        "pt": portuguese.with(.portuguese),
        "nl": dutch.with(.dutch), "pl": polish.with(.polish), "ja": japanese.with(.japanese),
        "zh": chinese.with(.chinese), "ar": arabic.with(.arabic), "he": hebrew.with(.hebrew),
        "hi": hindi.with(.hindi), "sw": swahili.with(.swahili), "tr": turkish.with(.turkish),
        "id": indonesian.with(.indonesian),
    ]

    private func with(_ questions: QuestionTexts) -> PageTexts {
        var whole = self
        whole.questions = questions
        return whole
    }

    func message(_ problem: PageProblem, _ methods: MethodTexts) -> String {
        switch problem {
        case .email: badEmail
        case .number: badNumber
        case .expiry: badExpiry
        case .expired: expiredCard
        case .code: badCode
        case .name: badName
        case .declined: declined
        case .funds: funds
        case .retry: retry
        case .authentication: authentication
        case .testCard: testCard
        case .tooMany: tooMany
        case .busy: busy
        case .unavailable: unavailable
        case .iban: methods.badIBAN
        case .mobile: methods.badMobile
        case .taxID: methods.badTaxID
        case .address: methods.needsAddress
        case .failed: methods.failed
        case .timedOut: methods.timedOut
        case .entry, .holder: questions.badEntry
        case .changed: questions.changed
        }
    }

    static let english = PageTexts(
        testMode: "Test mode",
        total: "Total",
        back: "Back to the shop",
        payHeading: "Pay with card",
        setupHeading: "Save a card",
        email: "Email",
        number: "Card number",
        expiry: "Expiry date",
        expiryHint: "MM / YY",
        code: "Security code",
        name: "Name on card",
        pay: "Pay #",
        book: "Book for #",
        donate: "Donate #",
        save: "Save card",
        privacy: "The shop never sees your card number.",
        consent: "You allow the shop to keep this card and charge it for future payments.",
        badEmail: "Enter an email address, like name@example.com.",
        badNumber: "Check the card number.",
        badExpiry: "Enter the month and year, like 04 / 31.",
        expiredCard: "This card has expired. Check the date, or use another card.",
        badCode: "Check the 3 or 4 digits of the security code.",
        badName: "Enter the name as it is on the card.",
        declined: "Your card was declined. Try another card, or ask your bank.",
        funds: "This card has insufficient funds. Try another card.",
        retry: "That did not go through, and you were not charged. Please try again.",
        authentication:
            "The card was not confirmed with your bank. Try again, or use another card.",
        testCard: "In test mode, only supported test cards work.",
        tooMany: "There were too many attempts. Please contact the shop.",
        busy: "We have no answer yet. Please try again: you will not be charged twice.",
        unavailable: "This shop cannot take cards at the moment. Please contact it.",
        waiting: "One moment…",
        reloads: "This page updates by itself.",
        confirm: "Confirm with your bank",
        bankAsks: "Your bank wants to check that it is you.",
        proceed: "Continue",
        otherCard: "Use another card",
        paid: "Payment received",
        saved: "Card saved",
        thanks: "Thank you. You can close this page.",
        ended: "This page is no longer available",
        missing: "Page not found",
        askShop: "Ask the shop for a new link.")
}
