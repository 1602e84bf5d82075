import Primitives
import WebWire

/// Each account's payable batch, and the settlement details reports of those that are closed.
///
/// A batch adds up to zero in each currency: by a payout, or if it owes money by a transfer to the
/// next one.
struct AdyenBatches: Sendable {
    enum JournalType: String {
        case settled = "Settled"
        case settledReversed = "SettledReversed"
        case refunded = "Refunded"
        case refundedReversed = "RefundedReversed"
        case chargeback = "Chargeback"
        case chargebackReversed = "ChargebackReversed"
        case secondChargeback = "SecondChargeback"
    }

    private struct Book {
        /// The lines of the open batch, without its number and the columns behind that.
        var lines: [String] = []
        /// In the order in which the currencies came.
        var purses: [Purse] = []
        var reports: [[UInt8]] = []
        /// The lines that are not the balance of the last batch.
        var entryCount = 0
        /// By their payments: the captures that are a payment's only line so far.
        var captures: [String: (line: String, sums: Purse)] = [:]
    }

    private struct Purse {
        let currency: String
        var balance: Int64 = 0
        var charged: Int64 = 0
        var fixedFees: Int64 = 0
        var reserve: Int64 = 0

        mutating func add(_ entry: Purse, times sign: Int64) {
            balance += sign * entry.balance
            charged += sign * entry.charged
            fixedFees += sign * entry.fixedFees
        }
    }

    private var books: [String: Book] = [:]

    private static let header =
        "Company Account,Merchant Account,Psp Reference,Merchant Reference,Payment Method,"
        + "Creation Date,TimeZone,Type,Modification Reference,Gross Currency,Gross Debit (GC),"
        + "Gross Credit (GC),Exchange Rate,Net Currency,Net Debit (NC),Net Credit (NC),"
        + "Commission (NC),Markup (NC),Scheme Fees (NC),Interchange (NC),Payment Method Variant,"
        + "Modification Merchant Reference,Batch Number,"
        + (4...10).map { "Reserved\($0)" }.joined(separator: ",")

    /// The fixed part of a charge's fee, which Adyen bills in one line of the batch.
    private static let fixedFee: Int64 = 10

    mutating func add(
        _ type: JournalType, _ payment: AdyenPaymentRecord, _ modification: AdyenModification,
        _ turn: ProcessorTurn
    ) {
        let isCredit = [.settled, .refundedReversed, .chargebackReversed].contains(type)
        let gross = modification.amount.with(modification.amount.value * (isCredit ? 1 : -1))
        let currency = turn.account(named: payment.account)?.settlementCurrency ?? gross.currency
        let isConverted = currency != gross.currency
        let value = AdyenAmount(
            isConverted ? ProcessorTerms.converted(gross.value) : gross.value, currency)
        let rate = AdyenAmount.decimal(
            UInt64(ProcessorTerms.rateHundredths),
            places: 2 + value.decimalCount - gross.decimalCount)

        let whole = type == .settled ? ProcessorTerms.fee(ofCharge: value.value) : 0
        let variable = whole - min(whole, Self.fixedFee)
        let fees = [
            [.chargeback, .secondChargeback].contains(type) ? ProcessorTerms.disputeFee : 0,
            variable - variable / 6 - variable / 3,
            variable / 6, variable / 3,
        ]
        let net = value.with(value.value - fees.reduce(0, +))
        var fields = [payment.pspReference, payment.reference, payment.method]
        fields += [turn.clock.text(joint: " "), "UTC", type.rawValue, modification.pspReference]
        fields += Self.columns(gross) + [isConverted ? rate : "1"] + Self.columns(net)
        fields += fees.map { $0 == 0 ? "" : net.with($0).decimal }
        fields += [
            payment.method, modification.reference ?? (type == .settled ? "<auto>" : ""),
        ]
        let line = Self.text(payment.account, fields)
        let sums = Purse(
            currency: currency, balance: net.value, charged: type == .settled ? value.value : 0,
            fixedFees: whole - variable)
        change(payment.account, currency) { book, place in
            book.lines.append(line)
            book.entryCount += 1
            book.captures[payment.pspReference] = type == .settled ? (line, sums) : nil
            book.purses[place].add(sums, times: 1)
        }
    }

    /// Takes a capture and its fees out of the open batch. False if the payment has other lines.
    mutating func withdrawCapture(of payment: AdyenPaymentRecord) -> Bool {
        guard let entry = books[payment.account]?.captures[payment.pspReference] else {
            return false
        }
        change(payment.account, entry.sums.currency) { book, place in
            book.lines.removeAll { $0 == entry.line }
            book.entryCount -= 1
            book.captures[payment.pspReference] = nil
            book.purses[place].add(entry.sums, times: -1)
        }
        return true
    }

