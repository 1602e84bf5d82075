public import Payments
public import Records

/// The limits of merchants that have one. Only the leader that decides a refund uses them, so that
/// nodes whose files differ for a moment do not diverge.
public struct BalanceLimits: Sendable {
    private struct Owner: Hashable, Sendable {
        let merchant: MerchantID
        let isLive: Bool
    }

    private var limits: [Owner: BalanceLimit] = [:]

    /// No merchant has a limit.
    public init() {}

    /// The limit of a merchant in one mode; nil for none.
    public subscript(merchant: MerchantID, isLive isLive: Bool) -> BalanceLimit? {
        get { limits[Owner(merchant: merchant, isLive: isLive)] }
        set { limits[Owner(merchant: merchant, isLive: isLive)] = newValue }
    }
}
