import Environment
import Gateway
import Payments
import Primitives

// Queries about customers, their payment methods, webhook endpoints, events and the account, and
// the lists that go over all payments.

extension MerchantService {
    static func account(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        try parameters.finish()
        guard text.isEmpty || text == asker.caller.merchant.description else {
            throw .noSuch("account", text, param: "account", status: 404)
        }
        let account = try await service.shownAccount(asker)
        return Answer { $0.account(account) }
    }

    func shownAccount(_ asker: Asker) async throws(APIError) -> ShownAccount {
        var plan: PayoutPlan?
        if gateway.clusterVersion.supports(.settlement),
            case .plan(let found)? = try await record(.plan, asker)
        {
            plan = found
        }
        if gateway.clusterVersion.supports(.accounts),
            case .object(.account(let account)?) = try await ask(.account, asker)
        {
            return ShownAccount(account, plan: plan)
        }
        return ShownAccount(id: asker.caller.merchant, name: asker.caller.name, plan: plan)
    }

    /// Always empty: operators keep the bank accounts, and a payout shows its own.
    static func externalAccounts(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        _ = try parameters.limit()
        _ = try parameters.text("object")
        _ = try await account(service, text, &parameters, .none, asker)
        let url = "/v1/accounts/\(text)/external_accounts"
        return Answer { $0.list(url: url, hasMore: false) { _ in } }
    }

    /// Always empty. dj-stripe asks for it before every sync.
    static func connectedAccounts(
        _: isolated MerchantService, _: String, _ parameters: inout Parameters, _: Expansion,
        _: Asker
    ) async throws(APIError) -> Answer {
        _ = try parameters.limit()
        try parameters.finish()
        return Answer { $0.list(url: "/v1/accounts", hasMore: false) { _ in } }
    }

    // MARK: Customers

    static func customer(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        try parameters.finish()
        let id = try CustomerID.named(text)
        guard case .object(let found?) = try await service.query(.customer(id), asker) else {
            throw .noSuch("customer", text, param: "id", status: 404)
        }
        return try await service.answer(showing: found, expansion, asker)
    }

    static func customers(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let email = try parameters.text("email", characterCountMax: 512)
        let page = try parameters.objectPage(.customers, "customer", "cus_")
        try parameters.finish(unsupported: ["test_clock"])
        if let email {
            return try await service.customers(withEmail: email, page, expansion, asker)
        }
        return try await service.list(page, url: "/v1/customers", "customer", asker, expansion)
    }

    /// A customer's list of objects that this gateway does not have. dj-stripe asks for `sources`
    /// with each customer.
    static func emptyListOfCustomer(_ name: String) -> Endpoint.Query {
        { (service, text, parameters, _, asker) throws(APIError) in
            _ = try parameters.limit()
            if name == "sources" { _ = try parameters.text("object") }
            _ = try await customer(service, text, &parameters, .none, asker)
            return Answer { $0.list(url: "/v1/customers/\(text)/\(name)", hasMore: false) { _ in } }
        }
    }

    static func customerMethods(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let id = try CustomerID.named(text)
        return try await service.methods(
            of: id, &parameters, url: "/v1/customers/\(id)/payment_methods", param: "id",
            expansion, asker)
    }

    static func paymentMethods(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let text = try parameters.required("customer")
        guard let id = CustomerID(text) else {
            throw .noSuch("customer", text, param: "customer", status: 400)
        }
        return try await service.methods(
            of: id, &parameters, url: "/v1/payment_methods", param: "customer", expansion,
            asker)
    }

    private func methods(
        of customer: CustomerID, _ parameters: inout Parameters, url: String, param: String,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        // Cards are the only type.
        let type = try parameters.text("type")
        let page = try parameters.objectPage(.methods(of: customer), "PaymentMethod", "pm_")
        try parameters.finish(unsupported: ["allow_redisplay", "customer_account"])
        guard case .object(.customer(let found)?) = try await query(.customer(customer), asker),
            found.details != nil
        else {
            throw .noSuch(
                "customer", customer.description, param: param, status: param == "id" ? 404 : 400)
        }
        if let type {
            switch Instrument.Kind(name: type) {
            case .card?: break  // The only kind, so the list needs no filter.
            case nil: return Answer { $0.list(url: url, hasMore: false) { _ in } }
            }
        }
        return try await list(page, url: url, "PaymentMethod", asker, expansion)
    }

    // MARK: Setup intents

    static func setupIntent(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let clientSecret = try parameters.text("client_secret")
        try parameters.finish()
        let id = try SetupIntentID.named(text)
        guard
            case .object(.setupIntent(let intent)?) = try await service.query(
                .setupIntent(id), asker)
        else { throw .noSuch("setupintent", text, param: "intent", status: 404) }
        guard clientSecret == nil || clientSecret == intent.clientSecretText else {
            throw .invalid(
                "The client_secret provided does not match the client_secret associated with this "
                    + "SetupIntent.", param: "client_secret")
        }
        return try await service.answer(showing: .setupIntent(intent), expansion, asker)
    }

