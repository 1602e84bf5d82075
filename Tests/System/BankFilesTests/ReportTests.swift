import BankFiles
import Clearing
import ISO20022
import Payments
import Primitives
import Testing

@Suite("pain.002")
struct StatusTests {
    @Test("a rejection at any level finds its payout")
    func levels() throws {
        let (ours, rejection) = (Sample.reference, Sample.rejection("TxSts", "AC04"))
        let files = [
            Sample.status(group: Sample.rejection("GrpSts", "AC04")),
            Sample.status(
                of: "1",
                batch: "<OrgnlPmtInfId>\(ours.lowercased())</OrgnlPmtInfId>"
                    + Sample.rejection("PmtInfSts", "AC04")),
            Sample.status(
                group: "<GrpSts>ACTC</GrpSts>", of: "1",
                batch: "<TxInfAndSts><OrgnlEndToEndId>\(ours)</OrgnlEndToEndId>\(rejection)"
                    + "</TxInfAndSts>"),
            Sample.status(group: Sample.rejection("GrpSts", "AC04"), batch: "<TxInfAndSts/>"),
        ]
        for file in files {
            #expect(try Reading(file).words == ["payout_returned 0 account_closed"])
        }
    }

    @Test(
        "no status is a payment",
        arguments: [
            ("ACTC", "payout_accepted 0"), ("ACSC", "payout_accepted 0"), ("PDNG", "ignored"),
            ("PART", "ignored"), ("RVNM", "unclear"),
            ("CANC", "payout_returned 0 could_not_process"),
        ])
    func statuses(code: String, expected: String) throws {
        #expect(try Reading(Sample.status(group: "<GrpSts>\(code)</GrpSts>")).words == [expected])
    }

    @Test("a rejection that names no payout, or contradicts itself, is for people")
    func unclear() throws {
        let rejection = Sample.rejection("GrpSts", "FF01")
        #expect(
            try Reading(Sample.status(group: rejection, of: "NOTPROVIDED")).words == ["unclear"])
        let accepted = "<TxInfAndSts><TxSts>ACCP</TxSts></TxInfAndSts>"
        #expect(try Reading(Sample.status(group: rejection, batch: accepted)).words == ["unclear"])
    }
}

@Suite("camt.053 and camt.054")
struct StatementTests {
    private func words(_ closing: String, _ entries: String...) throws -> [String] {
        try Reading(Sample.statement(closing: closing, entries.joined())).words
    }

    @Test("only a booked debit pays, and the statement closes its day")
    func debit() throws {
        let reading = try Reading(
            Sample.statement(
                closing: "-10.50", Sample.entry("-10.50", Sample.transaction(), status: "PDNG"),
                Sample.entry("-10.5", Sample.transaction())))
        #expect(reading.words == ["ignored", "payout_paid 1050"])
        #expect(reading.lines.map(\.row) == [4, 5])
        #expect((reading.facts.day, reading.facts.closesDay) == (Sample.day, true))
        #expect(reading.facts.format == "camt.053.001.08")
        #expect(try !Reading(Sample.notification(Sample.entry("1"))).facts.closesDay)
    }

