import Gateway
import Lake
import Payments
import Primitives
import Records

/// The lake's rows of an object in one state. No text of a merchant or a payer gets in.
///
/// A changed row is taken back by making it again from the earlier state. So another value for the
/// same state needs another `ChangeRows.format`.
struct ObjectRows {
    struct Row: Equatable {
        let table: LakeTable
        let id: String
        /// The columns after id, version and sign.
        let values: [LakeValue]
    }

    private(set) var rows: [Row] = []
    private let owner: MerchantMode
    private let account: LakeValue

    init(_ payment: Payment) {
        owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        account = .text(payment.merchant.description)
        for attempt in payment.attempts where attempt.isCharge { add(attempt, of: payment) }
        // No attempt follows one that has taken money.
        guard let last = payment.attempts.last else { return }
        func addPart(_ table: LakeTable, _ id: String, _ created: Timestamp, _ values: [LakeValue])
        {
            let charge = LakeValue.text(payment.chargeID(last))
            add(table, id, created, payment.terms.amount.currency, last, [charge] + values)
        }
        for refund in payment.refunds {
            addPart(
                .refunds, payment.refundID(refund), refund.created,
                [
                    .number(refund.amount), .text(Self.status(of: refund)),
                    LakeValue(refund.reason?.name),
                ])
        }
        for dispute in payment.disputes {
            addPart(
                .disputes, payment.disputeID(dispute), dispute.opened,
                [.number(dispute.amount), .text(dispute.status.name), .text(dispute.reason.name)])
        }
        if let warned = payment.fraudWarning {
            addPart(
                .earlyFraudWarnings, PartID(payment: payment.id, number: 0).text(prefix: "issfr_"),
                warned, [.number(last.amount)])
        }
        for transaction in BalanceTransaction.Source.payment(payment).transactions {
            if case .charge(let number, _) = transaction.entry.cause {
                add(transaction, payment.attempts[number])
            } else {
                add(transaction, last)
            }
        }
    }

    init(_ payout: Payout, at stage: PayoutStage) {
        let terms = payout.terms
        (owner, account) = (terms.owner, .text(terms.owner.merchant.description))
        add(
            .payouts, payout.id.description, terms.created, terms.amount.currency, nil,
            [
                .number(terms.amount.minorUnits), LakeValue(stage.status?.name),
                .flag(terms.period != nil), .time(terms.arrival.start),
            ])
        for transaction in BalanceTransaction.Source.payout(payout).transactions
        where transaction.id.place < stage.entryCount {
            add(transaction, nil)
        }
    }

    init(_ adjustment: Adjustment) {
        (owner, account) = (adjustment.owner, .text(adjustment.owner.merchant.description))
        for one in BalanceTransaction.Source.adjustment(adjustment).transactions { add(one, nil) }
    }

    init(_ subscription: Subscription, at stage: BillingStage) {
        (owner, account) = (subscription.owner, .text(subscription.owner.merchant.description))
        // An end is final, so an earlier stage has another status.
        let ended =
            stage.subscriptionStatus == subscription.status.name ? subscription.status.ended : nil
        add(
            .subscriptions, subscription.id.description, subscription.created,
            subscription.currency, nil,
            [
                .text(stage.subscriptionStatus), .time(subscription.startDate), LakeValue(ended),
                LakeValue(ended == nil ? nil : subscription.cancellationDetails.reason),
            ])
    }

    init(_ invoice: Invoice, at stage: BillingStage) {
        (owner, account) = (invoice.owner, .text(invoice.owner.merchant.description))
        let lines = invoice.lines.filter { $0.item == nil && !$0.billed.isProration }
        let net = lines.reduce(0) { $0 + $1.total - $1.taxAmount }
        let (first, status) = (lines.first?.billed, stage.invoiceStatus)
        add(
            .invoices, invoice.id.description, invoice.created, invoice.currency, nil,
            [
                LakeValue(invoice.subscription?.description), .text(status),
                .text(invoice.reason.rawValue), .number(invoice.total), .number(invoice.taxAmount),
                .number(invoice.amountDue), .number(stage.failureCount),
                LakeValue(first?.price?.recurring.map { Self.monthly(net, every: $0) }),
                LakeValue(first?.period.start), LakeValue(first?.period.end),
                LakeValue(invoice.finalization?.at),
                LakeValue(status == "paid" ? invoice.paidAt : nil),
            ])
    }

