import Environment
import Gateway
import MerchantAPI
import Node
import Payments
import Primitives
import Records
import Synchronization

/// Sends commands to a shard's leader past the checks of every door, as an import would.
public enum CardGuardScenario {
    /// The refused field for a customer, a device and a file with this text; nil where the record
    /// was stored.
    public static func refusedFields(for text: String) throws -> [String?] {
        var customer = CustomerUpdate()
        customer.description = .set(text)
        let commands: [ObjectCommand] = [
            .createCustomer(customer, method: nil),
            .device(.register(DeviceRegistration(publicKey: [4], label: text, metadata: []))),
            .money(.beginFile(name: text, .png, byteCount: 1)),
        ]
        return try World.simulate(seed: 1) { world in
            let gateway = try GatewayWorld(world, nodeCount: 1, shardCount: 1, grows: false)
            gateway.start()
            return try commands.map { try refusedField(of: $0, in: gateway) }
        }
    }

    private static func refusedField(
        of command: ObjectCommand, in gateway: GatewayWorld
    ) throws -> String? {
        let random = SimulatedRandom(SeededRandom(seed: gateway.world.random.next()))
        let (merchant, claim) = (gateway.merchant, IdempotencyClaim.minted(from: random))
        let field = Mutex<String?>(nil)
        _ = try SimulatedOperator(gateway: gateway).operate { node in
            let service = node.service
            guard service.gateway.clusterVersion.supports(.kindPolicies) else {
                throw MoneyObstacle.noLeader
            }
            let request = MerchantRequest(
                merchant: merchant, isLive: false, requestID: "req_import", claim: claim,
                command: .object(command), deadline: service.loop.now + .seconds(25))
            switch await service.gateway.perform(request) {
            case .outcome(.record, _): break
            case .outcome(.refused(.object(.cardNumber(let name)), _), _):
                field.withLock { $0 = name }
            default: throw MoneyObstacle.noLeader
            }
            return []
        }
        return field.withLock { $0 }
    }
}
