public import Connectors
public import Payments
public import Primitives

/// An account at a processor: a link's own, or a merchant's.
public struct BookSource: Hashable, Sendable, CustomStringConvertible {
    public let link: String
    public let merchant: MerchantID?

    public init(link: String, merchant: MerchantID?) {
        self.link = link
        self.merchant = merchant
    }

    /// Reads `description`.
    public init?(_ name: String) {
        let parts = name.split(separator: "/", omittingEmptySubsequences: false)
        link = String(parts[0])
        merchant = parts.count == 2 ? MerchantID(String(parts[1])) : nil
        guard description == name else { return nil }
    }

    /// `LINK`, or `LINK/acct_…`.
    public var description: String { merchant.map { "\(link)/\($0)" } ?? link }

    /// Whether a line without a payment is expected: a merchant's account has other sales too.
    public func disowns(_ line: BookLine) -> Bool {
        line.reference?.isOfCheck == true
            || merchant != nil && line.reference == nil
    }

    /// Whether the attempt was made at this account. A merchant writes what it likes into its own
    /// account, which therefore never speaks for other payments.
    public func made(_ attempt: Attempt, of payment: Payment, named reference: ProcessorReference)
        -> Bool
    {
        guard let payee = attempt.arrangement?.payee, attempt.trace.link == link else {
            return false
        }
        let own = ProcessorReference(attempt.trace, of: attempt.trace, stem: payment.id.stem)
        return merchant == (payee == .merchant ? payment.merchant : nil)
            && own.isOfAttempt(of: reference)
    }

    /// The source of a merchant's payments under the link's other `paid_to`. After a change of that
    /// setting, both may name one account. Nil for another merchant's source.
    public func sibling(for owner: MerchantID) -> BookSource? {
        guard merchant ?? owner == owner else { return nil }
        return BookSource(link: link, merchant: merchant == nil ? owner : nil)
    }

    /// The ledger account of lines that the sibling settles. Those of the gateway's payments are
    /// kept apart, for `BookAccount.hasGatewaysPayments`: only money that comes in, or a refund
    /// would cancel that mark.
    public func account(ofSiblings line: BookLine) -> LedgerAccount {
        merchant != nil && line.gross.units > 0 ? .merchantPending : .carried
    }
}

/// A shard's part of the books of one account at a processor, with its position in the batches.
/// Those of a merchant's account are a record: they are none of the gateway's money.
public struct BookAccount: Hashable, Sendable {
    fileprivate struct Skip: Hashable, Sendable {
        let from: String?
        let through: String
    }

    /// Counts the batches from 1, as files.
    public var cursor: ClearingCursor
    /// The processor's name of the last batch that was read to its end.
    public var last: String?
    public var changeover = Changeover.pending
    /// The name of the latest batch that was begun, whether read to its end or not. It is stored
    /// only behind the changeover.
    public var begunName: String?
    public private(set) var books: [Currency: LedgerBalances] = [:]
    /// The batches that operators have skipped: those behind `from`, up to `through`.
    private var skips: [Skip] = []
    /// The mode whose posting log has its lines; nil before version 26, and for a merchant's.
    public private(set) var isLive: Bool?
    /// Encoded `PostingLine`s on their way to that log: an entry has them, and a stored row none.
    private var newLines: [UInt8] = []

    /// Whether an operator has named `last`, so that its report may never have existed.
    public var isLastSkipped: Bool { skips.contains { $0.through == last } }

    public init(_ source: BookSource) {
        cursor = ClearingCursor(source: source.description)
    }

    /// Sends all further lines to a posting log, unless the account is a merchant's.
    public mutating func itemize(isLive: Bool, in version: ClusterVersion) {
        if version.supports(.postings), BookSource(cursor.source)?.merchant == nil {
            self.isLive = isLive
        }
    }

    public mutating func takeLines() -> [PostingLine] {
        defer { newLines = [] }
        do { return try PostingLine.all(in: newLines) } catch {
            preconditionFailure("the new lines of \(cursor.source) cannot be read: \(error)")
        }
    }