    /// Rounded down, for a year of 12 months, 52 weeks or 365 days.
    private static func monthly(_ amount: Int64, every recurrence: Recurrence) -> Int64 {
        let yearly: Int128 =
            switch recurrence.interval {
            case .day: 365
            case .week: 52
            case .month: 12
            case .year: 1
            }
        return Int64(clamping: Int128(amount) * yearly / (12 * Int128(max(1, recurrence.count))))
    }

    private mutating func add(_ attempt: Attempt, of payment: Payment) {
        let (failure, risk, instrument) = (attempt.failure, attempt.risk, attempt.method.instrument)
        let outcome =
            if risk?.action == .block {
                "blocked"
            } else if risk?.action == .review, attempt.hold != nil {
                "manual_review"
            } else if case .declined = attempt.state { "issuer_declined" } else {
                failure == nil ? "authorized" : "invalid"
            }
        add(
            .charges, payment.chargeID(attempt), attempt.created,
            attempt.currency ?? payment.terms.amount.currency, attempt,
            [
                .number(attempt.hold?.authorized ?? attempt.amount), .number(attempt.collectible),
                .text(
                    failure != nil ? "failed" : attempt.isPendingCharge ? "pending" : "succeeded"),
                LakeValue(failure?.reason.code), .text(outcome),
                LakeValue(risk?.score.map { Int64($0) }),
                LakeValue(instrument.card?.funding.name), .flag(attempt.start.isFallback),
                LakeValue(payer(payment.terms.details.customer, attempt)),
                .text(payment.id.description),
            ])
    }

    private mutating func add(
        _ transaction: BalanceTransaction, _ attempt: Attempt?
    ) {
        let (entry, words) = (transaction.entry, transaction.words)
        add(
            .balanceTransactions, transaction.id.description, entry.at, transaction.source.currency,
            attempt,
            [
                .text(transaction.sourceID ?? ""), .text(words.type), .text(words.category),
                .number(entry.merchantGross),
                .number(entry.fee), .number(entry.merchantNet),
            ])
    }

    private mutating func add(
        _ table: LakeTable, _ id: String, _ created: Timestamp, _ currency: Currency,
        _ attempt: Attempt?,
        _ own: [LakeValue]
    ) {
        var values: [LakeValue] = []
        values.reserveCapacity(8 + own.count)
        values += [account, .flag(owner.isLive), .time(created), .text(currency.code)]
        if table.hasMethod {
            let instrument = attempt?.method.instrument
            values += [
                LakeValue(instrument?.shownKind.name), LakeValue(instrument?.card?.brand.name),
                LakeValue(instrument.flatMap(Self.country)?.code), LakeValue(attempt?.trace.link),
            ]
        }
        values += own
        rows.append(Row(table: table, id: id, values: values))
    }

    /// The pseudonym of a customer, or of a guest's card, at one merchant; nil once the attempt is
    /// erased. FNV-1a is enough: ids are random, and fingerprints are keyed digests already.
    private func payer(_ customer: CustomerID?, _ attempt: Attempt) -> Int64? {
        let fingerprint = attempt.method.instrument.fingerprint
        // An erased payment keeps its customer's id, and has no mark but the lack of all these.
        let isPersonal =
            !fingerprint.isEmpty || attempt.method.billing != BillingDetails()
            || attempt.presence.redirect?.returnURL != nil
            || attempt.presence.screening?.payer.address != nil
        let name = customer?.stem.text ?? fingerprint
        guard isPersonal, !name.isEmpty else { return nil }
        var digest: UInt64 = 0xCBF2_9CE4_8422_2325 ^ (owner.isLive ? 1 : 0)
        func mix(_ byte: UInt8) { digest = (digest ^ UInt64(byte)) &* 0x100_0000_01B3 }
        owner.merchant.stem.withBytes { $0.forEach(mix) }
        name.utf8.forEach(mix)
        return Int64(bitPattern: digest)
    }

    private static func country(of instrument: Instrument) -> Country? {
        switch instrument {
        case .card(let card): card.issuance.country
        case .regional(.sepaDebit(let account)): account.country
        case .regional(.mobileMoney(let phone)): phone.country
        case .regional, .processorPage: nil
        }
    }

    private static func status(of refund: Refund) -> String {
        switch refund.state {
        case .requested, .pending: "pending"
        case .succeeded: "succeeded"
        case .failed: "failed"
        case .canceled: "canceled"
        }
    }
}
