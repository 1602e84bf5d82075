public import Connectors
import Payments
public import Primitives
import WebWire

// A batch is an automatic payout with its balance transactions. Stripe does not tell which
// transactions a manual payout has paid, so an account without automatic ones has no batches.
//
// A debit has its `payment` from the start, and a `payment_failure_refund` if it fails. So only the
// status of its charge tells that money has come.

extension StripeConnector: ProcessorBooks {
    public func batch(after last: String?, since: Timestamp, send: Send) async throws(BooksFault)
        -> ProcessorBatch?
    {
        try await read(after: last, since: since, isFormer: false, send)
    }

    public func formerBatch(after last: String?, since: Timestamp, send: Send)
        async throws(BooksFault) -> ProcessorBatch?
    {
        try await read(after: last, since: since, isFormer: true, send)
    }

    public func isBatch(_ name: String, before other: String, send: Send) async throws(BooksFault)
        -> Bool
    {
        let later: [String] = try await StripeLists.all("/payouts", [], newerThan: name, send) {
            $0.objectID
        }
        return later.contains(other)
    }

    public func batchNames(since: Timestamp, send: Send) async throws(BooksFault) -> [String] {
        try await StripeLists.all("/payouts", [Self.created(since)], send) {
            Self.isBatch($0) ? $0.objectID : nil
        }
    }

    private static func isBatch(_ payout: JSONValue) -> Bool {
        payout["automatic"] == true && payout["reconciliation_status"] != "not_applicable"
    }

    private func read(after last: String?, since: Timestamp, isFormer: Bool, _ send: Send)
        async throws(BooksFault) -> ProcessorBatch?
    {
        let query: Form = last == nil ? [Self.created(since)] : []
        let payouts = try await StripeLists.all("/payouts", query, newerThan: last, send) {
            Self.isBatch($0) ? $0 : nil
        }
        guard let payout = payouts.first, payout["reconciliation_status"] == "completed" else {
            return nil
        }
        guard let name = payout.objectID, let paid = payout.amount("amount"),
            let created = payout.time("created")
        else { throw .unreadable("a payout lacks its id, amount or time") }
        // The payout's own line is made of the payout, which the others then have to add up to.
        var all = try await StripeLists.all(
            "/balance_transactions", [("payout", name), Self.sources], send
        ) { transaction throws(BooksFault) -> StripeTransaction? in
            try StripeTransaction(transaction, isFormer: isFormer)
        }
        guard !all.contains(where: { $0.line.reference != nil && $0.chargeStatus == "pending" })
        else { throw .unavailable("payout \(name) has a debit that is still under way") }
        try await Self.findReferences(of: &all, send)
        var lines = StripeTransaction.lines(of: all)
            .filter { $0.kind != .payout || $0.id != name || $0.net.units != -paid.units }
        lines.append(BookLine(.payout, id: name, net: BookAmount(-paid.units, paid.currency)))
        return try ProcessorBatch(name: name, day: CivilDay(created), lines: lines)
    }

    /// The cursor is the id of the oldest transaction so far: one second can have any number.
    public func listing(
        of period: BookPeriod, send: Send
    ) async throws(BooksFault) -> BookListing? {
        let query: Form = [Self.created(period.start), Self.sources]
        var (rest, all, callCount) = (period, [StripeTransaction](), 0)
        repeat {
            let page = try await StripeLists.page(
                "/balance_transactions", query, from: rest.cursor, send)
            var found: [StripeTransaction] = []
            for object in page.objects { found.append(try StripeTransaction(object)) }
            callCount += 1 + (try await Self.findReferences(of: &found, send))
            all += found.filter { $0.chargeStatus != "pending" }
            rest.cursor = page.next
        } while rest.cursor != nil && callCount < BookListing.pageCountMax
        let lines = StripeTransaction.lines(of: all.reversed())
        return BookListing(
            lines.filter { $0.kind == .capture || $0.kind == .refund },
            rest: rest.cursor == nil ? nil : rest)
    }

    public var needsPositiveBalance: Bool { true }

    /// An automatic payout leaves out the transactions that are still pending, for up to a week.
    private static let pendingMilliseconds = 7 * CivilDay.milliseconds

