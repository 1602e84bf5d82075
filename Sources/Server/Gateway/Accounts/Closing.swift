import Cluster
import Payments
import Primitives
import Records
import StateStore

/// The closing of a merchant. Its money goes on afterwards, as a chargeback may come months later,
/// so that a payment which races with the closing is settled too. Only force holds its payouts.
struct Closing {
    let replica: Replica<GatewayMachine>
    let merchant: MerchantID
    private var live: MerchantMode { MerchantMode(merchant: merchant, isLive: true) }

    /// The first open matter of live mode, for which the merchant may still need its access.
    func obstacle() async -> AccountRefusal? {
        if await replica.sanctionsCase(merchant)?.holdsPayouts == true { return .hasSanctionsHit }
        if await hasOpenDispute() { return .hasOpenDisputes }
        if await hasOpen(.payment) { return .hasOpenPayments }
        if await hasDuePayment() { return .hasOpenPayments }
        if await hasOpen(.payout) { return .hasOpenPayouts }
        let funds = await replica.balance(of: live).funds
        for one in funds {
            let books = await replica.fetch(.books(live, one.currency, in: replica.group))
            if LedgerBalances(books)[.merchantReserve] != 0 { return .hasBalance }
        }
        return funds.contains { $0.pending != 0 || $0.available != 0 } ? .hasBalance : nil
    }

    /// The endpoints' next versions: a closed shop's domain may pass to a stranger.
    func disabledEndpoints(at now: Timestamp) async -> [WebhookEndpoint] {
        var update = EndpointUpdate()
        update.isEnabled = false
        let endpoints =
            await replica.endpoints(of: merchant, isLive: true)
            + replica.endpoints(of: merchant, isLive: false)
        return endpoints.filter(\.isEnabled).map { $0.applying(update, at: now) }
    }

    /// Among the newest thousand.
    private func hasOpenDispute() async -> Bool {
        let query = AggregateQuery(
            group: replica.group, kind: .disputePlace, owner: live.listText,
            limit: AggregateQuery.limitMax)
        for case .place(let place) in await replica.list(query)
        where await replica.payment(place.payment)?.disputes.contains(where: \.status.isOpen)
            == true
        { return true }
        return false
    }

    private func hasOpen(_ kind: AggregateKind) async -> Bool {
        var last: String?
        repeat {
            let page = await replica.openPage(kind, after: last)
            for row in page.aggregates {
                if row.record?.owner == live { return true }
                if case .payment(let recorded) = row, isOwn(recorded.payment) { return true }
            }
            last = page.next
        } while last != nil
        return false
    }

    /// Uncaptured payments, and those that wait for their payers.
    private func hasDuePayment() async -> Bool {
        let slot = merchant.stem.slot
        var portions = replica.portions(.due) { rows in
            rows.compactMap { row -> PaymentID? in
                guard case .due(let object, .some) = row, !object.hasTestClock else { return nil }
                return object.stem.slot == slot ? PaymentID(stem: object.stem) : nil
            }
        }
        while let ids = await portions.next() {
            for id in ids where await replica.payment(id).map(isOwn) == true { return true }
        }
        return false
    }

    private func isOwn(_ payment: Payment) -> Bool {
        payment.merchant == merchant && payment.isLive
    }
}

extension MerchantCommand {
    /// Such a command is an operator's. A merchant must not keep it out by filling its own queue.
    var changesAccount: Bool { if case .object(.account) = self { true } else { false } }

    /// Whether a page can begin business with it, without a key of the account.
    var beginsBusiness: Bool {
        switch self {
        case .createPaymentMethod, .createPayment, .confirmPayment, .authenticatePayment,
            .object(.checkout), .object(.setUp), .object(.device(.upload)),
            .object(.billing(.createSubscription)), .object(.billing(.updateSubscription)),
            .object(.billing(.resumeSubscription)), .object(.billing(.payInvoice)):
            true
        case .incrementPayment, .capturePayment, .cancelPayment, .createRefund, .cancelRefund,
            .updatePayment, .updateRefund, .object, .answerDispute, .returnFromProcessor:
            false
        }
    }
}
