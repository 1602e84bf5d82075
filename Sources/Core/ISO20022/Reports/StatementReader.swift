import Clearing
import Primitives

/// Reads a camt.053 or a camt.054, which differ in little but the balances. Holds one entry's head
/// and two of its transactions.
struct StatementReader: MessageReader {
    private enum Field {
        case messageID, created, page, lastPage
        case report, reportID, account, accountCurrency, entryCount
        case balance, balanceType, balanceSubtype, balanceAmount, balanceSign, balanceDay
        case entry
        case inEntry(EntryReader.Field)
    }

    /// One account's part of the message.
    private struct Report {
        var line = 1
        var id = ""
        var account: String?
        var currency = ""
        var isOurs = false
        var page = Page()
        var sums = StatementSums()
    }

    private static let known: XMLPaths<Field> = {
        let message = "BkToCstmrStmt|BkToCstmrDbtCdtNtfctn"
        let header: [(String, Field)] = [
            ("MsgId", .messageID), ("CreDtTm", .created), ("MsgPgntn/PgNb", .page),
            ("MsgPgntn/LastPgInd", .lastPage),
        ]
        let report: [(String, Field)] = [
            ("", .report), ("Id", .reportID), ("StmtPgntn|NtfctnPgntn/PgNb", .page),
            ("StmtPgntn|NtfctnPgntn/LastPgInd", .lastPage), ("Acct/Id/IBAN", .account),
            ("Acct/Id/Othr/Id", .account), ("Acct/Ccy", .accountCurrency),
            ("TxsSummry/TtlNtries/NbOfNtries", .entryCount), ("Bal", .balance),
            ("Bal/Tp/CdOrPrtry/Cd", .balanceType), ("Bal/Tp/SubTp/Cd", .balanceSubtype),
            ("Bal/Amt", .balanceAmount), ("Bal/CdtDbtInd", .balanceSign),
            ("Bal/Dt/Dt|DtTm", .balanceDay), ("Ntry", .entry),
        ]
        let entry = EntryReader.paths.map { ("Ntry/\($0)", Field.inEntry($1)) }
        return XMLPaths(
            header.map { ("\(message)/GrpHdr/\($0)", $1) }
                + (report + entry).map { ("\(message)/Stmt|Ntfctn/\($0)", $1) })
    }()

    private var paths = Self.known
    private let channel: PayoutBookings.Channel
    private let format: String
    private let profile: BankProfile?
    private var (messageID, created) = ("", "")
    /// The message's, which holds for reports without their own.
    private var page = Page()
    private var report = Report()
    private var isInReport = false
    private var balance = Balance()
    private var entry: EntryReader?
    private var facts: ForeignFacts?
    private var stranger: ClearingError?

    init(_ channel: PayoutBookings.Channel, format: String, profile: BankProfile?) {
        self.channel = channel
        self.format = format
        self.profile = profile
    }

    mutating func take(_ event: XMLEvent, into lines: inout [ForeignLine]) throws(ClearingError)
        -> ForeignFacts?
    {
        switch paths.step(event) {
        case .opened(.inEntry(let field)): entry?.open(field, at: paths.line, into: &lines)
        case .closed(.inEntry(let field), let text):
            try entry?.close(field, Value(text, paths.currency, at: paths.line), into: &lines)
        case .opened(.report): (report, isInReport) = (Report(line: paths.line, page: page), true)
        case .opened(.balance): balance = Balance(line: paths.line)
        case .opened(.entry): try beginEntry()
        case .closed(.entry, _): if entry != nil { report.sums.add(try entry!.end(into: &lines)) }
        case .closed(.report, _): try endReport(into: &lines)
        case .closed(let field, let text):
            try read(field, Value(text, paths.currency, at: paths.line))
        case .opened, .unknown, nil: break
        }
        guard paths.isOutside else { return nil }
        return facts ?? ForeignFacts(format: format, day: day)
    }

    var otherAccount: ClearingError? { facts == nil ? stranger : nil }

    private var day: CivilDay? { CivilDay(String(created.prefix(10))) }

