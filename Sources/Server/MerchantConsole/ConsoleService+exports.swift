import MerchantAPI
import Payments
import Primitives
import Records
import Requests

/// A list that can be exported.
private enum Export: String {
    case payments, refunds, disputes, customers, payouts
    case balanceTransactions = "balance_transactions"

    var columns: [String] {
        let rest =
            switch self {
            case .payments:
                "amount amount_received amount_refunded currency status card customer email "
                    + "description metadata"
            case .refunds: "amount currency status reason payment metadata"
            case .disputes: "amount currency status reason payment evidence_due_utc"
            case .customers: "name email phone description metadata"
            case .payouts:
                "amount currency status arrival_utc description metadata "
                    + PayoutTotals.names.dropLast().joined(separator: " ")
            case .balanceTransactions:
                "amount fee net currency type source available_utc payment checkout_session "
                    + "description metadata payout payout_status payout_arrival available_local"
            }
        // Behind the released columns, whose places stay.
        let last = self == .payouts ? " adjustments" : ""
        return "id created_utc \(rest) created_local time_zone\(last)".split(separator: " ")
            .map(String.init)
    }
}

/// Reads the page of an export that follows a row.
private struct ExportPages {
    let reader: PayoutReader
    /// The id of that row; nil for the first page.
    let last: String?
    let from, through: Int64?

    func payments() async throws(APIError) -> Listed<Payment> {
        try await read(.payments(page(of: PaymentList()) { PaymentID($0) }))
    }

    func parts(_ kind: PartList, prefix: String) async throws(APIError) -> Listed<PaymentPart> {
        try await read(.parts(page(of: kind) { PartID(prefix: prefix, $0) }))
    }

    func records<Record: StoredRecord>(_: Record.Type, _ parse: (String) -> IdentifierStem?)
        async throws(APIError) -> Listed<Record>
    {
        let found = try await read(.objects(page(of: RecordList.all(Record.kind), parse)))
        return (found.items.compactMap(Record.init(record:)), found.hasMore)
    }

    func transactions(of payout: PayoutID?) async throws(APIError) -> Listed<BalanceTransaction> {
        let page = TransactionPage(
            payout: payout, limit: 100, cursor: try cursor { BalanceTransactionID($0) },
            isBefore: false, createdFrom: from, createdThrough: through)
        return try await read(.transactions(page))
    }

    private func page<List: PagedList>(of list: List, _ parse: (String) -> List.Position?)
        throws(APIError) -> ListPage<List>
    {
        ListPage(
            kind: list, limit: 100, cursor: try cursor(parse).map { .after($0) }, createdFrom: from,
            createdThrough: through)
    }

    private func cursor<ID>(_ parse: (String) -> ID?) throws(APIError) -> ID? {
        guard let last else { return nil }
        guard let id = parse(last) else { throw .invalidCursor }
        return id
    }

    private func read<Page: Sendable>(_ query: ShardQuery<Page?>) async throws(APIError) -> Page {
        guard let page = try await reader.ask(query) else { throw .invalidCursor }
        return page
    }
}

/// One part of a file. It is built in memory: the browser asks for the next one, and joins them.
private struct ExportPart {
    let export: Export
    var reader: PayoutReader
    /// The one payout whose transactions are exported.
    var payout: Payout?
    var csv = CSVWriter()
    var rowCount = 0

    private static let rowCountMax = 1000
    private static let byteCountMax = 4 << 20

    /// Returns the cursor of the next part: the id of a row, or that of unfinished totals.
    mutating func fill(after cursor: String?, from: Int64?, through: Int64?)
        async throws(APIError) -> String?
    {
        var next = cursor
        if export == .payouts, let cursor, cursor.contains("~") {
            let totals = try await reader.totals(at: cursor)
            if let unfinished = try await write(totals) { return unfinished }
            next = totals.payout.id.description
        }
        repeat {
            next = try await writePage(after: next, from: from, through: through)
        } while next != nil && rowCount < Self.rowCountMax && csv.bytes.count < Self.byteCountMax
            && !reader.isSpent
        return next
    }

