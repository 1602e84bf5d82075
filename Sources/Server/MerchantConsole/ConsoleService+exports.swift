import MerchantAPI
import Payments
import Primitives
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

    /// The page behind an id; nil for the id of another kind of object.
    func query(after last: String?, from: Int64?, through: Int64?, payout: PayoutID?)
        -> MerchantQuery?
    {
        func cursor<ID>(_ read: (String) -> ID?) -> ID?? {
            guard let last else { return .some(nil) }
            return read(last).map { .some($0) }
        }
        func parts(_ kind: PartPage.Kind, _ prefix: String) -> MerchantQuery? {
            cursor { PartID(prefix: prefix, $0) }.map { id in
                .parts(
                    PartPage(
                        kind: kind, limit: 100, cursor: id.map { .after($0) }, createdFrom: from,
                        createdThrough: through))
            }
        }
        func objects(_ kind: ObjectPage.Kind, _ stem: IdentifierStem??) -> MerchantQuery? {
            stem.map { stem in
                .objects(
                    ObjectPage(
                        kind: kind, limit: 100, cursor: stem.map { .after($0) }, createdFrom: from,
                        createdThrough: through))
            }
        }
        switch self {
        case .refunds: return parts(.refunds, "re_")
        case .disputes: return parts(.disputes, "dp_")
        case .customers: return objects(.all(.customer), cursor { CustomerID($0)?.stem })
        case .payouts: return objects(.all(.payout), cursor { PayoutID($0)?.stem })
        case .payments:
            return cursor { PaymentID($0) }.map { id in
                .payments(
                    PaymentPage(
                        limit: 100, cursor: id.map { .after($0) }, createdFrom: from,
                        createdThrough: through))
            }
        case .balanceTransactions:
            return cursor { BalanceTransactionID($0) }.map { id in
                .money(
                    .transactions(
                        TransactionPage(
                            payout: payout, limit: 100, cursor: id, isBefore: false,
                            createdFrom: from, createdThrough: through)))
            }
        }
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
            guard
                let query = export.query(
                    after: next, from: from, through: through, payout: payout?.id)
            else { throw .invalidCursor }
            next = try await write(try await reader.ask(query))
        } while next != nil && rowCount < Self.rowCountMax && csv.bytes.count < Self.byteCountMax
            && !reader.isSpent
        return next
    }

    /// Writes a page; returns the cursor of the next.
    private mutating func write(_ reply: QueryReply) async throws(APIError) -> String? {
        let (ids, hasMore): ([String], Bool)
        switch reply {
        case .payments(let payments, let more):
            (ids, hasMore) = (payments.map { csv.row($0) }, more)
        case .transactions(let found, let more):
            let payouts = try await payouts(of: found)
            ids = found.indices.map { place in csv.row(found[place], payouts.map { $0[place] }) }
            hasMore = more
        case .objects(let records, let more) where export == .payouts:
            let payouts = records.compactMap { Payout(record: $0) }
            for (place, payout) in payouts.enumerated() {
                if place > 0, reader.isSpent { return payouts[place - 1].id.description }
                if let unfinished = try await write(PayoutTotals(payout)) { return unfinished }
            }
            return more ? payouts.last?.id.description : nil
        case .objects(let records, let more):
            (ids, hasMore) = (records.compactMap { Customer(record: $0) }.map { csv.row($0) }, more)
        case .parts(let parts, let more) where export == .refunds:
            ids = parts.map { csv.row($0.payment.refunds[$0.number], of: $0.payment) }
            hasMore = more
        case .parts(let parts, let more):
            ids = parts.map { csv.row($0.payment.disputes[$0.number], of: $0.payment) }
            hasMore = more
        default: throw .invalidCursor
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
        guard
            case .report(.payouts(let found)) = try await reader.ask(
                .console(.payouts(of: transactions.map(\.id))))
        else { throw .consoleUnavailable }
        return found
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
        if export == .balanceTransactions,
            case .object(.account(let account)?) = try await part.reader.ask(.account)
        {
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
