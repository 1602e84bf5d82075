import Cluster
import Connectors
import Links
import Payments
import Primitives
import StateStore

/// Takes approvals that have come after their attempts' ends. Loop only.
struct LateApprovalDesk {
    let shard: ShardGateway

    /// A late approval names the shard that sent the request, whose children may have its payment
    /// by now. True once it is committed, or on its way to them.
    func passOn(_ approval: LateApproval) async -> Bool {
        // A deposed leader may lack the attempt, or its end.
        guard let children = shard.holding?.children, await take(approval),
            await shard.host.readBarrier(), shard.mayAct
        else { return false }
        if case .remembered(let subject) = approval, shard.holds(subject.payment.stem.slot) {
            return true
        }
        let known = children.compactMap { shard.place.directory.shard($0) }
        guard known.count == children.count else { return false }
        for child in known { child.approvedLate(approval) }
        return true
    }

    /// Reverses a late approval, and returns once that is committed. False if the term ends first.
    private func take(_ approval: LateApproval) async -> Bool {
        guard await !shard.isClosed else { return false }
        let subject: LinkSubject
        switch approval {
        case .remembered(let remembered): subject = remembered
        case .unmatched(let unmatched):
            // Ignores approvals of unknown attempts.
            guard let found = await self.subject(of: unmatched) else { return !shard.hasEnded }
            subject = found
        }
        guard shard.holds(subject.payment.stem.slot) else { return !shard.hasEnded }
        let actor = await shard.transaction(subject.payment)
        await actor.approvedLate(subject.request)
        await shard.passivate(actor)
        return !shard.hasEnded
    }

    /// The attempt of an approval that its link had forgotten, as after a restart.
    private func subject(of approval: UnmatchedApproval) async -> LinkSubject? {
        if approval.hasHostReference {
            return await AttemptFinder(replica: shard.replica, link: approval.link)
                .request(of: approval).map { LinkSubject(payment: $0, request: $1) }
        }
        let key = AggregateKey.attempt(
            link: approval.link, reference: approval.reference, in: shard.group)
        guard case .attempt(let place)? = await shard.replica.fetch(key),
            let payment = await shard.replica.payment(place.payment),
            payment.attempts.indices.contains(place.number),
            let request = shard.routing.directory.connector(of: approval.link)
                .request(answeredBy: approval, of: payment.attempts[place.number])
        else { return nil }
        return LinkSubject(payment: place.payment, request: request)
    }
}
