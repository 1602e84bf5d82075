public import Payments
public import Primitives

/// A card sealed by the vault, with the facts needed to open it.
public struct SealedCard: Hashable, Sendable {
    public let method: PaymentMethodID
    public let merchant: MerchantID
    public let bytes: [UInt8]

    package init(_ method: PaymentMethod) {
        self.init(method: method.id, merchant: method.merchant, bytes: method.sealedCard)
    }

    package init(method: PaymentMethodID, merchant: MerchantID, bytes: [UInt8]) {
        self.method = method
        self.merchant = merchant
        self.bytes = bytes
    }
}

/// Opens sealed cards.
public protocol CardOpener: Sendable {
    /// The digits of the card number; nil when the seal cannot be opened. Only a link's owner calls
    /// it, right before it writes.
    func open(_ card: SealedCard) -> Secret<[UInt8]>?
    /// Whether it is under the sealing key. From any thread.
    func isCurrent(_ card: SealedCard) -> Bool
    /// The same card under the sealing key; nil when the seal cannot be opened.
    func resealed(_ card: SealedCard) -> SealedCard?
}
