public import Payments
import Primitives
public import Records

extension CollectionProgress {
    public init(_ payment: Payment) {
        let last = payment.attempts.last
        var (method, fault) = (payment.method?.id ?? last?.method.id, Fault?.none)
        let state: State
        switch payment.status {
        case .requiresPaymentMethod(nil), .requiresPaymentMethod(.deferral?): state = .untried
        case .requiresConfirmation: state = .untried
        case .requiresPaymentMethod(.authentication(let card)?):
            state = .failed(isFinal: true, needsAuthentication: false)
            method = card.id
        case .requiresPaymentMethod(.attempt(let number)?):
            let attempt = payment.attempts[number]
            let (row, reason) = (attempt.refusalRow, attempt.failure?.reason)
            state = .failed(
                isFinal: attempt.isFinal,
                needsAuthentication: reason == .authenticationRequired)
            // The reason of a scheme's code would speak of the card.
            let hasCode = attempt.failure?.responseCode.isEmpty == false
            if attempt.hasLapsed {
                fault = .endedHold
            } else if let row, let reason {
                fault = Fault(.failed(hasCode ? .processorRefused : reason), row)
            }
        case .requiresAction: state = .challenged(isPending: false)
        case .processing where payment.statusName == .requiresAction:
            state = .challenged(isPending: true)
        case .processing where payment.accepted != nil && !payment.awaitsFirstUse:
            state = last?.presence.regional?.mandate == nil ? .pending : .debiting
        case .requiresCapture where payment.hasDelayedCapture: state = .authorized
        case .processing, .deferred, .requiresCapture: state = .pending
        case .succeeded: state = .succeeded(amount: payment.amountReceived)
        case .canceled: state = .canceled
        }
        self.init(state, version: payment.version, method: method)
        self.fault = fault
        if case .failed(isFinal: false, _) = state,
            last?.refusalRow?.party == .merchantRule || fault?.lacksCard == true
        {
            isBlocked = !payment.attempts.contains { $0.method.id == method && $0.isFinal }
        }
        (keepsMethod, amountReturned) = (last?.presence.keepsCard == true, payment.amountReturned)
        chargeNumber = payment.latestChargedAttempt?.number
    }
}

extension Attempt {
    /// Whether its hold ended at the processor before the approval arrived, as in days of downtime.
    /// An issuer's decline of a card always has a code.
    fileprivate var hasLapsed: Bool {
        state == .declined(Decline(reason: .generic)) && presence.isMerchantInitiated
            && presence.regional == nil
    }

    /// A card that the processor misses may be back with another key, and no issuer has seen it.
    fileprivate var isFinal: Bool {
        [.never, .withPayer].contains(refusalRow?.retry) && failure?.reason != .cardRemoved
    }
}

extension BillingInput {
    /// Nil unless the payment's money differs from what the invoice has booked of it.
    public init?(recounting payment: Payment, of invoice: Invoice) {
        guard let receipt = invoice.receipts.first(where: { $0.payment == payment.id }),
            let amount = payment.amountForInvoice
        else { return nil }
        if amount != receipt.amount {
            self = .recount(invoice.id, payment.id, amount: amount)
        } else if let doubled = invoice.doubledCredit(by: payment),
            doubled != invoice.returns.returned
        {
            self = .doubledCredit(invoice.id, amount: doubled, version: payment.version)
        } else {
            return nil
        }
    }
}

extension Payment {
    /// Whether a card's capture was refused, and its payer owes the whole amount. After a restore
    /// that may happen before its invoice has followed the success.
    public var hasLostCapture: Bool {
        statusName == .canceled && amountCaptured > 0 && amountReceived == 0 && refunds.isEmpty
            && attempts.last?.presence.regional == nil
    }

    /// The amount that its customer does not owe again. Refunds and disputes leave it as it is.
    ///
    /// Nil without a capture: a restore may have lost the success that an invoice knows of.
    fileprivate var amountForInvoice: Int64? {
        guard amountCaptured > 0, statusName == .succeeded || statusName == .canceled
        else { return nil }
        // A refund that was paid is with the customer, who so owes the whole amount.
        return waivedRefunds.reduce(amountReceived) { $0 + $1.amount }
    }

    /// The refunds that have failed with the capture. The merchant has waived their amounts.
    var waivedRefunds: [Refund] {
        guard amountReceived == 0, case .refused(let code, let time)? = captureEffect?.state
        else { return [] }
        return refunds.filter { $0.state == .failed(.refused(responseCode: code), at: time) }
    }
}

extension CollectionProgress {
    /// A refusal by the gateway or a processor account, which costs the subscriber no attempt.
    public struct Fault: Hashable, Sendable {
        let obstacle: Invoice.Obstacle
        let canPass: Bool
        /// Whether the attempt went to a link with a credential.
        public var hasKey = false

        public static var endedHold: Fault? {
            Fault(.failed(.processingError), RefusalRow(.gateway, .afterFault))
        }

        /// Whether a wrong, revoked or missing credential fails in this way.
        var fitsKey: Bool {
            lacksCard || hasKey && canPass
                || obstacle == .refused(.object(.unserved(.cardOutOfReach)))
        }

        /// The processor misses the card. That is a fault unless its key is known to be right.
        public var lacksCard: Bool { obstacle == .failed(.cardRemoved) }

        /// Nil for another refusal, and where only the payer can help, as with a detached card.
        public init?(_ obstacle: Invoice.Obstacle, _ row: RefusalRow) {
            guard !row.costsAttempt, row.retry != .withPayer || obstacle == .failed(.cardRemoved)
            else { return nil }
            (self.obstacle, canPass) = (obstacle, row.canPass)
        }
    }
}