    /// Books a line against an account. Another currency than the processor's own is exchanged at
    /// the line's rate, the fraction of its net amount and fee over its gross amount.
    public mutating func post(
        _ line: BookLine, against account: LedgerAccount, _ currencies: AcquirerCurrencies,
        of subject: PostingSubject? = nil, at now: Timestamp
    ) throws(LineFault) {
        func money(_ amount: BookAmount) throws(LineFault) -> Money {
            guard let money = amount.money(in: currencies) else {
                throw .broken(.currency, "\(amount.units) \(amount.currency) is no amount here")
            }
            return money
        }
        let net = try money(line.net)
        // The source that settles a payment's line books its fee.
        let isSiblings = line.kind.account == nil && [.carried, .merchantPending].contains(account)
        let fee = isSiblings ? 0 : line.fee
        let exchanged = try money(BookAmount(line.net.units + fee, line.net.currency))
        // Only the line of a payment has a gross amount that was checked.
        let isOfPayment = account == .processorClearing || account == .acquirerReceivable
        var (gross, account) = (isOfPayment ? try money(line.gross) : exchanged, account)
        if gross.currency != net.currency {
            post(
                .conversion(account, gross: gross.minorUnits, at: now), in: gross.currency, subject)
            (gross, account) = (exchanged, .conversion)
        }
        post(
            .batchLine(account, gross: gross.minorUnits, net: net.minorUnits, at: now),
            in: net.currency, subject)
    }

    /// The same position for the child of a split: the sums so far stay with the parent.
    public var inherited: BookAccount {
        var account = self
        (account.cursor, account.books, account.newLines) = (cursor.inherited, [:], [])
        return account
    }

    /// Whether its batches had money of payments that were paid to the gateway.
    public var hasGatewaysPayments: Bool {
        guard let source = BookSource(cursor.source) else { return false }
        let account: LedgerAccount = source.merchant == nil ? .processorClearing : .merchantPending
        return books.values.contains { $0[account] != 0 }
    }

    /// Whether a further portion of lines is certain to keep all sums within Int64.
    public var hasRoom: Bool {
        books.values.allSatisfy { sums in
            LedgerAccount.allCases.allSatisfy { sums[$0].magnitude < 1 << 60 }
        }
    }

    private mutating func post(
        _ entry: LedgerEntry, in currency: Currency, _ subject: PostingSubject?
    ) {
        if isLive != nil,
            let line = PostingLine(entry, of: subject, with: cursor.source, in: currency)
        {
            books[currency, default: LedgerBalances()].itemize()
            newLines.append(encoding: line)
        }
        books[currency, default: LedgerBalances()].post(entry) { _ in true }
    }
}

extension BookAmount {
    /// In the API's units; nil where those cannot express it.
    public func money(in currencies: AcquirerCurrencies) -> Money? {
        guard let currency = Currency(code: currency), units.magnitude < 1 << 48,
            let amount = currencies.scale(of: currency).amount(ofUnits: abs(units)),
            amount < 1 << 52
        else { return nil }
        return Money(minorUnits: units.signum() * amount, currency: currency)
    }
}

extension BookLine {
    /// The line for a source whose sibling books the account's own fees, reserves and payouts. It
    /// keeps its turn and its net amount, so the batch keeps its order and its balance.
    public var leftToSibling: BookLine {
        kind.account == nil ? self : BookLine(.carried, reference: reference, id: id, net: net)
    }
}

extension BookLine.Kind {
    /// The account of a line that is about no payment; nil for the others.
    public var account: LedgerAccount? {
        switch self {
        case .fee: .processorFees
        case .reserve: .processorReserve
        case .carried: .carried
        case .payout: .bank
        case .capture, .refund, .chargeback, .captureReturned, .refundReturned, .chargebackReversed,
            .secondChargeback, .other:
            nil
        }
    }

    /// A line is taken after those that it may undo, whatever the processor's order.
    public var turn: Int {
        switch self {
        case .capture: 0
        case .refund, .chargeback: 1
        case .refundReturned, .chargebackReversed: 2
        case .captureReturned, .secondChargeback, .fee, .reserve, .payout, .carried, .other: 3
        }
    }
}

