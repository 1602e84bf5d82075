import Payments

/// The words of an invoice's page and of the portal, in one language of `PageTexts`. `#` stands for
/// a date, or for an amount.
struct BillingTexts: Sendable {
    let invoice, billTo, item, quantity, amount, amountDue: String
    let taxable, taxExempt, reverseCharge: String
    /// The statuses of an invoice.
    let open, paid, void: String
    let notPayable, held, keepCard: String
    /// Of the portal.
    let title, subscriptions, noSubscriptions, invoices, older, details: String
    let edit, save, saved, impossible: String
    let renews, ends, trialEnds, endsNow, overdue, paused: String
    let change, current, confirmChange, nextInvoice: String
    let cancel, resume, why, comment: String
    let terms, privacy: String
    /// In the order of `PortalFeatures.Reason`.
    let reasons: [String]

    func name(of reason: PortalFeatures.Reason) -> String {
        zip(PortalFeatures.Reason.allCases, reasons).first { $0.0 == reason }?.1 ?? reason.rawValue
    }
}

extension BillingTexts {
    init(_ locale: PageLocale) { self = Self.all[locale.language] ?? .english }

    private static let all: [String: BillingTexts] = [
        "en": english, "de": german, "fr": french, "es": spanish, "it": italian, "pt": portuguese,
        "nl": dutch, "pl": polish, "ja": japanese, "zh": chinese, "ar": arabic, "he": hebrew,
        "hi": hindi, "sw": swahili, "id": indonesian, "tr": turkish,
    ]

    static let english = BillingTexts(
        invoice: "Invoice", billTo: "Bill to", item: "Description", quantity: "Quantity",
        amount: "Amount", amountDue: "Amount due", taxable: "Taxable amount: #",
        taxExempt: "Tax exempt", reverseCharge: "Reverse charge: the recipient owes the tax.",
        open: "Open", paid: "Paid", void: "Void", notPayable: "This invoice cannot be paid here",
        held: "This invoice may have been paid already. Check your statement before you pay.",
        keepCard: "Save this card and use it for future payments",
        title: "Billing", subscriptions: "Subscriptions",
        noSubscriptions: "You have no subscription.", invoices: "Invoices", older: "Older invoices",
        details: "Billing details", edit: "Edit", save: "Save", saved: "Your change was saved.",
        impossible: "This change is not possible. Please contact the shop.", renews: "Renews on #",
        ends: "Ends on #", trialEnds: "Trial ends on #", endsNow: "It ends at once.",
        overdue: "Payment overdue", paused: "Paused", change: "Change plan", current: "Current",
        confirmChange: "Confirm the change", nextInvoice: "Next invoice, on #",
        cancel: "Cancel subscription", resume: "Resume subscription", why: "Why are you leaving?",
        comment: "Comment", terms: "Terms", privacy: "Privacy",
        reasons: [
            "It is too expensive", "Features are missing", "I use another service",
            "I do not use it enough", "The customer service fell short", "It is too hard to use",
            "The quality fell short", "Another reason",
        ])
}
