public import Payments
import Primitives

extension CollectionProgress {
    /// The attempts from which on an interruption counts as a failure. The rest of a payment's
    /// attempts is left to retries, the merchant and the payer.
    private static let interruptedCountMax = 24

    public init(_ payment: Payment) {
        let last = payment.attempts.last
        var (method, isInterrupted) = (payment.method?.id ?? last?.method.id, false)
        let state: State
        switch payment.status {
        case .requiresPaymentMethod(nil), .requiresPaymentMethod(.deferral?): state = .untried
        case .requiresConfirmation: state = .untried
        case .requiresPaymentMethod(.authentication(let card)?):
            state = .failed(isFinal: true, needsAuthentication: false)
            method = card.id
        case .requiresPaymentMethod(.attempt(let number)?):
            let attempt = payment.attempts[number]
            state = .failed(
                isFinal: attempt.failure?.reason.awaitsAnotherMethod == true,
                needsAuthentication: attempt.failure?.reason == .authenticationRequired)
            isInterrupted = attempt.isInterrupted && number < Self.interruptedCountMax
        case .requiresAction: state = .challenged(isPending: false)
        case .processing where payment.statusName == .requiresAction:
            state = .challenged(isPending: true)
        case .processing where payment.accepted != nil && !payment.awaitsFirstUse:
            state = last?.presence.regional?.mandate == nil ? .pending : .debiting
        case .processing, .deferred, .requiresCapture: state = .pending
        case .succeeded: state = .succeeded(amount: payment.amountReceived)
        case .canceled: state = .canceled
        }
        self.init(state, version: payment.version, method: method)
        self.isInterrupted = isInterrupted
        chargeNumber = payment.latestChargedAttempt?.number
    }
}

extension BillingInput {
    /// Nil unless the payment's money differs from the invoice's receipt of it.
    public init?(recounting payment: Payment, of invoice: Invoice) {
        guard let receipt = invoice.receipts.first(where: { $0.payment == payment.id }),
            let amount = payment.amountForInvoice, amount != receipt.amount
        else { return nil }
        self = .recount(invoice.id, payment.id, amount: amount)
    }
}

extension Payment {
    /// The amount that its customer does not owe again. Refunds and disputes leave it as it is.
    ///
    /// Nil without a capture: a restore may have lost the success that an invoice knows of.
    fileprivate var amountForInvoice: Int64? {
        guard amountCaptured > 0, statusName == .succeeded || statusName == .canceled
        else { return nil }
        guard amountReceived == 0, case .refused(let code, let time)? = captureEffect?.state
        else { return amountReceived }
        // The merchant has waived the refunds that failed with the capture. One that was paid is
        // with the customer, who so owes the whole amount.
        let waived = refunds.filter { $0.state == .failed(.refused(responseCode: code), at: time) }
        return waived.reduce(0) { $0 + $1.amount }
    }
}

extension Attempt {
    /// Whether it has ended for a cause between the gateway and the issuer, which passes.
    fileprivate var isInterrupted: Bool {
        switch state {
        case .notSent, .reversed(.timedOut), .reversed(.connectionLost),
            .reversed(.mismatchedAnswer):
            failure?.reason == .processingError
        case .reversed(.blocked), .reversed(.abandoned), .declined, .pending, .accepted,
            .reversing, .authorized, .captured, .voided:
            false
        }
    }
}

extension Decline.Reason {
    /// Whether the schemes forbid a retry, or none can succeed without the payer.
    fileprivate var awaitsAnotherMethod: Bool {
        switch self {
        case .incorrectNumber, .lostCard, .stolenCard, .authenticationRequired, .fraudulent,
            .transactionNotAllowed, .accountClosed, .debitNotAuthorized, .invalidAccount,
            .cardRemoved:
            true
        case .generic, .doNotHonor, .insufficientFunds, .expiredCard, .incorrectCVC,
            .processingError, .velocityExceeded, .issuerNotAvailable, .invalidAmount,
            .attemptExpired, .customerDeclined, .processorRefused, .amountTooSmall,
            .amountTooLarge, .currencyNotSupported:
            false
        }
    }
}
