package import Gateway
package import Primitives

/// The archiver of a shard, as a split needs it.
package protocol SplitArchive: ReplicaService {
    /// Archives the log so far, and the layout of the shards; false if that fails.
    func catchUp(with gateway: ShardGateway) async -> Bool
    /// Has the child's leader archive its log.
    func archive(child: MerchantShard, deadline: MonotonicInstant) async
}
