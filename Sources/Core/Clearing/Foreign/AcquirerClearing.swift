import Connectors
public import Payments
public import Primitives

// Decides the lines of an acquirer's own file about one payment. They name no message, so a capture
// or refund is the oldest unsettled one of its amount. A dispute's lines come in any order.
//
//   line                     as                                       the line's account
//   -----------------------  ---------------------------------------  ------------------
//   sale, refund, its return Sunny's own line                         clearing
//   chargeback               opened, lost, settled                    clearing
//   funds_withdrawn          opened                                   receivable
//   funds_reinstated         won                                      receivable
//   notices                  opened, won, lost, warned                fees

extension PaymentClearing {
    /// Returns the account that the line is booked against.
    public mutating func take(_ line: AcquirerLine, attempt number: Int) throws(LineFault)
        -> LedgerAccount
    {
        var next = self
        for step in try steps(of: line, payment.attempts[number]) {
            try next.take(step, attempt: number)
        }
        if line.kind == .disputeLost, let dispute = next.dispute(of: line), dispute.status != .lost
        {
            try next.run(.closeDispute(number: dispute.number, .lost))
        }
        self = next
        if line.kind.isNotice { return .processorFees }
        return [.fundsWithdrawn, .fundsReinstated].contains(line.kind)
            ? .acquirerReceivable : .processorClearing
    }

    /// The same in Sunny's own lines.
    private func steps(of line: AcquirerLine, _ attempt: Attempt) throws(LineFault)
        -> [ClearingLine]
    {
        let known = dispute(of: line)
        let given = abs(line.gross.units)
        let amount = given > 0 ? given : known?.amount ?? max(1, attempt.captured)
        guard amount <= Money.chargeMaximum, let units = try? attempt.scale.units(of: amount) else {
            throw .broken(.amount, "\(amount) is no amount of \(line.gross.currency)")
        }
        func step(_ kind: ClearingLine.Kind, _ item: String) -> ClearingLine {
            // The shortest time that the schemes give.
            ClearingLine(
                kind, reference: attempt.trace.reference, item: item, amount: units,
                currency: line.gross.currency, detail: line.detail,
                due: line.due ?? CivilDay(context.now).advanced(by: 7))
        }
        let name = known?.caseNumber ?? newCase(for: line, attempt)
        let opening = known?.status.holdsMoney == true ? [] : [step(.dispute, name)]
        switch line.kind {
        // A restore adopts the first capture of a lost hold as a sale, and the others as captures.
        case .sale
        where attempt.capture == .automatic
            && !payment.effects.contains { payment.movement(of: $0) == amount }:
            return [step(.sale, attempt.trace.item)]
        case .sale: return [step(.capture, item(of: line, attempt))]
        case .refund: return [step(.refund, item(of: line, attempt))]
        case .refundReturned: return [step(.refundReturned, item(of: line, attempt))]
        // Its end has come first.
        case .inquiry where name.hasSuffix(Self.unnamed) && known?.status.isOpen == false,
            .dispute where name.hasSuffix(Self.unnamed) && known?.status.isOpen == false:
            return []
        case .inquiry: return [step(.inquiry, name)]
        case .dispute, .fundsWithdrawn: return [step(.dispute, name)]
        case .disputeLost: return opening
        case .chargeback: return opening + [step(.chargeback, name)]
        case .fundsReinstated: return [step(.dispute, name), step(.disputeClosed, name)]
        case .disputeClosed:
            // The file that opens it may come later. An inquiry costs the merchant nothing.
            return (known == nil ? [step(.inquiry, name)] : []) + [step(.disputeClosed, name)]
        case .fraudWarning: return [step(.fraudWarning, "")]
        case .fee, .reserve, .carried, .payout, .other:
            throw .broken(.missingWithUs, "the payment has no such line")
        }
    }

    /// Whether an unsettled capture or refund of the line's amount was made by the line's day.
    public func awaits(_ line: AcquirerLine, minutesAhead: Int64) -> Bool {
        guard let day = line.day else { return false }
        let end = day.advanced(by: 1).start.advanced(byMilliseconds: minutesAhead * -60_000)
        let given = abs(line.gross.units)
        return payment.effects.contains { effect in
            // An open one may never have arrived, and a repeated row must not confirm it.
            guard !effect.isOpen, effect.trace.transmittedAt < end else { return false }
            switch (effect.kind, effect.state, line.kind) {
            case (_, .refused, _), (_, .withdrawn, _): return false
            case (.capture(let attempt, let number, given), _, .sale):
                return !payment.isSettled(.capture(attempt: attempt, number: number))
            case (.refund(let number), _, .refund) where payment.refunds[number].amount == given:
                return !payment.isSettled(.refund(number: number))
            default: return false
            }
        }
    }