    public func unpaidBalances(since: Timestamp, send: Send) async throws(BooksFault)
        -> [UnpaidBalance]
    {
        let balance = try await StripeLists.object(
            StripeCall.list.get("/balance", []), .reports, send)
        var found: [UnpaidBalance] = []
        for funds in balance["available"].elements {
            guard let amount = funds.amount("amount"), amount.units <= 0 else { continue }
            let (path, query) = (
                "/balance_transactions", [("currency", amount.currency), Self.sources] as Form
            )
            let newest = try await StripeLists.page(path, query, from: nil, send).objects
            // A payout has emptied this balance.
            if amount.units == 0, newest.first.map({ $0["type"] == "payout" }) ?? true { continue }
            let payouts = try await StripeLists.page(
                path, query + [("type", "payout")], from: nil, send)
            var start = since
            if let payout = payouts.objects.first?["source"], let time = payout.time("created") {
                start = time.advanced(
                    byMilliseconds: payout["automatic"] == true ? -Self.pendingMilliseconds : 0)
            }
            let converted = newest.compactMap { $0["source"].amount("amount")?.currency }
            found += Set(converted + [amount.currency]).sorted().map {
                UnpaidBalance(currency: $0, since: start)
            }
        }
        return found
    }

    public func disputes(
        since: Timestamp, send: Send
    ) async throws(BooksFault) -> [ProcessorNotice] {
        let query: Form = [Self.created(since), ("expand[]", "data.payment_intent")]
        return try await StripeLists.all("/disputes", query, service: .disputes, send) {
            StripeNotices.dispute($0)
        }
    }

    public func submit(_ evidence: DisputeEvidence, send: Send) async throws(BooksFault) {
        try await StripeEvidence.submit(evidence, send)
    }

    private static func created(_ since: Timestamp) -> (String, String?) {
        ("created[gte]", "\(max(0, since.seconds))")
    }

    private static let sources: (String, String?) = ("expand[]", "data.source")

    /// Gives disputes, and refunds that we did not order, the reference of their intent. Returns
    /// the number of calls.
    @discardableResult
    private static func findReferences(
        of all: inout [StripeTransaction], _ send: Send
    ) async throws(BooksFault) -> Int {
        var known: [String: (reference: ProcessorReference?, merchant: MerchantID?)] = [:]
        for place in all.indices {
            guard let id = all[place].unnamedIntent else { continue }
            if known[id] == nil {
                let call = StripeCall.readIntent.get("/payment_intents/\(id)", [])
                let intent = try await StripeLists.object(call, .reports, send)
                known[id] = (intent.reference, intent.merchant)
            }
            all[place].line.reference = known[id]?.reference
            all[place].line.merchant = known[id]?.merchant
        }
        return known.count
    }
}

/// Reads Stripe's lists, whose pages have the newest object first.
enum StripeLists {
    /// The values that `read` makes of all objects, the oldest first. They are held in memory, so
    /// the list has the bound of a batch.
    static func all<Value>(
        _ path: String, _ query: Form, newerThan start: String? = nil,
        service: WebCall.Service = .reports, _ send: ProcessorBooks.Send,
        read: (JSONValue) throws(BooksFault) -> Value?
    ) async throws(BooksFault) -> [Value] {
        var (cursor, values) = (start, [Value]())
        for _ in 0...ProcessorBatch.lineCountMax / 100 {
            let (objects, next) = try await page(
                path, query, from: cursor, towardsNewer: start != nil, service: service, send)
            for object in objects {
                if let value = try read(object) { values.append(value) }
            }
            guard next != nil else { return start == nil ? values.reversed() : values }
            cursor = next
        }
        throw .unreadable("\(path) does not end")
    }

    /// The objects behind a cursor, the nearest first, and the cursor of the next page.
    static func page(
        _ path: String, _ query: Form, from cursor: String?, towardsNewer: Bool = false,
        service: WebCall.Service = .reports, _ send: ProcessorBooks.Send
    ) async throws(BooksFault) -> (objects: [JSONValue], next: String?) {
        let paging: Form = [
            ("limit", "100"), (towardsNewer ? "ending_before" : "starting_after", cursor),
        ]
        let page = try await object(StripeCall.list.get(path, query + paging), service, send)
        guard case .array(var objects) = page["data"], let hasMore = page["has_more"].flag else {
            throw .unreadable("\(path) is no list")
        }
        if towardsNewer { objects.reverse() }
        guard hasMore else { return (objects, nil) }
        guard let last = objects.last?.objectID, last != cursor else {
            throw .unreadable("\(path) does not end")
        }
        return (objects, last)
    }

    static func object(
        _ call: WebCall, _ service: WebCall.Service, _ send: ProcessorBooks.Send
    ) async throws(BooksFault) -> JSONValue {
        var call = call
        call.service = service
        let sent = try await send(call)
        guard let answer = StripeAnswer(sent.message), answer.isSuccess else {
            let error = StripeAnswer(sent.message)?.refusal?.text ?? "no object"
            let reason = "\(call.name) was answered with \(sent.status), and \(error)"
            let isRefused = call.method == "POST" && StripeAnswer(sent.message)?.isInvalid == true
            throw isRefused ? .refused(reason) : .unreadable(reason)
        }
        return answer.body
    }
}