/// A shard's lines out of a stretch of one batch.
public struct BookPortion: Hashable, Sendable {
    public struct Entry: Hashable, Sendable {
        public let place: Int
        public let line: BookLine

        public init(place: Int, line: BookLine) {
            self.place = place
            self.line = line
        }
    }

    public let file: ClearingSummary
    /// The processor's names of the batch, and of the one that it was fetched behind.
    public let name: String
    public let last: String?
    /// The stretch, without its end.
    public let start: Int
    public let end: Int
    public let entries: [Entry]

    public init(
        file: ClearingSummary, name: String, last: String?, start: Int, end: Int, entries: [Entry]
    ) {
        self.file = file
        self.name = name
        self.last = last
        self.start = start
        self.end = end
        self.entries = entries
    }
}

extension BookAccount {
    /// The batch that is half read.
    public var begun: FileProgress? { cursor.progress.flatMap { $0.isDone ? nil : $0 } }

    /// The entries that were not passed yet; nil for a portion that is old, or leaves a gap.
    ///
    /// - Parameter isAgreed: whether its reader knew the agreed changeover.
    public func rest(of portion: BookPortion, isAgreed: Bool = false) -> [BookPortion.Entry]? {
        let place = cursor.next.place
        guard isAgreed ? changeover.isAgreed : changeover == .pending, hasRoom,
            portion.last == last, cursor.wants(portion.file), portion.start <= place,
            place <= portion.end
        else { return nil }
        return portion.entries.filter { $0.place >= place }
    }

    /// The id of the break for the dropped rest of the batch that was begun last.
    public var idOfCut: String {
        "\(cursor.source):\(cursor.progress?.file.header.number ?? 0):skipped"
    }

    /// The last skip, while no batch behind it has been begun.
    private var openSkip: Skip? { begun == nil && skips.last?.through == last ? skips.last : nil }

    /// The last batch with booked lines, while no batch behind a later skip has been begun.
    public var lastBeforeSkip: String? { openSkip.flatMap { begunName ?? $0.from } }

    /// The day of the latest batch that was begun, if that was before version 20, which stored no
    /// name, and no batch behind a later skip has been begun.
    public var unnamedDayBeforeSkip: CivilDay? {
        openSkip != nil && begunName == nil ? cursor.progress?.file.header.day : nil
    }

    /// The batch to skip through instead, if a skip may have led back before booked lines.
    ///
    /// - Parameter since: the time of the account's first credential.
    public func rewound(in books: any ProcessorBooks, since: Timestamp, send: ProcessorBooks.Send)
        async throws(BooksFault) -> String?
    {
        guard let named = last else { return nil }
        var (read, next) = (lastBeforeSkip, String?.none)
        if let day = unnamedDayBeforeSkip {
            let start = read == nil && CivilDay(since) == day ? since : day.start
            let names = try await books.batchNames(since: start, send: send)
            next = names.reversed().prefix { $0 != read }.last
            // Unless `read` is of that day, the skip has certainly cut the batch behind it.
            if !names.contains(where: { $0 == read }) { (read, next) = (next ?? read, nil) }
        }
        for case let name? in [read, next] {
            guard name != named else { return nil }
            if try await books.isBatch(named, before: name, send: send) { return read }
        }
        return nil
    }

    /// Gives up all batches up to the one with this name, and returns a break for the rest of one
    /// that was begun. It never goes back before lines that it has booked. Where names tell no
    /// order, the reader asks `rewound`, and takes such a skip back.
    ///
    /// - Parameter isCut: whether there is a break with `idOfCut`.
    public mutating func skip(through name: String, at now: Timestamp, isCut: Bool = false)
        -> ClearingBreak?
    {
        func rank(_ name: String?) -> Int64? { name.flatMap { Int64($0) ?? CivilDay($0)?.number } }
        // A second skip in a row replaces the first.
        let isAgain = openSkip != nil
        let from = isAgain ? openSkip?.from : last
        guard name != last, !isAgain || !isCut || name != from else { return nil }
        // Numbers begin at 1, so this is before any batch that was begun, with a name or without.
        if cursor.progress != nil, rank(name) == 0 { return nil }
        let booked: String? = begunName ?? from
        if let next = rank(name), let least = rank(booked ?? (isCut ? last : nil)) {
            guard next >= least else { return nil }
        } else if begun != nil, cursor.obstacle == nil {
            return nil
        }
        let found = begun.map { rest in
            ClearingBreak(
                id: idOfCut, kind: .file, source: cursor.source, subject: name,
                detail: "lines \(rest.place + 1) to \(rest.file.lineCount) were skipped", since: now
            )
        }
        if let file = begun?.file {
            cursor.advance(in: file, to: file.lineCount, applied: 0, broken: 0)
        }
        if isAgain { skips.removeLast() }
        if name != from { skips.append(Skip(from: from, through: name)) }
        (last, cursor.obstacle) = (name, nil)
        return found
    }

