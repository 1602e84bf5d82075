import Clearing
import Connectors
import Payments
import Primitives
import Testing

/// Payouts of one day. Those with an odd number are automatic, and so are batches.
private struct Payouts: ProcessorBooks {
    func batch(after last: String?, since: Timestamp, send: Send) -> ProcessorBatch? { nil }
    func isBatch(_ name: String, before other: String, send: Send) -> Bool { name < other }
    func batchNames(since: Timestamp, send: Send) -> [String] { ["po_3", "po_5", "po_7"] }
    func submit(_ evidence: DisputeEvidence, send: Send) {}
}

/// A sale of 1000 at a processor, and the books of that account.
private struct Books {
    var walk = Walk(.automatic)
    var account = BookAccount(BookSource(link: "east", merchant: nil))
    /// The open breaks of lines.
    var breaks: [ClearingBreak] = []
    private var lineCount = 0
    var payment: Payment { walk.payment }

    /// The processor has received the capture, and its notice is lost.
    init(_ payee: Payee = .gateway, answers: Bool = true) {
        var context = walk.context
        context.arrangement = Arrangement(payee: payee)
        for event in try! payment.decide(.confirm(method: nil), in: context, traces: &walk.traces)
            .get()
        { walk.payment.mustEvolve(event) }
        guard answers else { return }
        run(.processor(.identified(attempt: 0, ProcessorFacts(id: "pi_1")!)))
        run(.answered(.authorization(attempt: 0), .approved(code: "", .absent)))
        run(.processor(.effectAccepted(number: 0)))
    }

    mutating func run(_ command: PaymentCommand) {
        for event in try! payment.decide(command, in: walk.context, traces: &walk.traces).get() {
            walk.payment.mustEvolve(event)
        }
    }

    var reference: ProcessorReference {
        let trace = payment.attempts[0].trace
        return ProcessorReference(trace, of: trace, stem: payment.id.stem)
    }

    /// The kind of the break; nil when the step fits.
    @discardableResult
    mutating func clear(_ step: (inout PaymentClearing) throws -> Void) -> ClearingBreak.Kind? {
        var clearing = PaymentClearing(payment, in: walk.context)
        do { try step(&clearing) } catch {
            guard case LineFault.broken(let kind, _) = error else { return .late }
            #expect(clearing.events.isEmpty)
            return kind
        }
        for event in clearing.events {
            walk.payment.mustEvolve(try! PaymentEvent(encoded: event.encoded))
        }
        #expect((try? Payment(encoded: payment.encoded)) == payment)
        return nil
    }

    @discardableResult
    mutating func take(
        _ kind: BookLine.Kind, _ gross: Int64, net: BookAmount? = nil, fee: Int64 = 0,
        id: String = "case"
    ) -> ClearingBreak.Kind? {
        let line = BookLine(
            kind, reference: reference, id: id, gross: BookAmount(gross, "usd"),
            net: net ?? BookAmount(gross - fee, "usd"), fee: fee)
        var against = kind.account ?? .suspense
        let broken = kind.account != nil ? nil : clear { against = try $0.take(line, attempt: 0) }
        try! account.post(line, against: against, .standard, at: walk.now)
        guard let broken else { return nil }
        lineCount += 1
        let found = ClearingBreak(
            id: "east:1:\(lineCount)", kind: broken, source: "east", subject: "\(payment.id)",
            detail: "", since: walk.now)
        let money = BreakMoney(line, of: BookSource(link: "east", merchant: nil), .standard)
        breaks.append(found.with(money, in: SupportedVersions.current.newest))
        let ended = account.pair(breaks, .standard, at: walk.now).map(\.id)
        breaks.removeAll { ended.contains($0.id) }
        return broken
    }

    @discardableResult
    mutating func hear(_ stage: ProcessorDispute.Stage) -> ClearingBreak.Kind? {
        let dispute = ProcessorDispute(id: "case", stage: stage, amount: BookAmount(1000, "usd"))
        return clear { try $0.take(dispute, attempt: 0) }
    }

