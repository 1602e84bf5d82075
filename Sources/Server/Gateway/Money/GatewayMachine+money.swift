import Clearing
import Cluster
import Payments
import Primitives
import Records
import StateStore

// The books, and the lists that follow from their entries.
extension GatewayMachine {
    typealias Table = AggregateTable<GatewayAggregate>

    static func store(_ row: MoneyRow, _ group: GroupID, _ table: inout Table) {
        table.set(row.key(in: group), .money(row))
    }

    static func addBooks(
        of events: [PaymentEvent], _ scope: PaymentScope, _ group: GroupID,
        to keys: inout [AggregateKey]
    ) {
        let (owner, settled) = (MerchantMode(scope), scope.settlementCurrency)
        keys.append(.merchantBooks(scope, in: group))
        keys.append(PostingLog.head(isLive: scope.isLive, in: group))
        if let link = scope.link {
            keys.append(.books(owner, scope.currency, with: link, in: group))
            if settled != scope.currency {
                keys.append(.books(owner, settled, with: link, in: group))
            }
        }
        if events.contains(where: { $0.mayChangeAvailable }) {
            keys.append(.purse(owner, settled, in: group))
            keys.append(accountKey(of: owner, group))
        }
        SurplusBooks.addKeys(of: events, scope, group, to: &keys)
    }

    private static func accountKey(of owner: MerchantMode, _ group: GroupID) -> AggregateKey {
        .record(RecordID(.account, owner.merchant.stem), in: group)
    }

    static func keys(of payout: PayoutTerms, _ group: GroupID) -> [AggregateKey] {
        let (owner, currency) = (payout.owner, payout.amount.currency)
        return [
            .books(owner, currency, in: group),
            .books(owner, currency, with: payout.bank, in: group),
            .purse(owner, currency, in: group),
            PostingLog.head(isLive: owner.isLive, in: group),
        ]
    }

    static func keys(of adjustment: Adjustment, _ group: GroupID) -> [AggregateKey] {
        let (owner, currency) = (adjustment.owner, adjustment.credited.currency)
        return [
            .books(owner, adjustment.amount.currency, with: adjustment.link, in: group),
            .books(owner, currency, with: adjustment.link, in: group),
            .books(owner, currency, in: group), .purse(owner, currency, in: group),
            PostingLog.head(isLive: owner.isLive, in: group),
        ]
    }

    private static func post(
        _ adjustment: Adjustment, _ context: EntryContext, _ table: inout Table
    ) {
        let link = adjustment.link
        func postToLink(_ entry: LedgerEntry?, in currency: Currency) {
            guard let entry else { return }
            let subject = PostingSubject(.adjustment(adjustment))
            post([entry], of: subject, adjustment.owner, toLink: link, currency, context, &table)
        }
        postToLink(adjustment.exchange, in: adjustment.amount.currency)
        guard adjustment.to.belongsToMerchant, !adjustment.isVoid else {
            return postToLink(adjustment.ledger.first, in: adjustment.credited.currency)
        }
        post(adjustment.ledger[...], of: .adjustment(adjustment), with: link, context, &table)
    }

    /// Posts a payment's entries from a place on. Of a converted one the link's books have all
    /// that is in its own currency.
    static func post(
        _ payment: Payment, from place: Int, _ scope: PaymentScope, _ context: EntryContext,
        _ table: inout Table
    ) {
        let source = BalanceTransaction.Source.payment(payment)
        guard let converted = ConvertedEntry.all(of: payment)?[place...], let link = scope.link
        else {
            return post(payment.ledger[place...], of: source, with: scope.link, context, &table)
        }
        post(
            converted.lazy.map { $0.presented }, of: PostingSubject(payment), source.owner,
            toLink: link, scope.currency, context, &table)
        post(converted.map(\.settled)[...], of: source, with: link, context, &table)
    }

    /// Posts entries to the books with the link alone.
    static func post(
        _ entries: some Collection<LedgerEntry>, of subject: PostingSubject, _ owner: MerchantMode,
        toLink link: String, _ currency: Currency, _ context: EntryContext, _ table: inout Table
    ) {
        let key = AggregateKey.books(owner, currency, with: link, in: context.group)
        var (books, name) = take(key, "link:\(link)", &table)
        if PostingLog.record(
            entries, of: subject, with: link, in: currency, isLive: owner.isLive, context, &table)
        {
            books.itemize()
        }
        for entry in entries { books.post(entry) { _ in true } }
        table.set(key, .books(books, owner: name))
    }

