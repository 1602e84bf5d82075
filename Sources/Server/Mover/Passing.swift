import Cluster
import Connectors
import Environment
import Gateway
import Moving
import Payments
import Primitives
import Records
import WebWire

/// Passes a shop's request on to Stripe, while that bills its customer. Loop only.
///
///     the side ─▶ `unansweredCall` ─▶ the key's side ─▶ Stripe ─▶ the mirror ─▶ the answer
struct Passing {
    let source: Source
    let request: PassedRequest
    let deadline: MonotonicInstant

    private var replica: Replica<GatewayMachine> { source.shard.replica }

    /// A request that adds to one of these would act twice if it were repeated here. On a session's
    /// page, the payer may yet subscribe or cancel.
    private static let collections = [
        "/balance_transactions", "/invoiceitems", "/invoices", "/sessions", "/subscriptions",
    ]

    /// A shop may report usage many times a second, and the audit log is never shortened.
    private static let usage = ["/meter_events", "/meter_event_session", "/usage_records"]

    func reply() async -> QueryReply {
        do { _ = try await source.shard.sourceLink(source.link, of: source.owner) } catch {
            // The lists of a merchant that has left Stripe end with this gateway's objects.
            if request.method == "GET", request.customer == nil { return .move(.refused(error)) }
        }
        do {
            guard let id = request.customer else {
                guard let key = request.key else { return .move(try await send()) }
                // The key stands in for a customer, so that it is not freed while a retry uses it.
                let reply = try await source.holding(CustomerID(stem: source.owner.stem(of: key))) {
                    () throws(SourceFault) in try await sendUnderKey()
                }
                if request.target.hasSuffix("/attach") { await copyMethod(in: reply) }
                return reply
            }
            guard await isAtSource(id) else { return .failure(.lockTimeout) }
            guard request.method != "GET" else { return .move(try await send()) }
            return try await source.holding(id) { () throws(SourceFault) in
                await isAtSource(id) ? try await change(id) : .failure(.lockTimeout)
            }
        } catch { return .failure(.unavailable) }
    }

    /// A cut-over may have begun or ended since the request's ids were resolved. It takes all of a
    /// customer's subscriptions, so one that Stripe still bills stands for the request's.
    private func isAtSource(_ id: CustomerID) async -> Bool {
        guard let handover: Handover = await replica.stored(id.stem), !handover.isUnderway else {
            return false
        }
        guard handover.state != .atSource else { return true }
        for id in await replica.customer(id)?.details?.billing.subscriptions ?? [] {
            let subscription: Subscription? = await replica.stored(id.stem)
            if subscription?.custody == .source { return true }
        }
        return false
    }

    /// The shop's next request about a moved customer runs here, and may name its new method.
    private func copyMethod(in reply: QueryReply) async {
        guard case .move(.answered(200, let body)) = reply,
            let foreign = JSONValue(parsing: body)?["customer"].sourceID
        else { return }
        let id = CustomerID(stem: source.aliases.stem(for: foreign))
        do {
            try await source.holding(id) { () throws(SourceFault) in
                _ = try await CustomerHandover(id, source)?.advance()
            }
        } catch { try? await source.followLater(id) }
    }

    /// With a failure, nothing was sent.
    private func sendUnderKey() async throws(SourceFault) -> QueryReply {
        if await isPaused() { return .move(.answered(status: 400, body: Self.paused.bytes)) }
        guard let claim = request.claim else { return .move(try await send()) }
        let ceded = await source.shard.cede(claim, of: source.owner.merchant)
        if case .failed(let failure) = ceded { return .failure(failure) }
        let reply = try await send()
        // Stripe has done nothing, and a corrected request may belong to the other side.
        if case .now = ceded, case .answered(let status, let body) = reply,
            [400, 401, 403, 404].contains(status),
            JSONValue(parsing: body)?["error"]["type"].text != "idempotency_error",
            await !source.shard.free(claim)
        {
            throw .silent
        }
        return .move(reply)
    }

    /// A retry goes on, as only Stripe knows whether its first request has charged the payer.
    private func isPaused() async -> Bool {
        guard await replica.account(source.owner.merchant)?.controls.pausesPayments == true,
            asksForMoney
        else { return false }
        guard let claim = request.claim, let known = await replica.record(claim) else {
            return true
        }
        return known.isExpired(at: source.shard.clock.nextStamp())
    }

    /// A new subscription counts also with a trial, as no pause reaches Stripe's renewals.
    private var asksForMoney: Bool {
        let words = segments.dropFirst().map(String.init)
        guard request.method == "POST", let last = words.last else { return false }
        let pairs = FormText.pairs(request.body).map { "\($0.name)=\($0.value.lowercased())" }
        // An even place has an id, which a shop may have chosen.
        let action = words.count % 2 == 1 ? last : ""
        return switch action {
        case "charges", "subscriptions", "pay", "resume", "increment_authorization": true
        case "payment_intents": pairs.contains("confirm=true")
        case "confirm": words[0] == "payment_intents"
        default:
            words == ["checkout", "sessions"] || pairs.contains { Self.billsNow.contains($0) }
        }
    }

