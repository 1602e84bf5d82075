package import Payments

/// A payout has no history, so its version in the lake holds all that changes. It only rises.
package struct PayoutStage {
    package let version: UInt64

    package init(version: UInt64) { self.version = version }
    package init(_ payout: Payout) {
        version = UInt64(payout.ledger.count) * 8 + UInt64(payout.status.rawValue)
    }

    package var entryCount: Int { Int(version / 8) }
    package var status: Payout.Status? { Payout.Status(rawValue: UInt8(version % 8)) }
}
