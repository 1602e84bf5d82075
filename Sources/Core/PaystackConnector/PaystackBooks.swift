public import Connectors
import Payments
public import Primitives
import WebWire

// A batch is a settlement that was paid:
//
//   its transactions, less their fees   = total_amount
//   less refunds (PaystackDeductions)
//   less other deductions, as a break   = effective_amount, the payout

extension PaystackConnector: ProcessorBooks {
    /// Twenty calls at each visit. The result of an older refund comes with its settlement.
    private static let watchedRefundCount = 2000

    /// The first settlements may deduct refunds from before the credential was set.
    private static let leadDayCount: Int64 = 30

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

    private func read(after last: String?, since: Timestamp, isFormer: Bool, _ send: Send)
        async throws(BooksFault) -> ProcessorBatch?
    {
        let lastID = last.flatMap { UInt64($0) }
        guard last == nil || lastID != nil else {
            throw .unreadable("a settlement's id is a number")
        }
        func isNew(_ settlement: JSONValue) -> Bool {
            lastID.map { settlement.id ?? 0 > $0 }
                ?? (settlement["createdAt"].time ?? since >= CivilDay(since).start)
        }
        let listed = try await list("/settlement", send: send) { !$0.allSatisfy(isNew) }
        guard let settlement = listed.first(where: isNew), let id = settlement.id else {
            return nil
        }
        if settlement["status"] == "pending" || settlement["status"] == "processing" { return nil }
        guard settlement["status"] == "success" else {
            throw .unreadable("settlement \(id) was not paid")
        }
        guard let total = settlement.amount("total_amount"),
            let paid = settlement.amount("effective_amount"),
            let time = settlement["settlement_date"].time
        else { throw .unreadable("settlement \(id) lacks its amounts or its date") }
        var lines = try await list("/settlement/\(id)/transactions", send: send).map(Self.capture)
        let deducted = total.units - paid.units
        var refunds: [BookLine] = []
        if deducted > 0, isFormer {
            refunds = try await formerRefunds(in: id, upTo: deducted, send)
        } else if deducted > 0 {
            refunds = try await self.refunds(in: settlement, since: since, send)
        }
        let rest = refunds.reduce(deducted) { $0 + $1.net.units }
        lines += refunds
        if rest != 0 {
            lines.append(BookLine(.other, id: "\(id)", net: .init(-rest, paid.currency)))
        }
        lines.append(BookLine(.payout, id: "\(id)", net: BookAmount(-paid.units, paid.currency)))
        return try ProcessorBatch(name: "\(id)", day: CivilDay(time), lines: lines)
    }

    public var needsPositiveBalance: Bool { true }

    /// Adds up the list since the last settlement: Paystack's `/balance` is that for transfers.
    public func unpaidBalances(since: Timestamp, send: Send) async throws(BooksFault)
        -> [UnpaidBalance]
    {
        let settlements = try await list("/settlement", send: send) { _ in true }
        let start = settlements.last.flatMap { $0.created ?? $0["settlement_date"].time } ?? since
        var (rest, sums) = (Optional(BookPeriod(start: start)), [String: Int128]())
        // An account with longer lists than one part of each kind is not short of sales.
        for _ in 0..<2 {
            guard let period = rest, let part = try await listing(of: period, send: send) else {
                break
            }
            for line in part.lines { sums[line.net.currency, default: 0] += Int128(line.net.units) }
            rest = part.rest
        }
        return sums.filter { rest == nil && $0.value <= 0 }.keys.sorted().map {
            UnpaidBalance(currency: $0, since: start)
        }
    }

