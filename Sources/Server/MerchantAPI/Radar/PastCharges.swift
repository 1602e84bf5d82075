import Environment
import Payments
import Primitives
import Records
import Requests
import Rules

/// Reads a merchant's past charges, newest first, with the facts that some conditions need.
struct PastCharges {
    struct Charge {
        let payment: Payment
        let attempt: Attempt
        var facts: ScreenedPayment

        var id: String { payment.chargeID(attempt) }
    }

    private let conditions: [Condition]
    private let reader: MerchantReader
    private let since: Int64?
    private let end: MonotonicInstant
    private var last: PaymentID?

    /// Of one request: it shares the loop with payments.
    private static let paymentCountMax = 1000
    /// Payments times conditions, between two chances for the loop to do other work.
    private static let evaluationCountMax = 1000

    /// - Parameter patience: no page begins after it, so that the request ends by its deadline.
    init(
        for conditions: [Condition], _ reader: MerchantReader, after cursor: PaymentID? = nil,
        since: Int64? = nil, patience: Duration = .seconds(10)
    ) {
        self.conditions = conditions
        self.reader = reader
        self.since = since
        end = reader.service.loop.now + patience
        last = cursor
    }

    /// Returns the cursor for older payments; nil at the end.
    mutating func read(
        _ select: (Payment) -> [Attempt], visit: (Charge) -> Void
    ) async throws(APIError) -> PaymentID? {
        var lists = try await reader.lists(of: conditions)
        let limit = max(1, min(100, Self.evaluationCountMax / max(1, conditions.count)))
        for _ in 0..<Self.paymentCountMax / limit {
            let page = PaymentPage(
                limit: limit, cursor: last.map { .after($0) }, createdFrom: since)
            guard let (payments, hasMore) = try await reader.ask(.payments(page))
            else { throw .noSuchCursor("payment_intent", isBefore: false) }
            let charges = try await charges(
                payments.flatMap { payment in select(payment).map { (payment, $0) } })
            try await reader.fill(&lists, for: conditions, charges.map(\.facts))
            for var charge in charges {
                charge.facts.records.lists = lists
                visit(charge)
            }
            last = hasMore ? payments.last?.id : nil
            guard last != nil, reader.service.loop.now < end else { break }
        }
        return last
    }

    private func charges(_ attempts: [(Payment, Attempt)]) async throws(APIError) -> [Charge] {
        let customers = try await reader.customers(
            of: conditions.contains(where: \.readsCustomer) ? attempts.map(\.0) : [])
        let names = try await reader.service.names(
            of: customers.keys.compactMap { MarkedID($0.description.utf8) },
            for: MerchantMode(merchant: reader.caller.merchant, isLive: reader.caller.isLive),
            by: reader.deadline)
        return attempts.map { payment, attempt in
            let id = payment.terms.details.customer
            let customer = id.flatMap { customers[$0] }
            var facts = ScreenedPayment(
                attempt, of: payment, customerEmail: customer?.details?.contact.email)
            facts.records.customerMetadata = customer?.header.metadata ?? []
            facts.records.importedCustomer = id.flatMap { names[$0.stem] }
            facts.locate(in: reader.service.gateway.atlas)
            return Charge(payment: payment, attempt: attempt, facts: facts)
        }
    }
}

extension Parameters {
    mutating func paymentCursor() throws(APIError) -> PaymentID? {
        try text("starting_after").map { (text) throws(APIError) in try PaymentID.named(text) }
    }
}

extension MerchantReader {
    /// The payments' customers as they are now.
    fileprivate func customers(
        of payments: [Payment]
    ) async throws(APIError) -> [CustomerID: Customer] {
        var seen: Set<CustomerID> = []
        let ids = payments.compactMap(\.terms.details.customer).filter { seen.insert($0).inserted }
        var customers: [CustomerID: Customer] = [:]
        let replies = try await ask(inBatches: ids.map { .customer($0) })
        for case let customer? in replies { customers[customer.id] = customer }
        return customers
    }

    /// The lists that conditions name, without their items.
    fileprivate func lists(of conditions: [Condition]) async throws(APIError) -> [ListedValues] {
        var lists: [ListedValues] = []
        for use in conditions.flatMap(\.lists) where lists[alias: use.alias] == nil {
            let page = ValueListPage(kind: .lists(alias: use.alias, containing: nil), limit: 1)
            let reply = try await ask(.lists(page), requiring: .valueLists)
            guard let found = reply?.items else { throw .unavailable }
            lists += found.compactMap(ValueList.init(record:)).map(ListedValues.init)
        }
        for condition in conditions {
            if let refusal = lists.refusal(of: condition) { throw APIError(refusal) }
        }
        return lists
    }

    /// Adds the items that the conditions find for these charges: a whole list may be large.
    fileprivate func fill(
        _ lists: inout [ListedValues], for conditions: [Condition], _ charges: [ScreenedPayment]
    ) async throws(APIError) {
        for place in lists.indices {
            let list = lists[place].list
            let texts = conditions.flatMap(\.lists).filter { $0.alias == list.alias }
                .flatMap { use in charges.compactMap { use.text(in: $0) } }
            let values = Set(texts).filter { list.itemType.key(of: $0) != nil }.sorted()
            let pages = stride(from: 0, to: values.count, by: 100).map {
                ValueListPage(
                    kind: .matches(in: list.id, Array(values[$0...].prefix(100))), limit: 100)
            }
            for case (let items, _)? in try await ask(inBatches: pages.map { .lists($0) }) {
                for case .listItem(let item) in items { lists[place].put(item) }
            }
        }
    }
}
