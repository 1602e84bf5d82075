import Environment
import Gateway
import Payments
import Primitives

extension MerchantService {
    /// The caller, and the deadline of its answer.
    struct Asker {
        let caller: Caller
        let deadline: MonotonicInstant
    }

    func ask(_ query: MerchantQuery, _ asker: Asker) async throws(APIError) -> QueryReply {
        guard loop.now < asker.deadline else { throw .unavailable }
        let reply = await gateway.answer(
            query, by: asker.caller.asker(in: gateway.clusterVersion), deadline: asker.deadline)
        if case .failure(let failure) = reply {
            throw error(failure, of: asker.caller, key: nil)
        }
        return reply
    }

    func bringMethods(
        of payments: [Payment], to expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Expansion {
        try await bringMethods(
            of: payments, to: expansion, for: asker.caller, until: asker.deadline)
    }

    func payment(_ id: PaymentID, _ asker: Asker) async throws(APIError) -> Payment? {
        guard case .payment(let payment) = try await ask(.payment(id), asker) else {
            preconditionFailure("the gateway answered a question about \(id) with something else")
        }
        return payment
    }

    static func paymentIntent(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let id = try PaymentID.named(text)
        let clientSecret = try parameters.text("client_secret")
        try parameters.finish()
        guard let payment = try await service.payment(id, asker) else {
            throw .noSuch("payment_intent", text, param: "intent", status: 404)
        }
        guard clientSecret == nil || clientSecret == payment.clientSecretText else {
            throw .invalid(
                "The client_secret provided does not match the client_secret associated with this "
                    + "PaymentIntent.", code: "payment_intent_invalid_parameter",
                param: "client_secret")
        }
        let whole = try await service.bringMethods(of: [payment], to: expansion, asker)
        return Answer { $0.payment(payment, whole) }
    }

    static func paymentIntents(
        _ service: isolated MerchantService, _: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        if parameters.has("customer") {
            return try await service.payments(ofCustomer: &parameters, expansion, asker)
        }
        let page = try parameters.paymentPage()
        try parameters.finish(unsupported: ["customer_account"])
        switch try await service.ask(.payments(page), asker) {
        case .payments(let payments, let hasMore):
            let whole = try await service.bringMethods(of: payments, to: expansion, asker)
            return Answer { writer in
                writer.list(url: "/v1/payment_intents", hasMore: hasMore) { writer in
                    for payment in payments {
                        writer.object { $0.payment(payment, whole["data"] ?? .none) }
                    }
                }
            }
        case .noSuchCursor(let id):
            let param =
                if case .before = page.cursor { "ending_before" } else { "starting_after" }
            throw .noSuch("payment_intent", id.description, param: param, status: 400)
        default:
            preconditionFailure("the gateway answered a list with something else")
        }
    }

    private func payments(
        ofCustomer parameters: inout Parameters, _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        let text = try parameters.required("customer")
        guard let customer = CustomerID(text) else {
            throw .noSuch("customer", text, param: "customer", status: 400)
        }
        let plain = try parameters.paymentPage()
        try parameters.finish(unsupported: ["customer_account"])
        let page = PartPage(
            kind: .payments(of: customer), limit: plain.limit,
            cursor: plain.cursor.map { cursor in
                switch cursor {
                case .after(let id): .after(PartID(payment: id, number: 0))
                case .before(let id): .before(PartID(payment: id, number: 0))
                }
            }, createdFrom: plain.createdFrom, createdThrough: plain.createdThrough)
        let (parts, hasMore) = try await parts(page, "payment_intent", asker)
        let whole = try await bringMethods(of: parts.map(\.payment), to: expansion, asker)
        return Answer { writer in
            writer.list(url: "/v1/payment_intents", hasMore: hasMore) { writer in
                for part in parts {
                    writer.object { $0.payment(part.payment, whole["data"] ?? .none) }
                }
            }
        }
    }

    static func paymentMethod(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        try parameters.finish()
        let missing = APIError.noSuch(
            "PaymentMethod", text, param: "payment_method", status: 404)
        guard let id = PaymentMethodID(text) else { throw missing }
        guard case .paymentMethod(let method) = try await service.ask(.paymentMethod(id), asker)
        else {
            preconditionFailure("the gateway answered a question about \(id) with something else")
        }
        guard let method else { throw missing }
        return try await service.answer(showing: .method(method), expansion, asker)
    }

    static func token(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        try parameters.finish()
        guard let stem = IdentifierStem(prefix: "tok_", text),
            case .paymentMethod(let method?) = try await service.ask(
                .paymentMethod(PaymentMethodID(stem: stem)), asker)
        else { throw .noSuch("token", text, param: "token", status: 404) }
        return Answer { $0.token(method) }
    }

    static func charge(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        try parameters.finish()
        let missing = APIError.noSuch("charge", text, param: "id", status: 404)
        guard let part = PartID(prefix: "ch_", text) else { throw missing }
        guard let payment = try await service.payment(part.payment, asker),
            let attempt = payment.charge(part.number)
        else { throw missing }
        let whole = try await service.bringMethods(of: [payment], to: expansion, asker)
        return Answer { $0.charge(attempt, of: payment, whole) }
    }

    static func refund(
        _ service: isolated MerchantService, _ text: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        try parameters.finish()
        let missing = APIError.noSuch("refund", text, param: "id", status: 404)
        guard let part = PartID(prefix: "re_", text) else { throw missing }
        guard let payment = try await service.payment(part.payment, asker),
            payment.refunds.indices.contains(part.number)
        else { throw missing }
        let whole = try await service.bringMethods(of: [payment], to: expansion, asker)
        return Answer { $0.refund(payment.refunds[part.number], of: payment, whole) }
    }

    /// The refunds of one payment or charge, or of all, newest first.
    ///
    /// - Parameter charge: the id in the address; empty without one.
    static func refunds(
        _ service: isolated MerchantService, _ charge: String, _ parameters: inout Parameters,
        _ expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Answer {
        guard !charge.isEmpty || parameters.has("charge") || parameters.has("payment_intent") else {
            let page = try parameters.partPage(.refunds, "refund", "re_")
            try parameters.finish()
            return try await service.allRefunds(page, expansion, asker)
        }
        let filter = try charge.isEmpty ? parameters.chargeFilter() : ChargeFilter(charge: charge)
        let url = charge.isEmpty ? "/v1/refunds" : "/v1/charges/\(charge)/refunds"
        let limit = try parameters.limit()
        let (after, before) = try parameters.cursor("refund") { PartID(prefix: "re_", $0) }
        let (from, through) = try parameters.creationRange()
        try parameters.finish()
        guard let payment = try await service.payment(filter.payment, asker) else {
            throw filter.missing
        }
        if let charge = filter.charge, payment.charge(charge.number) == nil { throw filter.missing }
        let isCaptured =
            filter.charge == nil || payment.capturedCharge?.number == filter.charge?.number
        let newestFirst = isCaptured ? Array(payment.refunds.reversed()) : []
        func place(_ id: PartID, _ param: String) throws(APIError) -> Int {
            guard id.payment == payment.id,
                let place = newestFirst.firstIndex(where: { $0.number == id.number })
            else {
                throw .noSuch("refund", id.text(prefix: "re_"), param: param, status: 400)
            }
            return place
        }
        let (page, hasMore) = newestFirst.page(
            limit,
            after: try after.map { (id) throws(APIError) in try place(id, "starting_after") },
            before: try before.map { (id) throws(APIError) in try place(id, "ending_before") }
        ) { ($0.created.seconds >= from ?? .min) && ($0.created.seconds <= through ?? .max) }
        let whole = try await service.bringMethods(of: [payment], to: expansion, asker)
        return Answer { writer in
            writer.list(url: url, hasMore: hasMore) { writer in
                for refund in page {
                    writer.object { $0.refund(refund, of: payment, whole["data"] ?? .none) }
                }
            }
        }
    }
}

extension Array {
    /// A page of a short list: behind a place, or before one.
    func page(
        _ limit: Int, after: Int?, before: Int?, where isWanted: (Element) -> Bool
    ) -> (ArraySlice<Element>, hasMore: Bool) {
        let side = before.map { self[..<$0] } ?? self[(after.map { $0 + 1 } ?? 0)...]
        let candidates = side.filter(isWanted)
        let page = before == nil ? candidates.prefix(limit) : candidates.suffix(limit)
        return (page, page.count < candidates.count)
    }
}

/// The payment or charge whose parts a list shows.
struct ChargeFilter {
    let payment: PaymentID
    let charge: PartID?
    /// The error when nothing has this id.
    let missing: APIError
}

extension ChargeFilter {
    init(charge text: String) throws(APIError) {
        let missing = APIError.noSuch("charge", text, param: "charge", status: 404)
        guard let part = PartID(prefix: "ch_", text) else { throw missing }
        self.init(payment: part.payment, charge: part, missing: missing)
    }
}

extension Parameters {
    mutating func chargeFilter() throws(APIError) -> ChargeFilter {
        let charge = try text("charge")
        let payment = try text("payment_intent")
        switch (charge, payment) {
        case (nil, nil), (.some, .some):
            throw .invalid(
                "You may only specify one of these parameters: charge, payment_intent.",
                param: "payment_intent")
        case (let text?, nil): return try ChargeFilter(charge: text)
        case (nil, let text?):
            let missing = APIError.noSuch(
                "payment_intent", text, param: "payment_intent", status: 404)
            guard let id = PaymentID(text) else { throw missing }
            return ChargeFilter(payment: id, charge: nil, missing: missing)
        }
    }
}