    /// Lists the transactions, and then the refunds. The cursor has the list, its next page, and
    /// the lowest id so far: a new object pushes others on to the next page.
    public func listing(of period: BookPeriod, send: Send) async throws(BooksFault) -> BookListing?
    {
        let cursor = (period.cursor ?? "t").split(separator: "-")
        let numbers = cursor.dropFirst().compactMap { UInt64($0) }
        let (isOfRefunds, bound) = (cursor.first == "r", numbers.dropFirst().first ?? .max)
        // Lists go by the time of the prompt, which may be paid later.
        let query =
            Self.from(period.start.advanced(byMilliseconds: -CivilDay.milliseconds))
        let first = Int(Int32(clamping: numbers.first ?? 1))
        var pageCount = 0
        let listed = try await list(
            isOfRefunds ? "/refund" : "/transaction", query, from: first, send: send
        ) { _ in
            pageCount += 1
            return pageCount == BookListing.pageCountMax
        }
        let objects = listed.filter { $0.id ?? 0 < bound }
        var lines: [BookLine] = []
        for object in objects {
            if !isOfRefunds {
                guard ["success", "reversed", "reversal-pending"].contains(object["status"]) else {
                    continue
                }
                lines.append(try Self.capture(object))
            } else if object["status"] == "processed" || object.isDeducted
                || object["status"] != "failed" && object.ownReference != nil
            {
                lines.append(try await Self.refund(object, send))
            }
        }
        var rest = period
        rest.cursor = isOfRefunds ? nil : "r"
        if pageCount == BookListing.pageCountMax {
            let lowest = objects.first?.id ?? bound
            rest.cursor = "\(isOfRefunds ? "r" : "t")-\(first + pageCount)-\(lowest)"
        }
        return BookListing(
            lines.filter { ($0.at ?? period.start).seconds >= period.start.seconds },
            rest: rest.cursor == nil ? nil : rest)
    }

    /// Gives the results of refunds, also of those from the dashboard: webhooks need not say which
    /// refund they mean, and a failed one is in no settlement.
    public func disputes(
        since: Timestamp, send: Send
    ) async throws(BooksFault) -> [ProcessorNotice] {
        var count = 0
        return try await list("/refund", Self.from(since), send: send) { page in
            count += page.count
            return count >= Self.watchedRefundCount
        }.compactMap(\.refundNotice)
    }

    public func submit(_ evidence: DisputeEvidence, send: Send) async throws(BooksFault) {
        throw .refused("disputes are answered in Paystack's dashboard")
    }

    /// The lines of the refunds that a settlement has deducted, wholly or in part.
    private func refunds(in settlement: JSONValue, since: Timestamp, _ send: Send)
        async throws(BooksFault) -> [BookLine]
    {
        let start = CivilDay(since).advanced(by: -Self.leadDayCount).start
        func isRecent(_ one: JSONValue) -> Bool { one.created ?? start >= start }
        func isAlike(_ one: JSONValue) -> Bool { one["currency"] == settlement["currency"] }
        var deductions = PaystackDeductions(
            try await list("/refund", Self.from(start), send: send).filter(isAlike))
        let all = try await list("/settlement", send: send) { !$0.allSatisfy(isRecent) }
        for earlier in all
        where isRecent(earlier) && isAlike(earlier) && earlier.id ?? 0 < settlement.id ?? 0 {
            _ = deductions.take(earlier)
        }
        let before = deductions.advance
        var lines: [BookLine] = []
        for refund in deductions.take(settlement) {
            lines.append(try await Self.refund(refund, send))
        }
        guard before != deductions.advance else { return lines }
        let carried = BookAmount(before - deductions.advance, settlement["currency"].text ?? "")
        return lines + [BookLine(.carried, net: carried)]
    }

    /// Version 19 finds only the refunds that name their settlement, and only our own references.
    private func formerRefunds(in settlement: UInt64, upTo deducted: Int64, _ send: Send)
        async throws(BooksFault) -> [BookLine]
    {
        func isOwn(_ refund: JSONValue) -> Bool { refund["settlement"].id == settlement }
        var (rest, lines) = (deducted, [BookLine]())
        let listed = try await list("/refund", send: send) { page in
            rest = page.filter(isOwn).reduce(rest) { $0 - ($1["amount"].whole ?? 0) }
            return rest <= 0
        }
        for refund in listed where isOwn(refund) {
            var line = try await Self.refund(refund, send)
            line.reference = refund["merchant_note"].reference
            lines.append(line)
        }
        return lines
    }

