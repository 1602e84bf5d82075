import Primitives
import WebWire

protocol StripeObject: Sendable {
    var id: String { get }
    /// Seconds since 1970.
    var created: Int64 { get }
    var json: JSONValue { get }
    /// The object under which it is listed, from its creation on; by default none.
    var owner: String? { get }
}

extension StripeObject {
    var owner: String? { nil }
}

/// The objects of one kind, in the order of their creation.
struct StripeTable<Object: StripeObject>: Sendable {
    private(set) var all: [Object] = []
    private var places: [String: Int] = [:]
    private var owned: [String: [Int]] = [:]

    func all(of owner: String) -> [Object] { owned[owner, default: []].map { all[$0] } }

    subscript(id: String) -> Object? { places[id].map { all[$0] } }

    func get(_ id: String) throws(StripeError) -> Object { all[try place(id)] }

    mutating func put(_ object: Object) {
        if let place = places[object.id] {
            all[place] = object
        } else {
            places[object.id] = all.count
            if let owner = object.owner { owned[owner, default: []].append(all.count) }
            all.append(object)
        }
    }

    /// One page, the newest first.
    func list(
        _ url: String, _ form: inout StripeForm, where isListed: (Object) -> Bool
    ) throws(StripeError) -> JSONValue {
        let limit = Int(try form.integer("limit", in: 1...100) ?? 10)
        let times = 0...Int64.max - 1
        let since = max(
            try form.integer("created[gte]", in: times) ?? 0,
            try form.integer("created[gt]", in: times).map { $0 + 1 } ?? 0)
        let until = min(
            try form.integer("created[lt]", in: times) ?? .max,
            try form.integer("created[lte]", in: times).map { $0 + 1 } ?? .max)
        let (after, before) = (form.text("starting_after"), form.text("ending_before"))
        guard after == nil || before == nil else { throw .invalid("ending_before") }
        try form.finish()
        var candidates = stride(from: all.count - 1, to: -1, by: -1)
        if let after { candidates = stride(from: try place(after) - 1, to: -1, by: -1) }
        if let before { candidates = stride(from: try place(before) + 1, to: all.count, by: 1) }
        var found: [Int] = []
        for place in candidates
        where all[place].created >= since && all[place].created < until && isListed(all[place]) {
            found.append(place)
            if found.count > limit { break }
        }
        return [
            "object": "list",
            "data": .array(found.prefix(limit).sorted(by: >).map { all[$0].json }),
            "has_more": .bool(found.count > limit), "url": .string(url),
        ]
    }

    private func place(_ id: String) throws(StripeError) -> Int {
        guard let place = places[id] else { throw .missing(id) }
        return place
    }
}

/// All that Stripe keeps for one account, with the surroundings of the present input.
struct StripeBook: Sendable {
    var account: ProcessorAccount
    var turn: ProcessorTurn
    var fault: CallFault?
    /// The call that is being answered.
    var request: WebRequest?
    var requestID = ""
    var gate = StripeGate()

    var intents = StripeTable<StripeIntent>()
    var charges = StripeTable<StripeCharge>()
    var sessions = StripeTable<StripeSession>()
    var cards = StripeTable<StripeCard>()
    var refunds = StripeTable<StripeRefund>()
    var disputes = StripeTable<StripeDispute>()
    var transactions = StripeTable<StripeTransaction>()
    var payouts = StripeTable<StripePayout>()
    /// Objects that never change: files and setup attempts.
    var fixed: [String: JSONValue] = [:]
    var keys: [String: StripeStoredAnswer] = [:]
    /// The intents with a regional method, by their references.
    var payers: [String: String] = [:]
    var agenda = PayerAgenda<StripePayers.Step>()
    /// The funds that the last close has held back.
    var reserves: [(currency: String, amount: Int64)] = []

    var records: [StripeKind: StripeTable<StripeRecord>] = [:]
    /// The subscriptions of items, the coupons of discounts, and the secrets of endpoints.
    var itemOwners: [String: String] = [:]
    var discountTerms: [String: JSONValue] = [:]
    var secrets: [String: String] = [:]
    /// The amounts that subscriptions cost more, for a cause that no object shows.
    var surcharges: [String: Int64] = [:]
    /// By the test clock.
    var eventTimes: [String: Int64] = [:]
    var billingAgenda = PayerAgenda<StripeBilling.Step>()
    var stepTime: Int64?

    var now: Int64 { turn.now.seconds }

