// The table of refusals. No switch here has a `default`: a new refusal needs its row.

extension RefusalRow {
    /// The schemes' codes, after Visa's categories (Core Rules, table 7-2).
    package static let ofCodes: [(codes: [String], row: RefusalRow)] = [
        // Category 1. A wrong message or route also brings those of the second row.
        (["04", "07", "14", "41", "43", "46", "R0", "R1", "R3"], Self(.issuer, .never)),
        (["12", "15", "57"], Self(.issuer, .never, isAboutLink: true)),
        // Category 2: the account's funds, limits and state, and failed systems on the way.
        (["39", "51", "52", "53", "61", "65", "75", "78", "9G", "N4"], Self(.issuer, .later)),
        (["19", "91", "92", "96"], Self(.issuer, .afterFault, isAboutLink: true)),
        // Category 3.
        (["54", "55", "70", "82", "6P", "N7"], Self(.issuer, .afterChange)),
        (["1A"], Self(.issuer, .withPayer)),
        // A wrong merchant number, format or terminal.
        (["03", "30", "58"], Self(.processorAccount, .afterFault, isAboutLink: true)),
    ]

    private static let byCode = [String: RefusalRow](
        uniqueKeysWithValues: ofCodes.flatMap { entry in entry.codes.map { ($0, entry.row) } })

    /// Any other code, also an unknown one, is retried within the schemes' limits.
    public init(responseCode: String) {
        self = Self.byCode[responseCode] ?? Self(.issuer, .later, isAboutLink: true)
    }
}

extension Decline {
    /// The row of a processor's answer. An attempt has its own, which also knows of blocks.
    public var row: RefusalRow {
        var row = rowWithoutAdvice
        // Issuers send an acquirer's codes too, and only they add advice.
        if advice != nil, row.party == .processorAccount {
            row = RefusalRow(.issuer, .later, isAboutLink: true)
        }
        // Advice never loosens a code's rule.
        switch advice {
        case nil, .tryLater?: break
        case .stop?, .stopRecurring?, .processorStop?: row.retry = .never
        case .newData?, .processorNewData?: if row.canPass { row.retry = .afterChange }
        case .afterHour?: row.waitHours = 1
        case .afterDay?: row.waitHours = 24
        case .afterTwoDays?: row.waitHours = 48
        case .afterFourDays?: row.waitHours = 96
        case .afterSixDays?: row.waitHours = 144
        case .afterEightDays?: row.waitHours = 192
        case .afterTenDays?: row.waitHours = 240
        }
        return row
    }

    private var rowWithoutAdvice: RefusalRow {
        let ofCode = RefusalRow(responseCode: responseCode)
        guard ofCode.retry != .never else { return ofCode }
        return switch reason {
        case .generic, .doNotHonor, .invalidAmount, .transactionNotAllowed: ofCode
        // Without a code, no issuer was asked.
        case .fraudulent: responseCode.isEmpty ? RefusalRow(.merchantRule, .later) : ofCode
        case .processingError, .issuerNotAvailable:
            responseCode.isEmpty ? RefusalRow(.issuer, .afterFault, isAboutLink: true) : ofCode
        case .insufficientFunds, .velocityExceeded, .attemptExpired, .customerDeclined:
            RefusalRow(.issuer, .later)
        case .expiredCard, .incorrectCVC: RefusalRow(.issuer, .afterChange)
        case .authenticationRequired: RefusalRow(.issuer, .withPayer)
        case .incorrectNumber, .lostCard, .stolenCard, .accountClosed, .debitNotAuthorized,
            .invalidAccount:
            RefusalRow(.issuer, .never)
        case .cardRemoved: RefusalRow(.processorAccount, .withPayer)
        case .processorRefused: RefusalRow(.processorAccount, .afterFault, isAboutLink: true)
        case .amountTooSmall, .amountTooLarge, .currencyNotSupported:
            RefusalRow(.processorAccount, .afterChange, isAboutLink: true)
        }
    }
}

extension ProcessorRefusal {
    public var row: RefusalRow {
        Decline(reason: isTemporary ? .processorRefused : declineReason).row
    }
}

extension AppliedRule {
    /// Of a confirmation that cannot meet it.
    fileprivate var row: RefusalRow {
        RefusalRow(.gateway, demand == .authenticate ? .withPayer : .afterChange)
    }
}

