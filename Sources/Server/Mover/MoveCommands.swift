import Cluster
import Gateway
import Links
import Payments
import Primitives
import Records
import StripeConnector

extension ShardGateway {
    /// The link to the owner's own account at Stripe.
    ///
    /// - Parameter name: nil for the only one that has the merchant's credential.
    nonisolated func sourceLink(_ name: String?, of owner: MerchantMode) async throws(MoveRefusal)
        -> String
    {
        let directory = routing.directory
        let links = directory.allLinks.filter {
            $0.name == name ?? $0.name && $0.isLive == owner.isLive
                && directory.connector(of: $0.name) is StripeConnector
        }
        guard !links.isEmpty else { throw .noSuchLink }
        let own = links.filter { $0.payee == .merchant }.map(\.name)
        guard !own.isEmpty else { throw .sharedAccount }
        var usable: [String] = []
        for link in own where await directory.hasCredential(at: link, of: owner.merchant) {
            usable.append(link)
        }
        guard usable.count == 1 else { throw usable.isEmpty ? .noCredential : .severalLinks }
        return usable[0]
    }
}

/// Begins a run, or resumes the one that has stopped.
struct StartRun: RecordCommand {
    let order: MoveOrder
    let link: String

    func lanes(in context: CommandContext) -> [Lane] { [.settings(context.merchant)] }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        let (owner, now) = (context.owner, context.shard.clock.now(isLive: context.owner.isLive))
        let stored: Move? = await context.replica.stored(owner.moveID.stem)
        let isCopied = stored?.finished.contains { $0.kind == .copy } == true
        guard order.kind == .copy || isCopied else { throw .object(.move(.notCopied)) }
        var run = Move.Run(number: (stored?.run.number ?? 0) + 1, order: order, started: now)
        var move =
            stored
            ?? Move(stem: owner.moveID.stem, owner: owner, created: now, link: link, run: run)
        if let stored {
            guard link == stored.link || !isCopied && stored.run.state != .running else {
                throw .object(.move(.otherLink))
            }
            let isSame = link == stored.link && order.resumes(stored.run.order)
            switch stored.run.state {
            case .running where isSame: return .commit([], showing: .move(stored))
            case .running: throw .object(.move(.running))
            case .stopped where isSame: run = stored.run
            case .stopped, .done: break
            }
            move.version += 1
        }
        (run.state, run.maker) = (.running, context.namedMaker)
        (move.link, move.run, move.due) = (link, run, now)
        move.lastStart = context.shard.clock.nextStamp()
        context.shard.host.noteInUse(.moving)
        return try .storing(.move(move))
    }
}

struct StopRun: RecordCommand {
    func lanes(in context: CommandContext) -> [Lane] { [.settings(context.merchant)] }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        guard var move: Move = await context.replica.stored(context.owner.moveID.stem) else {
            throw .object(.move(.noMove))
        }
        guard move.run.state == .running else { return .commit([], showing: .move(move)) }
        (move.run.state, move.due, move.version) = (.stopped(.requested), nil, move.version + 1)
        return try .storing(.move(move))
    }
}

extension MoveOrder {
    fileprivate func resumes(_ earlier: MoveOrder) -> Bool {
        kind == earlier.kind && isDry == earlier.isDry && oldEndpoint == earlier.oldEndpoint
            && endpoint == earlier.endpoint && trustsMarkers == earlier.trustsMarkers
    }
}
