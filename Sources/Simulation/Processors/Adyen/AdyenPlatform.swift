import Acquirer
import Primitives
import WebWire

/// The payments of all accounts, and all that happens to their money. A modification never fails
/// in its answer: its notification tells the result.
struct AdyenPlatform: Sendable {
    private(set) var payments: [AdyenPaymentRecord] = []
    var links: [String: AdyenLink] = [:]
    var disputes: [AdyenDispute] = []
    var batches = AdyenBatches()
    var accounting = AdyenAccounting()
    var tokens = AdyenTokenStore()
    /// The payments with a regional method, by their references.
    var payers: [String: Int] = [:]
    var agenda = PayerAgenda<(payment: Int, outcome: TestPayer.Outcome)>()
    private var byPSPReference: [String: Int] = [:]
    /// The payments with an account's reference, which need not be unique.
    private var byReference: [[String]: [Int]] = [:]
    /// The refunds that are paid and have not come back, the oldest first.
    private var refunds: [(payment: Int, refund: AdyenModification)] = []
    /// In the order of their times, as all have the same delay.
    private var due: [(at: Timestamp, step: Step)] = []

    private enum Step {
        case failCapture(payment: Int)
        case tellRefund(payment: Int, AdyenModification)
        case returnRefund(pspReference: String)
    }

    /// The time after which a test card's late outcome follows.
    private static let delayMilliseconds: Int64 = 2000

    /// These name their dispute only if the webhook is set to include `originalReference`.
    private static let eventsWithSetting = [
        "CHARGEBACK_REVERSED", "SECOND_CHARGEBACK", "PREARBITRATION_WON", "PREARBITRATION_LOST",
    ]

    func payment(_ pspReference: String) -> Int? { byPSPReference[pspReference] }

    // MARK: Authorisation

    mutating func add(_ payment: AdyenPaymentRecord) -> Int {
        byPSPReference[payment.pspReference] = payments.count
        byReference[[payment.account, payment.reference], default: []].append(payments.count)
        payments.append(payment)
        return payments.count - 1
    }

    /// Asks the issuer, unless Adyen has a refusal of its own.
    mutating func authorise(
        _ place: Int, refusal: AdyenRefusalReason? = nil, isAuthenticated: Bool = false,
        _ turn: inout ProcessorTurn
    ) {
        var payment = payments[place]
        payment.isAuthenticated = isAuthenticated
        var reason = ""
        let isVerification = payment.amount.value == 0
        let isLinkUsed = payment.link.flatMap { links[$0]?.isCompleted } == true
        let refusal =
            refusal ?? (isLinkUsed ? .cancelled : nil) ?? payment.orderedRefusal
            ?? payment.card?.refusal(amount: payment.amount.value)
        if let refusal {
            payment.state = .refused(refusal)
        } else {
            payment.state = isVerification ? .closed : .held(since: turn.today)
            if let card = payment.card {
                payment.approval = [
                    "authCode": .string(turn.adyenDigits(6)),
                    "cvcResult": .string(card.verificationResult),
                    "networkTxReference": .string(turn.adyenDigits(15)),
                ]
                let stored = tokens.approve(payment, &turn)
                payment.approval = .object(payment.approval.members + stored.members)
                if ["visa", "mc", "amex"].contains(card.method) {
                    let code = payment.approval["authCode"].text ?? ""
                    reason = "\(code):\(card.card.last4):\(card.expiry)"
                }
            }
            if let link = payment.link { links[link]?.isCompleted = true }
        }
        payments[place] = payment
        let approval: ProcessorLine.Kind =
            payment.card == nil ? .credit : isVerification ? .verification : .hold
        turn.lines.append(payment.line(refusal != nil ? .decline : approval))
        AdyenNotification(
            code: "AUTHORISATION", pspReference: payment.pspReference,
            merchantReference: payment.reference, amount: payment.amount, failure: refusal?.words,
            reason: reason,
            additionalData: .object(
                payment.additionalData.members + (payment.card?.summary.members ?? [])
                    + [.init("paymentLinkId", JSONValue(payment.link))]),
            method: payment.method
        ).send(to: payment.account, &turn)
        guard case .held = payment.state, !payment.isManual else { return }
        let capture = AdyenModification(
            pspReference: turn.pspReference(), reference: nil, amount: payment.amount)
        book(capture, of: place, &turn)
    }

    mutating func closeOffer(_ place: Int, _ turn: inout ProcessorTurn) {
        payments[place].state = .closed
        let payment = payments[place]
        turn.lines.append(payment.line(.expiry))
        AdyenNotification(
            code: "OFFER_CLOSED", pspReference: payment.pspReference,
            merchantReference: payment.reference, amount: payment.amount, method: payment.method
        ).send(to: payment.account, &turn)
    }

