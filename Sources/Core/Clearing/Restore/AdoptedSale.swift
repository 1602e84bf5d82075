public import Payments

/// The payments that restores have adopted for one sale of a device. Each restore may add a hold,
/// which its original may have closed.
public struct AdoptedSale: Sendable {
    private let payments: [Payment]

    public init(_ payments: [Payment]) { self.payments = payments }

    /// The one that has money, and no capture that awaits its answer.
    public var paid: Payment? {
        payments.first { $0.amountReceived > 0 && $0.captureEffect?.isOpen != true }
    }

    /// Whether a hold may be captured. A second capture could charge the sale twice.
    public var admitsCapture: Bool {
        !payments.isEmpty && payments.allSatisfy { $0.amountReceived == 0 }
    }

    /// Whether the last charge of its amount at a processor is no sign of further money: it is one
    /// of these, or it would be. Only an attempt beyond a stand-in gets an unrelated id.
    public func accounts(for charge: PaymentID) -> Bool {
        let ids = payments.map(\.id)
        return ids.contains(charge) || !ids.isEmpty && !ids.contains { ids.contains($0.standIn) }
    }

    /// A refused capture may have met the original's, which only the records tell.
    public func mayBePaid(awaitingRecords: Bool) -> Bool {
        payments.contains { awaitingRecords || $0.statusName != .canceled }
    }
}
