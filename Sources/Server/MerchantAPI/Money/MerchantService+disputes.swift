import Gateway
import Payments
import Primitives

/// Disputes and fraud warnings: cases of a charge, which are listed and found alike.
struct CaseKind {
    let list: PartPage.Kind
    let name: String
    let prefix: String
    let url: String

    static let disputes = CaseKind(
        list: .disputes, name: "dispute", prefix: "dp_", url: "/v1/disputes")
    static let warnings = CaseKind(
        list: .fraudWarnings, name: "early_fraud_warning", prefix: "issfr_",
        url: "/v1/radar/early_fraud_warnings")

    func missing(_ text: String) -> APIError { .noSuch(name, text, param: name, status: 404) }

    func id(_ text: String) throws(APIError) -> PartID {
        guard let id = PartID(prefix: prefix, text) else { throw missing(text) }
        return id
    }

    /// When each of a payment's cases began, by number.
    fileprivate func times(in payment: Payment) -> [Timestamp] {
        list == .disputes
            ? payment.disputes.map(\.opened) : [payment.fraudWarning].compactMap { $0 }
    }

    fileprivate func write(_ part: PaymentPart, _ expansion: Expansion, to writer: inout JSONWriter)
    {
        guard list == .disputes else { return writer.fraudWarning(of: part.payment, expansion) }
        writer.dispute(part.payment.disputes[part.number], of: part.payment, expansion)
    }

    var retrieval: Endpoint.Query {
        { (service, text, parameters, expansion, asker) async throws(APIError) in
            try parameters.finish()
            let id = try id(text)
            guard let payment = try await service.payment(id.payment, asker),
                id.number < times(in: payment).count
            else { throw missing(text) }
            let whole = try await service.bringMethods(of: [payment], to: expansion, asker)
            return Answer {
                write(PaymentPart(payment: payment, number: id.number), whole, to: &$0)
            }
        }
    }

    var listing: Endpoint.Query {
        { (service, _, parameters, expansion, asker) async throws(APIError) in
            let (parts, hasMore) = try await service.cases(self, &parameters, asker)
            let whole = try await service.bringMethods(
                of: parts.map(\.payment), to: expansion, asker)
            return Answer(list: parts, url: url, hasMore: hasMore) {
                write($1, whole["data"] ?? .none, to: &$0)
            }
        }
    }
}

extension MerchantService {
    fileprivate func cases(_ kind: CaseKind, _ parameters: inout Parameters, _ asker: Asker)
        async throws(APIError) -> ([PaymentPart], hasMore: Bool)
    {
        let isFiltered = parameters.has("charge") || parameters.has("payment_intent")
        let filter = isFiltered ? try parameters.chargeFilter() : nil
        let page = try parameters.partPage(kind.list, kind.name, kind.prefix)
        try parameters.finish()
        guard let filter else { return try await parts(page, kind.name, asker) }
        guard let payment = try await payment(filter.payment, asker),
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
