import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records
import StateStore

// A `text` condition looks at a payment, its customer and its session. Each has its own index, so
// that a new address of a customer changes nothing in the index of payments:
//
//   customers and sessions with the words ─▶ blocks of payments that name them, or have the words
//                                         ─▶ those payments, each with its customer and session

extension ListedObject {
    /// E-mail addresses, names and order references.
    var searchTexts: [String] {
        let texts: [String?]
        switch self {
        case .payment(let payment, let related):
            let terms = payment.terms
            var methods = payment.attempts.map(\.method)
            if let deferral = payment.deferral { methods.append(deferral.method) }
            // A challenge may fail before any attempt.
            if case .requiresPaymentMethod(.authentication(let failed)?) = payment.status {
                methods.append(failed)
            }
            let people =
                methods.map(\.billing)
                + [payment.method?.billing, terms.details.shipping].compactMap { $0 }
            let own: [String?] = [terms.receiptEmail, terms.description]
            texts =
                own + people.flatMap { [$0.email, $0.name] } + terms.metadata.map { $0.value }
                + related
        case .customer(let customer):
            texts = [customer.details?.contact.email, customer.details?.contact.name]
        // The payer's entries are the billing details of the payment.
        case .checkout(.session(let session)) where session.payment != nil:
            let own: [String?] = [session.terms.email, session.terms.reference]
            texts = own + session.terms.metadata.map { $0.value }
        case .checkout, .catalog, .billing, .transaction: texts = []
        }
        return texts.compactMap { $0 }
    }

    /// The ids by which a processor, a bank or a card scheme knows a payment or its refunds, and
    /// those of its payment methods. A `text` condition has to equal one as a whole: their parts,
    /// such as `pm`, would find every payment.
    var searchReferences: [String] {
        guard case .payment(let payment, _) = self else { return [] }
        var found: [String?] = [payment.method?.id.description]
        for attempt in payment.attempts {
            found += [attempt.method.id.description, attempt.trace.reference, attempt.creditID]
            found += [attempt.processor?.id, attempt.processor?.networkTransactionID]
        }
        for refund in payment.refunds { found += [refund.trace.reference, refund.processorID] }
        for surplus in payment.surpluses { found.append(surplus.credit.id) }
        return found.compactMap { $0 }
    }

    /// The term that its payments have.
    fileprivate var termOfPayments: SearchTerm? {
        switch self {
        case .customer(let customer): SearchTerm(.customer, customer.id.description)
        case .checkout(.session(let session)): SearchTerm(session.id)
        case .payment, .checkout, .catalog, .billing, .transaction: nil
        }
    }

    private func relatedKeys(in group: GroupID) -> [AggregateKey] {
        guard case .payment(let payment, _) = self else { return [] }
        let details = payment.terms.details
        return [
            details.customer.map { RecordID(.customer, $0.stem) },
            details.session.map { RecordID(.session, $0.stem) },
        ].compactMap { id in id.map { .record($0, in: group) } }
    }

    /// Gives payments the texts of their customers and sessions, and passes them to `transform` on
    /// the reading thread. Nil when the node ends.
    static func relating<Output: Sendable>(
        _ objects: [ListedObject], in replica: Replica<GatewayMachine>,
        _ transform: @escaping @Sendable ([ListedObject]) -> Output
    ) async -> Output? {
        let keys = objects.map { $0.relatedKeys(in: replica.group) }
        return await replica.read(Array(keys.joined())) { rows in
            transform(
                zip(objects, keys).map { object, keys in
                    guard case .payment(let payment, _) = object else { return object }
                    let related = keys.compactMap { rows[$0].flatMap { ListedObject($0) } }
                    return .payment(payment, related: related.flatMap(\.searchTexts))
                })
        }
    }
}

/// The customers and sessions that the `text` conditions of a query find.
struct RelatedMatches {
    /// The terms of their payments, by the condition's value. A value with too many is missing.
    private(set) var terms: [String: [SearchTerm]] = [:]
    /// Whether a value is missing because of the deadline, so that a retry gets further.
    private(set) var isLate = false

    /// Each term is looked up in every block. With more matches, all payments are scanned.
    private static let countMax = 256
    /// A second of reading plus the scan's margin. While these indexes are being built, the rest of
    /// the request's time is used to scan the newer payments without them.
    private static let timeout = Duration.seconds(2)

    init(_ query: SearchQuery, of owner: MerchantMode, _ request: ListScan) async {
        let deadline = min(request.deadline, request.replica.host.loop.now + Self.timeout)
        let scan = ListScan(request.replica, request.gateway, deadline: deadline)
        for condition in query.conditions where condition.field == .text && !condition.isNegated {
            guard let text = condition.value else { continue }
            let customers = await find(text, in: SearchList(.customer, of: owner), scan)
            let sessions = await find(text, in: SearchList(.session, of: owner), scan)
            if let customers, let sessions { terms[text] = customers + sessions }
        }
    }

    private mutating func find(
        _ text: String, in list: SearchList, _ scan: ListScan
    ) async -> [SearchTerm]? {
        let phrase = SearchPhrase(text)
        let found = await scan.page(
            of: list, ListWalk(from: nil, through: nil, cursor: nil), limit: Self.countMax,
            filter: SearchFilter(text: text)
        ) { object -> [SearchTerm] in
            guard phrase.isIn(object.searchTexts), let term = object.termOfPayments else {
                return []
            }
            return [term]
        }
        if let found, !found.hasMore { return found.matches }
        if found?.matches.count != Self.countMax { isLate = true }
        return nil
    }
}
