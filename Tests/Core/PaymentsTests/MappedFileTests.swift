import Clearing
import Connectors
import Payments
import Primitives
import Testing

extension SettlementMapping {
    /// `Type,Ref,Date,Gross,Fee,Net`, in euros.
    static var plain: SettlementMapping {
        var mapping = SettlementMapping()
        mapping.columns = [
            .kind: ["Type"], .reference: ["Ref"], .date: ["Date"], .gross: ["Gross"],
            .fees: ["Fee"], .net: ["Net"],
        ]
        mapping.kinds = [.line(.sale): ["Sale"], .line(.refund): ["Refund"], .line(.fee): ["Fee*"]]
        mapping.currency = Currency(code: "eur")
        return mapping
    }

    func scan(_ bytes: [UInt8], portion: Int = .max, prefixCount: Int? = nil) throws(ClearingError)
        -> (scan: ForeignScan, lines: [AcquirerLine])
    {
        var (scan, rest) = (ForeignScan(MappedReader(self), prefixCount: prefixCount), bytes[...])
        var lines: [AcquirerLine] = []
        for isEnd in [false, true] {
            repeat {
                guard isEnd || !rest.isEmpty else { break }
                for found in try scan.feed(Array(rest.prefix(portion))) {
                    if case .acquirer(let line) = found.content { lines.append(line) }
                }
                rest = rest.dropFirst(portion)
            } while !rest.isEmpty
        }
        return (scan, lines)
    }

    /// The lines of a text, or the reason to refuse it.
    func lines(_ text: String) -> Result<[AcquirerLine], ClearingError> {
        Result { () throws(ClearingError) in try scan(Array(text.utf8)).lines }
    }
}

extension Result where Failure == ClearingError {
    fileprivate var refusal: String {
        if case .failure(let error) = self { "\(error)" } else { "" }
    }
}

@Suite("A mapped settlement file") struct MappedFileTests {
    private let header = "Type;Ref;Date;Gross;Fee;Net\n"
    private let rows = "Sale;A1;2026-12-01;10.00;0.30;9.70\nRefund;A1;2026-12-02;-4.00;;-4.00\n"

    private func fee(_ amount: String, _ edit: (inout SettlementMapping) -> Void = { _ in })
        -> Result<Int64?, ClearingError>
    {
        var mapping = SettlementMapping.plain
        edit(&mapping)
        return mapping.lines(header + "Fee;;;;;\(amount)\n").map { $0.first?.net.units }
    }

