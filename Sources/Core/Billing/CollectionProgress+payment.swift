public import Payments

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
