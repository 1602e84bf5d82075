import Environment
import Gateway
import Payments
import Primitives

// Objects keep the ids of others, and a payment a part of its payment method. An answer that shows
// them whole needs to fetch them.

extension MerchantService {
    /// The expansion with the objects that it shows of these payments.
    func bringMethods(
        of payments: [Payment], to expansion: Expansion, for caller: Caller,
        until deadline: MonotonicInstant
    ) async throws(APIError) -> Expansion {
        guard !expansion.isEmpty else { return expansion }
        return try await bring(
            payments.flatMap(expansion.references), to: expansion,
            Asker(caller: caller, deadline: deadline))
    }

    /// The expansion with the objects that it shows of these records.
    func bringReferences(
        of records: [MerchantRecord], to expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Expansion {
        try await bring(records.flatMap(expansion.references), to: expansion, asker)
    }

    /// Fetches objects, then those that they refer to, as deep as a path can be.
    private func bring(
        _ first: [Reference], to expansion: Expansion, _ asker: Asker
    ) async throws(APIError) -> Expansion {
        var (whole, wanted) = (expansion, first)
        var asked: Set<Reference> = []
        for _ in 0..<Expansion.depthMax {
            let queries = wanted.filter { asked.insert($0).inserted }.map(\.query)
            guard !queries.isEmpty else { break }
            let replies = await ObjectFetch(loop: loop, gateway: gateway).run(
                queries, by: asker.caller.asker(in: gateway.clusterVersion),
                deadline: asker.deadline)
            wanted = []
            for reply in replies {
                // Without an object the same request would read differently the next time.
                guard let references = whole.take(reply) else { throw .unavailable }
                wanted += references
            }
        }
        return whole
    }
}

/// An object that is stored apart from the one that refers to it.
private enum Reference: Hashable {
    case payment(PaymentID)
    case method(PaymentMethodID)
    case customer(CustomerID)
    case setup(SetupIntentID)
    case link(PaymentLinkID)
    case file(FileID)

    var query: MerchantQuery {
        switch self {
        case .payment(let id): .payment(id)
        case .method(let id): .paymentMethod(id)
        case .customer(let id): .customer(id)
        case .setup(let id): .setupIntent(id)
        case .link(let id): .checkout(.record(.link(id)))
        case .file(let id): .money(.file(id))
        }
    }
}

extension Expansion {
    /// Keeps the object of a reply, if it has one, and returns its references. Nil for a failure.
    fileprivate mutating func take(_ reply: QueryReply) -> [Reference]? {
        switch reply {
        case .payment(let payment?):
            objects.payments[payment.id] = payment
            return references(of: payment)
        case .paymentMethod(let method?): return take(.object(.method(method)))
        case .object(let record?):
            if let stem = record.expandedStem { objects.records[stem] = record }
            return references(of: record)
        case .payment(nil), .paymentMethod(nil), .object(nil): return []
        default: return nil
        }
    }

    fileprivate func references(of payment: Payment) -> [Reference] {
        var members: [(String, Reference?)] = [
            ("customer", payment.terms.details.customer.map { .customer($0) }),
            ("payment_method", payment.method.map { .method($0.id) }),
            ("payment_method", payment.capturedCharge.map { .method($0.method.id) }),
        ]
        for field in payment.disputes.flatMap(\.evidence) {
            members.append((field.key, FileID(field.value).map { .file($0) }))
        }
        return expanded(members)
    }

    fileprivate func references(of record: MerchantRecord) -> [Reference] {
        switch record {
        case .method(let method):
            return expanded([("customer", method.customer.map { .customer($0) })])
        case .customer(let customer):
            let method = customer.details?.defaultMethod
            return expanded([("default_payment_method", method.map { .method($0) })])
        case .setupIntent(let intent):
            return expanded([
                ("customer", intent.facts.customer.map { .customer($0) }),
                ("payment_method", intent.method.map { .method($0.id) }),
            ])
        case .checkout(.session(let session)):
            return expanded([
                ("customer", session.terms.customer.map { .customer($0) }),
                ("payment_intent", session.payment.map { .payment($0) }),
                ("payment_link", session.link.map { .link($0) }),
                ("setup_intent", session.setup.map { .setup($0) }),
            ])
        case .account, .endpoint, .auditLine, .teamMember, .money, .checkout(.link), .rules:
            return []
        }
    }

    private func expanded(_ members: [(String, Reference?)]) -> [Reference] {
        members.compactMap { reaches($0.0) ? $0.1 : nil }
    }
}

extension MerchantRecord {
    /// Its key in `ExpandedObjects`; nil for kinds that nothing refers to.
    fileprivate var expandedStem: IdentifierStem? {
        switch self {
        case .method(let method): method.id.stem
        case .customer(let customer): customer.id.stem
        case .setupIntent(let intent): intent.facts.id.stem
        case .checkout(let record): record.stem
        case .money(.file(let file)): file.id.stem
        case .account, .endpoint, .auditLine, .teamMember, .money, .rules: nil
        }
    }
}

/// Fetches several objects concurrently: a page has up to a hundred payments, and their shard may
/// be far away.
private actor ObjectFetch: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let gateway: any MerchantGateway
    private var replies: [QueryReply] = []

    init(loop: any NodeLoop, gateway: any MerchantGateway) {
        self.loop = loop
        self.gateway = gateway
    }

    /// The replies, in the order of their arrival.
    func run(
        _ queries: [MerchantQuery], by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> [QueryReply] {
        await loop.suspend { resumption in
            for query in queries {
                Task {
                    let reply = await gateway.answer(query, by: asker, deadline: deadline)
                    replies.append(reply)
                    if replies.count == queries.count { resumption.resume() }
                }
            }
        }
        return replies
    }
}