    /// The objects of a list, the oldest first. Its pages begin with the newest.
    ///
    /// - Parameter isEnough: gets each page's new objects.
    private func list(
        _ path: String, _ query: [(String, String?)] = [], from first: Int = 1, send: Send,
        isEnough: ([JSONValue]) -> Bool = { _ in false }
    ) async throws(BooksFault) -> [JSONValue] {
        var found: [UInt64: JSONValue] = [:]
        for number in first..<first + ProcessorBatch.lineCountMax / PaystackCall.pageSize {
            var call = PaystackCall.page(Int64(number), of: path, query)
            call.service = .reports
            guard let page = PaystackAnswer(try await send(call))?.page else {
                throw .unreadable("\(path) is no list")
            }
            var fresh: [JSONValue] = []
            for object in page.objects {
                guard let id = object.id else { throw .unreadable("an entry of \(path) has no id") }
                // A new object pushes others on to the next page.
                if found.updateValue(object.booked, forKey: id) == nil { fresh.append(object) }
            }
            if found.count > ProcessorBatch.lineCountMax { break }
            if isEnough(fresh) || page.next == nil {
                return found.sorted { $0.key < $1.key }.map(\.value)
            }
            if fresh.isEmpty { break }
        }
        throw .unreadable("\(path) does not end")
    }

    private static func from(_ time: Timestamp) -> [(String, String?)] {
        [("from", WebTime.rfc3339(max(time, Timestamp(milliseconds: 0))))]
    }

    private static func capture(_ transaction: JSONValue) throws(BooksFault) -> BookLine {
        guard let id = transaction.id, let gross = transaction.amount(),
            let fee = transaction["fees"] == .null ? 0 : transaction["fees"].whole
        else { throw .unreadable("a transaction lacks its amount or its fees") }
        let merchant = transaction["metadata"][PaystackCall.merchantKey].text
        return BookLine(
            .capture, reference: transaction["reference"].reference, id: "\(id)", gross: gross,
            net: BookAmount(gross.units - fee, gross.currency), fee: fee, attemptID: "\(id)",
            merchant: merchant.flatMap { MerchantID($0) }, at: transaction["paid_at"].time)
    }

    /// One that was made elsewhere gets the reference of its transaction.
    private static func refund(_ refund: JSONValue, _ send: Send) async throws(BooksFault)
        -> BookLine
    {
        guard let id = refund.id, let amount = refund.amount() else {
            throw .unreadable("a refund lacks its amount")
        }
        let transaction = refund["transaction"].id.map { "\($0)" }
        var reference = refund.ownReference ?? refund["transaction_reference"].reference
        if reference == nil, refund["transaction_reference"].text == nil, let transaction {
            var call = PaystackCall.list.get("/transaction/\(transaction)")
            call.service = .reports
            guard let answer = PaystackAnswer(try await send(call)),
                answer.isSuccess || answer.isRefusal
            else { throw .unreadable("the transaction of refund \(id)") }
            reference = answer.data["reference"].reference
        }
        return BookLine(
            .refund, reference: reference, id: "\(id)",
            net: BookAmount(-amount.units, amount.currency), attemptID: transaction,
            at: refund.created)
    }
}

extension JSONValue {
    private static let bookedNames: Set = [
        "id", "status", "reference", "amount", "currency", "fees", "metadata", "paid_at",
        "createdAt", "merchant_note", "transaction", "settlement", "settlement_date",
        "total_amount", "effective_amount", "created_at", "refunded_at", "deducted_amount",
        "transaction_reference",
    ]

    /// Only the members that the books need: a whole list is held in memory.
    fileprivate var booked: JSONValue {
        .object(members.filter { Self.bookedNames.contains($0.name) })
    }
}
