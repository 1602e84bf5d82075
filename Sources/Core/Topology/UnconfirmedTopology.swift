public import Primitives

// The nodes to connect to while a peer reports a newer topology than this node's replica of the
// meta group has. The report is unconfirmed, so it adds nodes and removes none. In this order, up
// to the most that a cluster has:
//
//   1. known nodes that are connected
//   2. known nodes, at the address that the peer reports
//   3. known nodes, unless the peer reports another node of the same name
//   4. nodes that only the peer knows
//   5. the rest of the known nodes

extension Topology {
    /// The nodes to connect to, each id and each name once; at most `nodeCountMax`.
    ///
    /// - Parameters:
    ///   - told: the peer's topology.
    ///   - isConnected: true for this node and its connected peers.
    public func nodesToConnect(
        told: Topology, isConnected: (MemberID) -> Bool
    ) -> [NodeRecord] {
        guard told.epoch > epoch else { return nodes }
        var chosen: [NodeRecord] = []
        var (ids, names) = (Set<MemberID>(), Set<String>())
        func choose(_ records: [NodeRecord]) {
            for record in records where chosen.count < Self.nodeCountMax {
                guard !ids.contains(record.id), names.insert(record.name).inserted else { continue }
                ids.insert(record.id)
                chosen.append(record)
            }
        }
        choose(nodes.filter { isConnected($0.id) })
        choose(told.nodes.filter { self[$0.id] != nil })
        let toldNames = Set(told.nodes.map(\.name))
        choose(nodes.filter { !toldNames.contains($0.name) })
        choose(told.nodes.filter { departed($0.id) == nil })
        choose(nodes)
        return chosen
    }
}
