import Payments
import Primitives
import Records
import Requests

enum DisputeRoutes {
    static let all: [APIRoute] = [
        .query(
            "GET", "/v1/disputes", .list(.dispute), CaseKind.disputes.list,
            key: .disputes, team: .read, feature: .settlement),
        .query(
            "GET", "/v1/disputes/:id", .dispute, CaseKind.disputes.retrieve,
            key: .disputes, team: .read, feature: .settlement),
        .command(
            "POST", "/v1/disputes/:id", .dispute, DisputeParameters.update,
            key: .disputes, team: .disputes, feature: .settlement),
        .command(
            "POST", "/v1/disputes/:id/close", .dispute, DisputeParameters.close,
            key: .disputes, team: .disputes, feature: .settlement),
        .query(
            "GET", "/v1/radar/early_fraud_warnings", .list(.fraudWarning), CaseKind.warnings.list,
            key: .radar, team: .read, feature: .settlement),
        .query(
            "GET", "/v1/radar/early_fraud_warnings/:id", .fraudWarning, CaseKind.warnings.retrieve,
            key: .radar, team: .read, feature: .settlement),
    ]
}

/// Disputes and fraud warnings: cases of a charge, which are listed and found alike.
struct CaseKind {
    let parts: PartPage.Kind
    let name: String
    let prefix: String
    let url: String

    static let disputes = CaseKind(
        parts: .disputes, name: "dispute", prefix: "dp_", url: "/v1/disputes")
    static let warnings = CaseKind(
        parts: .fraudWarnings, name: "early_fraud_warning", prefix: "issfr_",
        url: "/v1/radar/early_fraud_warnings")

    func missing(_ text: String) -> APIError { .noSuch(name, text, param: name, status: 404) }

    func id(_ text: String) throws(APIError) -> PartID {
        guard let id = PartID(prefix: prefix, text) else { throw missing(text) }
        return id
    }

    /// When each of a payment's cases began, by number.
    fileprivate func times(in payment: Payment) -> [Timestamp] {
        parts == .disputes
            ? payment.disputes.map(\.opened) : [payment.fraudWarning].compactMap { $0 }
    }

    fileprivate func write(_ part: PaymentPart, _ expansion: Expansion, to writer: inout JSONWriter)
    {
        guard parts == .disputes else { return writer.fraudWarning(of: part.payment, expansion) }
        writer.dispute(part.payment.disputes[part.number], of: part.payment, expansion)
    }

    func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        let id = try id(call.id)
        guard let payment = try await call.reader.payment(id.payment),
            id.number < times(in: payment).count
        else { throw missing(call.id) }
        let whole = try await call.reader.bringReferences(of: [payment], to: call.expansion)
        return Answer(for: call.viewer) {
            write(PaymentPart(payment: payment, number: id.number), whole, to: &$0)
        }
    }

    func list(_ call: inout APICall) async throws(APIError) -> Answer {
        let (found, hasMore) = try await call.reader.cases(self, &call.parameters)
        let whole = try await call.reader.bringReferences(
            of: found.map(\.payment), to: call.expansion)
        return Answer(for: call.viewer, list: found, url: url, hasMore: hasMore) {
            write($1, whole["data"] ?? .none, to: &$0)
        }
    }
}

extension MerchantReader {
    fileprivate func cases(_ kind: CaseKind, _ parameters: inout Parameters)
        async throws(APIError) -> ([PaymentPart], hasMore: Bool)
    {
        let isFiltered = parameters.has("charge") || parameters.has("payment_intent")
        let filter = isFiltered ? try parameters.chargeFilter() : nil
        let page = try parameters.partPage(kind.parts, kind.name, kind.prefix)
        try parameters.finish()
        guard let filter else { return try await parts(page, kind.name) }
        guard let payment = try await payment(filter.payment),
            filter.charge.map({ payment.charge($0.number) != nil }) ?? true
        else { throw filter.missing }
        let isLast = filter.charge.map { $0.number == payment.attempts.count - 1 } ?? true
        let times = isLast ? kind.times(in: payment) : []
        var place: Int?
        switch page.cursor {
        case .after(let id), .before(let id):
            guard id.payment == payment.id, id.number < times.count else {
                throw .noSuchCursor(kind.name, isBefore: page.isBefore)
            }
            place = times.count - 1 - id.number
        case nil: break
        }
        let (numbers, hasMore) = Array(times.indices.reversed()).page(
            page.limit, after: page.isBefore ? nil : place, before: page.isBefore ? place : nil
        ) { times[$0].isWithin(page.createdFrom, page.createdThrough) }
        return (numbers.map { PaymentPart(payment: payment, number: $0) }, hasMore)
    }
}

extension ObjectSchema {
    static let dispute: Self = Self(
        [.disputes],
        members: [
            "charge": .charge, "payment_intent": .paymentIntent,
            "balance_transactions": .balanceTransaction.alwaysNested, "evidence": .evidence,
        ],
        leaves: "evidence_details payment_method_details")

    static let fraudWarning: Self = Self(
        [.radar],
        members: ["charge": .charge, "payment_intent": .paymentIntent])

    private static let evidence: Self = Self(
        [],
        members: Dictionary(uniqueKeysWithValues: EvidenceField.files.map { ($0, .file) }),
        leaves: "enhanced_evidence")
}