    /// Posts entries to the merchant's books and to those with the link or bank.
    static func post(
        _ entries: ArraySlice<LedgerEntry>, of source: BalanceTransaction.Source,
        with link: String?,
        _ context: EntryContext, _ table: inout Table
    ) {
        let (owner, currency) = (source.owner, source.currency)
        guard let link else { preconditionFailure("\(owner.merchant) has an entry and no link") }
        let merchantKey = AggregateKey.books(owner, currency, in: context.group)
        let linkKey = AggregateKey.books(owner, currency, with: link, in: context.group)
        var (merchant, merchantName) = take(merchantKey, owner.merchant.description, &table)
        var (own, linkName) = take(linkKey, "link:\(link)", &table)
        let totals = (merchant.total + own.total, merchant.pendingTotal + own.pendingTotal)
        if PostingLog.record(
            entries, of: PostingSubject(source), with: link, in: currency, isLive: owner.isLive,
            context, &table)
        {
            merchant.itemize()
            own.itemize()
        }
        for entry in entries {
            merchant.post(entry) { $0.belongsToMerchant }
            own.post(entry) { !$0.belongsToMerchant }
        }
        precondition(
            totals == (merchant.total + own.total, merchant.pendingTotal + own.pendingTotal),
            "\(context.group): debits and credits in \(currency.code) differ")
        table.set(merchantKey, .books(merchant, owner: merchantName))
        table.set(linkKey, .books(own, owner: linkName))
        guard context.testLead != nil else { return }
        var available: [BalanceTransaction] = []
        for transaction in source.transactions where transaction.isChanged(by: entries) {
            let isPending = transaction.availableSince == nil
            let line = transaction.line(
                in: owner.listText, awaiting: isPending ? link : nil, context)
            store(.transaction(line), context.group, &table)
            guard !isPending else { continue }
            makeAvailable(transaction, merchant, context, &table)
            available.append(transaction)
        }
        keep(available, context.group, &table)
    }

    /// Counts a payment's newly available transactions for its merchant's reserve and delay.
    private static func keep(_ new: [BalanceTransaction], _ group: GroupID, _ table: inout Table) {
        guard let source = new.first?.source, case .payment = source,
            case .record(.account(let account)) = table[accountKey(of: source.owner, group)],
            case .money(.purse(var purse)) = table[.purse(source.owner, source.currency, in: group)]
        else { return }
        let terms = account.controls.reserveTerms
        guard terms.keepsSales || !purse.sales.isEmpty else { return }
        purse.sales.add(new, under: terms)
        store(.purse(purse), group, &table)
    }

    /// The purses whose released sales this version of an account might keep again.
    static func purses(under account: Account, _ group: GroupID) -> [AggregateKey] {
        guard account.version > 1, account.controls.reserveTerms.keepsSales else { return [] }
        return [true, false].flatMap { isLive -> [AggregateKey] in
            let owner = MerchantMode(merchant: account.id, isLive: isLive)
            return Currency.all.map { .purse(owner, $0, in: group) }
        }
    }

    static func dropReleasedSales(
        before account: Account, _ context: EntryContext, _ table: inout Table
    ) {
        let group = context.group
        for key in purses(under: account, group) {
            guard case .money(.purse(var purse)) = table[key], !purse.sales.isEmpty,
                case .record(.account(let old)) = table[accountKey(of: purse.owner, group)]
            else { continue }
            let lead = purse.owner.isLive ? 0 : context.testLead ?? 0
            let today = CivilDay(context.stamp.advanced(byMilliseconds: lead))
            purse.sales.drop(releasedBy: old.controls.reserveTerms, on: today)
            store(.purse(purse), group, &table)
        }
    }

    /// Books that the caller sets next, and their owner, which follows from the key.
    private static func take(
        _ key: AggregateKey, _ owner: @autoclosure () -> String, _ table: inout Table
    ) -> (LedgerBalances, owner: String) {
        if case .books(let sums, let known)? = table.take(key) { return (sums, known) }
        return (LedgerBalances(), owner())
    }

