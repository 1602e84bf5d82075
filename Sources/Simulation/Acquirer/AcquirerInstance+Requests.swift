import ISO8583
import Primitives

/// 0100 and 0200.
extension AcquirerInstance {
    mutating func request(
        _ message: Message, _ key: TransactionKey, at now: Timestamp, _ groups: [MessageGroup],
        isSignedOff: Bool, _ directives: inout [Directive]
    ) -> Answer {
        let kind: AcquirerTransaction.Kind =
            message.type.messageClass == .authorization ? .authorization : .sale
        guard !key.reference.isEmpty, message[.processingCode] != nil,
            let number = message[.primaryAccountNumber]
        else { return Answer(.formatError) }
        let verification = CardVerificationElement.content(of: message)
        guard verification != .malformed, let circumstances = PaymentCircumstances(of: message)
        else { return Answer(.formatError) }
        if kind == .authorization, message.number(.amount) == 0,
            message.trimmedText(.conditionCode) == "51"
        {
            return answerVerification(number, circumstances, groups, isSignedOff: isSignedOff)
        }
        switch amountAndCurrency(of: message) {
        case .failure(let refusal): return Answer(refusal.code)
        case .success(let (amount, currency)):
            let known = book.request(key)
            if let known, known.outcome != .tombstone {
                let isSame =
                    known.kind == kind && known.amount == amount && known.currency == currency
                return isSame ? Answer(known) : Answer(.duplicateTransmission)
            }
            if isSignedOff { return Answer(.issuerUnavailable) }
            guard known != nil || book.transactions.count < options.recordCountMaximum else {
                return Answer(.systemMalfunction)
            }
            guard let card = CardBehavior(number: number) else {
                return Answer(.invalidCardNumber)
            }
            var transaction = AcquirerTransaction(
                id: known?.id ?? book.nextTransactionID, key: key, kind: kind,
                originalID: nil, transmissionTime: message.transmissionTime?.description,
                maskedNumber: maskedNumber(of: message), amount: amount, currency: currency,
                outcome: .tombstone,
                verification: verification == .present ? card.verification : nil,
                createdAt: known?.createdAt ?? now, updatedAt: now)
            transaction.outcome = outcome(
                of: kind, card, circumstances, wasReversed: known != nil, transaction, groups)
            if known == nil { book.append(transaction) } else { book.replace(transaction) }
            directives.append(.saveTransaction(transaction))
            if let count = options.referenceDigitCount,
                book.references.own(for: key.reference) == nil
            {
                let own = book.references.assign(to: key.reference, digitCount: count)
                directives.append(.saveReference(key.reference, own: own))
            }
            return Answer(transaction)
        }
    }

    /// Says whether a card is valid. Nothing is held, so that nothing is written.
    private mutating func answerVerification(
        _ number: ArraySlice<UInt8>, _ circumstances: PaymentCircumstances,
        _ groups: [MessageGroup], isSignedOff: Bool
    ) -> Answer {
        if isSignedOff { return Answer(.issuerUnavailable) }
        guard let card = CardBehavior(number: number) else { return Answer(.invalidCardNumber) }
        if let code = control.takeDecline(groups) { return Answer(code) }
        if card.requiresAuthentication(circumstances) { return Answer(.authenticationRequired) }
        return Answer(card.isValid ? .approved : card.responseCode)
    }

    /// Earlier messages override the card's behaviour, and so does a fault.
    private mutating func outcome(
        of kind: AcquirerTransaction.Kind, _ card: CardBehavior,
        _ circumstances: PaymentCircumstances, wasReversed: Bool,
        _ transaction: AcquirerTransaction, _ groups: [MessageGroup]
    ) -> AcquirerTransaction.Outcome {
        if wasReversed { return .declined(.invalidTransaction) }
        if let code = declinesByAmount[transaction.amount] { return .declined(code) }
        if let code = control.takeDecline(groups) { return .declined(code) }
        if card.requiresAuthentication(circumstances) { return .declined(.authenticationRequired) }
        guard card.responseCode.isApproved else { return .declined(card.responseCode) }
        let advised = AdvisedDecline(
            maskedNumber: transaction.maskedNumber, amount: transaction.amount)
        if let advised { return .declined(advised.responseCode) }
        return .approved(
            AcquirerTransaction.Approval(
                code: Base36.text(UInt64(transaction.id), width: 6),
                capturedAmount: kind == .sale ? transaction.amount : 0, reversedAmount: 0,
                refundedAmount: 0))
    }

    /// The first six and last four digits of DE 2, which is all that is ever kept; nil when there
    /// is no number of at least twelve digits.
    func maskedNumber(of message: Message) -> String? {
        guard let number = message[.primaryAccountNumber], number.count >= 12 else { return nil }
        return String(unsafeUninitializedCapacity: number.count) { text in
            for (place, digit) in number.enumerated() {
                text[place] = place < 6 || place >= number.count - 4 ? digit : UInt8(ascii: "*")
            }
            return number.count
        }
    }
}
