package import Cluster
import Environment
package import Payments
package import Primitives
package import Records
import StateStore

extension Account {
    package func accepts(_ digest: [UInt8], isLive: Bool, at now: Timestamp) -> Bool {
        guard let key = key(digest: digest), key.isLive == isLive else { return false }
        return key.isValid(at: now)
    }
}

extension Replica where Machine == GatewayMachine {
    package func account(_ id: MerchantID) async -> Account? {
        // Not by the generic `stored`: every payment asks for it.
        let key = AggregateKey.record(RecordID(.account, id.stem), in: group)
        guard case .record(.account(let account))? = await fetch(key) else { return nil }
        return account
    }

    package func key(_ digest: [UInt8], of merchant: MerchantID) async -> QueryReply {
        guard let account = await account(merchant) else { return .key(nil) }
        guard let key = account.key(digest: digest) else {
            return .key(
                await token(digest, of: merchant).map {
                    AuthenticatedKey(
                        isLive: $0.isLive, access: $0.access, merchantName: account.settings.name,
                        limits: account.settings.limits)
                })
        }
        guard key.isValid(at: host.clusterTime.timestamp) else { return .failure(.keyEnded) }
        return .key(
            AuthenticatedKey(
                isLive: key.isLive, access: key.access, merchantName: account.settings.name,
                limits: account.settings.limits, guardsSecrets: key.guardsSecrets))
    }

    /// The members that are not removed, or one of them.
    package func team(of merchant: MerchantID, only id: TeamMemberID? = nil) async -> [TeamMember] {
        let rows: [GatewayAggregate?] =
            if let id {
                [await fetch(.record(RecordID(.teamMember, id.stem), in: group))]
            } else {
                await list(
                    AggregateQuery(
                        group: group, kind: .teamMember,
                        owner: objectOwner(merchant, isLive: false), limit: TeamMember.countMax))
            }
        return rows.compactMap { row in
            guard case .record(.teamMember(let member))? = row else { return nil }
            return member.merchant == merchant && member.state != .removed ? member : nil
        }
    }
}