    private static let billsNow = [
        "billing_cycle_anchor=now", "proration_behavior=always_invoice", "trial_end=now",
    ]

    private static let paused: JSONValue = [
        "error": [
            "type": "invalid_request_error", "code": "payments_paused",
            "message": """
            Your payment provider has paused new payments of this account. The request was not \
            passed on to Stripe, and nothing was charged. Contact your provider.
            """,
        ]
    ]

    private func change(_ id: CustomerID) async throws(SourceFault) -> QueryReply {
        if await removesLastMethod(of: id) {
            return .move(.answered(status: 400, body: Self.lastMethod.bytes))
        }
        let now = source.now
        var earlier: Timestamp?
        try await source.change(id) { (earlier, $0.unansweredCall) = ($0.unansweredCall, now) }
        let result = try await sendUnderKey()
        guard case .move(let reply) = result else {
            _ = try? await source.change(id) { $0.unansweredCall = earlier }
            return result
        }
        // These two statuses may come while the change is still being made. A creation's answer
        // may be lost on its way to the shop, whose retry has to meet its key at Stripe.
        let isCreation =
            Self.collections.contains { request.target.hasSuffix($0) }
            || FormText.pairs(request.body).contains { $0.name.hasPrefix("add_invoice_items") }
        if case .answered(let status, _) = reply, status < 500, status != 409,
            status != 200 || !isCreation
        {
            _ = try? await source.change(id) { $0.unansweredCall = earlier }
        }
        do { try await CustomerHandover(id, source)?.advance() } catch {
            try? await source.followLater(id)
        }
        return .move(reply)
    }

    private var segments: [Substring] { request.target.prefix { $0 != "?" }.split(separator: "/") }

    private var auditedPath: String {
        var words = segments.map(String.init)
        if words.count > 2, words[1] == "customers",
            let id = FormText.pairs("id=\(words[2])".utf8).first?.value
        {
            words[2] = FormText.escaped(source.aliases.impersonal(customer: id))
        }
        return words.map { "/" + $0 }.joined()
    }

    /// Whether it removes the last method that Stripe can charge for a subscriber, while the shop
    /// sees a replacement that only this gateway has.
    private func removesLastMethod(of id: CustomerID) async -> Bool {
        let words = segments
        guard words.last == "detach" || request.method == "DELETE" && words.count == 5,
            let name = words.last(where: { $0 != "detach" }),
            await replica.customer(id)?.details?.billing.subscriptions.isEmpty == false
        else { return false }
        let methods = await replica.methods(of: id, source.owner)
        let stem = source.aliases.stem(for: String(name))
        let others = methods.filter { $0.id.stem != stem }
        return others.count < methods.count && !others.isEmpty
            && others.allSatisfy { $0.reference == nil && !$0.id.stem.isMarked }
    }

    private static let lastMethod: JSONValue = [
        "error": [
            "type": "invalid_request_error", "code": .string(MoveRefusal.billedAtStripe.rawValue),
            "message": """
            Stripe still bills this customer, and cannot charge its other payment methods. First \
            have the new card entered on Stripe's page, or detach the other methods.
            """,
        ]
    ]

    private func send() async throws(SourceFault) -> MoveReply {
        let isV2 = request.target.hasPrefix("/v2/")
        let type = isV2 ? "application/json" : "application/x-www-form-urlencoded"
        let headers = [
            request.version.map { "Stripe-Version: \($0)" },
            request.key.map { "Idempotency-Key: \($0)" },
            request.method == "POST" ? "Content-Type: \(type)" : nil,
        ]
        let call = WebCall(
            "move_pass", request.method, String(request.target.dropFirst(isV2 ? 0 : "/v1".count)),
            headers: headers.compactMap { $0 }, body: [.text(request.body)])
        let answer: WebAnswer
        if request.method == "GET" || Self.usage.contains(where: request.target.hasSuffix) {
            answer = try await source.calls.send(call)
        } else {
            var objects = ["\(request.method) \(auditedPath.prefix(200))"]
            if let id = request.customer, let name = await source.aliases.foreign(of: id.stem) {
                objects.append(source.aliases.impersonal(customer: name))
            }
            answer = try await SourceAudit(source).pass(call, about: objects, before: deadline)
        }
        guard let json = JSONValue(parsing: answer.body) else { throw .silent }
        // Another account's key finds no customer, which must not read as an empty history.
        if request.method == "GET", request.target.contains("limit="),
            json["error"]["code"] == "resource_missing", await source.calls.mayHaveOtherKey()
        {
            return .answered(status: 401, body: answer.body)
        }
        return .answered(
            status: answer.status, body: await SavedCards(source).renamed(in: answer.body))
    }
}
