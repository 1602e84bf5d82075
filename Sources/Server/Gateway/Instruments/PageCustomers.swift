import Cluster
package import Connectors
package import Links
package import Payments
import Primitives
import Records

extension ShardGateway {
    /// The processor's customer for the page that a preparation makes.
    @inline(never)
    package nonisolated func pageCustomer(of operation: LinkOperation, for payer: CustomerID?) async
        -> LinkOperation.PageCustomer
    {
        let owner = MerchantMode(merchant: operation.merchant, isLive: operation.isLive)
        guard operation.arrangement?.usesPage == true, operation.storesCard,
            operation.account != nil, let move: Move = await replica.stored(owner.moveID.stem),
            move.link == operation.trace.link
        else { return .implicit }
        // An older leader's copy would import the card a second time.
        guard host.clusterVersion.supports(.adoptionFacts), let payer,
            await replica.record(RecordID(.handover, payer.stem)) != nil,
            let alias: Alias = await replica.stored(payer.stem), alias.owner == owner
        else { return .marked }
        return .imported(alias.foreign)
    }

    /// The reply to the last call of a preparation that takes several. None of them moves money.
    @inline(never)
    package nonisolated func lastReply(after reply: LinkReply, to operation: LinkOperation) async
        -> LinkReply
    {
        guard operation.pageCustomer != .implicit,
            case .answered(let first, let connection) = reply,
            let connector = routing.links?.connector(of: operation.trace.link)
        else { return reply }
        let last = await follow(connector.read(first, to: operation), of: operation).answer
        return .answered(last ?? first, connection: connection)
    }
}
