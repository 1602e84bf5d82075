import Acquirer
import Chaos
import ISO8583
import ISO8583Connector
import Payments
import Primitives
import ProcessorHost
import Processors
import Records

/// Subscribers whose cards are stopped or whose debit comes back, each with another way to recover.
final class RefusedPayers {
    private enum Way: String {
        case lift, consent
        case newDefault = "new_default"
        case keptCard = "kept_card"
        /// Pays one invoice on its page, and then waits for the lift.
        case unkeptCard = "unkept_card"
        case returnedDebit = "returned_debit"

        var replacesCard: Bool { self == .newDefault || self == .keptCard }
    }

    private struct Payer {
        let way: Way
        /// No two have one amount, so that a row of the host tells its payer.
        let amount: Int64
        let customer: String
        let method: String
        let subscription: String
        /// The host's last row from before the end of its stop.
        var stopEnd = Int64.max
        /// The payment of its oldest invoice that was still collected before its recovery.
        var debt: PaymentID?
        /// The invoice that it pays on its page.
        var paidOnPage: InvoiceID?
    }

    /// The final decline.
    let code: ResponseCode
    /// The restores that the workload has ordered behind all its steps.
    var losslessRestoreCount = 0
    private(set) var violations: [String] = []
    private let office: BillingOffice
    private var formCount = 0
    /// The host's last row from before the operator's lift.
    private var liftRow = Int64.max
    private var payers: [Payer] = []
    private var hasLostDebit = false
    private var recoveries: [(path: String, form: String)] = []

    /// No other workload pays with these, as a stop holds for all customers of a merchant.
    private static let cards: [(way: Way, name: String?)] = [
        (.lift, "diners"), (.consent, "mastercard_debit"), (.newDefault, "unionpay"),
        (.keptCard, "mastercard_prepaid"), (.unkeptCard, "jcb"), (.returnedDebit, nil),
    ]
    /// The second retry comes after the run, so only a new default brings it forward.
    private static let retryDays = [3, 57]
    private static let cardForm =
        "card[number]=4242424242424242&card[cvc]=123&expiry=12/40&name=Ada&email=ada@shop.example"

    init(_ office: BillingOffice, code: ResponseCode) { (self.office, self.code) = (office, code) }

    var amounts: [Int64] { payers.map(\.amount) }

    /// Whether a restore may have lost a payer's step. The stops and the money hold even then.
    var hasLostWork: Bool {
        office.run.operations.isRestoring
            || office.run.operations.restoreCount > losslessRestoreCount
    }

    /// Whether a fault has ended the debit before it reached the bank, so that none comes back.
    func giveUpDebit(in books: BillingBooks) -> Bool {
        guard !office.isUndisturbed, let payer = payers.first(where: { $0.way == .returnedDebit }),
            let first = bills(of: payer, books).first
        else { return false }
        hasLostDebit = first.paidAt == nil && first.obstacle == .failed(.processingError)
        return hasLostDebit
    }

    func areStopped(in money: Books) -> Bool {
        payers.allSatisfy { $0.way == .returnedDebit || stop(of: $0, money) != nil }
    }

    /// Cards pay in the middle of each step, and the debit at once.
    func enroll(returnsAtOnce: Bool) throws {
        let days = Self.retryDays.enumerated().map { "retry_days[\($0)]=\($1)&" }.joined()
        _ = try office.ask(
            "/v1/billing_settings",
            days + "after_last_retry=leave_past_due&after_returned_debit=mark_past_due")
        for (way, card) in Self.cards {
            let amount = Int64(73_001 + payers.count)
            let plan = try create("/v1/plans", Self.plan(amount, days: card == nil ? 365 : 10))
            let customer = try create("/v1/customers", "email=ada\(amount)@example.com")
            office.add(customer: customer)
            let method =
                try card.map { try attach($0, to: customer) }
                ?? mandate(of: customer, returns: returnsAtOnce)
            let form =
                "customer=\(customer)&default_payment_method=\(method)&items[0][plan]=\(plan)"
                + (card == nil ? "" : "&trial_period_days=5")
            let id = try create("/v1/subscriptions", form)
            // Two invoices that are due together have to heed each other's decline.
            if way == .lift { _ = try create("/v1/subscriptions", form) }
            payers.append(
                Payer(
                    way: way, amount: amount, customer: customer, method: method, subscription: id))
        }
    }

    private static func plan(_ amount: Int64, days: Int) -> String {
        "id=club\(amount)&amount=\(amount)&currency=eur&interval=day&interval_count=\(days)"
            + "&product[name]=Club"
    }

    private func attach(_ card: String, to customer: String) throws -> String {
        try create("/v1/payment_methods/pm_card_\(card)/attach", "customer=\(customer)")
    }

