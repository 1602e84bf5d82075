package import Payments
package import Primitives
package import Records

/// The shard's knowledge of some foreign ids.
package struct IDResolution: Sendable {
    /// Without the unknown ids.
    package let ids: [ResolvedID]
    package let hasMove: Bool
    /// Nil for a read.
    package var keySide: KeySide?
    /// The copied methods that only Stripe can charge; empty for a read.
    package var unpayable: [String] = []
}

extension ShardQuery<IDResolution> {
    package static func resolve(_ foreign: [String]) -> Self {
        Self(.move(.resolve(foreign))) { reply, _ in
            guard case .move(.resolved(let ids, let hasMove)) = reply else { return nil }
            return IDResolution(ids: ids, hasMove: hasMove)
        }
    }

    /// The same for a change, with the claim that it has if it is passed on.
    package static func locate(_ foreign: [String], _ claim: IdempotencyClaim?, at time: Timestamp)
        -> Self
    {
        Self(.move(.locate(foreign, claim, at: time))) { reply, _ in
            guard case .move(.located(let ids, let hasMove, let side, let unpayable)) = reply
            else { return nil }
            return IDResolution(ids: ids, hasMove: hasMove, keySide: side, unpayable: unpayable)
        }
    }
}

extension ShardQuery {
    /// Leaves out the stems that have no alias.
    package static func aliases(of stems: [IdentifierStem]) -> Self where Reply == [Alias] {
        Self(.move(.names(stems))) { reply, owner in
            guard case .move(.names(let found)) = reply, found.allSatisfy({ $0.owner == owner })
            else { return nil }
            return found
        }
    }

    /// Stripe's response to a shop's request.
    package static func pass(_ request: PassedRequest) -> Self
    where Reply == Result<(status: Int, body: [UInt8]), MoveRefusal> {
        Self(.move(.pass(request))) { reply, _ in
            if case .move(.refused(let refusal)) = reply { return .failure(refusal) }
            guard case .move(.answered(let status, let body)) = reply else { return nil }
            return .success((status, body))
        }
    }

    /// The status that goes back to Stripe for one of its events.
    package static func relay(signature: String, body: [UInt8]) -> Self where Reply == Int {
        Self(.move(.relay(signature: signature, body: body))) { reply, _ in
            if case .move(.answered(let status, _)) = reply { status } else { nil }
        }
    }
}

extension MoveQuery {
    func accepts(_ check: ReplyCheck) -> Bool {
        switch self {
        case .resolve(let foreign): check.passes(.resolve(foreign))
        case .locate(let foreign, let claim, let time):
            check.passes(.locate(foreign, claim, at: time))
        case .names(let stems): check.passes(.aliases(of: stems))
        case .pass(let request): check.passes(.pass(request))
        case .relay(let signature, let body): check.passes(.relay(signature: signature, body: body))
        }
    }
}
