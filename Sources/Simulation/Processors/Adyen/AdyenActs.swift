/// The acts of Adyen itself, of issuers, and of staff in the Customer Area. Their notifications
/// have the payment's merchant reference.
enum AdyenActs {
    /// False, and without a change, where the act is not possible.
    static func perform(
        _ act: ProcessorAct, on place: Int, _ platform: inout AdyenPlatform,
        _ turn: inout ProcessorTurn
    ) -> Bool {
        let payment = platform.payments[place]
        let dispute = payment.dispute.map { platform.disputes[$0] }
        func byStaff(_ value: Int64) -> AdyenModification {
            AdyenModification(
                pspReference: turn.pspReference(), reference: nil,
                amount: payment.amount.with(value), isByStaff: true)
        }
        switch (act, payment.state) {
        case (.capture(let value), .held):
            let value = value ?? payment.amount.value
            guard value > 0, value <= payment.amount.value else { return false }
            let capture = byStaff(value)
            platform.capture(place, capture, refuses: false, &turn)
        case (.cancel, .held):
            let cancel = byStaff(payment.amount.value)
            platform.cancel(place, cancel, refuses: false, &turn)
        case (.expire, .held): platform.expireHold(place, &turn)
        case (.refund(let value), .captured(let capture)):
            let left = capture.amount.value - payment.refunded
            let value = value ?? left
            guard dispute == nil || dispute?.isChargeback == false, value > 0, value <= left else {
                return false
            }
            let refund = byStaff(value)
            platform.refund(place, refund, refuses: false, &turn)
        case (.dispute, .captured(let capture)):
            let left = capture.amount.value - payment.refunded
            guard dispute == nil, left > 0 else { return false }
            if payment.card == nil {
                platform.returnDebit(place, "MD06", &turn)
            } else {
                platform.open(on: place, "10.4", isChargeback: true, value: left, &turn)
            }
            return platform.payments[place].isDisputed
        case (.reverseDispute, .captured):
            guard let number = payment.dispute, dispute?.isChargeback == true,
                dispute?.state == .open || dispute?.state == .defended
            else { return false }
            platform.reverse(number, &turn)
        case (.disputeAgain, .captured):
            guard let number = payment.dispute, dispute?.state == .reversed else { return false }
            platform.chargeBackAgain(number, &turn)
        case (.settleElsewhere, .captured(let capture)):
            return platform.settleExternally(place, capture, &turn)
        default: return false
        }
        return true
    }
}