    private static func makeAvailable(
        _ transaction: BalanceTransaction, _ books: LedgerBalances, _ context: EntryContext,
        _ table: inout Table
    ) {
        let (owner, currency) = (transaction.source.owner, transaction.source.currency)
        var purse = Purse(owner: owner, currency: currency)
        if case .money(.purse(let found)) = table[.purse(owner, currency, in: context.group)] {
            purse = found
        }
        if case .payout(let payout) = transaction.source, payout.terms.period != nil,
            transaction.entry.cause == .payout(.left)
        {
            purse.period += 1
            purse.paidOn = CivilDay(payout.terms.created)
        } else {
            let line = transaction.line(in: purse.list, awaiting: nil, context)
            store(.share(line), context.group, &table)
        }
        purse.hasFunds = books[.merchantAvailable] < 0 || books[.merchantReserve] != 0
        // The reserve is reviewed before the event, and covers the negative balance.
        if books[.merchantAvailable] > 0, books[.merchantReserve] < 0 { purse.isUntold = true }
        if transaction.entry.merchantNet > 0, !transaction.entry.cause.isCarry {
            purse.isUntold = true
        }
        store(.purse(purse), context.group, &table)
    }

    /// Changes the rows that depend on a record.
    static func follow(
        _ record: MoneyRecord, _ before: MerchantRecord?, _ context: EntryContext,
        _ table: inout Table
    ) {
        switch record {
        case .payout(let payout):
            let count = if case .money(.payout(let old))? = before { old.ledger.count } else { 0 }
            post(
                payout.ledger[count...], of: .payout(payout), with: payout.terms.bank,
                context, &table)
        case .adjustment(let adjustment): post(adjustment, context, &table)
        case .file(let file):
            guard file.state == .removed else { return }
            for number in 0..<file.pieceCount {
                store(.piece(file.id, number, []), context.group, &table)
            }
        case .plan, .balance, .branding, .sanctions, .report: break
        }
    }

    static func tell(_ balance: Balance, _ context: EntryContext, _ table: inout Table) {
        for funds in balance.funds {
            let key = AggregateKey.purse(balance.owner, funds.currency, in: context.group)
            guard case .money(.purse(var purse)) = table[key] else { continue }
            purse.isUntold = false
            store(.purse(purse), context.group, &table)
        }
        tell(.balanceAvailable, of: .money(.balance(balance)), nil, context, &table)
    }
}

extension LedgerBalances {
    /// Empty without a row.
    package init(_ aggregate: GatewayAggregate?) {
        if case .books(let sums, _)? = aggregate { self = sums } else { self.init() }
    }
}

extension BalanceTransaction {
    /// Whether the entries post it, or settle it.
    fileprivate func isChanged(by entries: ArraySlice<LedgerEntry>) -> Bool {
        // A share may return to an earlier total, whose transaction stays in its payout.
        if case .disputeCovered = entry.cause, case .payment(let payment) = source {
            let later = payment.ledger.filter(\.isPosted).dropFirst(id.place + 1)
            return later.count { $0.cause == entry.cause }
                < entries.count { $0.cause == entry.cause }
        }
        let settlement = entry.cause.settledBy.map { LedgerEntry.Cause.settlement($0) }
        return entries.contains {
            $0.isPosted && ($0.cause == entry.cause || $0.cause == settlement)
        }
    }

    fileprivate func line(in list: String, awaiting link: String?, _ context: EntryContext)
        -> TransactionLine
    {
        TransactionLine(
            id: id, list: list, created: entry.at, awaitedLink: link, stamp: context.stamp)
    }
}

extension PaymentEvent {
    /// False for the events of a payment's first entry, which add nothing to its ledger.
    var mayPost: Bool {
        switch self {
        case .created, .attemptStarted: false
        default: true
        }
    }

    var mayChangeAvailable: Bool {
        switch self {
        case .settled, .disputeOpened, .disputeEscalated, .disputeClosed, .disputeCovered,
            .cleared(.captureReturned), .cleared(.shareLowered), .processor(.overtaken):
            true
        default: false
        }
    }
}