    @Test("a credit is a return only if it says so")
    func returns() throws {
        let returned = Sample.transaction(more: Sample.returned("AC06"))
        #expect(
            try words("10.5", Sample.entry("10.5", returned)) == [
                "payout_returned 1050 account_frozen"
            ])
        let reversal = Sample.entry("10.5", Sample.transaction(), more: "<RvslInd>true</RvslInd>")
        #expect(try words("10.5", reversal) == ["payout_returned 1050 could_not_process"])
        #expect(try words("10.5", Sample.entry("10.5", Sample.transaction())) == ["unclear"])
        let nameless = Sample.transaction("NOTPROVIDED", more: Sample.returned("AC06"))
        #expect(try words("10.5", Sample.entry("10.5", nameless)) == ["unclear"])
        // The banks on its way have kept 1.50.
        let less = Sample.transaction(Sample.reference, "10.50", more: Sample.returned("AC04"))
        #expect(try words("9", Sample.entry("9", less)) == ["payout_returned 900 account_closed"])
    }

    @Test("batches with details, by the batch's id, and without either")
    func batches() throws {
        let both =
            Sample.transaction(Sample.reference, "10.50") + Sample.transaction("RENT", "1")
            + Sample.transaction(Sample.otherReference, "2")
        #expect(
            try words("-13.5", Sample.entry("-13.5", both))
                == ["payout_paid 1050", "ignored", "payout_paid \(Sample.otherID) 200"])
        #expect(
            Reading.refusal(of: Sample.statement(closing: "-11", Sample.entry("-11", both)))
                .hasPrefix("line 4: the entry does not add up"))
        let named = "<Btch><PmtInfId>\(Sample.reference)</PmtInfId><NbOfTxs>1</NbOfTxs></Btch>"
        #expect(try words("-10.5", Sample.entry("-10.5", named)) == ["payout_paid 1050"])
        let bare = "<Btch><MsgId>BANK-1</MsgId><NbOfTxs>2</NbOfTxs></Btch>"
        #expect(try words("-12.5", Sample.entry("-12.5", bare)) == ["unclear"])
        let elsewhere = "<AddtlInfInd><MsgNmId>camt.054.001.08</MsgNmId></AddtlInfInd>"
        #expect(try words("-12.5", Sample.entry("-12.5", bare, more: elsewhere)) == ["ignored"])
    }

    @Test("a reference in free text, charges, and another currency")
    func habits() throws {
        let (start, end) = (Sample.reference.prefix(9), Sample.reference.dropFirst(9))
        let text = "<AddtlNtryInf>/TRTP/SEPA/EREF/\(start) \(end)/</AddtlNtryInf>"
        #expect(try words("-10.5", Sample.entry("-10.5", more: text)) == ["payout_paid 1050"])
        let fee = "<BkTxCd><Domn><Fmly><SubFmlyCd>CHRG</SubFmlyCd></Fmly></Domn></BkTxCd>"
        #expect(try words("-1", Sample.entry("-1", Sample.transaction(), more: fee)) == ["ignored"])
        let part = Sample.transaction(Sample.reference, "10.50")
        #expect(try words("-11", Sample.entry("-11", part)) == ["payout_paid 1050", "ignored"])
        let yen = "<AmtDtls><InstdAmt><Amt Ccy=\"JPY\">1700</Amt></InstdAmt></AmtDtls>"
        #expect(
            try words("-9", Sample.entry("-9", Sample.transaction(more: yen))) == [
                "payout_paid 1700"
            ])
    }

    @Test("acquirers' transfers count in the statement alone, whatever a notification calls them")
    func transfers() throws {
        let account = "<DbtrAcct><Id><IBAN>NL91ABNA0417164300</IBAN></Id></DbtrAcct>"
        let text = "<RmtInf><Ustrd>FROM WEST CA</Ustrd><Ustrd>RDS LTD</Ustrd></RmtInf>"
        let entries = [
            Sample.entry("100", Sample.transaction("1", more: "<RltdPties>\(account)</RltdPties>")),
            Sample.entry("-30", Sample.transaction("2", more: text), bank: "B2"),
            Sample.entry("5", Sample.transaction("3"), bank: "B3"),
        ].joined()
        let statement = try Reading(Sample.statement(closing: "75", entries))
        #expect(statement.words == ["transfer east 10000", "transfer west -3000", "ignored"])
        #expect(try Reading(Sample.notification(entries)).bankLines.isEmpty)
    }

    @Test("a statement has to add up, from either opening balance and on each page")
    func sums() throws {
        func refusal(_ opening: String, _ closing: String, _ amount: String, page: String = "")
            -> String
        {
            let content =
                Sample.balance(opening, "-1") + Sample.balance(closing, amount) + Sample.entry("3")
            return Reading.refusal(of: Sample.statements(Sample.report(content, page: page)))
        }
        func page(_ number: Int, isLast: Bool) -> String {
            "<StmtPgntn><PgNb>\(number)</PgNb><LastPgInd>\(isLast)</LastPgInd></StmtPgntn>"
        }
        let cases = [
            ("OPBD", "CLBD", ""), ("PRCD", "CLBD", ""), ("OPBD", "ITBD", page(1, isLast: false)),
            ("ITBD", "ITBD", page(2, isLast: false)), ("ITBD", "CLBD", page(3, isLast: true)),
        ]
        for (opening, closing, page) in cases {
            #expect(refusal(opening, closing, "2", page: page) == "")
            #expect(
                refusal(opening, closing, "2.01", page: page).hasPrefix(
                    "line 3: the statement does not add up: it opens with -1.00 EUR, "
                        + "its entries lead to 2.00 EUR, and it closes with 2.01 EUR"))
        }
        let pages = try [1, 2].map { number in
            let content = Sample.balance("OPBD", "0") + Sample.balance("CLBD", "9")
            return try Reading(
                Sample.statements(Sample.report(content, page: page(number, isLast: number == 2)))
            ).facts
        }
        #expect(pages.map(\.closesDay) == [false, true])
        #expect(pages[0].id != pages[1].id)
    }

    @Test("a statement that does not open with another's closing balance follows a missing one")
    func chain() throws {
        func gap(_ balances: (Int, Int)...) throws -> Bool {
            let files = try balances.map { opening, closing in
                let ends =
                    Sample.balance("OPBD", "\(opening)") + Sample.balance("CLBD", "\(closing)")
                let entry = opening == closing ? "" : Sample.entry("\(closing - opening)")
                let facts = try Reading(Sample.statements(Sample.report(ends + entry))).facts
                return (day: Sample.day, steps: facts.steps)
            }
            return FileStep.gap(in: files, from: Sample.day) != nil
        }
        #expect(try !gap((0, 0), (5, 9), (0, 5), (9, 9)))
        #expect(try gap((0, 0), (5, 9)))
        #expect(try gap((0, 5), (9, 9)))
    }

    @Test("another account's statement decides nothing")
    func otherAccount() throws {
        let content =
            Sample.balance("OPBD", "0") + Sample.balance("CLBD", "-10.5")
            + Sample.entry("-10.5", Sample.transaction())
        let other = Sample.report(content, of: "NL91ABNA0417164300")
        let refusal = #expect(throws: ClearingError.self) { try Reading(Sample.statements(other)) }
        #expect(refusal?.description.contains("settings lack: add it") == true)
        let both = try Reading(Sample.statements(other, Sample.report(content)))
        #expect(both.words == ["unclear", "payout_paid 1050"])
        #expect(both.facts.closesDay)
    }

    @Test(
        "an amount has digits and a point",
        arguments: [
            "1,50", "1e3", "", ".", "1.2.3", "1.000001", "99999999999999999999999999999999",
        ])
    func amounts(text: String) {
        #expect(
            Reading.refusal(of: Sample.notification(Sample.entry(text)))
                .hasPrefix("line 4: expected an amount"))
    }

    @Test("lines come while an entry's details are read")
    func streaming() throws {
        let file = Sample.notification(Sample.entry("-1", "|")).split(separator: "|")
        let reader = BankFileReader(profile: nil)
        _ = try reader.feed(Array(file[0].utf8))
        let portion = Array(String(repeating: Sample.transaction(), count: 100).utf8)
        #expect(try (0..<3).map { _ in try reader.feed(portion).count } == [99, 100, 100])
    }
}

