import Cluster
import Gateway
import Node
import Payments
import Primitives
import Records

/// The reason why a command about a team was not carried out.
enum TeamFailure: Error, Sendable {
    case noSuchMerchant
    case refused(TeamRefusal)
    /// The shard has no leader, or did not answer in time.
    case unavailable
    /// The cluster works in a version without teams; names a node that runs an older release.
    case tooOld(heldBackBy: String?)
}

/// Reads and changes merchants' teams.
actor TeamStore: NodePart {
    let node: Node

    init(_ node: Node) { self.node = node }

    /// The members of a merchant's team, the oldest first.
    func team(of merchant: MerchantID) async throws(TeamFailure) -> [TeamMember] {
        try requireTeams()
        guard case .success(let account) = await MerchantAccounts(node).account(merchant),
            let records = await node.records(.teamMember, of: merchant)
        else { throw .unavailable }
        guard account != nil else { throw .noSuchMerchant }
        return records.reversed().compactMap { record in
            if case .teamMember(let member) = record { member } else { nil }
        }
    }

    func change(
        _ command: TeamCommand, of merchant: MerchantID, by maker: Maker
    ) async throws(TeamFailure) -> TeamMember {
        try requireTeams()
        switch await node.perform(.team(command), of: merchant, by: maker) {
        case .outcome(.record(.teamMember(let member)), _): return member
        case .outcome(.refused(.object(.team(let refusal)), _), _): throw .refused(refusal)
        case .outcome(.refused(.object(.account(.missing)), _), _): throw .noSuchMerchant
        case .outcome, .failure: throw .unavailable
        }
    }

    private func requireTeams() throws(TeamFailure) {
        if !cluster.version.supports(.teams) {
            throw .tooOld(heldBackBy: cluster.obstacle(to: .teams))
        }
    }
}
