import Payments
import Primitives
import Records
import Requests

enum RefundRoutes {
    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/refunds", .refund, RefundParameters.create,
            key: .refunds, team: .refund, feature: nil),
        .command(
            "POST", "/v1/refunds/:id/cancel", .refund, RefundParameters.cancel,
            key: .refunds, team: .refund, feature: nil),
        .query(
            "GET", "/v1/refunds", .list(.refund), list,
            key: .refunds, team: .read, feature: nil),
        .query(
            "GET", "/v1/refunds/:id", .refund, retrieve,
            key: .refunds, team: .read, feature: nil),
        .command(
            "POST", "/v1/refunds/:id", .refund, RefundParameters.update,
            key: .refunds, team: .refund, feature: nil),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let missing = APIError.noSuch("refund", call.id, param: "id", status: 404)
        guard let part = PartID(prefix: "re_", call.id) else { throw missing }
        guard let payment = try await call.reader.payment(part.payment),
            payment.refunds.indices.contains(part.number)
        else { throw missing }
        let whole = try await call.reader.bringReferences(of: [payment], to: call.expansion)
        return Answer(for: call.viewer) {
            $0.refund(payment.refunds[part.number], of: payment, whole)
        }
    }

    /// The refunds of one payment or charge, or of all, newest first.
    static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let charge = call.id
        guard
            !charge.isEmpty || call.parameters.has("charge")
                || call.parameters.has("payment_intent")
        else {
            let page = try call.parameters.partPage(.refunds, "refund", "re_")
            try call.parameters.finish()
            return try await call.reader.allRefunds(page, call.expansion)
        }
        let filter =
            try charge.isEmpty ? call.parameters.chargeFilter() : ChargeFilter(charge: charge)
        let url = charge.isEmpty ? "/v1/refunds" : "/v1/charges/\(charge)/refunds"
        let limit = try call.parameters.limit()
        let (after, before) = try call.parameters.cursor("refund") { PartID(prefix: "re_", $0) }
        let (from, through) = try call.parameters.creationRange()
        try call.parameters.finish()
        guard let payment = try await call.reader.payment(filter.payment) else {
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
        let whole = try await call.reader.bringReferences(of: [payment], to: call.expansion)
        return Answer(for: call.viewer, list: Array(page), url: url, hasMore: hasMore) {
            writer, refund in
            writer.refund(refund, of: payment, whole["data"] ?? .none)
        }
    }
}

extension MerchantReader {
    fileprivate func allRefunds(
        _ page: PartPage, _ expansion: Expansion
    ) async throws(APIError) -> Answer {
        let (parts, hasMore) = try await parts(page, "refund")
        let whole = try await bringReferences(of: parts.map(\.payment), to: expansion)
        return Answer(for: viewer, list: parts, url: "/v1/refunds", hasMore: hasMore) {
            writer, part in
            writer.refund(
                part.payment.refunds[part.number], of: part.payment, whole["data"] ?? .none)
        }
    }
}

extension ObjectSchema {
    static let refund: Self = Self(
        [.refunds],
        members: [
            "charge": .charge, "payment_intent": .paymentIntent, "customer": .customer,
            "payment_method": .paymentMethod, "balance_transaction": .balanceTransaction,
            "failure_balance_transaction": .balanceTransaction,
        ],
        leaves: """
            application destination_details next_action presentment_details source_transfer_reversal
            transfer_reversal
            """)
}
