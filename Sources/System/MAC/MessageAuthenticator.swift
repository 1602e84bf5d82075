/// Computes the MACs of one key, wherever that key is.
public protocol MessageAuthenticator: Sendable {
    /// Calls `completion` once, on the loop, in the order of the calls; perhaps before it returns.
    /// Calls `completion` once, on the loop; perhaps before it returns. MACs come in order.
    /// Wipes its own copies of `data`. Loop only.
    func authenticate(
        _ data: [UInt8], then completion: @escaping @Sendable (Result<[UInt8], MACFailure>) -> Void)
}

/// Why there is no MAC.
public enum MACFailure: Error, Hashable, Sendable {
    /// This message alone has none: too many wait, or it is too long.
    case overloaded
    /// The key cannot be used at present.
    case unavailable(reason: String, remedy: String)
}
