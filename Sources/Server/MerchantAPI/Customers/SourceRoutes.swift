import Payments
import Primitives
import Records
import Requests

/// A customer's cards as programs from before payment methods know them. A source is a payment
/// method that was attached here, and `card_` before its stem is its id. It needs the permission
/// of payment methods beside that of customers.
enum SourceRoutes {
    static let all: [APIRoute] = [
        APIRoute.command(
            "POST", "/v1/customers/:id/sources", .customerPart, create,
            key: .customers, team: .develop, feature: .billing
        ).findingID(by: customerID).presenting(by: changed),
        .query(
            "GET", "/v1/customers/:id/sources", .list(.customerPart), list(showsCards: true),
            key: .customers, team: .read, feature: nil),
        .query(
            "GET", "/v1/customers/:id/sources/:part", .customerPart, retrieve,
            key: .customers, team: .read, feature: .billing),
        APIRoute.command(
            "DELETE", "/v1/customers/:id/sources/:part", .customerPart, delete,
            key: .customers, team: .customers, feature: .billing
        ).findingID(by: methodID).presenting(by: changed),
    ]

    private static func create(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        let id = try CustomerID.named(text)
        let card = try MethodDraft.source(try parameters.required("source"), in: context)
        try parameters.finish()
        return .object(.addSource(card, to: id))
    }

    private static func customerID(_ call: APICall) async throws(APIError) -> String {
        try call.viewer.require([.paymentMethods], writing: true, for: "Adding a source")
        return call.id
    }

    /// A card never passes to another customer, so the check still holds at the detachment.
    private static func methodID(_ given: APICall) async throws(APIError) -> String {
        var call = given
        try call.viewer.require([.paymentMethods], writing: true, for: "Deleting a source")
        return try await source(of: &call).id.description
    }

    private static func delete(
        _ text: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        try PaymentMethodParameters.detach(text, &parameters, in: context)
    }

    private static func changed(
        _ record: MerchantRecord, _ draft: CommandDraft, _ reader: MerchantReader
    ) async throws(APIError) -> Answer? {
        guard case .method(let method) = record else { return nil }
        if case .object(.addSource) = draft {
            return Answer(for: reader.viewer) { $0.source(method) }
        }
        return Answer(for: reader.viewer) { $0.deleted(method.id.ofSource, "card") }
    }

    /// - Parameter showsCards: false at the address of bank accounts, which are never sources.
    static func list(showsCards: Bool) -> APIRoute.Query {
        { (call) throws(APIError) in
            let page = try CustomerPartPage(&call.parameters)
            let kind = try call.parameters.text("object") ?? "card"
            let customer = try await CustomerRoutes.customer(of: &call)
            let all = showsCards && kind == "card" ? try await cards(of: customer, call.reader) : []
            let (shown, hasMore) = try page.cut(all, "source") { $0.id.ofSource }
            let url = "/v1/customers/\(customer.id)/sources"
            return Answer(for: call.viewer) { writer in
                writer.list(url: url, hasMore: hasMore) { writer in
                    for card in shown { writer.object { $0.source(card) } }
                }
            }
        }
    }

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        let card = try await source(of: &call)
        return Answer(for: call.viewer) { $0.source(card) }
    }

    private static func source(of call: inout APICall) async throws(APIError) -> PaymentMethod {
        let (customer, part) = (try await CustomerRoutes.customer(of: &call), call.part)
        let all = try await cards(of: customer, call.reader)
        guard let found = all.first(where: { $0.id.ofSource == part }) else {
            throw .noSuch("source", part, param: "id", status: 404)
        }
        return found
    }

    private static func cards(
        of customer: Customer, _ reader: MerchantReader
    ) async throws(APIError) -> [PaymentMethod] {
        try reader.viewer.require([.paymentMethods], for: "Reading a source")
        let whole = try await reader.bring(customer.sources.map { .method($0) }, to: .none)
        return customer.sources(in: whole, for: reader.viewer).filter { $0.customer == customer.id }
    }
}

extension Customer {
    /// The default, and then the newest first.
    var sources: [PaymentMethodID] {
        guard let details else { return [] }
        let (all, first) = (details.billing.sources, details.defaultSource)
        return all.filter { $0 == first } + all.reversed().filter { $0 != first }
    }

    /// Those that were brought, if the viewer may read cards. A restore may have carried the
    /// detachment of one.
    func sources(in expansion: Expansion, for viewer: Viewer) -> [PaymentMethod] {
        guard viewer.sees(.paymentMethods) else { return [] }
        return sources.compactMap {
            expansion.objects.records[$0.stem].flatMap(PaymentMethod.init(record:))
        }
    }
}

extension PaymentMethodID {
    var ofSource: String { "card_\(stem.text)" }
}