    // MARK: Modifications

    /// A partial capture releases the rest.
    mutating func capture(
        _ place: Int, _ capture: AdyenModification, refuses: Bool, _ turn: inout ProcessorTurn
    ) {
        let payment = payments[place]
        guard case .held = payment.state, !refuses,
            capture.amount.currency == payment.amount.currency,
            capture.amount.value <= payment.amount.value
        else {
            return payment.notify(
                "CAPTURE", of: capture, failure: "Insufficient balance on payment", &turn)
        }
        payment.notify("CAPTURE", of: capture, &turn)
        book(capture, of: place, &turn)
    }

    private mutating func book(
        _ capture: AdyenModification, of place: Int, _ turn: inout ProcessorTurn
    ) {
        let payment = payments[place]
        payments[place].state = .captured(capture)
        batches.add(.settled, payment, capture, turn)
        accounting.add(capture, as: .capture, of: payment, turn)
        guard let card = payment.card else { return }
        turn.lines.append(payment.line(.capture, capture))
        if card.failsCapture { later(.failCapture(payment: place), turn) }
        for code in card.chargebacks { open(on: place, code, isChargeback: true, &turn) }
        if card.card.aftermath == .inquiry {
            open(on: place, "10.4", isChargeback: false, &turn)
        }
    }

    mutating func refund(
        _ place: Int, _ refund: AdyenModification, refuses: Bool, _ turn: inout ProcessorTurn
    ) {
        let payment = payments[place]
        guard case .captured(let capture) = payment.state else {
            let failure = "Transaction hasn't been captured, refund not possible"
            return payment.notify("REFUND", of: refund, failure: failure, &turn)
        }
        guard !refuses, refund.amount.currency == payment.amount.currency,
            payment.refunded + refund.amount.value <= capture.amount.value
        else {
            return payment.notify(
                "REFUND", of: refund, failure: "Insufficient balance on payment", &turn)
        }
        payments[place].refunded += refund.amount.value
        refunds.append((place, refund))
        turn.lines.append(payment.line(.refund, refund))
        report(.refunded, payment, refund, &turn)
        accounting.add(refund, as: .refund, of: payment, turn)
        if payment.card?.card.aftermath == .refundIsPending {
            later(.tellRefund(payment: place, refund), turn)
        } else {
            payment.notify("REFUND", of: refund, &turn)
        }
        if payment.card?.failsRefunds == true {
            later(.returnRefund(pspReference: refund.pspReference), turn)
        }
    }

    /// The refunds of an externally settled payment are in no batch either.
    private mutating func report(
        _ type: AdyenBatches.JournalType, _ payment: AdyenPaymentRecord,
        _ refund: AdyenModification, _ turn: inout ProcessorTurn
    ) {
        guard payment.isExternal else { return batches.add(type, payment, refund, turn) }
        var signed = refund
        signed.amount = refund.amount.with(refund.amount.value * (type == .refunded ? -1 : 1))
        turn.lines.append(payment.line(.elsewhere, signed))
    }

    /// No notification tells of it, and the payment stays in the accounting report.
    mutating func settleExternally(
        _ place: Int, _ capture: AdyenModification, _ turn: inout ProcessorTurn
    ) -> Bool {
        let payment = payments[place]
        guard payment.card != nil, !payment.isDisputed, batches.withdrawCapture(of: payment) else {
            return false
        }
        payments[place].isExternal = true
        turn.lines.append(payment.line(.elsewhere, capture))
        return true
    }

    mutating func cancel(
        _ place: Int, _ cancel: AdyenModification, code: String = "CANCELLATION", refuses: Bool,
        _ turn: inout ProcessorTurn
    ) {
        let payment = payments[place]
        guard case .held = payment.state, !refuses else {
            return payment.notify(
                code, of: cancel, failure: "Insufficient balance on payment", &turn)
        }
        payments[place].state = .closed
        turn.lines.append(payment.line(.cancel, cancel))
        payment.notify(code, of: cancel, &turn)
    }

    /// Cancels the newest hold with the reference. It leaves no mark: a payment that arrives or
    /// passes its challenge afterwards is authorised all the same.
    mutating func cancel(
        reference: String, of account: String, as pspReference: String, refuses: Bool,
        _ turn: inout ProcessorTurn
    ) {
        let held = byReference[[account, reference]]?.last { place in
            if case .held = payments[place].state { true } else { false }
        }
        guard let held else {
            return AdyenNotification(
                code: "TECHNICAL_CANCEL", pspReference: pspReference, merchantReference: reference,
                amount: AdyenAmount(0, "EUR"), failure: "Transaction not found"
            ).send(to: account, &turn)
        }
        // Its notification has the payment's reference.
        let request = AdyenModification(
            pspReference: pspReference, reference: nil, amount: payments[held].amount)
        cancel(held, request, code: "TECHNICAL_CANCEL", refuses: refuses, &turn)
    }