    /// Whether this batch is the last one, or ends a skip.
    public func hasPassed(_ name: String) -> Bool {
        name == last || skips.contains { $0.through == name }
    }

    /// The last batch that was skipped behind this one; nil when none was.
    public func skipped(after name: String?) -> String? {
        skips.reduce(nil) { found, skip in skip.from == found ?? name ? skip.through : found }
    }

    /// The reason not to read a batch as the next one; nil when it may be.
    public func objection(to file: ClearingSummary, _ batch: ProcessorBatch) -> String? {
        guard cursor.wants(file) else { return "it has changed since it was begun" }
        guard hasRoom else { return "the account's sums are too large" }
        let isCopy =
            cursor.next.place == 0 && cursor.progress?.file.checksum == file.checksum
            && batch.lines.contains { $0.kind.account == nil }
        return isCopy || batch.name == last ? "it is a copy of the batch before it" : nil
    }
}

extension ProcessorBatch {
    /// Its identity as a source's file with this number. The checksum is over the money alone.
    public func summary(of source: BookSource, number: Int) -> ClearingSummary {
        var checksum: UInt32 = 0
        for line in lines {
            var writer = ByteWriter()
            writer.fields(line.kind, line.id, line.gross, line.net)
            checksum = CRC32C.checksum(writer.bytes, from: checksum)
        }
        return ClearingSummary(
            header: ClearingHeader(source: source.description, number: number, day: day),
            lineCount: lines.count, checksum: UInt64(checksum))
    }
}

extension ClearingSummary {
    /// The same lines under another number: each shard counts an account's batches by itself.
    public func numbered(_ number: Int) -> ClearingSummary {
        ClearingSummary(
            header: ClearingHeader(source: header.source, number: number, day: header.day),
            lineCount: lineCount, checksum: checksum)
    }
}

extension BookSource: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(link, merchant) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(link: try reader.field(), merchant: try reader.field())
    }
}

extension BookAccount: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        // No source's name is empty, or a slash.
        if let isLive { writer.fields("/", isLive, newLines) }
        if changeover != .pending { writer.fields("", changeover, begunName) }
        writer.fields(cursor, last)
        writer.writeArray(books.sorted { $0.key < $1.key }) { $0.fields($1.key, $1.value) }
        writer.writeArray(skips) { $0.fields($1.from, $1.through) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        var ahead = reader
        if try ahead.field(String.self) == "/" {
            reader = ahead
            isLive = try reader.field(Bool.self)
            newLines = try reader.field()
        }
        ahead = reader
        if try ahead.field(String.self).isEmpty {
            reader = ahead
            changeover = try reader.field()
            begunName = try reader.field()
        }
        cursor = try reader.field()
        last = try reader.field()
        let pairs = try reader.readArray { (reader) throws(DecodingError) in
            (try reader.field(Currency.self), try reader.field(LedgerBalances.self))
        }
        for (currency, sums) in pairs { books[currency] = sums }
        skips = try reader.readArray { (reader) throws(DecodingError) in
            Skip(from: try reader.field(), through: try reader.field())
        }
    }
}

extension BookPortion.Entry: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(place, line) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(place: try reader.field(), line: try reader.field())
    }
}

extension BookPortion: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(file, name, last, start)
        writer.fields(end, entries)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            file: try reader.field(), name: try reader.field(), last: try reader.field(),
            start: try reader.field(), end: try reader.field(), entries: try reader.field())
    }
}