    /// The message of the best fit, so that a misfit is reported as what it is.
    private func item(of line: AcquirerLine, _ attempt: Attempt) -> String {
        var best: (item: String, rank: Int)?
        for effect in payment.effects {
            let (item, amount): (SettlementItem, Int64)
            switch (effect.kind, effect.state, line.kind) {
            case (_, .refused, _), (_, .withdrawn, _): continue
            case (.capture(attempt.number, let number, let captured), _, .sale):
                (item, amount) = (.capture(attempt: attempt.number, number: number), captured)
            case (.refund(let number), _, .refund):
                (item, amount) = (.refund(number: number), payment.refunds[number].amount)
            case (.refund(let number), _, .refundReturned):
                (item, amount) = (.returnedRefund(number: number), payment.refunds[number].amount)
            default: continue
            }
            let rank = (amount == abs(line.gross.units) ? 2 : 0) + (payment.isSettled(item) ? 0 : 1)
            if rank > best?.rank ?? -1 { best = (effect.trace.item, rank) }
        }
        return best?.item ?? ""
    }

    /// By its number; or else the newest one of that amount, as acquirers number each stage anew.
    private func dispute(of line: AcquirerLine) -> Dispute? {
        let isLoss = line.kind == .chargeback || line.kind == .disputeLost
        // A loss behind a win is a second case.
        let candidates = payment.disputes.filter { !isLoss || $0.status != .won }
        let named = ClearingLine(
            .dispute, reference: "", item: line.caseNumber, amount: 0, currency: "")
        if let found = candidates.first(where: { named.names(case: $0.caseNumber) }) {
            return found
        }
        let fitting = candidates.filter { dispute in
            guard line.gross.units == 0 || dispute.amount == abs(line.gross.units) else {
                return false
            }
            guard !line.caseNumber.isEmpty, !dispute.caseNumber.hasSuffix(Self.unnamed) else {
                return true
            }
            // An opening under a new number is a second case: the end of either one would
            // otherwise close both.
            return switch line.kind {
            case .inquiry, .dispute: false
            case .fundsWithdrawn: dispute.status.isOpen
            default: true
            }
        }
        return fitting.last { $0.status.isOpen } ?? fitting.last
    }

    /// Ends the number of a case whose opening has named none, or is still to come.
    private static let unnamed = "-x"

    private func newCase(for line: AcquirerLine, _ attempt: Attempt) -> String {
        let opens = [.inquiry, .dispute, .fundsWithdrawn].contains(line.kind)
        return opens && !line.caseNumber.isEmpty
            ? line.caseNumber
            : "\(attempt.trace.reference)-\(payment.disputes.count + 1)\(Self.unnamed)"
    }
}

extension AcquirerLine {
    /// Names its payment as Sunny's own lines do; nil for a line that has none.
    public var lookup: ClearingLine? {
        guard kind.isOfPayment, !reference.isEmpty else { return nil }
        return ClearingLine(
            .fraudWarning, reference: reference, item: "", amount: 1, currency: gross.currency,
            detail: kind == .sale ? detail : ""
        ).normalized
    }

    /// The account of a line that is about no payment; nil for the others.
    public var account: LedgerAccount? { BookLine.Kind(rawValue: kind.rawValue)?.account }
}

extension Payment {
    /// Whether two equal rows of fees of this day may both be its own: each capture, refund and
    /// dispute may have one.
    public func mayHaveEqualFees(on day: CivilDay) -> Bool {
        var times: [Timestamp] = []
        for attempt in attempts where attempt.capture == .automatic && attempt.captured > 0 {
            times.append(attempt.trace.transmittedAt)
        }
        for effect in effects {
            switch effect.kind {
            case .capture, .refund: times.append(effect.trace.transmittedAt)
            default: break
            }
        }
        // A row's day may lag by a weekend with holidays, and be that of any time zone.
        let (start, end) = (day.advanced(by: -7).start, day.advanced(by: 2).start)
        return disputes.count > 1 || times.filter { start <= $0 && $0 < end }.count > 1
    }
}

extension BookAccount {
    private static let apiUnits = AcquirerCurrencies(
        exponents: Dictionary(uniqueKeysWithValues: Currency.all.map { ($0, $0.apiExponent) }))!

    /// - Parameter isPaid: whether the net amount is transferred without a line of its own.
    public mutating func post(
        _ line: AcquirerLine, against account: LedgerAccount, isPaid: Bool,
        of subject: PostingSubject? = nil, at now: Timestamp
    ) throws(LineFault) {
        let own = BookLine(.other, gross: line.gross, net: line.net, fee: line.fee)
        try post(own, against: account, Self.apiUnits, of: subject, at: now)
        guard isPaid else { return }
        let payout = BookLine(.payout, net: BookAmount(-line.net.units, line.net.currency))
        try post(payout, against: .bank, Self.apiUnits, of: subject, at: now)
    }
}