    // MARK: Late outcomes

    private mutating func later(_ step: Step, _ turn: ProcessorTurn) {
        due.append((turn.now.advanced(byMilliseconds: Self.delayMilliseconds), step))
    }

    mutating func doWhatIsDue(_ turn: inout ProcessorTurn) {
        while let next = due.first, next.at <= turn.now {
            switch due.removeFirst().step {
            case .failCapture(let place): _ = failCapture(place, &turn)
            case .tellRefund(let place, let refund):
                payments[place].notify("REFUND", of: refund, &turn)
            case .returnRefund(let name):
                if let place = refunds.lastIndex(where: { $0.refund.pspReference == name }) {
                    returnRefund(place, &turn)
                }
            }
        }
    }

    /// Ends old holds, and disputes that were not defended in time.
    mutating func expire(_ turn: inout ProcessorTurn) {
        for place in payments.indices {
            guard case .held(let since) = payments[place].state,
                since.advanced(by: ProcessorTerms.holdDayCount) < turn.today
            else { continue }
            expireHold(place, &turn)
        }
        for place in disputes.indices where disputes[place].due < turn.clock {
            switch disputes[place].state {
            case .open: giveUp(place, &turn)
            case .reversed: close(place, "ISSUER_RESPONSE_TIMEFRAME_EXPIRED", &turn)
            case .defended, .closed: break
            }
        }
    }

    mutating func expireHold(_ place: Int, _ turn: inout ProcessorTurn) {
        payments[place].state = .closed
        let payment = payments[place]
        turn.lines.append(payment.line(.expiry))
        AdyenNotification(
            code: "EXPIRE", pspReference: payment.pspReference,
            merchantReference: payment.reference, amount: payment.amount
        ).send(to: payment.account, &turn)
    }

    mutating func failNewestCaptures(_ count: Int, _ turn: inout ProcessorTurn) -> Int {
        var failed = 0
        for place in payments.indices.reversed() where failed < count {
            if failCapture(place, &turn) { failed += 1 }
        }
        return failed
    }

    private mutating func failCapture(_ place: Int, _ turn: inout ProcessorTurn) -> Bool {
        let payment = payments[place]
        guard case .captured(let capture) = payment.state, payment.refunded == 0,
            !payment.isDisputed, !payment.isExternal, payment.card != nil
        else { return false }
        payments[place].state = .closed
        turn.lines.append(payment.line(.captureFailed, capture))
        batches.add(.settledReversed, payment, capture, turn)
        accounting.add(capture, as: .captureFailed, of: payment, turn)
        payment.notify("CAPTURE_FAILED", of: capture, &turn)
        return true
    }

    mutating func returnNewestRefunds(_ count: Int, _ turn: inout ProcessorTurn) -> Int {
        let places = refunds.indices.reversed().prefix(max(0, count))
        for place in places { returnRefund(place, &turn) }
        return places.count
    }

    private mutating func returnRefund(_ number: Int, _ turn: inout ProcessorTurn) {
        let (place, refund) = refunds.remove(at: number)
        payments[place].refunded -= refund.amount.value
        turn.lines.append(payments[place].line(.refundFailed, refund))
        report(.refundedReversed, payments[place], refund, &turn)
        accounting.add(refund, as: .refundFailed, of: payments[place], turn)
        payments[place].notify("REFUND_FAILED", of: refund, &turn)
    }

    // MARK: Disputes

    mutating func disputeNewest(_ count: Int, _ turn: inout ProcessorTurn) -> Int {
        let before = disputes.count
        for place in payments.indices.reversed()
        where disputes.count - before < count && !payments[place].isDisputed {
            if payments[place].card == nil {
                returnDebit(place, "MD06", &turn)
            } else {
                open(on: place, "10.4", isChargeback: true, &turn)
            }
        }
        return disputes.count - before
    }

    /// A chargeback without a defense, and without a further event. Pushed money has none.
    mutating func returnDebit(_ place: Int, _ code: String, _ turn: inout ProcessorTurn) {
        guard payments[place].method == AdyenPayers.debit, !payments[place].isDisputed,
            case .captured = payments[place].state
        else { return }
        open(on: place, code, isChargeback: true, &turn)
        disputes[disputes.count - 1].state = .closed
        move(.disputeLost, nil, disputes.count - 1, &turn)
    }

