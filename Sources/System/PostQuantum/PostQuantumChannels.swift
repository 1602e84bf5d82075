public import Environment
public import NodeTLS
public import Primitives

/// The channels between nodes: mutual TLS, and inside it a layer under keys from X-Wing. With a
/// peer of an older release a channel is TLS alone, and says so (`isClassical`).
public struct PostQuantumChannels: SecureChannels {
    private let outer: TLSChannels
    private let now: @Sendable () -> MonotonicInstant

    public init(_ outer: TLSChannels, now: @escaping @Sendable () -> MonotonicInstant) {
        self.outer = outer
        self.now = now
    }

    public var identity: NodeIdentity { outer.identity }

    public func client(to name: String) -> sending any SecureChannel {
        PostQuantumChannel(outer.outer(to: name), isDialler: true, now: now)
    }

    public func server() -> sending any SecureChannel {
        PostQuantumChannel(outer.outer(to: nil), isDialler: false, now: now)
    }
}