@Suite("A payout moves once, whatever the bank repeats")
struct BookingTests {
    private static let debit = Sample.entry("-10.5", Sample.transaction())
    private static let paid = Sample.statement(closing: "-10.5", debit)
    /// The bank has another reference for the booking here.
    private static let notified = Sample.notification(
        Sample.entry("-10.5", Sample.transaction(), bank: "N1"))
    private static let paidAgain = Sample.statement(
        closing: "-10.5", Sample.entry("-10.5", Sample.transaction(), bank: "B2"))
    private static let accepted = Sample.status(group: "<GrpSts>ACCP</GrpSts>")

    private static func rejected(_ code: String, words: String = "no") -> String {
        Sample.status(group: Sample.rejection("GrpSts", code, words: words))
    }

    private static func returned(_ code: String) -> String {
        Sample.statement(
            closing: "10.5",
            Sample.entry("10.5", Sample.transaction(more: Sample.returned(code)), bank: "B3"))
    }

    /// The status and the kind of break after the files, each of which is read twice.
    private func end(_ files: [String], isResent: Bool = false) throws -> String {
        var (payout, bookings) = (try Sample.payout(), PayoutBookings(of: Sample.id))
        for line in try (files + files).flatMap({ try Reading($0).bankLines }) {
            payout = try bookings.take(
                line, about: payout, isResent: isResent, at: Sample.day.start)
            bookings = try PayoutBookings(encoded: bookings.encoded)
        }
        return payout.status.name
            + (bookings.disagreement(with: payout).map { " \($0.kind)" } ?? "")
    }

