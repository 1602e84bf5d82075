package import Cluster
import Environment
package import Payments
import Primitives
package import Records
import StateStore

/// A merchant's records as an app sees them: of endpoints, devices and their sales, and of the
/// events about these, only its own. Loop only.
package struct AppView {
    package let replica: Replica<GatewayMachine>
    let grant: RecordID

    package static let privateKinds: [RecordKind] = [.endpoint, .device, .deviceSale]

    package init(of grant: RecordID, in replica: Replica<GatewayMachine>) {
        (self.grant, self.replica) = (grant, replica)
    }

    /// Nil for a key, and for a token of the merchant's own client.
    package init?(ofCaller digest: [UInt8]?, in replica: Replica<GatewayMachine>) {
        guard let digest, let source = TokenHandle(bytes: digest)?.source,
            source.kind == .oauthGrant
        else { return nil }
        self.init(of: source, in: replica)
    }

    package func shows(_ record: MerchantRecord) async -> Bool {
        guard Self.privateKinds.contains(record.kind) else { return true }
        var maker = record.maker
        if case .deviceSale(let sale) = record {
            maker = await replica.record(RecordID(.device, sale.facts.device.stem))?.maker
        }
        // Until the cluster records makers, an app could not find what it has just made.
        guard let maker else { return !replica.host.clusterVersion.supports(.makers) }
        return maker.app?.grant(of: record.merchant) == grant
    }

    package func shows(_ event: MerchantEvent) async -> Bool {
        guard case .record(let record, _) = event.subject else { return true }
        return await shows(record)
    }
}
