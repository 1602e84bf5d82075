import Environment
import Gateway
import Payments
import Primitives

// A payment keeps a part of its payment method, and the id of its customer. An answer that shows
// them whole needs to fetch them.

extension MerchantService {
    /// The expansion with the methods and customers of these payments, if it shows any.
    func bringMethods(
        of payments: [Payment], to expansion: Expansion, for caller: Caller,
        until deadline: MonotonicInstant
    ) async throws(APIError) -> Expansion {
        let methods = expansion.showsMethods ? Set(payments.compactMap { $0.method?.id }) : []
        var queries = methods.sorted().map { MerchantQuery.paymentMethod($0) }
        if expansion.showsCustomers {
            let customers = Set(payments.compactMap(\.terms.details.customer))
            queries += customers.sorted().map { .customer($0) }
        }
        return try await bring(queries, to: expansion, for: caller, until: deadline)
    }

    func bring(
        _ queries: [MerchantQuery], to expansion: Expansion, for caller: Caller,
        until deadline: MonotonicInstant
    ) async throws(APIError) -> Expansion {
        guard !queries.isEmpty else { return expansion }
        let fetch = ObjectFetch(loop: loop, gateway: gateway)
        let isDone = await fetch.run(
            queries, by: caller.asker(in: gateway.clusterVersion), deadline: deadline)
        // Without them the same request would read differently the next time.
        guard isDone else { throw .unavailable }
        return expansion.bringing(
            fetch.onLoop { $0.methods }, fetch.onLoop { $0.customers })
    }
}

/// Fetches several objects concurrently: a page has up to a hundred payments, and their shard may
/// be far away.
actor ObjectFetch: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let gateway: any MerchantGateway
    private(set) var methods: [PaymentMethodID: PaymentMethod] = [:]
    private(set) var customers: [CustomerID: Customer] = [:]
    private(set) var payments: [PaymentID: Payment] = [:]
    /// Setup intents and payment links.
    private(set) var records: [IdentifierStem: MerchantRecord] = [:]
    private var openCount = 0
    private var hasFailed = false

    init(loop: any NodeLoop, gateway: any MerchantGateway) {
        self.loop = loop
        self.gateway = gateway
    }

    /// False when one of them could not be fetched. Missing ones are left out.
    func run(
        _ queries: [MerchantQuery], by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> Bool {
        openCount = queries.count
        await loop.suspend { resumption in
            for query in queries {
                Task {
                    let reply = await gateway.answer(query, by: asker, deadline: deadline)
                    self.take(reply)
                    if openCount == 0 { resumption.resume() }
                }
            }
        }
        return !hasFailed
    }

    private func take(_ reply: QueryReply) {
        openCount -= 1
        switch reply {
        case .paymentMethod(let method?): methods[method.id] = method
        case .object(.customer(let customer)?): customers[customer.id] = customer
        case .payment(let payment?): payments[payment.id] = payment
        case .object(.setupIntent(let intent)?):
            records[intent.facts.id.stem] = .setupIntent(intent)
        case .object(.checkout(let record)?): records[record.stem] = .checkout(record)
        case .paymentMethod(nil), .payment(nil), .object: break
        default: hasFailed = true
        }
    }
}
