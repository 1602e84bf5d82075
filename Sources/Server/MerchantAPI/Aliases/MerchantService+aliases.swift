import Environment
package import Payments
package import Primitives
import Records
package import Requests

// Imported ids exist only at the edge of the API:
//
//   request ─▶ IncomingIDs ─▶ PassedRoutes ─▶ the route, with native ids ─▶ ShownIDs ─▶ answer
//                                  └─▶ Stripe ◀── ContinuedList

/// Imported ids that this node has met. An object's never changes, but for a customer's personal
/// one, which an erasure removes. That one is not kept.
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
    /// Makes a request's ids native, or returns an answer in which Stripe has a part.
    @inline(never)
    func resolve(
        _ ids: IncomingIDs, in match: inout RouteMatch, _ parameters: inout Parameters,
        _ subject: RequestFingerprint.Subject, _ exchange: Exchange
    ) async throws(APIError) -> Answer? {
        let (caller, route) = (subject.caller, match.route)
        let reader = MerchantReader(service: self, caller: caller, deadline: exchange.deadline)
        let owner = MerchantMode(merchant: caller.merchant, isLive: caller.isLive)
        if !ids.foreign.isEmpty { _ = try await mayHaveImports() }
        let locates = route.method != "GET" && gateway.clusterVersion.supports(.adoptionFacts)
        let claim = locates ? try await passedClaim(subject, exchange) : nil
        let now = gateway.agreedTime ?? loop.wallTime
        let known = try await ResolvedIDs(ids.foreign.map(\.text), by: reader, asksAlways: true) {
            locates ? .locate($0, claim, at: now) : .resolve($0)
        }
        // An older leader would send it to `/v1`.
        guard locates || !StripeOnlyRoutes.takesJSON(route) else {
            throw RequestPath.unrecognized(exchange.request)
        }
        if try PassedRoutes.belongsToStripe(route, parameters, ids, known, by: caller) {
            let named = try await withStripesCards(parameters, of: owner, by: reader)
            if let obstacle = PassedRoutes.obstacle(to: match, named, by: caller) {
                guard route.method == "GET" else {
                    let isOwnCard = PassedRoutes.namesOwnCard(named, of: caller.merchant)
                    throw isOwnCard && caller.reachesStripe ? .ownCard : .atStripe(obstacle)
                }
            } else {
                var passed = PassedRoutes.request(match, named)
                passed.customer = PassedRoutes.customer(of: route, ids, known)
                passed.claim = claim
                if let answer = try await pass(passed, by: reader, exchange) { return answer }
            }
        }
        if StripeOnlyRoutes.has(route) {
            guard known.keySide == .here else { throw RequestPath.unrecognized(exchange.request) }
            throw APIError(.keyMismatch, key: exchange.headers.idempotencyKey)
        }
        for one in ids.foreign where known[one.text] != nil {
            let isCustomer = one.prefix == "cus_" || known[one.text]?.native.prefix(4) == "cus_"
            if isCustomer, Alias.isPersonal(customer: one.text) { continue }
            knownNames[owner, owner.stem(ofImported: one.text)] = one.text
        }
        let list = try ContinuedList(match, parameters, ids, known, by: reader, exchange)
        ids.replace(in: &match, &parameters, by: known)
        guard let list, case .query(let handler) = route.handler else { return nil }
        return try await list.answer(parameters) { [match] given throws(APIError) in
            var page = given
            return try await answer(query: handler, match, &page, subject, exchange)
        }
    }

    /// A node that has just started may take the cluster for older than it is. It fails then, as
    /// it would refuse an imported id for good.
    private func mayHaveImports() async throws(APIError) -> Bool {
        if gateway.clusterVersion.supports(.moving) { return true }
        guard await gateway.confirmsVersion() else { throw .beingUpdated }
        return gateway.clusterVersion.supports(.moving)
    }

    /// It has the key's usual row, and a fingerprint that no command has. Stripe compares the
    /// parameters itself.
    private func passedClaim(_ subject: RequestFingerprint.Subject, _ exchange: Exchange)
        async throws(APIError) -> IdempotencyClaim?
    {
        guard let key = exchange.headers.idempotencyKey else { return nil }
        let passed = RequestFingerprint.Subject(
            caller: subject.caller, method: "passed \(subject.method)", segments: subject.segments)
        return try await RequestFingerprint.claim(
            key: key, passed, Parameters(), cardFingerprint: nil, by: tokenizer,
            deadline: exchange.deadline)
    }

    /// Gives Stripe's ids to the cards that this gateway has saved at their customers' own records.
    private func withStripesCards(
        _ parameters: Parameters, of owner: MerchantMode, by reader: MerchantReader
    ) async throws(APIError) -> Parameters {
        var named = parameters
        for (place, entry) in parameters.entries.enumerated()
        where ["default_payment_method", "payment_method"].contains(entry.path.last)
            && !entry.path.contains("metadata") && owner.merchant.hasMade(entry.value)
        {
            // A retry may name a card that was detached meanwhile.
            guard let id = PaymentMethodID(entry.value),
                let method = try await reader.ask(.paymentMethod(id)),
                let kept = method.reference, kept.payee == .merchant,
                method.owner == .detached
                    || method.customer?.stem == owner.stem(ofImported: kept.name.customer)
            else { continue }
            named.replaceValue(at: place, with: kept.name.method)
        }
        return named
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
        switch try await reader.ask(.pass(passed)) {
        case .success((401, _)): throw .refusedByStripe
        case .success(let (status, body)): return Answer(status: status, json: body)
        case .failure(.billedAtStripe) where passed.method == "GET": return nil
        case .failure(let refusal):
            throw .invalid(refusal.text, code: refusal == .billedAtStripe ? refusal.rawValue : nil)
        }
    }

    /// Fails rather than give a native id for an imported one, which a shop would store.
    package func names(
        of ids: [MarkedID], for owner: MerchantMode, by deadline: MonotonicInstant
    ) async throws(APIError) -> ImportedNames {
        var (names, missing) = (ImportedNames(of: owner), Set<IdentifierStem>())
        guard !ids.isEmpty, try await mayHaveImports() else { return names }
        for id in ids {
            names[id.stem] = knownNames[owner, id.stem]
            if names[id] == nil { missing.insert(id.stem) }
        }
        let stems = missing.sorted()
        let asker = MerchantAsker(merchant: owner.merchant, isLive: owner.isLive)
        // A command that has used up its time still has to tell its outcome.
        let end = max(deadline, loop.now + .seconds(2))
        for start in stride(from: 0, to: stems.count, by: MoveQuery.idCountMax) {
            let query = ShardQuery.aliases(of: Array(stems[start...].prefix(MoveQuery.idCountMax)))
            guard case .success(let aliases) = await gateway.ask(query, by: asker, deadline: end)
            else { throw .unavailable }
            for alias in aliases {
                names.add(alias)
                let isCustomer = ids.contains { $0.stem == alias.stem && $0.text.hasPrefix("cus_") }
                if isCustomer, Alias.isPersonal(customer: alias.foreign) { continue }
                knownNames[alias.owner, alias.stem] = alias.foreign
            }
        }
        return names
    }
}
