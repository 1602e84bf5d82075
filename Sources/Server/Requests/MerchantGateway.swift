public import Environment
public import Payments
public import Primitives
public import Records

/// The shards as the API sees them. Callers run on the node's loop.
public protocol MerchantGateway: Sendable {
    /// The version that all nodes can read. Requests leave out facts of newer versions. Loop only.
    var clusterVersion: ClusterVersion { get }
    /// Whether the cluster may work in a newer version already. Loop only.
    var isVersionBehind: Bool { get }
    /// Civil time, as the cluster's nodes agree on it; nil where they do not. Loop only.
    var agreedTime: Timestamp? { get }
    /// Nil where every request begins at once.
    var admission: AdmissionGate? { get }
    /// Nil where no work is ever set aside.
    var workGuard: WorkGuard? { get }
    /// Nil on a node without files of countries and networks.
    var atlas: (any AddressAtlas)? { get }
    /// Whether a feature flag is on for a merchant. Loop only.
    var isOn: @Sendable (FeatureFlag, MerchantID) -> Bool { get }
    /// Whether a quorum confirms that `clusterVersion` is not outdated.
    func confirmsVersion() async -> Bool
    func perform(_ request: MerchantRequest) async -> CommandReply
    /// Counts a request to pay that has failed before `perform`.
    func noteUnservedPayment(of merchant: MerchantID, isLive: Bool) async
    func answer(
        _ query: MerchantQuery, by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> QueryReply
    /// Whether a risk model scores the merchant's payments; nil without an answer in time.
    func hasModel(for merchant: MerchantID, deadline: MonotonicInstant) async -> Bool?
}

extension MerchantGateway {
    public var isVersionBehind: Bool { false }
    public var agreedTime: Timestamp? { nil }
    public var admission: AdmissionGate? { nil }
    public var workGuard: WorkGuard? { nil }
    public var atlas: (any AddressAtlas)? { nil }
    public var isOn: @Sendable (FeatureFlag, MerchantID) -> Bool { { _, _ in true } }

    public func confirmsVersion() async -> Bool { !isVersionBehind }

    public func noteUnservedPayment(of merchant: MerchantID, isLive: Bool) async {}

    public func hasModel(for _: MerchantID, deadline _: MonotonicInstant) async -> Bool? { nil }
}

/// The merchant on whose behalf a query is made.
public struct MerchantAsker: Hashable, Sendable {
    public let merchant: MerchantID
    public let isLive: Bool
    /// As that of a `MerchantRequest`.
    public let keyDigest: [UInt8]?

    public init(merchant: MerchantID, isLive: Bool, keyDigest: [UInt8]? = nil) {
        self.merchant = merchant
        self.isLive = isLive
        self.keyDigest = keyDigest
    }
}

extension MerchantMode {
    package init(_ asker: MerchantAsker) {
        self.init(merchant: asker.merchant, isLive: asker.isLive)
    }
}