    /// For an account that pays within seconds.
    private func mandate(of customer: String, returns: Bool) throws -> String {
        let iban = returns ? "AT591904300235473203" : "AT611904300234573201"
        let form =
            "customer=\(customer)&confirm=true&payment_method_types[]=sepa_debit&"
            + MethodShop.method(.sepaDebit, iban: iban)
        return try office.ask("/v1/setup_intents", form)["payment_method"]?.text ?? ""
    }

    private func create(_ path: String, _ form: String) throws -> String {
        let answer = try office.ask(path, form)
        if let message = answer["error"]?["message"]?.text, !hasLostWork {
            office.run.gateway.fail("P1 \(path) was refused: \(message)")
        }
        return answer["id"]?.text ?? "lost"
    }

    // MARK: Recovery

    /// Checks that all are behind, and gives each the request that ends this.
    func prepareRecovery(_ books: BillingBooks, _ money: Books) throws {
        endStops(of: [.consent], after: money)
        for (place, payer) in payers.enumerated() {
            // The days of other workloads may have used up the retries of the first.
            let open = bills(of: payer, books).filter { $0.status == .open }
            payers[place].debt =
                (open.first { office.isUndisturbed || $0.autoAdvance } ?? open.last)?.payment
            let path = "/v1/subscriptions/\(payer.subscription)"
            expect(status(of: payer, books) == .pastDue, payer, "is not past due")
            let twin = try office.ask("/v1/plans", Self.plan(payer.amount, days: 1))
            expect(twin["id"] == nil, payer, "has lost the id of its plan")
            switch payer.way {
            case .lift: break
            case .consent:
                recover(
                    "/v1/setup_intents",
                    "customer=\(payer.customer)&payment_method=\(payer.method)&confirm=true"
                        + "&payment_method_types[]=card")
            case .returnedDebit where hasLostDebit: break
            case .newDefault, .returnedDebit:
                let card = try attach("visa", to: payer.customer)
                recover(path, "default_payment_method=\(card)")
            case .keptCard, .unkeptCard:
                guard let owed = bills(of: payer, books).last else { continue }
                payers[place].paidOnPage = owed.id
                let invoice = try office.client.get(
                    "/v1/invoices/\(owed.id)", mayBeLost: hasLostWork)
                guard let url = invoice["hosted_invoice_url"]?.text else { continue }
                let page = url.split(separator: "/").dropFirst(2)
                let keep = payer.way == .keptCard ? "&keep=1" : ""
                recover("/" + page.joined(separator: "/"), Self.cardForm + keep)
            }
        }
    }

    private func recover(_ path: String, _ form: String) { recoveries.append((path, form)) }

    /// Sends those requests. A second call must charge nothing twice.
    func recover() throws {
        for (path, form) in recoveries {
            // Each form of a page has a name of 22 characters.
            formCount += 1
            let name = "form\(100_000_000_000_000_000 + formCount)"
            office.client.send("POST", path, path.hasPrefix("/v1/") ? form : "form=\(name)&" + form)
        }
    }

    /// Whether a fault has met each try of a payer on its invoice's page.
    func hasUnpaidPage(in books: BillingBooks) -> Bool {
        books.invoices.contains { $0.status == .open && payers.map(\.paidOnPage).contains($0.id) }
    }

    func expectLift(after money: Books) {
        endStops(of: [.lift, .unkeptCard], after: money)
        liftRow = money.snapshot.transactions.map(\.id).max() ?? 0
    }

    private func endStops(of ways: [Way], after money: Books) {
        for place in payers.indices where ways.contains(payers[place].way) {
            payers[place].stopEnd = money.snapshot.transactions.map(\.id).max() ?? 0
        }
    }

    // MARK: Checks