    /// Writes the page behind an id; returns the cursor of the next.
    private mutating func writePage(after last: String?, from: Int64?, through: Int64?)
        async throws(APIError) -> String?
    {
        let pages = ExportPages(reader: reader, last: last, from: from, through: through)
        let (ids, hasMore): ([String], Bool)
        switch export {
        case .payments:
            let (payments, more) = try await pages.payments()
            (ids, hasMore) = (payments.map { csv.row($0) }, more)
        case .balanceTransactions:
            let (found, more) = try await pages.transactions(of: payout?.id)
            let payouts = try await payouts(of: found)
            ids = found.indices.map { place in csv.row(found[place], payouts.map { $0[place] }) }
            hasMore = more
        case .payouts:
            let (payouts, more) = try await pages.records(Payout.self) { PayoutID($0)?.stem }
            for (place, payout) in payouts.enumerated() {
                if place > 0, reader.isSpent { return payouts[place - 1].id.description }
                if let unfinished = try await write(PayoutTotals(payout)) { return unfinished }
            }
            return more ? payouts.last?.id.description : nil
        case .customers:
            let (customers, more) = try await pages.records(Customer.self) { CustomerID($0)?.stem }
            (ids, hasMore) = (customers.map { csv.row($0) }, more)
        case .refunds:
            let (parts, more) = try await pages.parts(.refunds, prefix: "re_")
            ids = parts.map { csv.row($0.payment.refunds[$0.number], of: $0.payment) }
            hasMore = more
        case .disputes:
            let (parts, more) = try await pages.parts(.disputes, prefix: "dp_")
            ids = parts.map { csv.row($0.payment.disputes[$0.number], of: $0.payment) }
            hasMore = more
        }
        rowCount += ids.count
        return hasMore ? ids.last : nil
    }

    /// Writes a payout's row; returns a cursor instead if its totals need another part.
    private mutating func write(_ begun: PayoutTotals) async throws(APIError) -> String? {
        var totals = begun
        if totals.payout.terms.period != nil {
            try await reader.advance(&totals)
            guard totals.isWhole else { return totals.cursor }
        }
        _ = csv.row(totals.payout, totals.isWhole ? totals.amounts : nil)
        rowCount += 1
        return nil
    }

    /// Nil while older nodes cannot tell them.
    private func payouts(of transactions: [BalanceTransaction]) async throws(APIError)
        -> [PayoutMention?]?
    {
        if let payout { return transactions.map { _ in PayoutMention(payout) } }
        guard reader.service.gateway.clusterVersion.supports(.supportSearch) else { return nil }
        return try await reader.ask(.payouts(of: transactions.map(\.id)))
    }
}

extension ConsoleService {
    static func export(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        guard let export = Export(rawValue: call.id) else { throw .consoleRouteMissing }
        let (from, through) = try call.parameters.creationRange()
        let cursor = try call.parameters.text("starting_after")
        let zone = try ExportZone(&call.parameters)
        let payout = export == .balanceTransactions ? try call.parameters.text("payout") : nil
        try call.parameters.finish()
        var part = ExportPart(
            export: export,
            reader: PayoutReader(service: service, merchant: user.merchant, call: call))
        if let payout { part.payout = try await part.reader.scheduledPayout(payout) }
        part.csv.zone = zone
        if export == .balanceTransactions, let account = try await part.reader.ask(.account) {
            part.csv.showsRates = account.settings.settlement != nil
        }
        let rates = [
            "customer_facing_amount", "customer_facing_currency", "exchange_rate", "conversion_fee",
        ]
        if cursor == nil { part.csv.header(export.columns + (part.csv.showsRates ? rates : [])) }
        let next = try await part.fill(after: cursor, from: from, through: through)
        let owner = MerchantMode(merchant: user.merchant, isLive: call.isLive)
        part.csv.show(
            try await service.api.names(of: part.csv.markedIDs, for: owner, by: call.deadline))
        try await service.log(
            user.member, "export.\(export.rawValue)", isLive: call.isLive, "\(part.rowCount) rows",
            call)
        var answer = Answer(download: part.csv.bytes)
        answer.contentType = "text/csv; charset=utf-8"
        return .console(answer, more: next.map { [("Sunny-Next", $0)] } ?? [])
    }
}

// Each returns the id of its row.
extension CSVWriter {
    private mutating func row(
        _ id: String, _ created: Timestamp, _ rest: (inout CSVWriter) -> Void,
        last: (inout CSVWriter) -> Void = { _ in }
    ) -> String {
        self.id(id)
        time(created)
        rest(&self)
        localTime(created)
        text(zone.name)
        last(&self)
        endRow()
        return id
    }

