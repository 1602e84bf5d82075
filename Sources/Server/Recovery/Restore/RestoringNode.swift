package import Cluster
package import Primitives
import Topology
package import Vault

/// The settings and keys of a node that a restore reads.
package struct RestoringNode {
    let name: String
    let plan: ClusterPlan
    /// At the founding.
    let shardCount: Int
    /// The cluster's folder at the destination of its backups.
    let backupFolder: String
    let keys: KeyCache
    let keyringFile: KeyringFile

    package init(
        name: String, plan: ClusterPlan, shardCount: Int, backupFolder: String, keys: KeyCache,
        keyringFile: KeyringFile
    ) {
        (self.name, self.plan, self.shardCount) = (name, plan, shardCount)
        (self.backupFolder, self.keys, self.keyringFile) = (backupFolder, keys, keyringFile)
    }
}

extension ClusterPlan {
    /// The shards of this node's jurisdiction that have slots, sorted by id.
    package func ownGroups(in layout: ShardLayout) -> [GroupID] {
        let count = layout.slots.foundingCount
        var places = (0..<count).map { jurisdiction(ofShard: $0, of: count) }
        for split in layout.splits {
            places.append(
                layout.newJurisdiction(of: split.child) ?? places[Int(split.parent.rawValue)])
        }
        return layout.slots.groups.sorted().filter {
            ["", own.profile.jurisdiction].contains(places[Int($0.rawValue)])
        }
    }
}