    /// - Parameter value: nil for the whole capture.
    mutating func open(
        on place: Int, _ code: String, isChargeback: Bool, value: Int64? = nil,
        _ turn: inout ProcessorTurn
    ) {
        guard case .captured(let capture) = payments[place].state, !payments[place].isExternal
        else { return }
        payments[place].dispute = disputes.count
        let modification = AdyenModification(
            pspReference: turn.pspReference(), reference: nil,
            amount: capture.amount.with(value ?? capture.amount.value))
        disputes.append(
            AdyenDispute(
                payment: place, modification: modification, reasonCode: code, isChargeback: false,
                due: Self.deadline(turn)))
        guard isChargeback else {
            return tell("REQUEST_FOR_INFORMATION", disputes.count - 1, &turn)
        }
        chargeBack(disputes.count - 1, &turn)
    }

    private static func deadline(_ turn: ProcessorTurn) -> Timestamp {
        turn.today.advanced(by: ProcessorTerms.evidenceDayCount + 1).start.advanced(
            byMilliseconds: -1000)
    }

    private mutating func chargeBack(_ place: Int, _ turn: inout ProcessorTurn) {
        disputes[place].isChargeback = true
        disputes[place].state = .open
        disputes[place].verdicts = nil
        disputes[place].due = Self.deadline(turn)
        tell("NOTIFICATION_OF_CHARGEBACK", place, &turn)
        move(.dispute, .chargeback, place, &turn)
        tell("CHARGEBACK", place, &turn)
    }

    /// The documents decide, by the words of the gateway's test mode; others stay under review.
    mutating func defend(_ place: Int, _ turn: inout ProcessorTurn) {
        disputes[place].state = .defended
        tell("INFORMATION_SUPPLIED", place, &turn)
        switch (disputes[place].verdicts?.last, disputes[place].isChargeback) {
        case ("winning_evidence", true):
            reverse(place, &turn)
            close(place, "ISSUER_RESPONSE_TIMEFRAME_EXPIRED", &turn)
        case ("winning_evidence", false), ("losing_evidence", false):
            close(place, "ISSUER_RESPONSE_TIMEFRAME_EXPIRED", &turn)
        case ("losing_evidence", true):
            move(.disputeLost, nil, place, &turn)
            close(place, "PREARBITRATION_LOST", &turn)
        case ("escalate_inquiry_evidence", false): chargeBack(place, &turn)
        default: break
        }
    }

    mutating func reverse(_ place: Int, _ turn: inout ProcessorTurn) {
        disputes[place].state = .reversed
        disputes[place].due = Self.deadline(turn)
        move(.disputeWon, .chargebackReversed, place, &turn)
        tell("CHARGEBACK_REVERSED", place, &turn)
    }

    /// A second chargeback has no defense.
    mutating func chargeBackAgain(_ place: Int, _ turn: inout ProcessorTurn) {
        move(.dispute, .secondChargeback, place, &turn)
        move(.disputeLost, nil, place, &turn)
        close(place, "SECOND_CHARGEBACK", &turn)
    }

    /// The merchant accepts the dispute, or lets its time pass.
    mutating func giveUp(_ place: Int, _ turn: inout ProcessorTurn) {
        guard disputes[place].isChargeback else {
            return close(place, "ISSUER_RESPONSE_TIMEFRAME_EXPIRED", &turn)
        }
        move(.disputeLost, nil, place, &turn)
        close(place, "DISPUTE_DEFENSE_PERIOD_ENDED", &turn)
    }

    private mutating func close(_ place: Int, _ code: String, _ turn: inout ProcessorTurn) {
        disputes[place].state = .closed
        tell(code, place, &turn)
    }

    private mutating func move(
        _ kind: ProcessorLine.Kind, _ type: AdyenBatches.JournalType?, _ place: Int,
        _ turn: inout ProcessorTurn
    ) {
        let (payment, modification) = (
            payments[disputes[place].payment], disputes[place].modification
        )
        turn.lines.append(payment.line(kind, modification))
        if let type { batches.add(type, payment, modification, turn) }
    }

    private func tell(_ code: String, _ place: Int, _ turn: inout ProcessorTurn) {
        let dispute = disputes[place]
        if turn.omitsOptionalMembers, Self.eventsWithSetting.contains(code) {
            let payment = payments[dispute.payment]
            return AdyenNotification(
                code: code, pspReference: payment.pspReference,
                merchantReference: payment.reference, amount: dispute.modification.amount,
                method: payment.method
            ).send(to: payment.account, &turn)
        }
        let kind = dispute.isChargeback ? "chargeback" : "rfi"
        let isCard = payments[dispute.payment].card != nil
        let data: JSONValue = [
            "\(kind)ReasonCode": .string(dispute.reasonCode),
            "\(kind)SchemeCode": isCard ? "visa" : "sepadirectdebit",
            "defensePeriodEndsAt": isCard && dispute.state == .open ? dispute.due.adyenDate : .null,
        ]
        payments[dispute.payment].notify(
            code, of: dispute.modification, additionalData: data, &turn)
    }
}