    /// The accounts that are not zero, over the payment and the processor's books.
    func sums(_ code: String = "usd") -> [LedgerAccount: Int64] {
        var sums = account.books[Currency(code: code)!] ?? LedgerBalances()
        for entry in payment.ledger where code == "usd" { sums.post(entry) { _ in true } }
        #expect(sums.total == 0)
        #expect((try? BookAccount(encoded: account.encoded)) == account)
        return Dictionary(uniqueKeysWithValues: LedgerAccount.allCases.map { ($0, sums[$0]) })
            .filter { $0.value != 0 }
    }
}

@Suite("The books of a processor") struct ProcessorBooksTests {
    private let fee = Fixture.fees.fee(for: Money(minorUnits: 1000, currency: Fixture.usd))

    @Test("a batch acknowledges and settles a capture, and accounts for every unit") func batch() {
        var books = Books()
        #expect(books.take(.capture, 1000, fee: 30) == nil)
        books.take(.fee, -5)
        books.take(.reserve, -100)
        books.take(.carried, -65)
        books.take(.payout, -800)
        #expect(books.payment.nextEffect == nil)
        #expect(
            books.sums() == [
                .merchantAvailable: fee - 1000, .fees: -fee, .processorFees: 35,
                .processorReserve: 100, .carried: 65, .bank: 800,
            ])
    }

    @Test("another currency balances through the conversion account") func conversion() {
        var books = Books()
        books.take(.capture, 1000, net: BookAmount(893, "eur"), fee: 27)
        #expect(books.sums() == [.merchantAvailable: fee - 1000, .fees: -fee, .conversion: 1000])
        #expect(
            books.sums("eur") == [.conversion: -920, .processorBalance: 893, .processorFees: 27])
    }

    @Test("a line that does not fit is a break, and its money is in suspense") func breaks() {
        var books = Books()
        #expect(books.take(.capture, 1001) == .amount)
        #expect(books.take(.refund, -1001) == .amount)
        #expect(books.take(.capture, 1000) == nil)
        #expect(books.take(.capture, 1000) == .duplicate)
        #expect(books.sums()[.suspense] == -1000)
        #expect(books.sums()[.merchantAvailable] == fee - 1000)
        var unordered = Books(answers: false)
        #expect(unordered.take(.capture, 1000) == .state)
        #expect(unordered.hear(.open) == .state)
    }

    @Test("a line concludes a pending refund, and a later one returns it") func refund() {
        var books = Books()
        books.take(.capture, 1000)
        books.run(.refund(amount: 400, reason: nil, metadata: []))
        books.run(.effectAcknowledged(number: 1, isDeferred: true))
        #expect(books.take(.refund, -400) == nil)
        #expect(books.sums()[.merchantAvailable] == fee - 600)
        #expect(books.take(.refundReturned, 400) == nil)
        #expect(
            books.sums() == [.merchantAvailable: fee - 1000, .fees: -fee, .processorBalance: 1000])
    }

    @Test("a capture that fails late leaves nothing, whenever its notice comes", arguments: 0...2)
    func returnedCapture(noticeAt place: Int) {
        var books = Books()
        books.run(.effectAcknowledged(number: 0))
        for step in 0...2 {
            if step == place { #expect(books.clear { try $0.returnCapture(code: "x") } == nil) }
            if step == 0 { #expect(books.take(.capture, 1000) == (place == 0 ? .state : nil)) }
            if step == 1 { #expect((books.take(.captureReturned, -1000) == nil) == (place == 2)) }
        }
        // Behind its notice, the treasury books the line with that notice's break.
        let rest: [LedgerAccount: Int64] = [.suspense: 1000, .acquirerReceivable: -1000]
        #expect(books.sums() == (place == 1 ? rest : [:]))
        #expect(books.breaks.count == (place == 1 ? 1 : 0))
        #expect(books.take(.captureReturned, -1000) == .state)
        #expect(books.payment.status.name == .canceled)
        let transactions = BalanceTransaction.Source.payment(books.payment).transactions
        #expect(transactions.map(\.entry.merchantNet) == [1000 - fee, fee - 1000])
        #expect(transactions.allSatisfy { $0.availableSince != nil })
    }

    @Test("the line of a refund that has failed unpaid is a break until its own opposite comes")
    func pairs() {
        var books = Books()
        books.take(.capture, 1000)
        books.run(.refund(amount: 400, reason: nil, metadata: []))
        books.run(.effectAcknowledged(number: 1, isDeferred: true))
        books.run(.processor(.refundIdentified(number: 0, RefundIdentity("case", .ordered))))
        books.run(.concludeRefund(number: 0, .returned))
        let before = books.sums()
        books.take(.refund, -400)
        var converted = books
        books.take(.refundReturned, 400, id: "other")
        #expect(books.breaks.map(\.difference?.minorUnits) == [-400, 400])
        books.take(.refundReturned, 400)
        #expect(books.breaks.map(\.id) == ["east:1:2"] && books.sums()[.suspense] == -400)

        converted.take(.refundReturned, 400, net: BookAmount(360, "eur"))
        #expect(converted.breaks.isEmpty && converted.sums()[.suspense] == nil)
        #expect(converted.sums()[.acquirerReceivable] == nil)
        #expect(converted.sums()[.merchantAvailable] == before[.merchantAvailable])
        #expect(converted.sums("eur") == [.conversion: -360, .processorBalance: 360])
    }

    @Test("only the first failure of a settled capture leaves money with the gateway") func kept() {
        var books = Books()
        var unsettled = PaymentClearing(books.payment, in: books.walk.context)
        try! unsettled.returnCapture(code: "x")
        #expect(!unsettled.returnsSettlement)
        books.take(.capture, 1000)
        for isFirst in [true, false] {
            var clearing = PaymentClearing(books.payment, in: books.walk.context)
            try! clearing.returnCapture(code: "x")
            #expect(clearing.returnsSettlement == isFirst)
            books.walk.payment = clearing.payment
        }
    }

    @Test("two duplicates that undo each other end together") func duplicates() {
        var books = Books()
        books.take(.capture, 1000)
        for expected in [nil, ClearingBreak.Kind.duplicate] {
            #expect(books.take(.refund, -400) == expected)
            #expect(books.take(.refundReturned, 400) == expected)
        }
        #expect(books.breaks.isEmpty && books.sums()[.suspense] == nil)
    }

    @Test("a skip rewinds no shard, and names the lines that it drops", arguments: ["", "po_"])
    func skips(prefix: String) throws {
        var account = BookAccount(BookSource(link: "east", merchant: nil))
        func skip(_ number: Int) -> ClearingBreak? {
            account.skip(through: "\(prefix)\(number)", at: Fixture.start)
        }
        for number in [40, 4] { #expect(skip(number) == nil) }
        #expect(account.last == "\(prefix)4")
        let lines = Array(repeating: BookLine(.fee, net: BookAmount(0, "usd")), count: 9)
        let file = try ProcessorBatch(name: "5", day: CivilDay(Fixture.start), lines: lines)
            .summary(of: BookSource(link: "east", merchant: nil), number: 1)
        account.cursor.advance(in: file, to: 2, applied: 2, broken: 0)
        var (ahead, reading) = (account, account)
        #expect(skip(4) == nil && account == reading)

        account.cursor.obstacle = .init(text: "changed", since: Fixture.start)
        let found = skip(5)
        #expect(found?.id == "east:1:skipped" && found?.detail == "lines 3 to 9 were skipped")
        #expect(account.hasPassed("\(prefix)5") && account.cursor.next.file == 2)

        ahead.cursor.advance(in: file, to: 9, applied: 7, broken: 0)
        ahead.last = "\(prefix)7"
        (account, reading) = (ahead, ahead)
        #expect(skip(5) == nil)
        // The reader takes it back where names tell no order.
        #expect(account.lastBeforeSkip == (prefix.isEmpty ? nil : "po_7"))
        #expect(skip(7) == nil && account == reading)

        // Nothing holds it up, as behind a payout that is only unavailable.
        #expect(skip(9) == nil && account.skipped(after: "\(prefix)7") == "\(prefix)9")
        _ = account.skip(through: "\(prefix)7", at: Fixture.start, isCut: true)
        #expect(account.last == "\(prefix)9")
        #expect(skip(7) == nil && account == reading)
    }

    @Test("a skip does not end before a half-read batch", arguments: ["", "po_"], [false, true])
    func skipsWithinBatch(prefix: String, isFirst: Bool) throws {
        let source = BookSource(link: "east", merchant: nil)
        let lines = Array(repeating: BookLine(.fee, net: BookAmount(0, "usd")), count: 9)
        let batch = try ProcessorBatch(name: "5", day: CivilDay(Fixture.start), lines: lines)
        let (begun, older) = ("\(prefix)5", "\(prefix)3")
        var account = BookAccount(source)
        account.changeover.advance(to: .agreed(formerThrough: nil))
        account.last = isFirst ? nil : "\(prefix)4"
        account.begunName = begun
        let file = batch.summary(of: source, number: 1)
        account.cursor.advance(in: file, to: 2, applied: 2, broken: 0)
        account.cursor.obstacle = .init(text: "changed", since: Fixture.start)
        #expect(try BookAccount(encoded: account.encoded) == account)

        let before = account
        let cut = account.skip(through: older, at: Fixture.start)
        if prefix.isEmpty {
            #expect(cut == nil && account == before)
        } else {
            #expect(cut != nil && account.lastBeforeSkip == begun)
        }
        _ = account.skip(through: begun, at: Fixture.start, isCut: cut != nil)
        #expect(account.last == begun && account.skipped(after: before.last) == begun)
        #expect(account.cursor.next.file == 2 && account.cursor.obstacle == nil)
    }

    @Test("a batch that was half read before version 20 is not read again") func unnamedBatch()
        async throws
    {
        let source = BookSource(link: "east", merchant: nil)
        let lines = Array(repeating: BookLine(.fee, net: BookAmount(0, "usd")), count: 9)
        let file = try ProcessorBatch(name: "1", day: CivilDay(Fixture.start), lines: lines)
            .summary(of: source, number: 1)
        func skipped(from last: String?, through name: String) -> BookAccount {
            var account = BookAccount(source)
            account.last = last
            account.cursor.advance(in: file, to: 2, applied: 2, broken: 0)
            account.cursor.obstacle = .init(text: "changed", since: Fixture.start)
            _ = account.skip(through: name, at: Fixture.start)
            return account
        }
        func rewound(_ account: BookAccount) async throws -> String? {
            try await account.rewound(in: Payouts(), since: Fixture.start) {
                (_: WebCall) throws(BooksFault) -> WebAnswer in throw .unavailable("no call")
            }
        }
        var first = skipped(from: nil, through: "po_1")
        #expect(try await rewound(first) == "po_3")
        _ = first.skip(through: "po_3", at: Fixture.start, isCut: true)
        #expect(first.last == "po_3")
        #expect(try await rewound(first) == nil)
        #expect(try await rewound(skipped(from: nil, through: "po_5")) == nil)
        #expect(try await rewound(skipped(from: "po_1", through: "po_0")) == "po_3")

        // Behind a batch of the same day it is unknown which one was begun, so the account is held.
        var later = skipped(from: "po_3", through: "po_4")
        #expect(try await rewound(later) == "po_3")
        _ = later.skip(through: "po_3", at: Fixture.start, isCut: true)
        #expect(later.last == "po_4")
        #expect(try await rewound(skipped(from: "po_3", through: "po_5")) == nil)

        #expect(skipped(from: nil, through: "0").last == nil)
    }

    @Test("all shards read a batch in the way in which one has begun it") func changeover() throws {
        let (source, day) = (BookSource(link: "east", merchant: nil), CivilDay(Fixture.start))
        let lines = Array(repeating: BookLine(.fee, net: BookAmount(0, "usd")), count: 9)
        let file = try ProcessorBatch(name: "1", day: day, lines: lines).summary(
            of: source, number: 1)
        let portion = BookPortion(file: file, name: "1", last: nil, start: 0, end: 9, entries: [])
        var (idle, ahead) = (BookAccount(source), BookAccount(source))
        #expect(idle.rest(of: portion) != nil && idle.rest(of: portion, isAgreed: true) == nil)
        idle.changeover.advance(to: .halted)
        #expect(idle.rest(of: portion) == nil && Changeover(among: [idle, ahead]) == nil)
        ahead.changeover.advance(to: .halted)
        for place in [2, 9] {
            ahead.cursor.advance(in: file, to: place, applied: 0, broken: 0)
            ahead.last = place == 9 ? "1" : nil
            #expect(Changeover(among: [idle, ahead]) == .agreed(formerThrough: day))
        }
        #expect(Changeover(among: [ahead, ahead]) == .agreed(formerThrough: day))
        #expect(Changeover(among: [idle, idle]) == .agreed(formerThrough: nil))

        // A second reader finds the same agreement, however far the shards have read since.
        idle.changeover.advance(to: .agreed(formerThrough: day))
        idle.changeover.advance(to: .halted)
        #expect(Changeover(among: [ahead, idle]) == .agreed(formerThrough: day))
        #expect(idle.changeover.isFormer(day) && !idle.changeover.isFormer(day.advanced(by: 1)))
        #expect(idle.rest(of: portion) == nil && idle.rest(of: portion, isAgreed: true) != nil)
        #expect(try BookAccount(encoded: idle.encoded) == idle)
    }

    @Test("a dispute takes its money once, in any order of notices and lines") func disputes() {
        let steps: [(inout Books) -> ClearingBreak.Kind?] = [
            { $0.hear(.inquiry) }, { $0.hear(.open) }, { $0.take(.chargeback, -1000) },
        ]
        for order in [[0, 1, 2], [2, 1, 0], [1, 0, 2]] {
            var lost = Books()
            lost.take(.capture, 1000)
            for step in order { #expect(steps[step](&lost) == nil) }
            var won = lost
            for stage in [ProcessorDispute.Stage.lost, .open, .lost] {
                #expect(lost.hear(stage) == nil)
            }
            #expect(lost.sums() == [.merchantAvailable: fee, .fees: -fee])
            #expect(lost.hear(.won) == .state)
            #expect(won.take(.chargebackReversed, 1000) == nil)
            for stage in [ProcessorDispute.Stage.won, .open] { #expect(won.hear(stage) == nil) }
            #expect(
                won.sums() == [
                    .merchantAvailable: fee - 1000, .fees: -fee, .processorBalance: 1000,
                ])
            #expect(won.hear(.lost) == nil)
            #expect(won.take(.secondChargeback, -1000) == nil)
            #expect(won.sums() == lost.sums())
        }
    }

    @Test("money that the merchant gets has no fee, no limit and no balance transaction")
    func payee() {
        var books = Books(.merchant)
        books.take(.capture, 1000)
        books.walk.refundMaximum = 0
        books.run(.refund(amount: 400, reason: nil, metadata: []))
        #expect(books.payment.isPaidToMerchant && books.payment.amountRefunded == 400)
        #expect(books.payment.ledger.allSatisfy { $0.fee == 0 })
        #expect(BalanceTransaction.Source.payment(books.payment).transactions.isEmpty)
    }

    @Test("an account speaks only for its own payments", arguments: Payee.allCases)
    func accounts(_ payee: Payee) {
        let books = Books(payee)
        func speaks(_ link: String, _ merchant: MerchantID?, _ reference: ProcessorReference)
            -> Bool
        {
            BookSource(link: link, merchant: merchant).made(
                books.payment.attempts[0], of: books.payment, named: reference)
        }
        let own = payee == .merchant ? Fixture.merchant : nil
        #expect(speaks("east", own, books.reference))
        #expect(!speaks("east", own == nil ? Fixture.merchant : nil, books.reference))
        #expect(!speaks("west", own, books.reference))
        #expect(
            !speaks("east", own, ProcessorReference("\("\(books.reference)".prefix(21))other")!))
    }

    @Test("a listing restores a payment from any earlier state, once", arguments: [true, false])
    func adoption(wasAnswered: Bool) throws {
        let books = Books(answers: wasAnswered)
        let (source, attempt) = (BookSource(link: "east", merchant: nil), books.payment.attempts[0])
        let later = AcquirerTrace(link: "east", shard: 7, sequence: 9, transmittedAt: Fixture.start)
        let lines = [
            BookLine(
                .refund,
                reference: ProcessorReference(later, of: attempt.trace, stem: Fixture.stem),
                id: "re_0",
                net: BookAmount(-400, "usd")),
            BookLine(
                .capture, reference: books.reference, net: BookAmount(1000, "usd"),
                attemptID: "pi_1"),
            BookLine(.refund, reference: books.reference, id: "re_1", net: BookAmount(-400, "usd")),
        ]
        let record = try #require(ProcessorRecord.all(in: lines, of: source).first)
        let context = books.walk.context
        let lost = try record.creation(
            for: MerchantMode(merchant: Fixture.merchant, isLive: false), in: context,
            random: SeededSource(seed: 4))
        for restored in [books.payment, Payment(lost)] {
            let payment = try record.events(adopting: restored, in: context).payment
            #expect(payment.amountReceived == 1000 && payment.amountRefunded == 800)
            #expect(!payment.hasUnfinishedWork)
            #expect(source.made(payment.attempts[0], of: payment, named: books.reference))
            #expect(try record.events(adopting: payment, in: context).events.isEmpty)
        }
        let foreign = BookSource(link: "east", merchant: Fixture.merchant)
        #expect(throws: ClearingError("another payment has this reference")) {
            try ProcessorRecord.all(in: lines, of: foreign)[0].events(
                adopting: books.payment, in: context)
        }
    }

    @Test("a batch that is cut off, changed or a copy is refused") func refusedBatches() throws {
        let lines = [
            BookLine(.capture, id: "a", net: BookAmount(5, "usd")),
            BookLine(.payout, net: BookAmount(-5, "usd")),
        ]
        let (day, source) = (CivilDay(Fixture.start), BookSource(link: "east", merchant: nil))
        #expect(throws: BooksFault.unbalanced) {
            try ProcessorBatch(name: "1", day: day, lines: [lines[0]])
        }
        let first = try ProcessorBatch(name: "1", day: day, lines: lines)
        var account = BookAccount(source)
        func objection(_ lines: [BookLine], _ number: Int) throws -> String? {
            let batch = try ProcessorBatch(name: "\(number)", day: day, lines: lines)
            return account.objection(to: batch.summary(of: source, number: number), batch)
        }
        account.cursor.advance(
            in: first.summary(of: source, number: 1), to: 1, applied: 1, broken: 0)
        #expect(try objection(lines, 1) == nil)
        #expect(try objection(lines.reversed(), 1) == "it has changed since it was begun")
        account.cursor.advance(
            in: first.summary(of: source, number: 1), to: 2, applied: 1, broken: 0)
        #expect(try objection(lines, 2) == "it is a copy of the batch before it")
    }
}
