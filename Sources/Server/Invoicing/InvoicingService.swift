package import Environment
package import Gateway

/// Runs a shard's subscriptions and invoices.
package actor InvoicingService: ShardService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let shard: ShardGateway

    package init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }
}