    static func setupIntents(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let page = try parameters.objectPage(.setupIntents, "setupintent", "seti_")
        try parameters.finish(
            unsupported: ["attach_to_self", "customer", "customer_account", "payment_method"])
        return try await service.list(
            page, url: "/v1/setup_intents", "setupintent", asker, expansion)
    }

    // MARK: Webhook endpoints and events

    static func webhookEndpoint(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        try parameters.finish()
        let id = try EndpointID.named(text)
        guard case .object(let found?) = try await service.query(.endpoint(id), asker),
            !found.isDeleted
        else { throw .noSuch("webhook endpoint", text, param: "id", status: 404) }
        return Answer { $0.record(found) }
    }

    static func webhookEndpoints(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let page = try parameters.objectPage(.endpoints, "webhook endpoint", "we_")
        try parameters.finish()
        return try await service.list(page, url: "/v1/webhook_endpoints", "webhook endpoint", asker)
    }

    static func event(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        try parameters.finish()
        let event = try await service.event(text, asker)
        return Answer { $0.event(event) }
    }

    private func event(_ text: String, _ asker: Asker) async throws(APIError) -> MerchantEvent {
        let missing = APIError.noSuch("event", text, param: "id", status: 404)
        guard let id = EventID(text), id.merchant == asker.caller.merchant,
            id.isLive == asker.caller.isLive
        else { throw missing }
        guard case .events(let events, _) = try await query(.event(id.number), asker),
            events.first?.id == id,
            let event = events.first
        else { throw missing }
        return event
    }

    static func events(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let page = try parameters.eventPage(of: asker.caller)
        try parameters.finish(unsupported: ["delivery_success"])
        let (events, hasMore) = try await service.events(page, in: Answer.version, asker)
        return Answer { writer in
            writer.list(url: "/v1/events", hasMore: hasMore) { writer in
                for event in events { writer.object { $0.event(event) } }
            }
        }
    }

    /// A page without the events that the version does not have, filled up from the next ones.
    private func events(
        _ page: EventPage, in version: APIVersion, _ asker: Asker
    ) async throws(APIError) -> ([MerchantEvent], hasMore: Bool) {
        let isBackwards = if case .before = page.cursor { true } else { false }
        var (told, next) = ([MerchantEvent](), page)
        while true {
            guard case .events(let found, let hasMore) = try await query(.events(next), asker)
            else { throw .unavailable }
            let kept = found.filter { $0.isTold(in: version) }
            told = isBackwards ? kept + told : told + kept
            if told.count > page.limit {
                return (
                    Array(isBackwards ? told.suffix(page.limit) : told.prefix(page.limit)), true
                )
            }
            guard hasMore, kept.count < found.count, told.count < page.limit,
                let edge = (isBackwards ? found.first : found.last)?.id.number
            else { return (told, hasMore) }
            next = EventPage(
                limit: 100, cursor: isBackwards ? .before(edge) : .after(edge), types: page.types,
                createdFrom: page.createdFrom, createdThrough: page.createdThrough)
        }
    }

    /// Sends an event to an endpoint once more, and answers with the event.
    static func resendEvent(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let endpoint = try parameters.required("webhook_endpoint")
        try parameters.finish()
        let missing = APIError.noSuch(
            "webhook endpoint", endpoint, param: "webhook_endpoint", status: 400)
        guard let id = EndpointID(endpoint) else { throw missing }
        let event = try await service.event(text, asker)
        let reply = await service.gateway.perform(
            MerchantRequest(
                merchant: asker.caller.merchant, isLive: asker.caller.isLive, requestID: "resend",
                claim: .minted(from: service.random),
                command: .object(.resendEvent(event.id.number, to: id)), deadline: asker.deadline,
                keyDigest: asker.caller.keyDigest))
        switch reply {
        case .failure(let failure): throw service.error(failure, of: asker.caller, key: nil)
        case .outcome(.refused, _): throw missing
        case .outcome: return Answer { $0.event(event) }
        }
    }

    // MARK: Lists over all payments

    static func charges(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let payment = try parameters.text("payment_intent")
        let customer = try parameters.text("customer")
        let page = try parameters.partPage(.charges, "charge", "ch_")
        try parameters.finish(unsupported: ["transfer_group"])
        let (parts, hasMore) =
            if let payment {
                try await service.charges(ofPayment: payment, customer, page, asker)
            } else if let customer {
                try await service.charges(ofCustomer: customer, page, asker)
            } else { try await service.parts(page, "charge", asker) }
        let whole = try await service.bringMethods(of: parts.map(\.payment), to: expansion, asker)
        return Answer { writer in
            writer.list(url: "/v1/charges", hasMore: hasMore) { writer in
                for part in parts {
                    writer.object {
                        $0.charge(
                            part.payment.attempts[part.number], of: part.payment,
                            whole["data"] ?? .none)
                    }
                }
            }
        }
    }

