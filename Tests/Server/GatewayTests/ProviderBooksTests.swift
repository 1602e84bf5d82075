import Accounting
import Clearing
import Connectors
import Payments
import Primitives
import Testing

/// A posting log in memory, which answers as its shard's leader does.
private struct Log {
    var slots: ClosedRange<Int>
    var head = PostingHead(since: day("01-10"))
    var pages: [PostingPage] = []
    var openings: [PostingSum] = []

    mutating func add(_ line: PostingLine, on day: CivilDay, after milliseconds: Int64 = 0) {
        if let page = head.append(line, at: day.start.advanced(byMilliseconds: milliseconds)) {
            pages.append(page)
        }
    }

    /// Replaces a month's lines by their sums.
    mutating func expire(_ month: CivilDay) throws {
        var sums = PostingSums()
        for page in pages where page.place.day.firstOfMonth == month { try sums.add(page) }
        pages = sums.pages(ofMonth: month) + pages.filter { $0.place.day.firstOfMonth != month }
        (head.summedBefore, head.keptFrom) = (month.firstOfNextMonth, month.firstOfNextMonth)
    }

    mutating func answer(_ ask: PostingAsk) throws -> PostingAnswer {
        var part = PostingAnswer.Part.closed
        switch try PostingAsk(encoded: ask.encoded).part {
        case .close(let end):
            if let page = head.close(before: min(end, day("03-05"))) { pages.append(page) }
        case .openings: part = .openings(openings, links: [], next: nil)
        case .accounts: part = .openings([], links: [], next: nil)
        case .pages(let from, let end, let count):
            let found = pages.filter { page in
                let place = page.place
                return place.content == from.content && place.day < end
                    && (place.day, place.number) >= (from.day, from.number)
            }
            part = .pages(Array(found.prefix(count)))
        }
        let answer = PostingAnswer(part, lastSlot: Slot(slots.upperBound)!, head: head)
        return try PostingAnswer(encoded: answer.encoded)
    }
}

private func day(_ text: String) -> CivilDay { CivilDay("2026-" + text)! }

@Suite struct ProviderBooksTests {
    private var logs = [Log(slots: 0...99), Log(slots: 100...Slot.count - 1)]
    private var lines: [PostingLine] = []

    private static func entry(_ amount: Int64, _ debited: LedgerAccount, _ credited: LedgerAccount)
        -> LedgerEntry
    {
        var postings = LedgerPostings()
        postings.append(debited, debit: amount)
        postings.append(credited, debit: -amount)
        return LedgerEntry(.batchLine, .direct, at: Samples.now, postings)
    }

    private static func line(
        _ amount: Int64, _ debited: LedgerAccount = .bank, _ credited: LedgerAccount = .fees,
        of merchant: MerchantID = Samples.merchant
    ) -> PostingLine {
        let subject = PostingSubject(.payment, Samples.payment(1).stem, of: merchant)
        return PostingLine(
            entry(amount, debited, credited), of: subject, with: "a", in: Samples.usd)!
    }

    private mutating func read(
        _ from: String, _ end: String, isJournal: Bool = false,
        afterEachAsk: (inout [Log]) -> Void = { _ in }
    ) throws -> ProviderBooks {
        var reader = BooksReader(
            BooksPeriod(isLive: true, days: day(from)..<day(end)), isJournal: isJournal)
        while true {
            switch try reader.next() {
            case .ask(let ask):
                let place = logs.firstIndex { $0.slots.lowerBound == Int(ask.slot.rawValue) }!
                try reader.take(logs[place].answer(ask))
                afterEachAsk(&logs)
            case .opening: lines = []
            case .lines(let found): lines += found
            case .done(let books): return books
            }
        }
    }

    /// The bank's opening and closing balance.
    private mutating func bank(_ from: String, _ end: String) throws -> [Int64] {
        try read(from, end).balances.filter { $0.account == .bank }.flatMap {
            [$0.opening, $0.closing]
        }
    }

    private func failure(_ from: String, _ end: String, isJournal: Bool = false) -> BooksFailure? {
        var copy = self
        do { _ = try copy.read(from, end, isJournal: isJournal) } catch {
            return error as? BooksFailure
        }
        return nil
    }