    private mutating func read(_ field: Field, _ value: Value) throws(ClearingError) {
        switch field {
        case .messageID: messageID = value.text
        case .created: created = value.text
        case .page: report.page.number = try value.count
        case .lastPage: report.page.isLast = value.isTrue
        case .reportID: report.id = value.text
        case .account:
            report.account = value.text
            report.isOurs = profile?.has(account: value.text) ?? true
        case .accountCurrency: report.currency = value.text
        case .entryCount: report.sums.announcedCount = Int(value.text)
        case .balanceType: balance.type = value.text.uppercased()
        case .balanceSubtype: balance.isInterim = value.text.uppercased() == "INTM"
        case .balanceAmount: if report.isOurs { balance.amount = try value.amount }
        case .balanceSign: if report.isOurs { balance.isCredit = try value.isCredit }
        case .balanceDay: if report.isOurs { balance.day = try value.day }
        case .balance: if report.isOurs { try report.sums.add(balance) }
        case .report, .entry, .inEntry: break
        }
        if !isInReport { page = report.page }
    }

    private mutating func beginEntry() throws(ClearingError) {
        let account = try account
        entry = nil
        guard report.isOurs else { return }
        entry = EntryReader(
            line: paths.line, channel: channel, profile: profile,
            place: [account, report.id, "\(report.page.number):\(report.sums.entryCount)"])
    }

    private var account: String {
        get throws(ClearingError) {
            if let account = report.account { return account }
            throw ClearingError(line: report.line, "it names no account")
        }
    }

    private mutating func endReport(into lines: inout [ForeignLine]) throws(ClearingError) {
        isInReport = false
        let account = try account
        guard report.isOurs else {
            let end = account.suffix(4).filter { $0.isASCII }
            let fault = "it is about the account …\(end), which the bank's settings lack"
            stranger = ClearingError(
                line: report.line, "\(fault): add it, or have its files sent elsewhere")
            let text = "\(fault): if it is yours, add it and ask the bank for its statement alone"
            return lines.append(ForeignLine(row: report.line, .unclear(text)))
        }
        let steps = try report.sums.check(report.page, of: account, at: report.line)
        // Banks count statements from 1 each year, and make up the ids of notifications freely.
        let closed = report.sums.closingDay
        let names = channel == .statement && closed != nil ? ["\(closed!)"] : [messageID, created]
        let id = [channel.rawValue, account, report.currency, report.sums.currency, report.id]
        var own = ForeignFacts(
            format: format, id: digest(of: id + names + ["\(report.page.number)"]),
            day: closed ?? day,
            closesDay: channel == .statement && report.page.isLast && closed != nil)
        if channel == .statement { own.steps = steps }
        facts = facts?.joined(with: own) ?? own
    }
}

/// The text of an element, read as one of the schemas' types. Errors never repeat the text.
struct Value {
    let text: String
    private let currency: String?
    let line: Int

    init(_ text: String, _ currency: String?, at line: Int) {
        self.text = text
        self.currency = currency
        self.line = line
    }

    var isTrue: Bool { text == "1" || text.lowercased() == "true" }

    var amount: BankAmount {
        get throws(ClearingError) {
            if let amount = BankAmount(text, currency: currency ?? "") { return amount }
            throw fault("an amount such as <Amt Ccy=\"EUR\">1234.50</Amt>")
        }
    }

    var isCredit: Bool {
        get throws(ClearingError) {
            let sign = text.uppercased()
            guard sign == "CRDT" || sign == "DBIT" else { throw fault("CRDT or DBIT") }
            return sign == "CRDT"
        }
    }

    /// The bank's own day, whatever time and zone follow.
    var day: CivilDay {
        get throws(ClearingError) {
            if let day = CivilDay(String(text.prefix(10))) { return day }
            throw fault("a day such as 2026-12-24")
        }
    }

    var count: Int {
        get throws(ClearingError) {
            if let count = UInt32(text) { return Int(count) }
            throw fault("a number in digits")
        }
    }

    private func fault(_ expected: String) -> ClearingError {
        ClearingError(line: line, "expected \(expected)")
    }
}
