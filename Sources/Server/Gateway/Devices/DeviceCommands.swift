import Cluster
import Payments
import Primitives
import Records

struct RegisterDevice: RecordCommand {
    let registration: DeviceRegistration

    /// An app's grant must not end meanwhile, as its end revokes the app's devices.
    func lanes(in context: CommandContext) -> [Lane] {
        context.app == nil ? [] : [.settings(context.merchant)]
    }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let maker = await context.maker()
        let device = Device(
            id: DeviceID(stem: context.newStem()), owner: context.owner,
            created: context.shard.clock.nextStamp(), registration: registration, maker: maker)
        return try .storing(.device(device), as: .deviceCreated)
    }
}

struct RevokeDevice: RecordCommand {
    let id: DeviceID

    func lanes(in context: CommandContext) -> [Lane] { [.device(id)] }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        guard let device = await context.device(id) else { throw .noSuch(.device, id.stem) }
        if device.isRevoked { return .reply(.showing(.device(device))) }
        return try .storing(.device(device.revoked), as: .deviceRevoked)
    }
}

extension DeviceCommand {
    func run(
        _ request: MerchantRequest, _ key: KeyFacts, in context: CommandContext
    ) async -> CommandReply {
        context.shard.host.noteInUse(.devices)
        switch self {
        case .register(let new): return await context.commit(RegisterDevice(registration: new))
        // A stolen device must not keep its revocation out by filling the lane.
        case .revoke(let id): return await context.withoutDeadline.commit(RevokeDevice(id: id))
        case .upload(let sale):
            return await SaleUpload(sale: sale, request: request, key: key, context: context).run()
        }
    }
}

extension CommandContext {
    func device(_ id: DeviceID) async -> Device? {
        guard let found: Device = await replica.stored(id.stem), found.owner == owner,
            await !hides(.device(found))
        else { return nil }
        return found
    }
}