    @Test("a journal has each line of all shards once, by time, and none from during its reading")
    mutating func journal() throws {
        // The first shard needs two portions.
        for number in Int64(1)...9000 {
            logs[number % 10 == 0 ? 1 : 0].add(Self.line(number), on: day("03-05"), after: number)
        }
        let balance = try read("03-01", "04-01")
        let books = try read("03-01", "04-01", isJournal: true) { logs in
            for _ in 0..<100 { logs[0].add(Self.line(1), on: day("03-06")) }
        }
        #expect(lines.map { $0.postings[0].debit } == Array(1...9000))
        #expect(books == balance && !books.hasEnded && books.begins == nil)
        #expect(books.margins.map(\.margin) == [40_504_500])
    }

    @Test("an ended month stays the same after a late fact, and after its lines have expired")
    mutating func ended() throws {
        logs[0].add(Self.line(1), on: day("01-20"))
        logs[1].add(Self.line(10), on: day("01-31"))
        let january = try read("01-01", "02-01")
        logs[0].add(Self.line(100), on: day("01-31"))
        logs[0].add(Self.line(1000), on: day("02-02"))
        try logs[0].expire(day("01-01"))
        #expect(try read("01-01", "02-01") == january)
        #expect(january.hasEnded)
        #expect(try bank("02-01", "02-02") == [11, 111])
        #expect(try bank("02-02", "03-01") == [111, 1111])
        #expect(try bank("01-01", "02-02") == [0, 111])
        #expect(failure("01-01", "02-01", isJournal: true) == .removed(before: day("02-01")))
        #expect(failure("01-21", "03-01") == .removed(before: day("02-01")))
    }

    @Test("an opening balance counts once, also where a split moves it during the reading")
    mutating func opening() throws {
        var old = LedgerBalances()
        old.post(Self.entry(70, .bank, .merchantAvailable)) { _ in true }
        logs[0].openings = [PostingSum(opening: old, of: Self.line(1).parties)!]
        let books = try read("01-01", "02-01") { logs in
            guard logs.count == 2 else { return }
            logs.append(Log(slots: 50...99, openings: logs[0].openings))
            (logs[0].slots, logs[0].openings) = (0...49, [])
        }
        #expect(books.balances.map(\.opening) == [-70, 70] && books.begins == day("01-10"))
        #expect(failure("01-01", "01-10") == .notItemized(before: day("01-10")))
    }

    @Test("one merchant's debt does not lower the money that another is owed")
    mutating func cover() throws {
        let other = MerchantID(stem: Samples.payment(77).stem)
        for line in [
            Self.line(500, .bank, .merchantAvailable),
            Self.line(50, .merchantAvailable, .merchantReserve),
            Self.line(30, .acquirerReceivable, .merchantPending),
            Self.line(200, .merchantAvailable, .bank, of: other),
        ] { logs[0].add(line, on: day("01-20")) }
        let row = try read("01-01", "02-01").cover[0]
        #expect([row.owed, row.atBank, row.dueFromProcessors, row.debts] == [530, 300, 30, 200])
        #expect(row.surplus == -200)
    }

    @Test("sums beyond 64 bits are refused")
    mutating func tooLarge() {
        for _ in 0..<3 { logs[0].add(Self.line(.max), on: day("01-20")) }
        #expect(failure("01-01", "02-01") == .tooLarge(Samples.usd))
    }

    @Test(
        "a processor's account itemizes its lines, unless it is a merchant's",
        arguments: [true, false])
    func processor(isOwn: Bool) throws {
        var account = BookAccount(BookSource(link: "a", merchant: isOwn ? nil : Samples.merchant))
        for (fee, version) in [
            (7, ClusterFeature.leanPayments), (5, .postings), (3, .leanPayments),
        ] {
            account.itemize(isLive: true, in: version.version)
            let line = BookLine(.fee, net: BookAmount(Int64(-fee), "usd"))
            try account.post(line, against: .processorFees, .standard, at: Samples.now)
            account = try BookAccount(encoded: account.encoded)
        }
        var child = account.inherited
        let (own, inherited) = (account.takeLines(), child.takeLines())
        #expect(own.map { $0.postings[1].debit } == (isOwn ? [5, 3] : []) && inherited.isEmpty)
        #expect(account.books[Samples.usd]?.opening(.processorFees) == (isOwn ? 7 : 15))
    }
}
