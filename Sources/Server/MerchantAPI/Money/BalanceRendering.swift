import Payments
import Primitives
import Records

extension JSONWriter {
    /// The members of a `balance`. A merchant without any money has no dollars, as programs expect
    /// an entry.
    mutating func balance(_ balance: Balance) {
        let funds =
            balance.funds.isEmpty
            ? [Balance.Funds(LedgerBalances(), in: Currency(code: "usd")!)] : balance.funds
        func amounts(_ name: String, _ amount: (Balance.Funds) -> Int64) {
            array(name) { writer in
                for one in funds {
                    writer.object { writer in
                        writer.member("amount", amount(one))
                        writer.member("currency", one.currency.code)
                        writer.object("source_types") { $0.member("card", amount(one)) }
                    }
                }
            }
        }
        member("object", "balance")
        amounts("available", \.available)
        member("livemode", balance.owner.isLive)
        amounts("pending", \.pending)
    }

    /// The reference to the latest transaction with such a cause: null until one is posted.
    mutating func transaction(
        _ name: String, of source: BalanceTransaction.Source, _ expansion: Expansion,
        where isCause: (LedgerEntry.Cause) -> Bool
    ) {
        guard let found = source.transactions.last(where: { isCause($0.entry.cause) }) else {
            return null(name)
        }
        reference(name, found.id.description, expansion[name]) { $0.transaction(found, $1) }
    }

    /// The members of a `balance_transaction`.
    mutating func transaction(_ transaction: BalanceTransaction, _ expansion: Expansion) {
        let (entry, currency) = (transaction.entry, transaction.source.currency.code)
        member("id", transaction.id.description)
        member("object", "balance_transaction")
        member("amount", entry.merchantGross)
        member("available_on", transaction.availableOn.seconds)
        member("balance_type", "payments")
        member("created", entry.at.seconds)
        member("currency", currency)
        member("description", transaction.shownDescription)
        if let rate = transaction.rate {
            member("exchange_rate", written: Array(rate.decimal.utf8), indentation: 0)
        } else {
            null("exchange_rate")
        }
        member("fee", entry.fee)
        array("fee_details") { writer in
            let name = entry.cause.dispute == nil ? "Payment processing fees" : "Dispute fee"
            writer.fee(entry.fee - transaction.conversionFee, currency, name)
            writer.fee(transaction.conversionFee, currency, "Currency conversion fee")
        }
        member("net", entry.merchantNet)
        member("reporting_category", transaction.words.category)
        reference("source", transaction.sourceID, expansion["source"]) { writer, expansion in
            switch transaction.subject {
            case .charge(let attempt, let payment): writer.charge(attempt, of: payment, expansion)
            case .refund(let refund, let payment): writer.refund(refund, of: payment, expansion)
            case .dispute(let dispute, let payment): writer.dispute(dispute, of: payment, expansion)
            case .payout(let payout): writer.payout(payout, expansion)
            case .adjustment: break
            }
        }
        member("status", transaction.availableSince == nil ? "pending" : "available")
        member("type", transaction.words.type)
    }

    private mutating func fee(_ amount: Int64, _ currency: String, _ description: String) {
        guard amount != 0 else { return }
        object { writer in
            writer.member("amount", amount)
            writer.null("application")
            writer.member("currency", currency)
            writer.member("description", description)
            writer.member("type", "stripe_fee")
        }
    }

    /// The members of a `payout`.
    mutating func payout(_ payout: Payout, _ expansion: Expansion) {
        let terms = payout.terms
        let failure: String? = if case .failed(let code) = payout.state { code } else { nil }
        member("id", payout.id.description)
        member("object", "payout")
        member("amount", terms.amount.minorUnits)
        member("arrival_date", terms.arrival.start.seconds)
        member("automatic", terms.period != nil)
        transaction("balance_transaction", of: .payout(payout), expansion) { $0 == .payout(.left) }
        member("created", terms.created.seconds)
        member("currency", terms.amount.currency.code)
        member("description", terms.description)
        reference("destination", terms.destination.id, expansion["destination"]) {
            $0.destination(of: terms, $1)
        }
        transaction("failure_balance_transaction", of: .payout(payout), expansion) {
            $0 == .payout(.returned)
        }
        member("failure_code", failure)
        member("failure_message", failure.map { "The bank returned this payout: \($0)." })
        member("livemode", terms.owner.isLive)
        metadata(payout.metadata)
        member("method", "standard")
        null("original_payout")
        member("reconciliation_status", terms.period == nil ? "not_applicable" : "completed")
        null("reversed_by")
        member("source_type", "card")
        null("statement_descriptor")
        member("status", payout.status.name)
        member("type", "bank_account")
    }

    /// The members of a `bank_account`.
    mutating func destination(of payout: PayoutTerms, _ expansion: Expansion) {
        let account = payout.destination
        let parts = account.number.split(separator: "/")
        member("id", account.id)
        member("object", "bank_account")
        if expansion["account"] != nil, let whole = expansion.objects.account {
            object("account") { $0.account(whole) }
        } else {
            member("account", payout.owner.merchant.description)
        }
        member("account_holder_name", account.holder)
        null("account_holder_type")
        null("bank_name")
        member("country", parts.count == 2 ? "US" : String(account.number.prefix(2)))
        member("currency", payout.amount.currency.code)
        null("fingerprint")
        member("last4", String(account.number.suffix(4)))
        metadata([])
        member("routing_number", parts.count == 2 ? String(parts[0]) : nil)
        member("status", "new")
    }
}

extension Balance: APIObject {
    var resource: APIResource { .balance }
    var shownID: String? { nil }

    func write(to writer: inout JSONWriter, _ expansion: Expansion) {
        writer.balance(self)
    }
}

extension Payout: APIObject {
    var resource: APIResource { .payouts }
    var shownID: String? { id.description }

    func write(to writer: inout JSONWriter, _ expansion: Expansion) {
        writer.payout(self, expansion)
    }
}