    private func ends(_ files: String...) throws -> Set<String> {
        func orders(_ files: [String]) -> [[String]] {
            guard files.count > 1 else { return [files] }
            return files.flatMap { first in
                orders(files.filter { $0 != first }).map { [first] + $0 }
            }
        }
        return Set(try orders(files).map { try end($0) })
    }

    @Test("in any order of the files")
    func orders() throws {
        #expect(try ends(Self.accepted, Self.notified, Self.paid) == ["paid"])
        #expect(try ends(Self.accepted, Self.rejected("AC04")) == ["failed"])
        #expect(try ends(Self.notified, Self.paid, Self.returned("AC04")) == ["failed"])
        #expect(try ends(Self.rejected("AC04"), Self.paid, Self.returned("AC04")) == ["failed"])
    }

    @Test(
        "a return code is kept, unless it is a card number",
        arguments: [("AC04", "AC04"), ("4242424242424242", "could_not_process")])
    func returnCode(given: String, kept: String) throws {
        let line = ClearingLine(
            .payoutReturned, reference: "\(Sample.id)", item: "", amount: 1050, currency: "eur",
            detail: given)
        #expect(try Sample.payout().taking(line, at: Sample.day.start).state == .failed(code: kept))
    }

    @Test("the names of bookings are stored, and never change")
    func stored() throws {
        let items = try [Self.paid, Self.notified].flatMap { try Reading($0).bankLines.map(\.item) }
        #expect(items == ["statement-be8d5760f3e124d3", "notification-56f5cf6b72ac0f4f"])
    }

    @Test("a second debit is a break, until it is returned")
    func paidTwice() throws {
        #expect(try ends(Self.notified, Self.paid, Self.paidAgain) == ["paid duplicate"])
        #expect(try ends(Self.paid, Self.paidAgain, Self.returned("AM05")) == ["paid"])
        #expect(try end([Self.paid, Self.paidAgain, Self.returned("FOCR")]) == "paid")
        let twice = Sample.transaction(Sample.reference, "10.5")
        #expect(
            try end([Sample.notification(Sample.entry("-21", twice + twice))]) == "paid duplicate")
    }

    @Test(
        "the rejection of a duplicate fails nothing",
        arguments: [("AM05", "no"), ("DUPL", "no"), ("DU01", "no"), ("NARR", "Duplicate file")])
    func duplicates(code: String, words: String) throws {
        #expect(try ends(Self.rejected(code, words: words)) == ["in_transit duplicate"])
        #expect(try ends(Self.rejected(code, words: words), Self.paid) == ["paid"])
    }

    @Test("the rejection of an order that was sent again fails nothing")
    func resent() throws {
        let rejected = Self.rejected("DT01")
        #expect(try end([rejected], isResent: true) == "in_transit state")
        #expect(try end([rejected, Self.paid], isResent: true) == "paid")
        #expect(try end([Self.paid, rejected], isResent: true) == "paid")
        #expect(try end([rejected, Self.paid, Self.returned("AC04")], isResent: true) == "failed")
    }

    @Test("a rejection beside a debit, and another amount, are breaks")
    func contradictions() throws {
        #expect(try ends(Self.rejected("DT01"), Self.paid) == ["paid state", "failed state"])
        #expect(throws: LineFault.broken(.amount, "1050 with us, 1000 with them")) {
            try end([Sample.notification(Sample.entry("-10", Sample.transaction()))])
        }
    }
}
