import Chaos
import Payments
import Primitives
import Processors
import Records
import WebWire

/// The promises of a move, held to the invoices and balances of both sides.
struct MoveChecks {
    let books: BillingBooks
    let checks: BillingChecks
    let office: BillingOffice
    let stripe: WatchedStripe
    let shop: MovingShop
    /// Also those of a cluster that a restore has replaced.
    let audit: [AuditLine]

    var violations: [String] {
        let ofSold = shop.sold.flatMap {
            [periodFault(of: $0), amountFault(of: $0), stateFault(of: $0)].compactMap(\.self)
        }
        return ofSold + shop.credits.compactMap(balanceFault) + chargeFaults + cardFaults
            + auditFaults
    }

    /// The rare things that have happened.
    var cases: [String] {
        books.invoices.map { _ in "period_billed_here" }
            + books.subscriptions.filter { $0.custody == .source }.map { _ in "left_at_stripe" }
            + shop.sold.filter(\.mustMove).map { _ in "had_to_move" }
            + repeatElement("endpoint_limit", count: stripe.limitedCount)
    }

    private func stem(of foreign: String) -> IdentifierStem? {
        books.further.lazy.compactMap(Alias.init(record:)).first { $0.foreign == foreign }?.stem
    }

    private func subscription(_ sold: MovingShop.Sold) -> Subscription? {
        let stem = stem(of: sold.id)
        return books.subscriptions.first { $0.id.stem == stem }
    }

    /// The earliest first.
    private func billedHere(_ sold: MovingShop.Sold) -> [(period: Period, total: Int64)] {
        guard let id = subscription(sold)?.id else { return [] }
        return books.invoices.filter { $0.subscription == id }
            .compactMap { invoice in invoice.billedPeriod.map { (period: $0, total: invoice.total) }
            }
            .sorted { $0.period.start < $1.period.start }
    }

    /// Stripe's own code prices the gateway's periods, by Stripe's terms and the shop's quantities.
    private func amountFault(of sold: MovingShop.Sold) -> String? {
        let billed = billedHere(sold)
        if !billed.isEmpty, sold.mustStay { return "P2 \(sold.id) had to stay, and has moved" }
        if billed.isEmpty, sold.mustMove { return "P3 \(sold.id) has stayed without a cause" }
        let (starts, ours) = (billed.map(\.period.start.seconds), billed.map(\.total))
        let latest = sold.doubledAt ?? .max
        let times = [latest] + starts.map { $0 - 1 }.filter { latest - sold.jump..<latest ~= $0 }
        let theirs = times.map { time in
            stripe.stripe.totals(
                of: sold.id, starts.map { (start: $0, quantity: $0 > time ? 2 : 1) })
        }
        return theirs.contains(ours)
            ? nil : "P2 \(sold.id) was billed \(ours), and Stripe bills \(theirs[0])"
    }

    private var cardFaults: [String] {
        // Without an event, the old card pays for as long as it can.
        if shop.hasOldCard, office.run.scenario.has(.noticesNever) { return [] }
        return stripe.stripe.savedCards.filter { $0.id == shop.newCard && $0.payments.isEmpty }
            .map { "P1 \($0.id) became the default at Stripe, and was never charged" }
    }

    /// Stripe's periods come first. One of them may replace the rest of the one before.
    private func periodFault(of sold: MovingShop.Sold) -> String? {
        var (start, end) = (Int64(0), Int64(0))
        for invoice in stripe.list("invoices", "subscription=\(sold.id)") {
            let period = invoice["lines"]["data"].elements.last?["period"] ?? .null
            guard let from = period["start"].integer, end == 0 || from <= end else {
                return "P2 Stripe has never billed \(sold.id) from \(end)"
            }
            (start, end) = (from, period["end"].integer ?? 0)
        }
        for (period, _) in billedHere(sold) {
            guard period.start.seconds == end else {
                let fault = period.start.seconds < end ? "twice" : "never"
                return "P2 \(sold.id) was billed \(fault) from \(min(period.start.seconds, end))"
            }
            (start, end) = (period.start.seconds, period.end.seconds)
        }
        // The shop's clock is that of Stripe's last input.
        let last = sold.canceledAt ?? stripe.seconds
        if start > last + 1 { return "P2 \(sold.id) was billed from \(start), after its end" }
        let first = last - (sold.canceledAt == nil ? 0 : sold.jump)
        return end >= first - Self.recentSeconds ? nil : "P3 \(sold.id) is billed only until \(end)"
    }

    /// A world lasts for minutes, in which a period may end unnoticed.
    private static let recentSeconds: Int64 = 60

