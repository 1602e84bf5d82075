import Cluster
import Gateway
import Payments
import Primitives
import Queries
import Records
import StateStore

/// Reads a report's balance transactions or invoices a page at a time, the oldest first. Rows are
/// decoded and written on the reading thread.
struct ReportWalk: Sendable {
    private let replica: Replica<GatewayMachine>
    private let run: ReportRun
    private var sheet: ReportSheet
    /// The unread part of the present list; empty between two payouts.
    private var stretch = ListPosition.last..<ListPosition.last
    /// The payout whose list is read, and the part of its amount that no row has explained yet.
    private var payout: Payout?
    private var unexplained: Int64 = 0
    private var taxes: TaxWalk?
    private(set) var isAtEnd = false

    /// Payments wait for the same thread.
    static let pageCount = 256

    init(
        _ run: ReportRun, zone: ZoneOffsets, after carried: CurrencySums,
        in replica: Replica<GatewayMachine>
    ) {
        (self.run, self.replica) = (run, replica)
        sheet = ReportSheet(run.terms, zone: zone)
        for (currency, net) in zip(carried.currencies, carried.amounts) {
            sheet.carry(net, currency)
        }
        let end = ListPosition(created: run.terms.end?.milliseconds ?? 0, id: "")
        let start = ListPosition(created: run.terms.start?.milliseconds ?? 0, id: "")
        switch run.terms.type.scope {
        case .history: stretch = ListPosition.first..<end
        case .activity, .payouts, .invoices: stretch = min(start, end)..<end
        case .taxes: taxes = TaxWalk(of: run.owner, before: end, in: replica)
        case .paid, .paidByOne: break
        }
    }

    /// The bytes of one more step, which may be none; nil when the node ends.
    mutating func next() async -> [UInt8]? {
        if !stretch.isEmpty || taxes?.isAtEnd == false {
            guard await readPage() else { return nil }
            var names = ImportedNames(of: run.owner)
            for id in sheet.markedIDs where names[id] == nil {
                if let alias: Alias = await replica.stored(id.stem) { names.add(alias) }
            }
            sheet.show(names)
            return sheet.takeBytes()
        }
        if let payout, unexplained != 0 { sheet.add(ReportItem(carried: unexplained, by: payout)) }
        (payout, unexplained) = (await nextPayout(), 0)
        if let terms = payout?.terms {
            let currency = terms.amount.currency
            if terms.period != nil, run.terms.currency ?? currency == currency {
                (stretch, unexplained) = (
                    ListPosition.first..<ListPosition.last, terms.amount.minorUnits
                )
            }
        } else {
            sheet.finish()
            isAtEnd = true
        }
        return sheet.takeBytes()
    }

    private func nextPayout() async -> Payout? {
        if let id = run.terms.payout { return payout == nil ? await replica.payout(id) : nil }
        guard run.terms.type.scope == .paid, let start = run.terms.start, let end = run.terms.end
        else { return nil }
        let last = ListPosition(
            created: (payout?.terms.created ?? start).milliseconds, id: payout?.id.stem.text ?? "")
        let query = AggregateQuery(
            group: replica.group, kind: .payout, owner: run.owner.listText, cursor: .before(last),
            createdThrough: end.advanced(byMilliseconds: -1).milliseconds, limit: 1)
        return await replica.list(query).first?.record.flatMap { Payout(record: $0) }
    }

    private mutating func readInvoices() async -> Bool {
        let (list, before) = (SearchList(AggregateKind(.invoice), of: run.owner), sheet)
        let page = await replica.read(list, stretch, limit: Self.pageCount, isUpwards: true) {
            objects, end in
            var (sheet, invoices) = (before, [Invoice]())
            for case (_, .billing(.invoice(let one))) in objects { invoices.append(one) }
            sheet.add(invoices)
            return (sheet, end)
        }
        guard let (written, end) = page else { return false }
        (sheet, stretch) = (written, end..<stretch.upperBound)
        return true
    }

    private mutating func readPage() async -> Bool {
        if taxes != nil {
            guard let written = await taxes?.next(sheet) else { return false }
            sheet = written
            return true
        }
        if run.terms.type.scope == .invoices { return await readInvoices() }
        var list = SearchList(.transaction, of: run.owner)
        if let terms = payout?.terms, let period = terms.period {
            let name = Purse.list(of: run.owner, terms.amount.currency, period: period)
            list = SearchList(.share, owner: name)
        }
        let paidBy = payout
        let page = await replica.read(list, stretch, limit: Self.pageCount, isUpwards: true) {
            objects, end in
            var items: [ReportItem] = []
            for case (_, .transaction(let one)) in objects {
                items.append(ReportItem(one, paidBy: paidBy))
            }
            return (items, end)
        }
        guard let (items, end) = page, let written = await write(await withPayouts(items)) else {
            return false
        }
        if payout != nil { unexplained -= items.reduce(0) { $0 + $1.net } }
        (sheet, stretch) = (written, end..<stretch.upperBound)
        return true
    }

    private func withPayouts(_ items: [ReportItem]) async -> [ReportItem] {
        let isShown = run.terms.columns.contains {
            $0.hasPrefix("automatic_") || $0.hasPrefix("payout_") && run.terms.type != .payouts
        }
        guard payout == nil, isShown else { return items }
        var items = items
        let mentions = await replica.payouts(of: items.compactMap { $0.transaction?.id }, run.owner)
        for case (let place, let mention?) in mentions.enumerated() {
            items[place].paidBy = await replica.payout(mention.id)
        }
        return items
    }

    private func write(_ items: [ReportItem]) async -> ReportSheet? {
        let showsCustomers = run.terms.columns.contains { $0.hasPrefix("customer_") }
        let keys: [AggregateKey?] = items.map { item in
            guard showsCustomers, let id = item.payment?.terms.details.customer else { return nil }
            return .record(RecordID(.customer, id.stem), in: replica.group)
        }
        let showsInvoices = run.terms.columns.contains {
            $0.hasPrefix("invoice_") || $0 == "subscription_id"
        }
        let invoiceKeys: [AggregateKey?] = items.map { item in
            guard showsInvoices, let id = item.payment?.terms.details.invoice else { return nil }
            return .record(RecordID(.invoice, id.stem), in: replica.group)
        }
        let before = sheet
        return await replica.read((keys + invoiceKeys).compactMap { $0 }) { found in
            var sheet = before
            for (place, var item) in items.enumerated() {
                item.customer = keys[place].flatMap { found[$0]?.record }.flatMap(Customer.init)
                item.invoice = invoiceKeys[place].flatMap { found[$0]?.record }.flatMap(
                    Invoice.init)
                sheet.add(item)
            }
            return sheet
        }
    }
}