    var balance: JSONValue {
        let sums = Dictionary(
            transactions.all.map { ($0.currency, $0.amount - $0.fee) }, uniquingKeysWith: +)
        let funds: [JSONValue] = sums.sorted { $0.key < $1.key }.map {
            ["amount": JSONValue($0.value), "currency": .string($0.key)]
        }
        return [
            "object": "balance", "available": .array(funds), "livemode": .bool(account.isLive),
            "pending": [],
        ]
    }

    mutating func newID(_ prefix: String) -> String { prefix + turn.token(24) }

    func object(_ id: String) -> JSONValue? {
        switch id.prefix(while: { $0 != "_" }) {
        case "pi", "seti": intents[id]?.json
        case "ch", "py": charges[id]?.json
        case "cs": sessions[id]?.json
        case "pm": cards[id]?.json ?? find(.debits, id)
        case "re", "pyr": refunds[id]?.json
        case "du": disputes[id]?.json
        case "txn": transactions[id]?.json
        case "po": payouts[id]?.json
        default: fixed[id] ?? StripeKind.allCases.lazy.compactMap { self[$0][id]?.json }.first
        }
    }

    /// Replaces the ids along a path by their objects.
    ///
    /// - Parameter kind: of the value, where callers choose ids that another kind may have too.
    func expanding(_ value: JSONValue, _ path: ArraySlice<Substring>, kind: StripeKind? = nil)
        -> JSONValue
    {
        if case .array(let all) = value { return .array(all.map { expanding($0, path) }) }
        var value = kind.flatMap { find($0, value.text) } ?? value.text.flatMap(object) ?? value
        guard let name = path.first else { return value }
        let member = StripeBillingReads.included(name, in: value, self) ?? value["\(name)"]
        guard member != .null else { return value }
        let inner = StripeKind(rawValue: name == "default_price" ? "prices" : "\(name)s")
        value.set("\(name)", expanding(member, path.dropFirst(), kind: inner))
        return value
    }

    /// The value as it is sent: on demand without nulls, and without members that may be missing.
    func shown(_ value: JSONValue) -> JSONValue {
        guard turn.omitsOptionalMembers else { return value }
        if case .array(let all) = value { return .array(all.map(shown)) }
        guard case .object(let members) = value else { return value }
        // A card that falls under India's rules has a known country.
        let kept = members.filter {
            $0.value == "IN" || $0.value != .null && !Self.optionalMembers.contains($0.name)
        }
        return .object(kept.map { .init($0.name, shown($0.value)) })
    }

    private static let optionalMembers: Set = [
        "authorization_code", "cancellation_reason", "capture_before", "checks", "country",
        "exchange_rate", "failure_reason", "fingerprint", "network_transaction_id",
        "three_d_secure",
    ]

    /// - Parameter previous: the members that have changed, with their old values.
    mutating func notify(_ type: String, _ object: some StripeObject, previous: JSONValue? = nil) {
        let event = event(type, object.json, previous: previous)
        turn.notify(account.name, event.bytes)
        post(event)
    }

    mutating func event(_ type: String, _ object: JSONValue, previous: JSONValue?) -> JSONValue {
        let id = newID("evt_")
        var data = [JSONValue.Member("object", shown(object))]
        if let previous { data.append(JSONValue.Member("previous_attributes", previous)) }
        return [
            "id": .string(id), "object": "event", "api_version": .string(SimulatedStripe.version),
            "created": JSONValue(now), "data": .object(data),
            "livemode": .bool(account.isLive), "pending_webhooks": 1,
            "request": ["id": .null, "idempotency_key": .null], "type": .string(type),
        ]
    }

    /// The caller's reference is the first value of the metadata, by default of the intent's.
    mutating func journal(
        _ kind: ProcessorLine.Kind, _ intent: String, _ amount: Int64, metadata: JSONValue? = nil
    ) {
        guard let intent = intents[intent] else { return }
        let reference = (metadata ?? intent.terms.metadata).members.first?.value.text
        turn.lines.append(
            ProcessorLine(
                kind, account: account.name, payment: intent.id, reference: reference ?? "",
                amount: amount, currency: intent.terms.currency))
    }

    /// Changes the balance, in the account's currency, and returns the transaction.
    ///
    /// - Parameter fee: gets the converted amount.
    @discardableResult
    mutating func post(
        _ type: String, _ category: String, _ amount: Int64, _ currency: String, source: String?,
        fee: (Int64) -> Int64 = { _ in 0 }
    ) -> StripeTransaction {
        let own = account.settlementCurrency?.lowercased() ?? currency
        let amount = own == currency ? amount : ProcessorTerms.converted(amount)
        let transaction = StripeTransaction(
            id: newID("txn_"), created: now, type: type, category: category, amount: amount,
            fee: fee(amount), currency: own, isConverted: own != currency, source: source)
        transactions.put(transaction)
        return transaction
    }
}
