/// An entry of `cluster.acquirers`: a link, and the simulated counterpart behind it.
public struct LinkPlan: Hashable, Sendable {
    public var kind: ChaosCluster.AcquirerKind
    /// Of `PlanOption.ofLink`.
    public var options: PlanOptions

    public init(_ kind: ChaosCluster.AcquirerKind, _ options: PlanOptions = [:]) {
        (self.kind, self.options) = (kind, options)
    }

    /// As steps name it.
    public var name: String { options["name"] ?? kind.rawValue }
    public var isLive: Bool { options.flag("live") }
    /// Whether the account at the processor is the merchant's own.
    public var paysMerchant: Bool { options["payee"] == "merchant" }
    public var takesCardNumbers: Bool {
        kind.takesCards && options.flag("card_numbers", else: true)
    }
    /// Whether every merchant can pay through it with a test card's number.
    public var takesTestCards: Bool { takesCardNumbers && !isLive && !paysMerchant }
}
