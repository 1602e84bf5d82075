import Primitives
import WebWire

/// A balance transaction.
struct StripeTransaction: StripeObject {
    let id: String
    let created: Int64
    let type: String
    let category: String
    let amount: Int64
    let fee: Int64
    let currency: String
    let isConverted: Bool
    let source: String?
    var payout: String?

    var json: JSONValue {
        let detail: JSONValue = [
            "amount": JSONValue(fee), "currency": .string(currency), "type": "stripe_fee",
        ]
        let details = fee == 0 ? [] : [detail]
        let rate = isConverted ? JSONValue.number("\(ProcessorTerms.rateHundredths)e-2") : .null
        let (net, status) = (amount - fee, payout == nil ? "pending" : "available")
        return [
            "id": .string(id), "object": "balance_transaction", "amount": JSONValue(amount),
            "available_on": JSONValue(created), "balance_type": "payments",
            "created": JSONValue(created), "currency": .string(currency), "exchange_rate": rate,
            "fee": JSONValue(fee), "fee_details": .array(details), "net": JSONValue(net),
            "reporting_category": .string(category), "source": JSONValue(source),
            "status": .string(status), "type": .string(type),
        ]
    }
}

struct StripePayout: StripeObject {
    let id: String
    /// By the test clock.
    let created: Int64
    let isLive: Bool
    let amount: Int64
    let currency: String
    let transaction: String
    var isAutomatic = true

    var json: JSONValue {
        let reconciliation = isAutomatic ? "completed" : "not_applicable"
        return [
            "id": .string(id), "object": "payout", "amount": JSONValue(amount),
            "arrival_date": JSONValue(created), "automatic": .bool(isAutomatic),
            "balance_transaction": .string(transaction), "created": JSONValue(created),
            "currency": .string(currency), "livemode": .bool(isLive), "method": "standard",
            "reconciliation_status": .string(reconciliation), "source_type": "card",
            "status": "paid",
            "type": "bank_account",
        ]
    }
}

/// Automatic payouts: one for each currency whose balance is positive. The transactions of any
/// other wait for a later one, as do those of debits that are under way.
enum StripePayouts {
    /// Returns the number of payouts.
    static func close(_ book: inout StripeBook) -> Int {
        StripeRefunds.resolve(&book)
        for (currency, amount) in book.reserves { reserve(amount, currency, &book) }
        book.reserves = []
        let count = book.payouts.all.count
        let currencies = Set(book.transactions.all.filter { $0.payout == nil }.map(\.currency))
        for currency in currencies.sorted() { payOut(currency, &book) }
        return book.payouts.all.count - count
    }

    static func announce(_ index: Int, _ book: inout StripeBook) -> Int {
        let payouts = book.payouts.all.filter(\.isAutomatic)
        guard payouts.indices.contains(index) else { return 0 }
        book.notify("payout.reconciliation_completed", payouts[index])
        return 1
    }

    /// Pays one transaction out by hand, so that no automatic payout has it.
    static func payByHand(_ line: StripeTransaction, _ book: inout StripeBook) {
        book.notify("payout.paid", pay([line], in: line.currency, isAutomatic: false, &book))
    }

    private static func payOut(_ currency: String, _ book: inout StripeBook) {
        var lines = book.transactions.all.filter { $0.payout == nil && $0.currency == currency }
        lines.removeAll { $0.source.flatMap { book.charges[$0] }?.status == .pending }
        let charged = lines.filter { $0.type == "charge" }.reduce(0) { $0 + $1.amount }
        let held = charged * book.account.reservePercent / 100
        let amount = lines.reduce(0) { $0 + $1.amount - $1.fee } - held
        guard amount > 0 else { return }
        if held > 0 {
            lines.append(reserve(-held, currency, &book))
            book.reserves.append((currency, held))
        }
        let payout = pay(lines, in: currency, isAutomatic: true, &book)
        book.turn.lines.append(
            ProcessorLine(
                .payout, account: book.account.name, payment: payout.id, reference: "",
                amount: amount, currency: currency))
        book.notify("payout.reconciliation_completed", payout)
    }

    private static func pay(
        _ lines: [StripeTransaction], in currency: String, isAutomatic: Bool,
        _ book: inout StripeBook
    ) -> StripePayout {
        let (id, amount) = (book.newID("po_"), lines.reduce(0) { $0 + $1.amount - $1.fee })
        let own = book.post("payout", "payout", -amount, currency, source: id)
        for var line in lines + [own] {
            line.payout = id
            book.transactions.put(line)
        }
        let payout = StripePayout(
            id: id, created: book.turn.clock.seconds, isLive: book.account.isLive, amount: amount,
            currency: currency, transaction: own.id, isAutomatic: isAutomatic)
        book.payouts.put(payout)
        return payout
    }

    @discardableResult
    private static func reserve(
        _ amount: Int64, _ currency: String, _ book: inout StripeBook
    ) -> StripeTransaction {
        book.post("reserved_funds", "risk_reserved_funds", amount, currency, source: nil)
    }
}