    private func stateFault(of sold: MovingShop.Sold) -> String? {
        let there = stripe.call("GET", "subscriptions/\(sold.id)")
        let here = subscription(sold).flatMap { $0.status.ended == nil ? $0 : nil }
        let hasEnded = there["status"] == "canceled" && here == nil
        guard hasEnded == (sold.canceledAt != nil) else {
            return "P1 \(sold.id) " + (hasEnded ? "has ended unasked" : "was canceled, and goes on")
        }
        // Only Stripe tells of the end of one that it bills.
        let isUntold =
            hasEnded && office.run.scenario.has(.noticesNever)
            && subscription(sold)?.custody != .own
        guard shop.heardDeleted.contains(sold.id) == hasEnded || isUntold else {
            return "P4 the shop has " + (hasEnded ? "not heard the" : "heard a false")
                + " end of \(sold.id)"
        }
        guard !hasEnded else { return nil }
        let isThere = there["status"] != "canceled"
        guard let here, (here.custody == .own) != isThere else {
            return "P2 \(sold.id) is billed by " + (isThere ? "both sides" : "neither side")
        }
        let quantity = isThere ? there["quantity"].integer : here.items.first?.quantity
        return quantity == (sold.doubledAt == nil ? 1 : 2) ? nil : "P1 \(sold.id) has lost a change"
    }

    /// Credits are used by invoices, or still lie with the side that bills.
    private func balanceFault(_ foreign: String, _ credit: Int64) -> String? {
        let stem = stem(of: foreign)
        let customer = books.further.compactMap(Customer.init(record:)).first { $0.id.stem == stem }
        guard let billing = customer?.details?.billing else { return "P1 \(foreign) is not copied" }
        var expected = credit
        for invoice in stripe.list("invoices", "customer=\(foreign)") {
            guard let ending = invoice["ending_balance"].integer else { continue }
            expected += ending - (invoice["starting_balance"].integer ?? 0)
        }
        for invoice in books.invoices where invoice.customer.stem == stem {
            expected += invoice.finalization.map { $0.endingBalance - $0.startingBalance } ?? 0
            expected += checks.isOwedAgain(invoice) ? invoice.amountDue : returnedDebt(of: invoice)
        }
        let there = stripe.call("GET", "customers/\(foreign)")["balance"].integer
        return billing.balance == expected && there == (billing.isAtSource ? expected : 0)
            ? nil
            : "P2 \(foreign) has \(billing.balance) here and \(there ?? 0) there, not \(expected)"
    }

    private var chargeFaults: [String] {
        let charged = checks.charges.values.joined().reduce(0) { $0 + $1.captured }
        let due = books.invoices.filter { !checks.isOwedAgain($0) && !isGivenUp($0) }.compactMap {
            $0.finalization?.amountDue
        }.reduce(0, +)
        let returned = books.invoices.filter(checks.isCharged).map(returnedDebt).reduce(0, +)
        let unpaid = books.invoices.filter { $0.status == .open }
            .map { "; \($0.id) is open, and \($0.collection)" }
        return charged + returned == due
            ? checks.strays
            : ["P2 the gateway has charged \(charged) for invoices of \(due)" + unpaid.joined()]
    }

    /// The debt that a copy has put on an invoice which its original had charged without it.
    private func returnedDebt(of invoice: Invoice) -> Int64 {
        guard office.run.operations.restoreCount > 0, invoice.paidAt != nil,
            invoice.total <= invoice.amountPaid
        else { return 0 }
        return max(0, invoice.amountDue - invoice.amountPaid)
    }

    /// Whether the shop's cancellation has ended the retries of a renewal that a fault had met.
    /// The shop waits for them, but other workloads let days pass too.
    private func isGivenUp(_ invoice: Invoice) -> Bool {
        guard !office.isUndisturbed, invoice.status == .open, invoice.collection == .none,
            !office.witness.wasMissed(invoice)
        else { return false }
        return shop.sold.contains {
            $0.canceledAt != nil && subscription($0)?.id == invoice.subscription
        }
    }

    /// The shop's own changes carry no marker. A new endpoint has no id before its call.
    private var auditFaults: [String] {
        stripe.writes.compactMap { request, at, elapsed in
            // The log of an original is read only before the move's own restore.
            let isLost =
                !office.isUndisturbed && office.run.operations.mayHaveLost(answeredAt: elapsed)
            guard request.isOfMove, !isLost else { return nil }
            let words = request.path.split(separator: "/").flatMap {
                FormText.pairs($0.utf8).map(\.name)
            }
            // The audit log outlasts an erasure, so it has Sunny's id in place of an address.
            let object = words.dropFirst(2).first.map { (id: String) -> String in
                guard id.utf8.contains(UInt8(ascii: "@")), let own = stem(of: id) else { return id }
                return "\(CustomerID(stem: own))"
            }
            let isAudited = audit.contains { line in
                guard case .atSource(let change) = line.entry, line.at <= at else { return false }
                guard let object else { return change.name.hasSuffix("endpoint.create") }
                return change.objects.contains(object)
            }
            return isAudited
                ? nil : "P5 \(request.method) \(request.path) has no audit line before it"
        }
    }
}

extension WebRequest {
    /// Whether it is a change that a move makes on its own.
    var isOfMove: Bool {
        method != "GET"
            && (path.hasPrefix("/v1/webhook_endpoints")
                || FormText.pairs(body).contains { $0.name == "metadata[sunny_move]" })
    }
}
