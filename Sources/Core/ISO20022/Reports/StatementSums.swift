import Clearing
import Primitives

/// The place of a report among the pages of a long one.
struct Page: Sendable {
    var number = 1
    var isLast = true
}

struct Balance: Sendable {
    var line = 1
    var type = ""
    var isInterim = false
    var amount: BankAmount?
    var isCredit: Bool?
    var day: CivilDay?
}

/// Checks that a statement's booked entries lead from its opening balance to its closing one.
///
/// A page between others begins and ends with interim balances. Without a pair of balances, only
/// the number of entries can be checked.
struct StatementSums: Sendable {
    private struct Books {
        /// OPBD; or PRCD, the closing balance of the statement before.
        var opening: BankAmount?
        var closing: BankAmount?
        var firstInterim: BankAmount?
        var lastInterim: BankAmount?
        var interimCount = 0
        var sum: Int128 = 0
    }

    /// By currency.
    private var books: [String: Books] = [:]
    private(set) var entryCount = 0
    var announcedCount: Int?
    private(set) var closingDay: CivilDay?
    /// That of the first balance.
    private(set) var currency = ""

    mutating func add(_ balance: Balance) throws(ClearingError) {
        guard ["OPBD", "PRCD", "CLBD", "ITBD"].contains(balance.type) else { return }
        guard let isCredit = balance.isCredit,
            let amount = balance.amount?.signed(isCredit: isCredit)
        else { throw ClearingError(line: balance.line, "a balance lacks Amt or CdtDbtInd") }
        if currency.isEmpty { currency = amount.currency }
        var own = books[amount.currency] ?? Books()
        if balance.isInterim || balance.type == "ITBD" {
            (own.firstInterim, own.lastInterim) = (own.firstInterim ?? amount, amount)
            own.interimCount += 1
        } else if balance.type == "CLBD" {
            (own.closing, closingDay) = (amount, balance.day)
        } else if balance.type == "OPBD" || own.opening == nil {
            own.opening = amount
        }
        books[amount.currency] = own
    }

    /// - Parameter booked: nil for an entry that is not booked.
    mutating func add(_ booked: BankAmount?) {
        entryCount += 1
        if let booked { books[booked.currency, default: Books()].sum += booked.value }
    }

    /// Returns the pairs of balances that it has checked.
    func check(_ page: Page, of account: String, at line: Int) throws(ClearingError) -> [FileStep] {
        let (isFirst, remedy) = (
            page.number <= 1, "fetch it again, or ask the bank for a whole one"
        )
        var steps: [FileStep] = []
        for (_, own) in books.sorted(by: { $0.key < $1.key }) {
            guard isFirst || page.isLast || own.interimCount > 1,
                let opening = isFirst ? own.opening : own.firstInterim,
                let closing = page.isLast ? own.closing : own.lastInterim
            else { continue }
            let series = "\(account) \(opening.currency)"
            steps.append(FileStep(series: series, from: "\(opening)", to: "\(closing)"))
            let reached = opening.with(value: opening.value + own.sum)
            guard reached != closing else { continue }
            throw ClearingError(
                line: line,
                "the statement does not add up: it opens with \(opening), its entries lead to "
                    + "\(reached), and it closes with \(closing)", remedy: remedy)
        }
        guard steps.isEmpty, isFirst, page.isLast else { return steps }
        if books.values.contains(where: { $0.opening != nil }), closingDay != nil {
            throw ClearingError(
                line: line, "the statement opens and closes in different currencies", remedy: remedy
            )
        }
        if let announcedCount, announcedCount != entryCount {
            throw ClearingError(
                line: line, "it has \(entryCount) entries, and its summary says \(announcedCount)",
                remedy: remedy)
        }
        return []
    }
}
