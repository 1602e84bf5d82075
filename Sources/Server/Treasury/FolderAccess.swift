import Clearing
import Cluster
import Environment
import Gateway
import Primitives

extension ClearingFolder {
    /// False for an unmounted volume, and for a folder that was never used. Blocks.
    func isPresent(in files: any FileExchange) throws -> Bool {
        try [incoming, outgoing, sent].contains {
            try files.revision(of: $0) != nil || !files.list($0).isEmpty
        }
    }
}

extension ClearingSource {
    var inbox: Counterpart { Counterpart(.inbox, name) }
    var outbox: Counterpart { Counterpart(.outbox, name) }

    /// Lets the node prove its access to the folder. Loop only.
    func addProbes(to node: ClusterNode, _ exchange: ExchangeParts) {
        let folder = folder
        node.reach.add(inbox, isLive: isLive) {
            let result = await exchange.run { files in
                _ = try files.list(folder.incoming)
                return try folder.isPresent(in: files)
            }
            return (try? result.get()) == true
        }
        // Transfer programs already skip this name: it is that of a write in progress.
        let paths = ([folder.outgoing] + (profile == nil ? [] : [folder.sent])).map {
            "\($0)/.partial-probe\(node.seat.member.rawValue)"
        }
        node.reach.add(outbox, isLive: isLive) {
            let result = await exchange.run { files in
                guard try folder.isPresent(in: files) else { return false }
                for path in paths {
                    try files.write([], to: path)
                    try files.remove(path)
                }
                return true
            }
            return (try? result.get()) == true
        }
    }
}
