/// The version of the public API that a request or a webhook endpoint names, as far as answers
/// differ by it.
public struct APIVersion: Hashable, Sendable {
    /// Before 2025-03-31.basil, the released part of a hold counts as refunded, and an expired hold
    /// has the reason `automatic`.
    public let refundsReleasedHolds: Bool

    public static let newest = APIVersion(nil)

    /// Any text that does not begin with a date stands for the newest version.
    public init(_ text: String?) {
        let date = (text ?? "").utf8.prefix(10)
        let shape = date.lazy.map { (0x30...0x39).contains($0) ? UInt8(ascii: "0") : $0 }
        refundsReleasedHolds =
            shape.elementsEqual("0000-00-00".utf8)
            && date.lexicographicallyPrecedes("2025-03-31".utf8)
    }

    /// Whether callers of this version are told of an event about the payment, in any later state.
    public func tells(_ type: EventType, of payment: Payment) -> Bool {
        type != .chargeRefunded || refundsReleasedHolds || !payment.refunds.isEmpty
    }
}
