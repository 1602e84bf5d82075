package import Cluster
package import Payments
import Primitives
package import Records
import StateStore

struct CreateEndpoint: RecordCommand {
    let new: NewEndpoint

    func lanes(in context: CommandContext) -> [Lane] { [.settings(context.merchant)] }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let (replica, owner) = (context.replica, context.owner)
        let count = await replica.endpoints(of: owner.merchant, isLive: owner.isLive).count
        guard count < WebhookEndpoint.countMax else { throw .object(.endpointsExhausted) }
        let record = try await EditRecord(edit: .createEndpoint(new)).next(in: context).record
        guard case .endpoint(let endpoint) = record else { return try .storing(record) }
        // It gets the events from now on.
        let progress = DeliveryProgress(endpoint: endpoint.id, next: await replica.feed(owner).next)
        return try .storing(record, after: [.delivered([progress])])
    }
}

struct ResendEvent: RecordCommand {
    let number: UInt64
    let id: EndpointID

    func lanes(in context: CommandContext) -> [Lane] { [.settings(context.merchant)] }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        guard let endpoint = await context.replica.endpoint(id),
            endpoint.header.owner == context.owner, !endpoint.isDeleted,
            await !context.hides(.endpoint(endpoint)),
            let deliveries = await context.shard.deliveries
        else { throw .noSuch(.endpoint, id.stem) }
        guard await deliveries.hasRoomToResend(to: id) else { return .reply(.failure(.overloaded)) }
        guard await deliveries.resend(number, to: id) else { throw .noSuch(.endpoint, id.stem) }
        return .commit([], showing: .endpoint(endpoint))
    }
}

/// Disables an endpoint that has failed for days. Its merchant is told by an event, which goes to
/// its other endpoints.
struct DisableEndpoint: RecordCommand {
    let id: EndpointID

    func lanes(in context: CommandContext) -> [Lane] { [.settings(context.merchant)] }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        guard let endpoint = await context.replica.endpoint(id), endpoint.isEnabled else {
            throw .noSuch(.endpoint, id.stem)
        }
        let disabled = endpoint.disabledForFailures(at: context.shard.clock.nextStamp())
        return try .storing(.endpoint(disabled), as: .endpointDisabled)
    }
}

extension ShardGateway {
    package func disable(_ id: EndpointID, of owner: MerchantMode) async {
        let reply = await CommandContext(self, of: owner).commit(DisableEndpoint(id: id))
        if reply.record != nil { onNotice(.endpointDisabled(id, of: owner.merchant)) }
    }
}

extension Replica where Machine == GatewayMachine {
    /// All that are not deleted, disabled ones too.
    package func endpoints(of merchant: MerchantID, isLive: Bool) async -> [WebhookEndpoint] {
        let query = AggregateQuery(
            group: group, kind: .endpoint, owner: objectOwner(merchant, isLive: isLive),
            limit: WebhookEndpoint.countMax)
        return await list(query).compactMap { aggregate in
            if case .record(.endpoint(let endpoint)) = aggregate { endpoint } else { nil }
        }
    }
}