    private mutating func amounts(_ amounts: [Int64], _ currency: Currency) {
        for one in amounts { amount(one, currency) }
        text(currency.code)
    }

    private mutating func texts(_ texts: String?...) {
        for one in texts { text(one) }
    }

    fileprivate mutating func row(_ payment: Payment) -> String {
        row(payment.id.description, payment.created) { csv in
            let (terms, method) = (payment.terms, payment.method ?? payment.attempts.last?.method)
            csv.amounts(
                [payment.shownAmount, payment.amountReceived, payment.amountRefunded],
                terms.amount.currency)
            csv.texts(payment.statusName.word, method.map { $0.instrument.label(separator: " ") })
            csv.id(terms.details.customer?.description)
            csv.texts(terms.receiptEmail ?? method?.billing.email, terms.description)
            csv.metadata(terms.metadata)
        }
    }

    fileprivate mutating func row(_ refund: Refund, of payment: Payment) -> String {
        row(payment.refundID(refund), refund.created) { csv in
            csv.amounts([refund.amount], payment.terms.amount.currency)
            csv.texts(refund.statusWord, refund.reason?.name, payment.id.description)
            csv.metadata(refund.metadata)
        }
    }

    fileprivate mutating func row(_ dispute: Dispute, of payment: Payment) -> String {
        row(payment.disputeID(dispute), dispute.opened) { csv in
            csv.amounts([dispute.amount], payment.terms.amount.currency)
            csv.texts(dispute.status.name, dispute.reason.name, payment.id.description)
            csv.time(dispute.evidenceDue)
        }
    }

    /// - Parameter payout: nil where it cannot be told, and `.some(nil)` before there is one.
    fileprivate mutating func row(_ transaction: BalanceTransaction, _ payout: PayoutMention??)
        -> String
    {
        let entry = transaction.entry
        return row(transaction.id.description, entry.at) { csv in
            csv.amounts(
                [entry.merchantNet + entry.fee, entry.fee, entry.merchantNet],
                transaction.source.currency)
            csv.texts(transaction.words.type, transaction.sourceID)
            csv.time(transaction.availableSince)
            switch transaction.source {
            case .payment(let payment):
                csv.texts(
                    payment.id.description,
                    payment.terms.details.session?.text(isLive: payment.isLive),
                    payment.terms.description)
                csv.metadata(payment.terms.metadata)
            case .payout(let own):
                csv.texts(nil, nil, own.terms.description)
                csv.metadata(own.metadata)
            case .adjustment(let own):
                csv.texts(own.payment?.description, nil, transaction.shownDescription)
                csv.metadata([])
            }
            if let payout {
                csv.texts(payout?.id.description, payout?.status.name, payout?.arrival.description)
            } else {
                csv.texts("unknown", nil, nil)
            }
            csv.localTime(transaction.availableSince)
        } last: { csv in
            guard csv.showsRates else { return }
            guard let own = transaction.presentedAmount else {
                return csv.texts(nil, nil, nil, nil)
            }
            csv.amounts([own.minorUnits], own.currency)
            csv.text(transaction.rate?.decimal)
            csv.amount(transaction.conversionFee, transaction.source.currency)
        }
    }

    fileprivate mutating func row(_ customer: Customer) -> String {
        row(customer.id.description, customer.created) { csv in
            let contact = customer.details?.contact
            csv.texts(contact?.name, contact?.email, contact?.phone)
            csv.text(customer.details?.description)
            csv.metadata(customer.header.metadata)
        }
    }

    /// A payout by hand has no totals.
    fileprivate mutating func row(_ payout: Payout, _ totals: [Int64]?) -> String {
        let amount = payout.terms.amount
        return row(payout.id.description, payout.terms.created) { csv in
            csv.amounts([amount.minorUnits], amount.currency)
            csv.text(payout.status.name)
            csv.time(payout.terms.arrival.start)
            csv.text(payout.terms.description)
            csv.metadata(payout.metadata)
            for place in PayoutTotals.names.indices.dropLast() {
                if let totals { csv.amount(totals[place], amount.currency) } else { csv.text(nil) }
            }
        } last: { csv in
            if let sum = totals?.last { csv.amount(sum, amount.currency) } else { csv.text(nil) }
        }
    }
}
