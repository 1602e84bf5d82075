public import Lake

/// Answers queries over the lake of the node's jurisdiction, in other processes.
public protocol QueryEngine: Sendable {
    /// Loop only.
    ///
    /// - Parameter caller: an account, or "operator". Each has a share of the queue.
    func run(_ query: LakeQuery, for caller: String) async -> Result<LakeAnswer, QueryFailure>
}
