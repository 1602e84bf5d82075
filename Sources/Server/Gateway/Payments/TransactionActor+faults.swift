import Connectors
import Environment
import Payments
import Primitives

// What a bank does on purpose, where a merchant of test mode has ordered it.

extension OrderedFault {
    /// The answer to a request that is not even sent; nil for one that is.
    func answer(to request: AcquirerRequest) -> PaymentCommand? {
        switch self {
        case .bankDeclines: .answered(request, .declined(.orderedRefusal))
        case .bankBroken: .answered(request, .declined(.orderedMalfunction))
        default: nil
        }
    }
}

extension TransactionActor {
    /// The acquirer's answer, as the merchant is to see it.
    func applyingFault(_ fault: OrderedFault?, to result: PaymentCommand) async -> PaymentCommand {
        guard case .answered(let request, _) = result else { return result }
        switch fault {
        case .bankSlow?:
            await loop.sleep(for: .seconds(8))
            return result
        case .bankSilent?:
            await loop.sleep(for: .seconds(10))
            return .unanswered(request, .timedOut)
        default: return result
        }
    }

    /// The end of a refund that the bank refuses; nil for others, after their delay.
    func refusedRefund(_ effect: Effect) async -> PaymentCommand? {
        let fault = orderedFault
        guard fault == .refundFails || fault == .refundSlow else { return nil }
        orderedFault = nil
        await loop.sleep(for: .seconds(fault == .refundSlow ? 30 : 5))
        return fault == .refundFails
            ? .effectRefused(
                number: effect.number, responseCode: Decline.orderedRefusal.responseCode) : nil
    }
}