    private func charges(
        ofPayment text: String, _ customer: String?, _ page: PartPage, _ asker: Asker
    ) async throws(APIError) -> ([PaymentPart], hasMore: Bool) {
        guard let id = PaymentID(text), let payment = try await payment(id, asker) else {
            throw .noSuch("payment_intent", text, param: "payment_intent", status: 400)
        }
        let isOther = customer.map { $0 != payment.terms.details.customer?.description } ?? false
        let charges = isOther ? [] : payment.chargeParts
        func place(_ charge: PartID) throws(APIError) -> Int {
            guard charge.payment == id,
                let place = charges.firstIndex(where: { $0.number == charge.number })
            else { throw .noSuchCursor("charge", isBefore: page.isBefore) }
            return place
        }
        var (after, before): (Int?, Int?)
        switch page.cursor {
        case .after(let charge): after = try place(charge)
        case .before(let charge): before = try place(charge)
        case nil: break
        }
        let (found, hasMore) = charges.page(
            page.limit, after: after, before: before, where: page.wants)
        return (Array(found), hasMore)
    }

    /// Goes through the customer's payments, most of which have one charge.
    private func charges(
        ofCustomer text: String, _ page: PartPage, _ asker: Asker
    ) async throws(APIError) -> ([PaymentPart], hasMore: Bool) {
        guard let customer = CustomerID(text) else {
            throw .noSuch("customer", text, param: "customer", status: 400)
        }
        var found: [PaymentPart] = []
        var cursor: PartPage.Cursor?
        if let last = page.cursor {
            let charge =
                switch last {
                case .after(let id), .before(let id): id
                }
            guard let payment = try await payment(charge.payment, asker),
                payment.terms.details.customer == customer, payment.charge(charge.number) != nil
            else { throw .noSuchCursor("charge", isBefore: page.isBefore) }
            let start = PartID(payment: payment.id, number: 0)
            cursor = page.isBefore ? .before(start) : .after(start)
            found = payment.chargeParts.filter {
                page.wants($0)
                    && (page.isBefore ? $0.number > charge.number : $0.number < charge.number)
            }
        }
        while found.count <= page.limit {
            let (payments, hasMore) = try await parts(
                PartPage(
                    kind: .payments(of: customer), limit: page.limit, cursor: cursor,
                    createdFrom: nil, createdThrough: nil), "charge", asker)
            let charges = payments.flatMap(\.payment.chargeParts).filter(page.wants)
            found = page.isBefore ? charges + found : found + charges
            guard hasMore, let end = page.isBefore ? payments.first : payments.last else { break }
            let place = PartID(payment: end.payment.id, number: 0)
            cursor = page.isBefore ? .before(place) : .after(place)
        }
        let shown = page.isBefore ? found.suffix(page.limit) : found.prefix(page.limit)
        return (Array(shown), shown.count < found.count)
    }

    /// Searches: as with the public API, the address has to be written as the customer has it.
    private func customers(
        withEmail email: String, _ page: ObjectPage, _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        guard page.createdFrom == nil, page.createdThrough == nil else {
            throw .invalid("email cannot be combined with created.", param: "created")
        }
        var cursor: SearchPage.Cursor?
        switch page.cursor {
        case .after(let stem): cursor = SearchPage.Cursor(stem: stem)
        case .before:
            throw .invalid(
                "email cannot be combined with ending_before.", param: "ending_before")
        case nil: break
        }
        let condition = SearchQuery.Condition(.email, .same, email, isNegated: false)
        let search = SearchPage(
            kind: .customers, query: SearchQuery([condition], needsAll: true), limit: page.limit,
            cursor: cursor)
        guard case .objects(let records, let hasMore) = try await query(.search(search), asker)
        else { throw .noSuchCursor("customer", isBefore: false) }
        return try await answer(
            listing: records, url: "/v1/customers", hasMore: hasMore, expansion, asker)
    }

    func allRefunds(
        _ page: PartPage, _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let (parts, hasMore) = try await parts(page, "refund", asker)
        let whole = try await bringMethods(of: parts.map(\.payment), to: expansion, asker)
        return Answer { writer in
            writer.list(url: "/v1/refunds", hasMore: hasMore) { writer in
                for part in parts {
                    writer.object {
                        $0.refund(
                            part.payment.refunds[part.number], of: part.payment,
                            whole["data"] ?? .none)
                    }
                }
            }
        }
    }