extension Attempt {
    /// The row of its `failure`.
    public var refusalRow: RefusalRow? {
        switch state {
        case .declined(let decline): decline.row
        case .notSent where isBlocked: unmetRule?.row ?? RefusalRow(.merchantRule, .later)
        case .reversed(.blocked): RefusalRow(.merchantRule, .later)
        case .reversed(.abandoned): RefusalRow(.issuer, .later)
        case .notSent, .reversed(.timedOut), .reversed(.connectionLost),
            .reversed(.mismatchedAnswer):
            refusal?.row ?? RefusalRow(.gateway, .afterFault, isAboutLink: true)
        case .captured where collectible == 0:
            RefusalRow(.processorAccount, .afterChange, isAboutLink: true)
        case .pending, .accepted, .authorized, .captured, .reversing, .voided: nil
        }
    }
}

extension Payment {
    public func row(of failure: PaymentFailure) -> RefusalRow? {
        switch failure {
        case .attempt(let number): attempts[number].refusalRow
        case .authentication: RefusalRow(.issuer, .withPayer)
        case .deferral: RefusalRow(.gateway, .afterFault)
        }
    }
}

extension Refusal {
    /// The row of a confirmation that was refused before any attempt.
    public var row: RefusalRow {
        switch self {
        case .object(let refusal): refusal.row
        case .noLinkAvailable, .unexpectedStatus: RefusalRow(.gateway, .afterFault)
        case .methodMissing, .noSuchPaymentMethod, .noSuchChallenge:
            RefusalRow(.gateway, .withPayer)
        case .attemptsExhausted, .amountNotPositive, .amountInexact, .amountTooSmall,
            .amountTooLarge, .currencyMismatch, .metadataTooLarge, .noSuchPayment:
            RefusalRow(.gateway, .afterChange)
        // Of other commands.
        case .captureTooLarge, .refundTooLarge, .alreadyRefunded, .refundsExhausted, .noSuchPart,
            .capturesExhausted, .multicaptureNotGranted, .incrementNotGranted, .incrementTooSmall,
            .incrementsExhausted, .incrementPending, .incrementAfterOvercapture, .noSuchRefund,
            .refundNotCancelable, .noSuchDispute, .unexpectedDisputeStatus, .disputesExhausted,
            .evidenceTooLarge, .chargeDisputed, .nothingCaptured, .alreadySettled,
            .settlementMismatch, .insufficientBalance, .unexpectedPayoutStatus:
            RefusalRow(.gateway, .afterChange)
        }
    }
}

extension ObjectRefusal {
    fileprivate var row: RefusalRow {
        switch self {
        case .rate(.missing), .rate(.stale): RefusalRow(.gateway, .afterFault)
        case .rate(.tooSmall), .rate(.tooLarge): RefusalRow(.gateway, .afterChange)
        case .unserved(let reason): reason.row
        case .method(let refusal): refusal.reason.row
        case .law(let rule): rule.row
        case .methodHasCustomer, .methodNotAttached, .methodWasDetached, .otherCustomer:
            RefusalRow(.gateway, .withPayer)
        case .account, .noSuchRecord, .checkout, .order, .cardNumber, .billing:
            RefusalRow(.gateway, .afterChange)
        // Of other commands.
        case .team, .endpointsExhausted, .money, .rules, .catalog, .oauth, .spent, .privacy,
            .storedCard, .move, .cardFiles:
            RefusalRow(.gateway, .afterChange)
        }
    }
}

extension MethodRefusal.Reason {
    fileprivate var row: RefusalRow {
        switch self {
        case .notReusable, .payerAbsent, .mandateMissing, .mandateInactive:
            RefusalRow(.gateway, .withPayer)
        case .notListed, .currency, .amount, .walletCurrency, .manualCapture, .returnURLMissing,
            .expiryPassed, .refundTooLate, .accountNumberMissing:
            RefusalRow(.gateway, .afterChange)
        }
    }
}

extension UnservedConfirmation {
    fileprivate var row: RefusalRow {
        switch self {
        case .noIdentity, .terminalsExhausted: RefusalRow(.processorAccount, .afterFault)
        case .paymentsPaused, .dailyVolumeReached: RefusalRow(.gateway, .afterFault)
        case .cardholderAbsent: RefusalRow(.gateway, .withPayer)
        case .noLinkForCardNumbers, .noLinkWithPage, .noLinkWithChallenge, .pageSavesNoCard,
            .noLinkForMethod, .cardOutOfReach:
            RefusalRow(.gateway, .afterChange)
        }
    }
}
