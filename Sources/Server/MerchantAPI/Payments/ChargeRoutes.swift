import Payments
import Primitives
import Records
import Requests

enum ChargeRoutes {
    static let all: [APIRoute] = [
        .query(
            "GET", "/v1/charges", .list(.charge), list,
            key: .charges, team: .read, feature: nil),
        .query(
            "GET", "/v1/charges/search", .searchResult(.charge), SearchResults.charges,
            key: .charges, team: .read, feature: nil),
        .query(
            "GET", "/v1/charges/:id", .charge, retrieve,
            key: .charges, team: .read, feature: nil),
        .command(
            "POST", "/v1/charges", .charge, ChargeParameters.create,
            key: .charges, team: .develop, feature: nil),
        .command(
            "POST", "/v1/charges/:id", .charge, ChargeParameters.update,
            key: .charges, team: .develop, feature: nil),
        .command(
            "POST", "/v1/charges/:id/capture", .charge, ChargeParameters.capture,
            key: .charges, team: .refund, feature: nil),
        // The right to change charges does not include paying money back.
        .query(
            "GET", "/v1/charges/:id/refunds", .list(.refund), RefundRoutes.list,
            key: .refunds, team: .read, feature: nil),
        .command(
            "POST", "/v1/charges/:id/refunds", .refund, RefundParameters.create,
            key: .refunds, team: .refund, feature: nil),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let missing = APIError.noSuch("charge", call.id, param: "id", status: 404)
        guard let part = PartID(prefix: "ch_", call.id) else { throw missing }
        guard let payment = try await call.reader.payment(part.payment),
            let attempt = payment.charge(part.number)
        else { throw missing }
        let whole = try await call.reader.bringReferences(of: [payment], to: call.expansion)
        return Answer(for: call.viewer) { $0.charge(attempt, of: payment, whole) }
    }

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let payment = try call.parameters.text("payment_intent")
        let customer = try call.parameters.text("customer")
        let page = try call.parameters.partPage(.charges, "charge", "ch_")
        try call.parameters.finish()
        let (parts, hasMore) =
            if let payment {
                try await call.reader.charges(ofPayment: payment, customer, page)
            } else if let customer {
                try await call.reader.charges(ofCustomer: customer, page)
            } else { try await call.reader.parts(page, "charge") }
        let whole = try await call.reader.bringReferences(
            of: parts.map(\.payment), to: call.expansion)
        return Answer(for: call.viewer, list: parts, url: "/v1/charges", hasMore: hasMore) {
            writer, part in
            writer.charge(
                part.payment.attempts[part.number], of: part.payment, whole["data"] ?? .none)
        }
    }
}

extension MerchantReader {
    fileprivate func charges(
        ofPayment text: String, _ customer: String?, _ page: PartPage
    ) async throws(APIError) -> ([PaymentPart], hasMore: Bool) {
        guard let id = PaymentID(text), let payment = try await payment(id) else {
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
    fileprivate func charges(
        ofCustomer text: String, _ page: PartPage
    ) async throws(APIError) -> ([PaymentPart], hasMore: Bool) {
        guard let customer = CustomerID(text) else {
            throw .noSuch("customer", text, param: "customer", status: 400)
        }
        var found: [PaymentPart] = []
        var cursor: PartPage.Cursor?
        if let charge = page.cursor?.position {
            guard let payment = try await payment(charge.payment),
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
                    createdFrom: nil, createdThrough: nil), "charge")
            let charges = payments.flatMap(\.payment.chargeParts).filter(page.wants)
            found = page.isBefore ? charges + found : found + charges
            guard hasMore, let end = page.isBefore ? payments.first : payments.last else { break }
            let place = PartID(payment: end.payment.id, number: 0)
            cursor = page.isBefore ? .before(place) : .after(place)
        }
        let shown = page.isBefore ? found.suffix(page.limit) : found.prefix(page.limit)
        return (Array(shown), shown.count < found.count)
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
}

extension ObjectSchema {
    static let charge: Self = Self(
        [.charges],
        members: [
            "payment_intent": .paymentIntent, "customer": .customer,
            "balance_transaction": .balanceTransaction,
            "failure_balance_transaction": .balanceTransaction, "review": .review,
            "refunds": .list(.refund.nested(before: .unexpandedRefunds)), "outcome": .outcome,
            "dispute": .dispute, "invoice": .invoice.ifReadable,
        ],
        leaves: """
            application application_fee billing_details fraud_details level3 on_behalf_of
            payment_method_details presentment_details radar_options shipping source source_transfer
            transfer transfer_data
            """)

    private static let outcome: Self = Self([], members: ["rule": Self([.radar])])
}
