import Environment
package import Payments
package import Primitives
package import Requests

// Imported ids exist only at the edge of the API:
//
//   request ─▶ IncomingIDs ─▶ PassedRoutes ─▶ the route, with native ids ─▶ ShownIDs ─▶ answer
//                                  └─▶ Stripe

/// Imported ids that this node has met. An object's never changes.
struct KnownNames {
    private struct Key: Hashable {
        let owner: MerchantMode
        let stem: IdentifierStem
    }

    private var names: [Key: String] = [:]

    /// About two megabytes. A full cache is emptied: a miss costs one query.
    private static let countMax = 16_384

    subscript(owner: MerchantMode, stem: IdentifierStem) -> String? {
        get { names[Key(owner: owner, stem: stem)] }
        set {
            if names.count >= Self.countMax { names.removeAll() }
            names[Key(owner: owner, stem: stem)] = newValue
        }
    }
}

extension MerchantService {
    /// Makes a request's ids native, or returns Stripe's answer to it.
    @inline(never)
    func resolve(
        _ ids: IncomingIDs, in match: inout RouteMatch, _ parameters: inout Parameters,
        by caller: Caller, _ exchange: Exchange
    ) async throws(APIError) -> Answer? {
        let reader = MerchantReader(service: self, caller: caller, deadline: exchange.deadline)
        let owner = MerchantMode(merchant: caller.merchant, isLive: caller.isLive)
        let known = try await ResolvedIDs(ids.foreign.map(\.text), by: reader)
        if let passed = try PassedRoutes.request(match, parameters, ids, known, by: caller),
            let answer = try await pass(passed, by: reader, exchange)
        {
            return answer
        }
        for one in ids.foreign where known[one.text] != nil {
            knownNames[owner, owner.stem(ofImported: one.text)] = one.text
        }
        ids.replace(in: &match, &parameters, by: known)
        return nil
    }

    /// Programs such as dj-stripe name their account at Stripe in every request. Any other is
    /// refused, so that a request for a connected account never acts on the platform's.
    @inline(never)
    func confirm(
        _ account: String, isOf caller: Caller, by deadline: MonotonicInstant
    ) async throws(APIError) {
        let owner = MerchantMode(merchant: caller.merchant, isLive: caller.isLive)
        let stem = owner.stem(ofImported: account)
        guard knownNames[owner, stem] != account else { return }
        let reader = MerchantReader(service: self, caller: caller, deadline: deadline)
        guard try await ResolvedIDs([account], by: reader)[account] != nil else {
            throw .otherAccount("Stripe-Account")
        }
        knownNames[owner, stem] = account
    }

    /// Nil for a read that the shard does not pass on, as its customer has moved meanwhile.
    private func pass(
        _ request: PassedRequest, by reader: MerchantReader, _ exchange: Exchange
    ) async throws(APIError) -> Answer? {
        var passed = request
        passed.version = exchange.request.header("stripe-version")
        if passed.method != "GET" {
            var message = ByteWriter()
            message.fields("sunny passed request 1", reader.caller.merchant, reader.caller.isLive)
            message.fields(exchange.headers.idempotencyKey ?? exchange.id)
            let letters = tokenizer.sha256(of: message.bytes).map { Base62.alphabet[Int($0) % 62] }
            passed.key = "sunny_" + String(decoding: letters, as: UTF8.self)
        }
        switch try await reader.ask(.move(.pass(passed))) {
        case .move(.answered(401, _)):
            // The caller would take it for a refusal of its own key.
            throw APIError(
                status: 502, kind: .apiError, message: Move.Stop.keyRefused.text, shouldRetry: false
            )
        case .move(.answered(let status, let body)): return Answer(status: status, json: body)
        case .move(.refused(.billedAtStripe)) where passed.method == "GET": return nil
        case .move(.refused(let refusal)):
            throw .invalid(refusal.text, code: refusal == .billedAtStripe ? refusal.rawValue : nil)
        default: throw .unavailable
        }
    }

    /// Fails rather than give a native id for an imported one, which a shop would store.
    package func names(
        of ids: [MarkedID], for owner: MerchantMode, by deadline: MonotonicInstant
    ) async throws(APIError) -> ImportedNames {
        var (names, missing) = (ImportedNames(of: owner), Set<IdentifierStem>())
        guard gateway.clusterVersion.supports(.moving) else { return names }
        for id in ids {
            names[id.stem] = knownNames[owner, id.stem]
            if names[id] == nil { missing.insert(id.stem) }
        }
        let stems = missing.sorted()
        let asker = MerchantAsker(merchant: owner.merchant, isLive: owner.isLive)
        // A command that has used up its time still has to tell its outcome.
        let end = max(deadline, loop.now + .seconds(2))
        for start in stride(from: 0, to: stems.count, by: MoveQuery.idCountMax) {
            let query = MoveQuery.names(Array(stems[start...].prefix(MoveQuery.idCountMax)))
            guard
                case .move(.names(let aliases)) = await gateway.answer(
                    .move(query), by: asker, deadline: end)
            else { throw .unavailable }
            for alias in aliases {
                names.add(alias)
                knownNames[alias.owner, alias.stem] = alias.foreign
            }
        }
        return names
    }
}