    /// Closes the batches that have something, and returns their number.
    mutating func close(at time: Timestamp, _ turn: inout ProcessorTurn) -> Int {
        var count = 0
        for account in turn.accounts {
            guard var book = books[account.name],
                book.entryCount > 0 || book.purses.contains(where: { $0.reserve != 0 })
            else { continue }
            let number = book.reports.count + 1
            var carried: [String] = []
            for place in book.purses.indices {
                let ending = Self.end(
                    &book.purses[place], of: account, batch: number, at: time, &turn)
                book.lines += ending.lines
                carried += ending.carried
            }
            let text = ([Self.header] + book.lines.map { "\($0),\(number),,,,,,," }).joined(
                separator: "\n")
            book.reports.append(Array(text.utf8) + [0x0A])
            book.lines = carried
            (book.entryCount, book.captures) = (0, [:])
            books[account.name] = book
            Self.announce(number, to: account.name, &turn)
            count += 1
        }
        return count
    }

    /// The last lines of a currency in this batch, and its first in the next.
    private static func end(
        _ purse: inout Purse, of account: ProcessorAccount, batch: Int, at time: Timestamp,
        _ turn: inout ProcessorTurn
    ) -> (lines: [String], carried: [String]) {
        let currency = purse.currency
        func line(_ type: String, _ name: String, _ value: Int64, note: String = "") -> [String] {
            let before = ["", "", "", time.text(joint: " "), "UTC", type, name, "", "", "", ""]
            let fields =
                before + columns(AdyenAmount(value, currency)) + ["", "", "", "", "", note]
            return value == 0 ? [] : [text(account.name, fields)]
        }
        let reserve = purse.charged * account.reservePercent / 100
        var lines = line("Fee", "Transaction Fees \(CivilDay(time))", -purse.fixedFees)
        lines += line("ReserveAdjustment", "Reserve", purse.reserve - reserve)
        let balance = purse.balance - purse.fixedFees + purse.reserve - reserve
        purse = Purse(currency: currency, balance: min(0, balance), reserve: reserve)
        guard balance > 0 else {
            let type = "Balancetransfer"
            return (
                lines + line(type, type, -balance, note: "\(type) to batch \(batch + 1)"),
                line(type, type, balance, note: "\(type) from batch \(batch)")
            )
        }
        let name = "TX\(turn.adyenDigits(9))XT"
        turn.lines.append(
            ProcessorLine(
                .payout, account: account.name, payment: "\(batch)", reference: name,
                amount: balance,
                currency: currency))
        return (
            lines + line("MerchantPayout", "\(name) batch \(batch), \(account.name)", -balance), []
        )
    }

    /// Tells every account that has this report of it again, and returns their number.
    func announce(_ number: Int, _ turn: inout ProcessorTurn) -> Int {
        let accounts = turn.accounts.filter {
            number > 0 && number <= books[$0.name]?.reports.count ?? 0
        }
        for account in accounts { Self.announce(number, to: account.name, &turn) }
        return accounts.count
    }

    func report(named name: String, of account: String) throws(AdyenError) -> WebResponse {
        guard let number = Int(name.filter(\.isNumber)), name == Self.name(number),
            let reports = books[account]?.reports, reports.indices.contains(number - 1)
        else { throw .notFound }
        return WebResponse(200, headers: [("Content-Type", "text/csv")], body: reports[number - 1])
    }

    private static func name(_ number: Int) -> String {
        "settlement_detail_report_batch_\(number).csv"
    }

    private static func announce(_ number: Int, to account: String, _ turn: inout ProcessorTurn) {
        AdyenNotification(
            code: "REPORT_AVAILABLE", pspReference: name(number), merchantReference: "",
            amount: AdyenAmount(0, "EUR"),
            reason: "\(turn.origin)/reports/download/MerchantAccount/\(account)/\(name(number))"
        ).send(to: account, &turn)
    }

    private mutating func change(
        _ account: String, _ currency: String, _ edit: (inout Book, Int) -> Void
    ) {
        var book = books.removeValue(forKey: account) ?? Book()
        let place = book.purses.firstIndex { $0.currency == currency } ?? book.purses.count
        if place == book.purses.count { book.purses.append(Purse(currency: currency)) }
        edit(&book, place)
        books[account] = book
    }

    /// Currency, debit and credit.
    private static func columns(_ amount: AdyenAmount) -> [String] {
        [
            amount.currency, amount.value < 0 ? amount.decimal : "",
            amount.value < 0 ? "" : amount.decimal,
        ]
    }

    static func text(_ account: String, _ fields: [String]) -> String {
        ([account + "Company", account] + fields).map { field in
            field.utf8.contains { ",\"\r\n".utf8.contains($0) }
                ? "\"\(field.map { $0 == "\"" ? "\"\"" : "\($0)" }.joined())\"" : field
        }.joined(separator: ",")
    }
}
