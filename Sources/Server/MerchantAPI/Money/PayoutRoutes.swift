import Payments
import Primitives
import Records
import Requests

enum PayoutRoutes {
    static let all: [APIRoute] = [
        .command(
            "POST", "/v1/payouts", .payout, PayoutParameters.create,
            key: .payouts, team: .payouts, feature: .settlement),
        .command(
            "POST", "/v1/payouts/:id", .payout, PayoutParameters.update,
            key: .payouts, team: .payouts, feature: .settlement),
        .command(
            "POST", "/v1/payouts/:id/cancel", .payout, PayoutParameters.cancel,
            key: .payouts, team: .payouts, feature: .settlement),
        .query(
            "GET", "/v1/payouts", .list(.payout), list,
            key: .payouts, team: .read, feature: .settlement),
        .query(
            "GET", "/v1/payouts/:id", .payout, retrieve,
            key: .payouts, team: .read, feature: .settlement),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let payout = try await call.reader.payout(call.id)
        return Answer(for: call.viewer) { $0.payout(payout, call.expansion) }
    }

    private static func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let first = try call.parameters.objectPage(.all(.payout), "payout", "po_")
        let status = try call.parameters.choice(
            "status", of: Payout.Status.allCases.map { ($0.name, $0) })
        let destination = try call.parameters.text("destination")
        let (from, through) = try call.parameters.creationRange("arrival_date")
        try call.parameters.finish()
        func isWanted(_ payout: Payout) -> Bool {
            (status == nil || payout.status == status)
                && (destination == nil || payout.terms.destination.id == destination)
                && payout.terms.arrival.start.isWithin(from, through)
        }
        let (found, hasMore) = try await call.reader.filtered(first, "payout", isWanted)
        return Answer(for: call.viewer, list: found, url: "/v1/payouts", hasMore: hasMore) {
            $0.payout($1, call.expansion["data"] ?? .none)
        }
    }
}

extension MerchantReader {
    /// A page of the wanted records of a list.
    func filtered<Record: StoredRecord>(
        _ first: ObjectPage, _ noun: String, _ isWanted: (Record) -> Bool
    ) async throws(APIError) -> ([Record], hasMore: Bool) {
        let isBefore = first.isBefore
        return try await filtered(first.limit, isBefore: isBefore, isWanted) {
            (last, count) async throws(APIError) in
            let page = ObjectPage(
                kind: first.kind, limit: count,
                cursor: last?.header.stem.map { isBefore ? .before($0) : .after($0) }
                    ?? first.cursor, createdFrom: first.createdFrom,
                createdThrough: first.createdThrough)
            guard let (records, hasMore) = try await ask(.objects(page)) else {
                throw .noSuchCursor(noun, isBefore: isBefore)
            }
            return (records.compactMap { Record(record: $0) }, hasMore)
        }
    }

    func payout(_ text: String) async throws(APIError) -> Payout {
        guard let payout = try await ask(.payout(PayoutID.named(text)))
        else { throw .noSuch("payout", text, param: "payout", status: 404) }
        return payout
    }
}

extension ObjectSchema {
    static let payout: Self = Self(
        [.payouts],
        members: [
            "balance_transaction": .balanceTransaction,
            "failure_balance_transaction": .balanceTransaction, "destination": .bankAccount,
        ],
        leaves: "application_fee original_payout reversed_by trace_id")

    static let bankAccount: Self = Self(
        [.account],
        members: ["account": .account],
        leaves: "customer future_requirements requirements")
}
