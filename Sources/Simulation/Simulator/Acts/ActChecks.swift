import Clearing
import Links
import Payments
import ProcessorHost
import Processors

/// Holds a cluster at rest against the journals of its processors and its bank.
///
///     the processors' payouts + their fees
///       = the bank's payouts + the merchants' balances + the gateway's share + the open breaks
struct ActChecks {
    private let processors: [WorldProcessor]
    private let books: GatewaySnapshot
    private let breaks: [ClearingBreak]
    let journaled: [JournaledPayment]
    let payments: [PaymentComparison]
    /// The money of the ISO 8583 host's files, before its fees.
    private let fromHost: Int64
    private let paidOut: Int64
    private let held: Int64

    /// - Parameter held: the sum of the balances that the merchants are shown.
    init(
        _ books: GatewaySnapshot, breaks: [ClearingBreak], held: Int64,
        _ processors: [WorldProcessor], host: [ClearingLine], bank: [ClearingLine],
        losesNotices: Bool, isRestored: Bool
    ) {
        (self.books, self.breaks, self.held, self.processors) = (books, breaks, held, processors)
        let journaled =
            processors.flatMap(JournaledPayment.all(at:))
            + JournaledPayment.all(atHost: books.transactions)
        self.journaled = journaled
        let attempts = Dictionary(grouping: journaled, by: \.attempt)
        payments = books.payments.map { payment in
            let id = "\(payment.id)"
            return PaymentComparison(
                payment: payment,
                theirs: payment.attempts.flatMap { attempts[$0.trace.reference] ?? [] },
                breaks: breaks.filter { $0.subject == id }, losesNotices: losesNotices,
                isRestored: isRestored)
        }
        fromHost = host.reduce(0) { $1.kind == .fee ? $0 : $0 + $1.settledAmount }
        paidOut = bank.acceptedPayouts.reduce(0) { $0 + $1.amount }
    }

    var violations: [String] {
        let books = books.booksTotals.filter { $0 != 0 }.map {
            "P6 the books are out of balance by \($0)"
        }
        return books + [imbalance].compactMap { $0 } + payments.compactMap(\.violation) + strays
    }

    private var imbalance: String? {
        // A bank books debits to the gateway's account, without a payout.
        let collected = journaled.reduce(0) { $1.kind == .sepa ? $0 + $1.batched : $0 }
        let payouts = processors.filter { $0.link.payee == .gateway }.flatMap(\.lines)
            .reduce(fromHost + collected) { $1.kind == .payout ? $0 + $1.amount : $0 }
        let theirFees = journaled.reduce(0) { $1.isPaidToMerchant ? $0 : $0 + $1.fees }
        let share = payments.reduce(0) { $0 + $1.gatewayShare }
        let held = payments.reduce(held) { $0 + $1.unconfirmed }
        let rest = payouts + theirFees - paidOut - held - share - breaks.difference
        guard rest != 0 else { return nil }
        return "P6 \(rest) are unexplained: the processors paid \(payouts) and kept \(theirFees), "
            + "the merchants were paid \(paidOut) and hold \(held), the gateway has \(share), "
            + "and open breaks name \(breaks.difference)"
    }

    /// Breaks about no payment name the money of the sales that have never passed the gateway, and
    /// a merchant's account has none.
    private var strays: [String] {
        let known = Set(books.payments.map { "\($0.id)" })
        var rest = breaks.filter { !known.contains($0.subject) }
        var found: [String] = []
        for link in processors.map(\.link) where link.payee == .gateway {
            let own = rest.filter { $0.source == link.name && $0.kind == .missingWithUs }
            rest.removeAll(where: own.contains)
            let sum = journaled.filter { $0.kind?.rawValue == link.name && $0.attempt == nil }
                .reduce(0) { $0 + $1.batched }
            guard sum != own.difference else { continue }
            found.append("P6 \(link.name) has \(sum) of others, and breaks \(own.map(\.summary))")
        }
        return found + rest.map { "P2 a break about no payment: \($0.summary)" }
    }

    /// The captures that a shop was told of, though the gateway knew that their holds had ended.
    func deadCaptures(of shop: ActShop) -> [String] {
        shop.captures.compactMap { id, deadHolds in
            guard let found = payments.first(where: { "\($0.payment.id)" == id }),
                let last = found.theirs.last, deadHolds.contains(last.id)
            else { return nil }
            return "P1 the dead hold of \(id) was reported as captured; \(found.story)"
        }
    }

    var awaitsUntoldCapture: Bool { payments.contains(where: \.awaitsUntoldCapture) }

    func story(of payment: Payment) -> String? {
        payments.first { $0.payment.id == payment.id }?.story
    }

    /// The acts of each processor, and their consequences here.
    var cases: [String] {
        var names = processors.flatMap { one in one.acts.map { "\(one.kind)_\($0.act.verb)" } }
        names += processors.map { "paid_to_\($0.link.payee)" }
        for one in payments {
            if !one.breaks.isEmpty { names += one.causes.map { "break_\($0.rawValue)" } }
            names += one.payment.refunds.filter(\.isAdopted).map { _ in "adopted_refund" }
            if one.theirs.contains(where: \.isCapturedUnasked), one.payment.amountReceived > 0 {
                names.append("adopted_capture")
                // Any effect beside it and our refunds is an order that it has overtaken.
                if one.payment.effects.count > one.payment.refunds.count(where: { !$0.isAdopted })
                    + 1
                {
                    names.append("adopted_rival_capture")
                }
            }
            if one.payment.disputes.count > 1 { names.append("adopted_second_dispute") }
        }
        return names + (paidOut > 0 ? ["merchants_paid"] : [])
    }
}

extension [ClearingLine] {
    /// A bank answers a repeated order with the same line, unless it pays it again.
    var acceptedPayouts: Set<ClearingLine> { Set(filter { $0.kind == .payoutAccepted }) }
}
