/// Something that a processor, or a person in its dashboard, does to a payment without an order.
public enum ProcessorAct: Hashable, Sendable {
    /// In minor units; nil is all that is left.
    case refund(Int64?)
    /// Captures a hold, and releases the rest of it; nil captures all.
    case capture(Int64?)
    case cancel
    /// A hold ends before its time.
    case expire
    /// The first chargeback of a captured payment.
    case dispute
    /// The money of an open dispute comes back.
    case reverseDispute
    /// A second chargeback after a reversal.
    case disputeAgain
    /// Another acquirer settles the payment, so that no batch of this processor has it.
    case settleElsewhere
}
