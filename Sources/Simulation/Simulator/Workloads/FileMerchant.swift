import Chaos
import Node
import Records
import Vault

/// A merchant that only the nodes' files name.
enum FileMerchant {
    /// Makes its account now. The nodes would do so only after some seconds.
    static func adopt(_ plan: WorkloadPlan, in run: SimulationRun) throws {
        let (merchant, testKey) = run.merchant(of: plan)
        let modes = run.scenario.cluster.links.contains(where: \.isLive) ? [false, true] : [false]
        let keys = modes.map { isLive in
            let key = isLive ? SimulationRun.liveKey(beside: testKey) : testKey
            return APIKeyDraft(
                digest: sha256Digest(of: Array(key.utf8)), isLive: isLive, access: .all,
                name: "shop", hint: "")
        }
        _ = try run.desk.operate { node in
            let settings = AccountSettings(name: "Shop", fees: MoneyChecks.fees)
            _ = await MerchantAccounts(node).change(.adopt(settings, keys: keys), of: merchant)
            return []
        }
    }
}