    @Test(
        "reads amounts as they are written",
        arguments: [
            ("1234.5", 123_450), ("1,234.50", 123_450), ("1.234,50", 123_450), ("12,5", 1250),
            ("1 234,50", 123_450), ("1'234.50", 123_450), ("12,34,567.00", 123_456_700),
            ("1.234.567", 123_456_700), ("(12.50)", -1250), ("12.50-", -1250), ("−12,50 €", -1250),
            ("EUR -12.50", -1250), ("12.50 DR", -1250), ("12.50CR", 1250), ("+.5", 50),
            ("12.5000", 1250), ("0.100", 10),
        ] as [(String, Int64)])
    func amounts(text: String, units: Int64) throws { #expect(try fee(text).get() == units) }

    @Test(
        "refuses other amounts with their line and column",
        arguments: [
            "1,234", "1.234", "12.5051", "1.2.3", "1,23.00", "--1", "1e5", "#DIV/0!", "12.50 USD",
            "99999999999999999", ".", "()", "١٢",
        ])
    func wrongAmounts(text: String) { #expect(fee(text).refusal.hasPrefix("line 2, Net: ")) }

    @Test("counts in the mapping's units, and gives the API's") func units() throws {
        #expect(try fee("1.234") { $0.decimalMark = "," }.get() == 123_400)
        #expect(fee("12.50") { $0.decimalMark = "," }.refusal.contains("1234,50"))
        #expect(try fee("1,234") { $0.units = .minor }.get() == 1234)
        #expect(fee("12.00") { $0.units = .minor }.refusal.contains("units: major"))
        let (yen, krona) = (Currency(code: "jpy"), Currency(code: "isk"))
        #expect(try fee("1200") { ($0.units, $0.currency) = (.hundredths, yen) }.get() == 12)
        #expect(try fee("12") { ($0.units, $0.currency) = (.minor, krona) }.get() == 1200)
        #expect(try fee("5") { $0.isSigned = false }.get() == -500)
    }

    @Test(
        "takes a date's day in UTC",
        arguments: [
            ("2026-12-01", nil, "2026-12-01"), ("1.12.2026", nil, "2026-12-01"),
            ("20261201", nil, "2026-12-01"), ("01-Dec-2026", nil, "2026-12-01"),
            ("Dec 1, 2026", nil, "2026-12-01"), ("01/12/26", .dmy, "2026-12-01"),
            ("12/1/2026 12:30 AM", .mdy, "2026-11-30"), ("2026-12-01 00:30:00", nil, "2026-11-30"),
            ("2026-12-01T00:30:00.250Z", nil, "2026-12-01"), ("20261201003000", nil, "2026-11-30"),
            ("2026/12/01 17:00:00 -0800", nil, "2026-12-02"), ("01/12/2026", nil, nil),
            ("2026-02-30", nil, nil), ("46357", nil, nil), ("2026-12-01 99:00", nil, nil),
        ] as [(String, SettlementMapping.DateOrder?, String?)])
    func dates(text: String, order: SettlementMapping.DateOrder?, day: String?) {
        var mapping = SettlementMapping.plain
        (mapping.dateOrder, mapping.minutesAhead) = (order, 60)
        let result = mapping.lines(header + "Fee;;\(text);;;-1\n")
        #expect((try? result.get())?.first?.day?.description == day)
        #expect(result.refusal.hasPrefix("line 2, Date: ") == (day == nil))
    }

    @Test("has one identity in any layout, encoding, order and portions") func identity() throws {
        let other =
            "Übersicht\r\n\r\n\"net\"\t\"fee\"\tGROSS\tDate\tRef\tType\tNote\r\n"
            + "-4\t\t-4\t2.12.2026\tA1\trefund\t\"two\r\nlines\"\r\n"
            + "9,70\t0,3\t10\t1.12.2026\tA1\tSALE\t"
        let latin = other.unicodeScalars.map { UInt8($0.value) }
        let wide: [UInt8] = [0xFF, 0xFE] + latin.flatMap { [$0, 0] }
        let copies = [Array((header + rows).utf8), Array(other.utf8), latin, wide]
        var labels: Set<String> = []
        for (bytes, portion) in copies.flatMap({ [($0, 1), ($0, 7), ($0, Int.max)] }) {
            let file = try SettlementMapping.plain.scan(bytes, portion: portion).scan.file(
                named: "\(portion)-2026-01-01.csv", revision: [])
            #expect(
                file.transfers == [BookAmount(570, "eur")] && file.day == CivilDay("2026-12-02"))
            labels.insert(file.label)
        }
        #expect(labels.count == 1)
    }

    @Test(
        "is refused with line and remedy",
        arguments: [
            ("Sale;A1;;10.00;0.30;9.60", "line 4, Net: the gross amount less the fees"),
            ("Refund;A1;;4.00;;4.00", "line 4, Gross: a refund is positive"),
            ("Void 4242424242424242;A1;;1;;1", "line 4: the kind \"Void ****************\""),
            ("Sale;1.00E+05;;1;;1", "line 4, Ref: a spreadsheet"),
            ("Sale;A1;;1;;1;more", "line 4: more fields"),
            ("Sale;A1;;10.0", "line 4: the file is cut"),
            ("Type;Ref;Date;Gross;Fee;Net", "line 4: the header again"),
            ("Sale;\"A1;;1;;1", "line 4: a quote is never closed"),
        ])
    func refusals(row: String, words: String) {
        #expect(SettlementMapping.plain.lines(header + rows + row).refusal.hasPrefix(words))
    }

    @Test("names the columns that it lacks") func columns() {
        let mapping = SettlementMapping.plain
        #expect(
            mapping.lines("Title\nType,Ref,Date,Gross,Fee %\n").refusal.contains("lacks Fee, Net"))
        #expect(mapping.lines("Type,Ref,Date,Gross,Fee,Net,NET\n").refusal.contains("two columns"))
        #expect(mapping.lines("").refusal.contains("no line has the columns"))
    }

