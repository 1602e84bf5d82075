public import Payments
public import Primitives

/// Decides every change of subscriptions, invoices and customers' balances.
public enum BillingEngine {
    public static func decide(
        _ input: BillingInput, in context: BillingContext
    ) throws(BillingStop) -> BillingDecision {
        throw .needs([])
    }

    public static func preview(
        _ question: InvoicePreview, in context: BillingContext
    ) throws(BillingStop) -> Invoice {
        throw .needs([])
    }

    public static func nextStep(of record: MerchantRecord) -> Timestamp? { nil }
}