    func check(_ books: BillingBooks, _ money: Books) {
        for payer in payers {
            let bills = bills(of: payer, books)
            let own = money.compared.filter { one in bills.contains { $0.payment == one.payment.id }
            }
            let sales = own.filter { $0.theirs.contains { $0.sum(.capture) > 0 } }.map(\.payment)
            func hasNewCard(_ payment: Payment?) -> Bool {
                payment?.attempts.last?.method.instrument.card?.lastFour == "4242"
            }
            let known = violations.count
            defer { if violations.count > known { violations[known] += story(bills, money) } }
            if payer.way == .returnedDebit {
                let debitCount = office.run.counterparts.processors.flatMap(\.lines)
                    .count { $0.kind == .request && $0.amount == payer.amount }
                expect(debitCount == 1, payer, "has \(debitCount) debits")
                let due = bills.filter { $0.reason != .cycle || $0.lines.isEmpty }.map(\.amountDue)
                expect(due == [payer.amount, payer.amount], payer, "was asked for \(due)")
            } else {
                checkStop(of: payer, money)
                expect(bills.last?.paidAt != nil, payer, "has not paid its last renewal")
            }
            if payer.way.replacesCard || payer.way == .returnedDebit {
                // A fault may have ended the attempt, so the gateway's books count here.
                let debt = debt(of: payer, among: bills)
                if debt != payer.debt { office.count("retries_used_up") }
                let isTried = hasNewCard(own.first { $0.payment.id == debt }?.payment)
                expect(isTried, payer, "has a debt that its new default was not tried for")
            } else {
                let (count, wanted) = (
                    sales.count(where: hasNewCard), payer.way == .unkeptCard ? 1 : 0
                )
                expect(count == wanted, payer, "has \(count) sales with a card not kept")
            }
            guard bills.last?.paidAt != nil else { continue }
            for sale in sales where sale.attempts.last?.presence.keepsCard == true {
                if case .withdrawn? = sale.effects.last?.state { office.count("card_kept_by_file") }
            }
            expect(status(of: payer, books) == .active, payer, "has paid, and is not active")
            office.count("recovered_after_\(payer.way.rawValue)")
        }
    }

    /// A jump of days may use up a debt's retries while the new default is on its way. Then the
    /// next invoice is the oldest that is still collected.
    private func debt(of payer: Payer, among bills: [Invoice]) -> PaymentID? {
        guard !office.isUndisturbed else { return payer.debt }
        return bills.drop { $0.payment != payer.debt }
            .first { $0.status != .open || $0.attemptCount <= Self.retryDays.count }?.payment
            ?? payer.debt
    }

    private func story(_ bills: [Invoice], _ money: Books) -> String {
        bills.map { bill in
            let attempts = money.payments.first { $0.id == bill.payment }?.attempts.map {
                "\($0.method.instrument.card?.lastFour ?? "debit") "
                    + ($0.failure?.reason.declineCode ?? "ok")
            }
            let obstacle = bill.obstacle.map { " (\($0))" } ?? ""
            return "; \(bill.id) is \(bill.status.name)\(obstacle) after \(attempts ?? [])"
        }.joined()
    }

    /// The host has no request with a card between its final decline and the end of the stop.
    private func checkStop(of payer: Payer, _ money: Books) {
        guard let stop = stop(of: payer, money) else {
            return expect(false, payer, "was never declined")
        }
        office.count("card_stopped")
        // A payer whose new card a restore has lost is left with the lifted one.
        let end = min(payer.stopEnd, hasLostWork ? liftRow : .max)
        let count = money.snapshot.transactions.count {
            $0.amount == payer.amount && $0.maskedNumber == stop.maskedNumber && stop.id < $0.id
                && $0.id <= end
        }
        // A stop holds back no request of the merchant.
        guard count > office.requestCounts[payer.customer, default: 0] else { return }
        violations.append(
            "P9 \(payer.subscription) was tried \(count) times after code \(stop.responseCode)")
    }

    /// A decline whose answer a fault has swallowed stops nothing.
    private func stop(of payer: Payer, _ money: Books) -> AcquirerTransaction? {
        let heard = money.payments.flatMap(\.attempts).filter(\.wasDeclined).map(\.trace)
        return money.snapshot.transactions.sorted { $0.id < $1.id }.first { row in
            row.amount == payer.amount && row.responseCode == code
                && heard.contains {
                    $0.terminal == row.key.terminal && $0.stan == row.key.trace.rawValue
                }
        }
    }

    /// Its finalized invoices that ask for money, the oldest first.
    private func bills(of payer: Payer, _ books: BillingBooks) -> [Invoice] {
        func number(_ invoice: Invoice) -> UInt64 { invoice.finalization?.number?.sequence ?? 0 }
        return books.invoices
            .filter { "\($0.customer)" == payer.customer && number($0) > 0 && $0.amountDue > 0 }
            .sorted { number($0) < number($1) }
    }

    private func status(of payer: Payer, _ books: BillingBooks) -> Subscription.Status? {
        books.subscriptions.first { "\($0.id)" == payer.subscription }?.status
    }

    private func expect(_ isKept: Bool, _ payer: Payer, _ fault: String) {
        // A step's declines of other customers count for the payers' new card too.
        let isBarred = office.run.scenario.has(.acquirerDeclining) && office.witness.isLimitReached
        let isLost = hasLostWork || hasLostDebit && payer.way == .returnedDebit
        guard !isKept, !isLost, !isBarred else { return }
        violations.append("P9 \(payer.subscription) (\(payer.way.rawValue)) \(fault)")
    }
}