    @Test("with a total is refused when it is cut anywhere, or lacks a row") func totals() throws {
        var mapping = SettlementMapping.plain
        mapping.kinds[.total] = ["Sum"]
        let text = header + rows + "Sum;;;6.00;0.30;5.70"
        let whole = try mapping.lines(text).get()
        for count in 0..<text.count {
            let cut = try? mapping.lines(String(text.prefix(count))).get()
            #expect(cut == nil || cut == whole)
        }
        let short = header + rows.prefix { $0 != "\n" } + "\nSum;;;6.00;0.30;5.70"
        #expect(mapping.lines(short).refusal.hasPrefix("line 3: the total is 570"))
    }

    @Test("with any changed byte is refused or read, and never traps") func flips() {
        let bytes = Array((header + rows).utf8)
        var refusedCount = 0
        for place in bytes.indices {
            for byte in Array("9-.,:\";\n".utf8) + [0, 0xFF] {
                var changed = bytes
                changed[place] = byte
                if (try? SettlementMapping.plain.scan(changed)) == nil { refusedCount += 1 }
            }
        }
        #expect(refusedCount > bytes.count * 5)
    }

    @Test("has its end mark in any column") func endMark() throws {
        var mapping = SettlementMapping.plain
        mapping.kinds[.total] = ["End"]
        #expect(
            try mapping.lines("Net;Fee;Gross;Date;Ref;Type\n1;;1;;A1;Sale\nEnd").get().count == 1)
    }

    @Test("is the same when a spreadsheet has rewritten its numbers") func rewritten() throws {
        var mapping = SettlementMapping.plain
        mapping.columns[.batch] = ["Batch"]
        let labels = try ["0411;Sale;000000000017;;1.00;;1.00", "411.0;Sale;17;;1;;1"].map {
            try mapping.scan(Array("Batch;\(header)\($0)\n".utf8)).scan.file(
                named: "", revision: []
            ).label
        }
        #expect(labels[0] == labels[1])
    }

    // MARK: The register

    private let now = CivilDay("2026-12-03")!.start

    private func file(_ rows: String, _ name: String, prefixCount: Int? = nil) throws -> ForeignFile
    {
        try SettlementMapping.plain.scan(Array((header + rows).utf8), prefixCount: prefixCount).scan
            .file(named: name, revision: [])
    }

    @Test("is begun again where a shard has left it, and then only repeats") func repeats() throws {
        let (first, copy) = (try file(rows, "a.csv"), try file(rows + "\n", "b.csv"))
        #expect(
            !Set(Admission.marks(ofCopies: first)).isDisjoint(with: Admission.marks(ofCopies: copy))
        )
        var cursor = ClearingCursor(source: "east")
        var arrival = try #require(
            Admission(first, of: "east", copy: nil, namesake: nil, at: now).arrival)
        arrival.advance(to: 1, applied: 1, broken: 0, at: now, &cursor)
        let resumed = Admission(copy, of: "east", copy: arrival, namesake: arrival, at: now)
        #expect(resumed.verdict == .wanted(label: first.label, from: 1))
        #expect(cursor.closing == nil)
        arrival.advance(to: 2, applied: 1, broken: 0, at: now, &cursor)
        let again = Admission(copy, of: "east", copy: arrival, namesake: arrival, at: now)
        #expect(again.verdict == .known && again.arrival?.original == "a.csv")
        #expect(cursor.next.file == 2 && cursor.isCurrent(on: CivilDay(now)))
    }

    @Test("that has grown gives only its new lines; one that differs is refused") func growth()
        throws
    {
        var cursor = ClearingCursor(source: "east")
        let first = try file(rows, "a.csv")
        var arrival = try #require(
            Admission(first, of: "east", copy: nil, namesake: nil, at: now).arrival)
        arrival.advance(to: 2, applied: 2, broken: 0, at: now, &cursor)
        func verdict(_ rows: String, prefixCount: Int? = 2) throws -> FileVerdict {
            let next = try file(rows, "b.csv", prefixCount: prefixCount)
            #expect(Admission.mark(ofID: next) == Admission.mark(ofID: first))
            return Admission(next, of: "east", copy: nil, namesake: arrival, at: now).verdict
        }
        let (sale, more) = (String(rows.prefix { $0 != "\n" }) + "\n", "Fee;;;;;-1\n")
        #expect(try verdict(rows + more, prefixCount: nil) == .prefixWanted(count: 2))
        #expect(try verdict(rows + more) == .wanted(label: first.label, from: 2))
        for other in [sale, sale + more, sale + more + more, rows + "Fee;;2062-12-01;;;-1\n"] {
            guard case .refused = try verdict(other) else {
                return #expect(Bool(false), "\(other)")
            }
        }
    }

    // MARK: Payments

    private func taking(_ lines: [(AcquirerLine.Kind, String)], _ payment: Payment) -> (
        payment: Payment, outcomes: [String]
    ) {
        var clearing = PaymentClearing(payment, in: Walk.paid.context)
        let outcomes = lines.map { kind, name in
            let amount = BookAmount(payment.attempts[0].amount, "usd")
            var line = AcquirerLine(kind, gross: amount, net: amount, fee: 0)
            line.caseNumber = name
            do throws(LineFault) {
                return "\(try clearing.take(line, attempt: 0))"
            } catch {
                guard case .broken(let kind, _) = error else { return "early" }
                return kind.rawValue
            }
        }
        return (clearing.payment, outcomes)
    }

    @Test("settles a sale once, without its terminal and STAN") func sales() {
        let (payment, outcomes) = taking(
            [(.sale, ""), (.sale, ""), (.refund, "")], Walk.paid.payment)
        #expect(outcomes == ["processorClearing", "duplicate", "missing_with_us"])
        #expect(payment.isSettled(.capture(attempt: 0, number: 0)))
    }

    @Test(
        "follows a dispute whose lines come in any order, and under other numbers",
        arguments: [
            ([.fundsWithdrawn, .fundsReinstated], [.won]),
            ([.fundsReinstated, .fundsWithdrawn], [.won]),
            ([.chargeback, .dispute], [.lost]), ([.dispute, .chargeback], [.lost]),
            ([.fundsWithdrawn, .disputeLost], [.lost]),
            ([.inquiry, .disputeClosed], [.warningClosed]),
            ([.fundsWithdrawn, .fundsReinstated, .chargeback], [.won, .lost]),
        ] as [([AcquirerLine.Kind], [Dispute.Status])])
    func disputes(kinds: [AcquirerLine.Kind], statuses: [Dispute.Status]) {
        for isNumbered in [false, true] {
            let lines = kinds.enumerated().map { ($1, isNumbered ? "case-\($0)" : "case") }
            let (payment, outcomes) = taking(lines, Walk.paid.payment)
            #expect(payment.disputes.map(\.status) == statuses, "\(outcomes)")
        }
    }

    @Test("keeps an inquiry and a dispute of one amount apart by their numbers") func twoCases() {
        let (payment, _) = taking(
            [(.inquiry, "b"), (.dispute, "a"), (.disputeClosed, "b"), (.chargeback, "a")],
            Walk.paid.payment)
        #expect(payment.disputes.map(\.status) == [.warningClosed, .lost])
        let one = taking([(.inquiry, "a"), (.dispute, "a"), (.chargeback, "a")], Walk.paid.payment)
        #expect(one.payment.disputes.map(\.status) == [.lost])
    }
}
