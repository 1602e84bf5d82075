import Accounting
import ArgumentParser
import Clearing
import Payments
import Primitives
import Requests

/// Writes the provider's journal as CSV, or for beancount. A month has millions of postings, so
/// the texts that they repeat are quoted once.
struct PostingsText {
    enum Format: String, CaseIterable, ExpressibleByArgument {
        case csv, beancount
    }

    /// The quoted texts of one merchant at one link in one currency.
    private final class Texts {
        /// In CSV, the cells from `merchant` to `currency`; for beancount, the entry's metadata.
        var parties: [UInt8] = []
        var payee: [UInt8] = []
        var currency: [UInt8] = []
        /// By the account's number; empty before its first posting.
        var accounts = [[UInt8]](repeating: [], count: LedgerAccount.allCases.count)
    }

    /// The caller empties it.
    var bytes: [UInt8] = []
    private(set) var entryCount = 0
    private let format: Format
    private let accounts: AccountNames
    /// By id.
    private let merchants: [String: String]
    private var known: [PostingParties: Texts] = [:]
    private var date: (day: CivilDay?, text: [UInt8]) = (nil, [])
    /// The cells that all rows of an entry begin with.
    private var head: [UInt8] = []

    init(_ format: Format, accounts: AccountNames, merchants: [String: String]) {
        (self.format, self.accounts, self.merchants) = (format, accounts, merchants)
        switch format {
        case .csv:
            var csv = CSVWriter()
            csv.header([
                "entry", "date", "kind", "object", "merchant", "merchant_name", "link", "currency",
                "account", "debit", "credit",
            ])
            bytes = csv.bytes
        // With `open` directives, one ledger could not include the files of two periods.
        case .beancount: bytes += "plugin \"beancount.plugins.auto_accounts\"\n".utf8
        }
    }

    /// Adds an entry for each currency.
    ///
    /// - Parameter balances: sorted by currency.
    mutating func add(opening balances: [AccountBalance], on day: CivilDay) {
        var currency: Currency?
        for row in balances where row.opening != 0 {
            if row.currency != currency { begin("opening_balance", of: "", on: day, Texts()) }
            currency = row.currency
            let isMerchants = row.account.belongsToMerchant
            let parties = PostingParties(
                merchant: isMerchants ? MerchantID(row.party) : nil,
                link: isMerchants ? "" : row.party, currency: row.currency)
            post(LedgerPosting(row.account, debit: row.opening), parties, texts(of: parties))
        }
    }

    mutating func add(_ line: PostingLine) {
        let parties = line.parties
        let texts = texts(of: parties)
        begin(line.cause, of: line.subject?.description ?? "", on: CivilDay(line.at), texts)
        for posting in line.postings { post(posting, parties, texts) }
    }

    /// Kinds and ids are Sunny's own words, and need no quotes.
    private mutating func begin(_ kind: String, of object: String, on day: CivilDay, _ texts: Texts)
    {
        entryCount += 1
        if date.day != day { date = (day, Array(day.description.utf8)) }
        switch format {
        case .csv:
            head.removeAll(keepingCapacity: true)
            head.appendDecimal(UInt64(entryCount), places: 0)
            head.append(UInt8(ascii: ","))
            head += date.text
            head.append(UInt8(ascii: ","))
            head += kind.utf8
            head.append(UInt8(ascii: ","))
            head += object.utf8
        case .beancount:
            bytes.append(UInt8(ascii: "\n"))
            bytes += date.text
            bytes += " * ".utf8
            bytes += texts.payee
            bytes.append(UInt8(ascii: "\""))
            bytes += kind.utf8
            bytes += (object.isEmpty ? "\"" : "\" ^").utf8
            bytes += object.utf8
            bytes.append(UInt8(ascii: "\n"))
            bytes += texts.parties
        }
    }

    private mutating func post(_ posting: LedgerPosting, _ parties: PostingParties, _ texts: Texts)
    {
        let (place, isCredit) = (Int(posting.account.rawValue), posting.debit < 0)
        if texts.accounts[place].isEmpty {
            let name = accounts.name(of: posting.account, party: parties.party(of: posting.account))
            texts.accounts[place] =
                format == .csv ? Self.cells(name, "") : Array("  \(name)  ".utf8)
        }
        switch format {
        case .csv:
            bytes += head
            bytes += texts.parties
            bytes += texts.accounts[place]
            if isCredit { bytes.append(UInt8(ascii: ",")) }
            bytes.appendDecimal(posting.debit.magnitude, places: parties.currency.apiExponent)
            if !isCredit { bytes.append(UInt8(ascii: ",")) }
            bytes.append(UInt8(ascii: "\r"))
        case .beancount:
            bytes += texts.accounts[place]
            if isCredit { bytes.append(UInt8(ascii: "-")) }
            bytes.appendDecimal(posting.debit.magnitude, places: parties.currency.apiExponent)
            bytes += texts.currency
        }
        bytes.append(UInt8(ascii: "\n"))
    }

    private mutating func texts(of parties: PostingParties) -> Texts {
        if let texts = known[parties] { return texts }
        let (texts, id) = (Texts(), parties.merchant?.description ?? "")
        switch format {
        case .csv:
            texts.parties = Self.cells(
                "", id, merchants[id], parties.link, parties.currency.code, "")
        case .beancount:
            if !id.isEmpty { texts.payee = Array("\(Self.quoted(merchants[id] ?? id)) ".utf8) }
            for (key, value) in [("merchant", id), ("link", parties.link)] where !value.isEmpty {
                texts.parties += "  \(key): \(Self.quoted(value))\n".utf8
            }
            texts.currency = Array(" \(parties.currency.code.uppercased())".utf8)
        }
        known[parties] = texts
        return texts
    }

    /// An empty cell at either end gives the comma there.
    private static func cells(_ texts: String?...) -> [UInt8] {
        var csv = CSVWriter()
        for text in texts { csv.text(text) }
        return csv.bytes
    }

    /// A beancount string of one line.
    private static func quoted(_ text: String) -> String {
        var quoted = "\""
        for scalar in text.unicodeScalars {
            if scalar == "\"" || scalar == "\\" { quoted += "\\" }
            quoted.unicodeScalars.append(
                scalar.properties.generalCategory == .control ? " " : scalar)
        }
        return quoted + "\""
    }
}

extension [UInt8] {
    /// Appends 1099 with two places as `10.99`.
    fileprivate mutating func appendDecimal(_ value: UInt64, places: Int) {
        var (rest, digitCount, left) = (value, 0, count)
        repeat {
            if digitCount == places, places > 0 { append(UInt8(ascii: ".")) }
            append(UInt8(ascii: "0") + UInt8(rest % 10))
            (rest, digitCount) = (rest / 10, digitCount + 1)
        } while rest > 0 || digitCount <= places
        var right = count - 1
        while left < right {
            swapAt(left, right)
            (left, right) = (left + 1, right - 1)
        }
    }
}