    func parts(
        _ page: PartPage, _ kind: String, _ asker: Asker
    ) async throws(APIError) -> ([PaymentPart], hasMore: Bool) {
        switch try await query(.parts(page), asker) {
        case .parts(let parts, let hasMore): return (parts, hasMore)
        case .noSuchObject: throw .noSuchCursor(kind, isBefore: page.isBefore)
        default: throw .unavailable
        }
    }

    // MARK: Asking

    /// Asks for what older nodes do not have.
    func query(_ query: MerchantQuery, _ asker: Asker, requiring feature: ClusterFeature = .records)
        async throws(APIError) -> QueryReply
    {
        guard gateway.clusterVersion.supports(feature) else { throw .beingUpdated }
        return try await ask(query, asker)
    }

    func answer(
        showing record: MerchantRecord, _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let whole = try await bringReferences(of: [record], to: expansion, asker)
        return Answer { $0.record(record, whole) }
    }

    func answer(
        listing records: [MerchantRecord], url: String, hasMore: Bool, _ expansion: Expansion,
        _ asker: Asker
    ) async throws(APIError) -> Answer {
        let whole = try await bringReferences(of: records, to: expansion["data"] ?? .none, asker)
        return Answer(list: records, url: url, hasMore: hasMore) { $0.record($1, whole) }
    }

    func list(
        _ page: ObjectPage, url: String, _ kind: String, _ asker: Asker,
        _ expansion: Expansion = .none
    ) async throws(APIError) -> Answer {
        switch try await query(.objects(page), asker) {
        case .objects(let records, let hasMore):
            return try await answer(listing: records, url: url, hasMore: hasMore, expansion, asker)
        case .noSuchObject:
            let isBefore = if case .before = page.cursor { true } else { false }
            throw .noSuchCursor(kind, isBefore: isBefore)
        default: throw .unavailable
        }
    }
}

extension Payment {
    /// The charges, newest first.
    fileprivate var chargeParts: [PaymentPart] {
        attempts.reversed().filter(\.isCharge).map {
            PaymentPart(payment: self, number: $0.number)
        }
    }
}

extension PartPage {
    /// Whether the charge is of the page's time.
    fileprivate func wants(_ charge: PaymentPart) -> Bool {
        let created = charge.charge.created.seconds
        return created >= createdFrom ?? .min && created <= createdThrough ?? .max
    }

    var isBefore: Bool { if case .before = cursor { true } else { false } }
}

extension APIError {
    /// A feature of the next version, while some node still runs an older release.
    static let beingUpdated = APIError(
        status: 503, kind: .apiError,
        message: "This is available once all nodes of this gateway have been updated. Nothing was "
            + "done; please try again later.", shouldRetry: true)

    static func noSuchCursor(_ kind: String, isBefore: Bool) -> APIError {
        APIError(
            status: 400, kind: .invalidRequest, code: "resource_missing",
            message: "No such \(kind) in this list.",
            param: isBefore ? "ending_before" : "starting_after")
    }
}

extension Parameters {
    mutating func objectPage(
        _ kind: ObjectPage.Kind, _ name: String, _ prefix: String
    ) throws(APIError) -> ObjectPage {
        let limit = try limit()
        let (after, before) = try cursor(name) { text in
            text.hasPrefix(prefix) ? IdentifierStem(text.dropFirst(prefix.count)) : nil
        }
        let (from, through) = try creationRange()
        return ObjectPage(
            kind: kind, limit: limit,
            cursor: after.map { .after($0) } ?? before.map { .before($0) },
            createdFrom: from, createdThrough: through)
    }

    mutating func partPage(
        _ kind: PartPage.Kind, _ name: String, _ prefix: String
    ) throws(APIError) -> PartPage {
        let limit = try limit()
        let (after, before) = try cursor(name) { PartID(prefix: prefix, $0) }
        let (from, through) = try creationRange()
        return PartPage(
            kind: kind, limit: limit,
            cursor: after.map { .after($0) } ?? before.map { .before($0) },
            createdFrom: from, createdThrough: through)
    }

    fileprivate mutating func eventPage(of caller: Caller) throws(APIError) -> EventPage {
        let limit = try limit()
        let (after, before) = try cursor("event") { text in
            EventID(text).flatMap { id in
                id.merchant == caller.merchant && id.isLive == caller.isLive ? id.number : nil
            }
        }
        let (from, through) = try creationRange()
        let type = try text("type", characterCountMax: 100)
        let types = try takeArray("types")
        guard type == nil || types.isEmpty else {
            throw .invalid("You may only specify one of these parameters: type, types.")
        }
        guard types.count <= 20 else {
            throw .invalid("You can filter by up to 20 types.", param: "types")
        }
        return EventPage(
            limit: limit, cursor: after.map { .after($0) } ?? before.map { .before($0) },
            types: type.map { [$0] } ?? types, createdFrom: from, createdThrough: through)
    }
}
