import Cluster
import Payments
import Primitives
import Records
import StateStore

/// The devices of apps whose grants no longer keep them.
///
/// Devices are unbounded and have lanes of their own, so a crash can leave some active. Such a
/// device sells nothing: its next upload revokes it, and so does the next consent before it counts.
struct LapsedDevices {
    let shard: ShardGateway
    let merchant: MerchantID

    /// A device has up to 66 KB, and an entry 1 MiB.
    private static let revokedTogetherMax = 8

    func contains(_ device: Device) async -> Bool {
        guard let app = device.maker?.app else { return false }
        return await shard.replica.grant(to: app, of: merchant)?.keeps(.devices) != true
    }

    /// False when some may be left.
    func revoke(of client: OAuthClientID) async -> Bool {
        guard let grant = await shard.replica.grant(to: client, of: merchant),
            !grant.keeps(.devices), grant.terms.scope.access.allows(.devices, writing: true)
        else { return true }
        var page = ObjectPage(kind: .all(.device), limit: 100)
        while true {
            guard let found = await shard.replica.list(page, of: grant.header.owner),
                !shard.hasEnded
            else { return false }
            let own = found.compactMap { Device(record: $0) }
                .filter { $0.maker == .app(client) && !$0.isRevoked }.map(\.id)
            for start in stride(from: 0, to: own.count, by: Self.revokedTogetherMax) {
                let ids = Array(own[start...].prefix(Self.revokedTogetherMax))
                guard await shard.lanes.holding({ ids.map { .device($0) } }, { await revoke(ids) })
                else { return false }
            }
            guard found.count > page.limit, let last = found.last?.stem else { return true }
            page = page.continued(from: last)
        }
    }

    private func revoke(_ ids: [DeviceID]) async -> Bool {
        var facts: [ShardEvent] = []
        for id in ids {
            guard let device: Device = await shard.replica.stored(id.stem) else { return false }
            guard !device.isRevoked, await contains(device) else { continue }
            facts.append(.recordChanged(.device(device.revoked), told: .deviceRevoked))
        }
        return facts.isEmpty ? true : await shard.proposeCertainly(facts)
    }
}
