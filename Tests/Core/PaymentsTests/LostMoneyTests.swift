import Clearing
import Connectors
import Payments
import Primitives
import Testing

/// A payment of 1000 from before a restore, in the copy that has opened an hour later.
private struct Copy {
    static let opening = Fixture.start.advanced(byMilliseconds: 3_600_000)
    static let owner = MerchantMode(merchant: Fixture.merchant, isLive: false)

    var walk: Walk
    var doubt = Doubt(
        about: "east", .numberedFiles, isLive: false, from: Fixture.start, until: opening)
    var payment: Payment { walk.payment }
    var clearing: PaymentClearing {
        PaymentClearing(payment, in: walk.context, window: WindowOfDoubt([doubt]))
    }

    init(_ capture: CaptureMethod, answer: PaymentCommand? = nil, offer: HoldOptions = .none) {
        walk = Walk(capture)
        walk.offer = offer
        walk = walk.after(
            .confirm(method: nil),
            answer ?? .answered(.authorization(attempt: 0), Fixture.approval))
        (walk.now, walk.traces.next) = (Self.opening, 1000)
    }

    mutating func order(_ command: PaymentCommand) throws {
        for event in try payment.decide(command, in: walk.context, traces: &walk.traces).get() {
            walk.payment.mustEvolve(event)
        }
    }

    mutating func refund(_ amount: Int64) throws {
        try order(.refund(amount: amount, reason: nil, metadata: []))
    }

    /// The line of the original's message with this sequence.
    func line(_ kind: ClearingLine.Kind, _ amount: Int64, _ sequence: UInt64) -> ClearingLine {
        let trace = AcquirerTrace(
            link: "east", shard: 7, sequence: sequence, transmittedAt: walk.now)
        return ClearingLine(
            kind, reference: payment.attempts[0].trace.reference, item: trace.item, amount: amount,
            currency: "usd")
    }

    /// Returns the amounts that have moved twice.
    @discardableResult
    mutating func take(_ line: ClearingLine) throws -> [Int64] {
        var own = clearing
        own.adopt(line, attempt: 0, offer: walk.offer) { 5000 }
        try own.take(line, attempt: 0)
        #expect(try own.events.map { try PaymentEvent(encoded: $0.encoded) } == own.events)
        walk.payment = try Payment(encoded: own.payment.encoded)
        return own.doubles(since: doubt.oldestEnd)
    }
}

@Suite struct LostMoneyTests {
    @Test("a lost refund is adopted once") func lostRefund() throws {
        var copy = Copy(.automatic)
        let line = copy.line(.refund, 300, 20)
        #expect(try copy.take(line) == [])
        #expect(copy.payment.amountRefunded == 300 && copy.payment.nextEffect == nil)
        #expect(throws: LineFault.broken(.duplicate, "an earlier line has settled it")) {
            try copy.take(line)
        }
    }

    @Test(
        "a lost refund and a dispute leave the same books in either order",
        arguments: [600, 900, 1000] as [Int64], [nil, .won, .lost] as [DisputeResolution?])
    func behindDispute(amount: Int64, end: DisputeResolution?) throws {
        let opened = DisputeCase(
            caseNumber: "case", amount: Money(minorUnits: amount, currency: Currency(code: "usd")!),
            reason: .general,
            isInquiry: false, evidenceDue: Copy.opening)
        var (first, late) = (Copy(.automatic), Copy(.automatic))
        let line = first.line(.refund, 300, 20)
        try first.take(line)
        // It waits for the window, and gives way.
        try late.refund(800)
        let closing = end.map { [PaymentCommand.closeDispute(number: 0, $0)] } ?? []
        for command in [.openDispute(opened)] + closing {
            try first.order(command)
            try late.order(command)
        }
        try late.take(line)
        let books = [first, late].map { copy in
            copy.payment.ledger.reduce(into: LedgerBalances()) { $0.post($1) { _ in true } }
        }
        #expect(books[0] == books[1] && late.payment.amountRefunded == 300)
        #expect(late.payment.loss == (end == .won ? 0 : max(0, amount - 700)))
        #expect(throws: LineFault.self) { try late.take(late.line(.refund, 701, 21)) }
    }

    @Test("a processor's lost refund lowers a dispute's share, until it fails")
    func processorsBehindDispute() throws {
        var held = HeldPayment.captured
        held.hear(.disputed(ProcessorDispute(id: "a", stage: .open, amount: .init(1000, "usd"))))
        let copy = Copy(.automatic)
        var clearing = PaymentClearing(
            held.payment, in: copy.walk.context, window: WindowOfDoubt([copy.doubt]))
        for (kind, net) in [(.refund, -400), (.refundReturned, 400)] as [(BookLine.Kind, Int64)] {
            let line = BookLine(
                kind, reference: held.reference(), id: "re", net: BookAmount(net, "usd"),
                attemptID: "psp")
            _ = try clearing.take(line, attempt: 0)
            #expect(clearing.payment.amountRefunded == max(0, -net))
            #expect(clearing.payment.loss == max(0, -net))
        }
    }

    @Test("it counts as the waiting one of its amount, and others give way") func waiting() throws {
        var copy = Copy(.automatic)
        for amount in [200, 300, 400] as [Int64] { try copy.refund(amount) }
        #expect(try copy.take(copy.line(.refund, 300, 20)) == [])
        #expect(copy.payment.refunds.count == 3 && copy.payment.refunds[1].trace.sequence == 20)
        try copy.take(copy.line(.refund, 450, 21))
        #expect(copy.payment.refunds.map(\.counts) == [true, true, false, true])
        #expect(copy.payment.effects.filter(\.isOpen).map(\.number) == [0])
    }

    @Test("a refund that counts as the lost one is named, and no other") func named() throws {
        var copy = Copy(.automatic)
        for amount in [200, 300] as [Int64] { try copy.refund(amount) }
        for (amount, numbers) in [(300, [1]), (100, []), (900, [])] as [(Int64, [Int])] {
            var clearing = copy.clearing
            clearing.adopt(copy.line(.refund, amount, 20), attempt: 0) { 5000 }
            #expect(clearing.refundsTakenAsLost.map(\.number) == numbers)
        }
    }

    @Test("beside one that may have been sent it is a double") func sentRefund() throws {
        var copy = Copy(.automatic)
        try copy.refund(300)
        copy.doubt.closer = .operator
        #expect(try copy.take(copy.line(.refund, 300, 20)) == [-300])
        #expect(copy.payment.amountRefunded == 600)
    }

    @Test("it is still a double after a second restore") func secondRestore() throws {
        var copy = Copy(.automatic)
        try copy.refund(300)
        copy.doubt.closer = .operator
        let later = Copy.opening.advanced(byMilliseconds: 3_600_000)
        copy.doubt = Doubt(about: "east", .numberedFiles, isLive: false, from: later, until: later)
            .including(copy.doubt)
        copy.walk.now = later
        #expect(try copy.take(copy.line(.refund, 300, 20)) == [-300])
    }

    @Test("an equal row may be the repetition of a lost refund on its day") func equalRow() throws {
        // Over half of the payment, so that only a repetition can be a second one.
        var (copy, late) = (Copy(.automatic), Copy(.automatic))
        var row = AcquirerLine(
            .refund, gross: BookAmount(-700, "usd"), net: BookAmount(-700, "usd"), fee: 0)
        row.day = CivilDay(Copy.opening)
        try copy.refund(200)
        #expect(!copy.doubt.mayHaveRepeated(row, of: copy.payment))
        try copy.refund(700)
        #expect(copy.doubt.mayHaveRepeated(row, of: copy.payment))
        late.walk.now = Copy.opening.advanced(byMilliseconds: CivilDay.milliseconds)
        try late.refund(700)
        #expect(!late.doubt.mayHaveRepeated(row, of: late.payment))
        var early = Copy(.automatic)
        early.walk.now = Copy.opening.advanced(byMilliseconds: -1)
        try early.refund(700)
        #expect(early.doubt.mayHaveRepeated(row, of: early.payment))
    }

    @Test("an equal row of the window's days may be a lost refund") func equalRowOfLostRefund() {
        var copy = Copy(.automatic)
        func isNamed(_ kind: AcquirerLine.Kind, _ units: Int64, days: Int64 = 0) -> Bool {
            let amount = BookAmount(units, "usd")
            var row = AcquirerLine(kind, gross: amount, net: amount, fee: 0)
            row.day = CivilDay(Copy.opening).advanced(by: days)
            #expect(kind == .refund || !copy.doubt.mayHaveRepeated(row, of: nil))
            return copy.doubt.mayHaveRepeated(row, of: copy.payment)
        }
        #expect(isNamed(.refund, -500) && !isNamed(.refund, -501) && !isNamed(.sale, 500))
        #expect(!isNamed(.refund, -500, days: -3) && !isNamed(.refund, -500, days: 2))
        copy.doubt.closer = .adoption
        #expect(!isNamed(.refund, -500))
        copy = Copy(.manual)
        #expect(isNamed(.sale, 500))
    }

    @Test("a move concerns the lines that fit only one of two identities") func lineKeys() {
        func isMoved(_ number: String, to next: String, _ terminals: [String] = ["T1"]) -> Bool {
            let line = ClearingLine(
                .sale, reference: "A", item: "", amount: 1, currency: "usd", detail: "X-\(number)")
            let old = AcquirerIdentity(merchantNumber: "077", terminals: ["T1"])
            let new = AcquirerIdentity(merchantNumber: next, terminals: terminals)
            let keys = old.lineKeys(without: new) + new.lineKeys(without: old)
            return line.identityKeys.contains(where: keys.contains)
        }
        #expect(isMoved("77", to: "88") && isMoved("0088", to: "88") && !isMoved("99", to: "88"))
        #expect(!isMoved("77", to: "077") && !isMoved("77", to: "077", ["T2"]))
    }

    @Test("a refund's equal row may be a held refund of its link") func equalRowOfRefund() {
        func found(_ kind: AcquirerLine.Kind) -> ClearingBreak {
            ClearingBreak(
                id: "east:1:1", kind: .duplicate, source: "east", subject: "-",
                detail: "\(ClearingBreak.equalRow), so the \(kind.rawValue) of -300 usd",
                since: Copy.opening)
        }
        #expect(found(.refund).mayBeRefund(at: "east"))
        #expect(!found(.refund).mayBeRefund(at: "west"))
        #expect(!found(.sale).mayBeRefund(at: "east"))
    }

    @Test("a host's line that is too late to be adopted is a break with its difference")
    func lateLines() throws {
        var (refunded, captured, canceled) = (Copy(.automatic), Copy(.manual), Copy(.manual))
        try refunded.refund(300)
        try captured.order(.capture(amount: 300))
        try canceled.order(.cancel(reason: nil))
        let cases: [(Copy, ClearingLine.Kind, Int64)] = [
            (Copy(.automatic), .refund, -300), (refunded, .refund, -300),
            (Copy(.manual), .capture, 300), (captured, .capture, 300), (canceled, .capture, 300),
        ]
        for (before, kind, difference) in cases {
            var copy = before
            copy.doubt.closer = .records
            var clearing = copy.clearing
            let line = copy.line(kind, 300, 20)
            #expect(throws: LineFault.self) { try clearing.take(line, attempt: 0) }
            #expect(clearing.events.isEmpty)
            #expect(BreakMoney(line, .standard)?.difference?.minorUnits == difference)
        }
    }

    @Test(
        "a lost capture outranks all that the copy has ordered",
        arguments: [
            nil, .capture(amount: 400), .capture(amount: 700), .cancel(reason: nil),
        ] as [PaymentCommand?])
    func lostCapture(_ order: PaymentCommand?) throws {
        var copy = Copy(.manual)
        if let order { try copy.order(order) }
        #expect(try copy.take(copy.line(.capture, 400, 20)) == [])
        #expect(copy.payment.statusName == .succeeded && copy.payment.amountReceived == 400)
        #expect(!copy.payment.effects.contains { $0.isOpen && copy.payment.movement(of: $0) != 0 })
    }

    @Test("it outranks the hold's expiry, whose reversal is never sent") func expired() throws {
        var copy = Copy(.manual)
        copy.walk.now = Copy.opening.advanced(byMilliseconds: 8 * CivilDay.milliseconds)
        try copy.order(.expire)
        #expect(copy.payment.statusName == .canceled)
        try copy.take(copy.line(.capture, 1000, 20))
        #expect(copy.payment.statusName == .succeeded && copy.payment.nextEffect == nil)
    }

    /// The archive has a partial capture and two refunds, and none of their answers.
    private func copyWithOpenOutbox() throws -> Copy {
        var copy = Copy(.manual)
        copy.walk.now = Copy.opening.advanced(byMilliseconds: -1)
        try copy.order(.capture(amount: 800))
        for amount in [100, 200] as [Int64] { try copy.refund(amount) }
        copy.walk.now = Copy.opening
        return copy
    }

    @Test("a line confirms an archived refund behind open orders, and its capture")
    func openOutbox() throws {
        var copy = try copyWithOpenOutbox()
        let line = copy.line(.refund, 200, copy.payment.refunds[1].trace.sequence)
        var unrestored = PaymentClearing(copy.payment, in: copy.walk.context)
        #expect(throws: LineFault.broken(.state, "it moved no money with us")) {
            try unrestored.take(line, attempt: 0)
        }
        copy.doubt.closer = .operator
        #expect(try copy.take(line) == [])
        #expect(copy.payment.unansweredRefunds == [0] && !copy.payment.effects[0].isOpen)
        try copy.take(copy.line(.capture, 800, copy.payment.effects[0].trace.sequence))
        #expect(copy.payment.isSettled(.capture(attempt: 0, number: 0)))
    }

    @Test("such a refund is not canceled within the window, and a later one is")
    func canceledRefund() throws {
        var copy = try copyWithOpenOutbox()
        try copy.refund(300)
        func waiting() -> [Int] {
            let (window, payment) = (WindowOfDoubt([copy.doubt]), copy.payment)
            return (0..<3).filter { window.awaitsRecords(ofRefund: $0, of: payment) }
        }
        #expect(waiting() == [0, 1])
        copy.doubt.closer = .records
        #expect(waiting() == [])
    }

    @Test("a hold that is captured in part is like the lost capture of that part")
    func partialTwin() throws {
        var copy = Copy(.manual)
        let hold = WatchedCharge(copy.payment, .later)
        #expect(hold.capture(of: copy.payment) == nil)
        var whole = copy
        try whole.order(.capture(amount: 1000))
        #expect(hold.capture(of: whole.payment) == nil)
        try copy.order(.capture(amount: 800))
        let part = try #require(hold.capture(of: copy.payment))
        let lost = try LostPayment(
            copy.line(.capture, 800, 20), of: Copy.owner, from: copy.payment.attempts[0].trace,
            in: copy.walk.context, random: SeededSource(seed: 1))
        #expect(part.likeness == WatchedCharge(lost.clearing.payment, .lost).likeness)
        #expect(try part.id != hold.id && WatchedCharge(encoded: part.encoded) == part)
    }

    @Test("a payout may repeat only an adopted one of its amount") func repeatedPayout() throws {
        let random = SeededSource(seed: 1)
        func payout(_ amount: Int64, isAdopted: Bool = false) throws -> Payout {
            let terms = PayoutTerms(
                owner: Copy.owner, amount: Money(minorUnits: amount, currency: Fixture.usd),
                created: Fixture.start, bank: "bank",
                destination: PayoutPlan(owner: Copy.owner).accounts[0], period: nil,
                description: nil)
            let id = PayoutID(stem: IdentifierStem(slot: Fixture.stem.slot, random: random))
            let mark = MetadataEntry(key: "sunny_adopted", value: "bank")
            return try Payout.create(id, terms, metadata: isAdopted ? [mark] : [], payable: 1000)
                .get()
        }
        let (lost, again, other) = try (payout(111, isAdopted: true), payout(111), payout(121))
        #expect(again.mayRepeat(lost) && !other.mayRepeat(lost))
        #expect(!lost.mayRepeat(again) && !lost.mayRepeat(lost))
        let second = try payout(111, isAdopted: true)
        let found = second.double(of: lost, at: Fixture.start, in: SupportedVersions.current.newest)
        #expect(found?.id == "\(second.id):double")

        let clearing = MetadataUpdate(clearsAll: true, entries: [])
        let cleared = try lost.decide(.update(clearing), at: Fixture.start).get()
            .recording(isAdopted: lost.isAdopted, in: .twentySixth)
        #expect(again.mayRepeat(try Payout(encoded: cleared.encoded)))
        let copied = second.recording(isAdopted: false, in: .twentySixth)
        #expect(!again.mayRepeat(try Payout(encoded: copied.encoded)))
        #expect(again.recording(isAdopted: false, in: .twentySixth) == again)
        #expect(lost.recording(isAdopted: true, in: .twentyFifth) == lost)
    }

    @Test("no update or erasure changes whether a payment is adopted", arguments: [false, true])
    func adoptionLasts(isStored: Bool) throws {
        let context = Copy(.automatic).walk.context
        func updated(_ old: Payment, to entries: Metadata) throws -> Payment {
            var (payment, update) = (old, PaymentUpdate())
            var traces = TraceAllocator(shard: 0, next: 0)
            update.metadata = MetadataUpdate(clearsAll: true, entries: entries)
            let events = old.decide(.update(update, method: nil), in: context, traces: &traces)
            for event in try events.get() { try payment.evolve(event) }
            return try Payment(encoded: payment.encoded)
        }
        let new = try AcquirerRecord(
            link: "a", reference: "000000000000", merchant: "", maskedNumber: "424242******4242",
            currency: 840, movements: [.init(kind: .sale, sequence: 0, amount: 1000)]
        ).creation(
            for: Copy.owner, in: context, random: SeededSource(seed: 1),
            version: isStored ? .twentySixth : .twentyFifth)
        let cleared = try updated(Payment(new), to: [])
        #expect(cleared.isAdopted && cleared.erased.isAdopted)
        #expect(cleared.terms.details.isAdopted == isStored)
        #expect(try !updated(Walk.paid.payment, to: new.terms.metadata).isAdopted)
    }

    @Test("the refund of a double knows its break without metadata") func markedRefund() throws {
        var found = ClearingBreak(
            id: "break", kind: .double, source: "a", subject: "", detail: "", since: Fixture.start)
        let copy = Copy(.automatic)
        var (payment, traces) = (copy.payment, TraceAllocator(shard: 0, next: 100))
        let events = try payment.decide(
            .refund(amount: nil, reason: .duplicate, metadata: []), in: copy.walk.context,
            traces: &traces
        ).get()
        #expect(found.marking(events, in: .twentyFifth) == events)
        for event in found.marking(events, in: .twentySixth) { try payment.evolve(event) }
        var failed = try Payment(encoded: payment.erased.encoded)
        try failed.evolve(.effectRefused(number: 0, responseCode: "13", at: Fixture.start))
        #expect(failed.unrefundedDoubles(since: payment) == ["break"])

        found.resolution = ClearingBreak.resolution(noting: "it is refunded: by hand")
        #expect(!found.isRefunded)
    }

    @Test("a second restore explains the first one's lines, however far the test clock has moved")
    func movedClock() {
        let first = Copy(.automatic).doubt
        let both = Doubt(
            about: "east", .numberedFiles, isLive: false, from: Copy.opening, until: Copy.opening,
            lead: 3 * CivilDay.milliseconds
        ).including(first)
        #expect(both.mayExplain(CivilDay(first.from)))
        #expect(!both.mayExplain(CivilDay(first.from).advanced(by: -2)))
    }

    @Test("a double whose refund fails is named again") func failedRefund() throws {
        var copy = Copy(.automatic)
        let mark = MetadataEntry(key: Payment.doubleKey, value: "break")
        try copy.order(.refund(amount: nil, reason: .duplicate, metadata: [mark]))
        let ordered = copy.payment
        #expect(ordered.unrefundedDoubles(since: ordered).isEmpty)
        try copy.order(.effectRefused(number: 0, responseCode: "13"))
        #expect(copy.payment.unrefundedDoubles(since: ordered) == ["break"])
    }

    @Test("it decides a hold whose answer is lost") func unknownHold() throws {
        var copy = Copy(.manual, answer: .unanswered(.authorization(attempt: 0), .connectionLost))
        try copy.take(copy.line(.capture, 1000, 20))
        #expect(copy.payment.statusName == .succeeded && copy.payment.nextEffect == nil)
    }

    @Test("a line that does not fit changes nothing") func misfits() throws {
        var copy = Copy(.automatic)
        try copy.refund(300)
        var foreign = copy.line(.refund, 100, 20)
        foreign.item = "ZZZZZZZZ-4000000000"
        for line in [copy.line(.refund, 1001, 20), copy.line(.capture, 100, 20), foreign] {
            var clearing = copy.clearing
            clearing.adopt(line, attempt: 0) { 5000 }
            #expect(clearing.events.isEmpty)
        }
    }

    @Test("a mapped row is adopted only beyond the unsettled refunds") func mappedRows() throws {
        var copy = Copy(.automatic)
        var row = AcquirerLine(
            .refund, gross: BookAmount(-300, "usd"), net: BookAmount(-300, "usd"), fee: 0)
        row.reference = copy.payment.attempts[0].trace.reference
        guard case .host(let line)? = LostLine(.acquirer(row), .standard) else {
            Issue.record("the row is not kept")
            return
        }
        for count in 1...2 {
            var clearing = copy.clearing
            for _ in 0..<2 { clearing.adopt(line, attempt: 0) { 5000 + 2 * UInt64(count) } }
            _ = try clearing.take(row, attempt: 0)
            copy.walk.payment = clearing.payment
            #expect(copy.payment.refunds.count == count)
        }
    }

    @Test("a host's lost sale gets its names and its card's digits") func lostSale() throws {
        let walk = Walk()
        let trace = AcquirerTrace(
            link: "east", shard: 7, sequence: 20, transmittedAt: walk.now,
            assigned: AssignedTerminal(
                merchantNumber: "77", category: "5999", terminal: "T1", stan: 9))
        let line = ClearingLine(
            .sale, reference: "900000000001", item: "T1-9", amount: 700, currency: "usd",
            detail: "A1B2C3-77-4242")
        var clearing = try LostPayment(
            line, of: Copy.owner, from: trace, in: walk.context, random: SeededSource(seed: 1)
        ).clearing
        try clearing.take(line, attempt: 0)
        let attempt = clearing.payment.attempts[0]
        #expect(attempt.acquirerReference == "900000000001" && attempt.trace.assigned?.stan == 9)
        #expect(attempt.method.instrument.lastFour == "4242" && attempt.captured == 700)
    }

    @Test("a processor's goes to the payment that it names, or else to its stand-in")
    func namedPayment() throws {
        let (open, paid) = (Walk(.automatic), Copy(.automatic).payment)
        let id = Fixture.stem.text
        let text =
            "00700000000K00000000K\(id.suffix(5))\(id.prefix(12))\(Fixture.merchant.stem.text)"
        let line = BookLine(
            .capture, reference: ProcessorReference(text),
            net: BookAmount(1000, "usd"), attemptID: "pi_1")
        let source = BookSource(link: "east", merchant: nil)
        let record = try #require(ProcessorRecord.all(in: [line], of: source).first)
        #expect(record.isOf(Fixture.merchant) && !record.isOf(.operators))
        let cases: [([Payment], PaymentID, isNew: Bool)] = [
            ([], Fixture.payment, true), ([open.payment], Fixture.payment, false),
            ([paid], Fixture.payment.standIn, true),
        ]
        for (known, id, isNew) in cases {
            var lost = try LostPayment(
                record, of: Copy.owner, beside: known, at: open.now, in: open.context,
                random: SeededSource(seed: 1))
            for _ in 0..<2 { try lost.adopt(record) }
            let payment = lost.clearing.payment
            #expect(payment.id == id && payment.amountReceived == 1000 && payment.nextEffect == nil)
            #expect((lost.creation != nil) == isNew && (lost.namesake != nil) == (id != paid.id))
            #expect(ProcessorReference(payment.attempts[0], of: payment).description == text)
        }
    }

    @Test(
        "a lost credit that has gone back whole may have been late, and costs no fee",
        arguments: [(1000, 59), (400, nil)] as [(Int64, Int64?)])
    func returnedCredit(refunded: Int64, fee: Int64?) throws {
        let id = Fixture.stem.text
        let tail = "\(id.suffix(5))\(id.prefix(12))\(Fixture.merchant.stem.text)"
        let lines = [(BookLine.Kind.capture, "K", 1000), (.refund, "M", -refunded)].map {
            BookLine(
                $0, reference: ProcessorReference("00700000000K00000000\($1)\(tail)"),
                net: BookAmount($2, "usd"), attemptID: "E1")
        }
        let source = BookSource(link: "east", merchant: nil)
        let record = try #require(ProcessorRecord.all(in: lines, of: source).first)
        var lost = try LostPayment(
            record, of: Copy.owner, beside: [], at: Fixture.start, in: Walk().context,
            random: SeededSource(seed: 1))
        try lost.adopt(record)
        let payment = lost.clearing.payment
        #expect(payment.amountReceived == 1000 && payment.amountRefunded == refunded)
        let back = [lost.clearing.events, []].map {
            Adjustment(feeOf: payment, after: $0, lostFrom: nil, random: SeededSource(seed: 1))
        }
        #expect(back.map { $0?.ledger.first?.merchantNet } == [fee, nil])
    }

    @Test("a lost hold is a sale if the sale that it stands in for gives way") func lostHold()
        throws
    {
        let id = Fixture.stem.text
        let text =
            "00700000000K00000000K\(id.suffix(5))\(id.prefix(12))\(Fixture.merchant.stem.text)"
        let line = BookLine(
            .capture, reference: ProcessorReference(text), net: BookAmount(1000, "usd"),
            attemptID: "pi_1")
        let source = BookSource(link: "east", merchant: nil)
        let record = try #require(ProcessorRecord.all(in: [line], of: source).first)
        let unknown = PaymentCommand.unanswered(.authorization(attempt: 0), .connectionLost)
        let copies = [
            Copy(.automatic, answer: unknown), Copy(.manual, answer: unknown), Copy(.automatic),
        ]
        let methods = try copies.map {
            try LostPayment(
                record, isHold: true, of: Copy.owner, beside: [$0.payment], at: Fixture.start,
                in: Walk().context, random: SeededSource(seed: 1)
            ).creation?.terms.capture
        }
        #expect(methods == [.automatic, .manual, .manual])
    }

    /// Adopts a processor's charge of 1000 whose reference names the payment.
    private func adopted(beside known: Payment, keysEnd: Timestamp? = nil) throws -> Payment {
        let id = Fixture.stem.text
        let text =
            "00700000000K00000000K\(id.suffix(5))\(id.prefix(12))\(Fixture.merchant.stem.text)"
        let line = BookLine(
            .capture, reference: ProcessorReference(text),
            net: BookAmount(1000, "usd"), attemptID: "pi_1")
        let source = BookSource(link: "east", merchant: nil)
        let record = try #require(ProcessorRecord.all(in: [line], of: source).first)
        var lost = try LostPayment(
            record, of: Copy.owner, beside: [known], at: Fixture.start, keysEnd: keysEnd,
            in: Walk().context, random: SeededSource(seed: 1))
        try lost.adopt(record)
        return lost.clearing.payment
    }

    @Test("a new order under a reused key does not get the lost charge") func reusedKey() throws {
        let open = Walk(.automatic).payment
        #expect(try adopted(beside: open, keysEnd: Copy.opening).id == open.id)
        let standIn = try adopted(beside: open, keysEnd: open.created)
        #expect(standIn.standsIn(for: open))
        let afterRetention = PaymentCreated(
            id: open.id, merchant: open.merchant, isLive: false,
            at: open.created.advanced(byMilliseconds: 540 * CivilDay.milliseconds),
            terms: open.terms, clientSecret: "secret", method: nil)
        #expect(!standIn.standsIn(for: Payment(afterRetention)))
    }

    @Test("lost money of a payment that seemed unpaid may be half of a double")
    func unawaited() throws {
        let open = Walk(.automatic).payment
        let resumed = try adopted(beside: open)
        #expect(resumed.hasUnawaitedMoney(since: open, opening: Copy.opening))
        #expect(!resumed.hasUnawaitedMoney(since: open, opening: Fixture.start))
        let unknown = PaymentCommand.unanswered(.authorization(attempt: 0), .connectionLost)
        var (canceled, waiting) = (Copy(.manual), Copy(.manual, answer: unknown))
        try canceled.order(.cancel(reason: nil))
        let before = (canceled: canceled.payment, waiting: waiting.payment)
        try canceled.take(canceled.line(.capture, 1000, 20))
        try waiting.take(waiting.line(.capture, 1000, 20))
        #expect(canceled.payment.hasUnawaitedMoney(since: before.canceled, opening: Copy.opening))
        #expect(!waiting.payment.hasUnawaitedMoney(since: before.waiting, opening: Copy.opening))
    }

    @Test("a lost capture that comes together with its dispute may be half of a double too")
    func unawaitedAndDisputed() throws {
        var copy = Copy(.manual)
        try copy.order(.cancel(reason: nil))
        let old = copy.payment
        try copy.take(copy.line(.capture, 1000, 20))
        let opened = DisputeCase(
            caseNumber: "case", amount: old.terms.amount, reason: .general, isInquiry: false,
            evidenceDue: Copy.opening)
        try copy.order(.openDispute(opened))
        let disputed = copy.payment
        #expect(!disputed.hasPayersMoney && disputed.isFirstPaid(since: old))
        #expect(disputed.hasUnawaitedMoney(since: old, opening: Copy.opening))
        try copy.order(.closeDispute(number: 0, .won))
        #expect(!copy.payment.isFirstPaid(since: disputed))
        #expect(!copy.payment.hasUnawaitedMoney(since: disputed, opening: Copy.opening))
    }

    @Test(
        "a capture beyond its hold proves a lost increment",
        arguments: [
            [], [.cancel(reason: nil)], [.capture(amount: 1000)],
            [
                .increment(total: 1100),
                .answered(.increment(attempt: 0, number: 0), Fixture.approval),
                .cancel(reason: nil),
            ],
        ] as [[PaymentCommand]])
    func lostIncrement(orders: [PaymentCommand]) throws {
        var copy = Copy(.manual, offer: HoldOptions(allowsIncrements: true))
        var fixed = Copy(.manual)
        for order in orders { try copy.order(order) }
        let line = copy.line(.capture, 1300, 20)
        try copy.take(line)
        #expect(copy.payment.amountReceived == 1300 && !copy.payment.hasUnfinishedWork)
        #expect(throws: LineFault.self) { try fixed.take(line) }
    }

    @Test(
        "a lost capture waits for the end of the copy's increment",
        arguments: [
            .answered(.increment(attempt: 0, number: 0), Fixture.approval),
            .answered(.increment(attempt: 0, number: 0), .declined(Decline(iso8583: "05"))),
            .unanswered(.increment(attempt: 0, number: 0), .timedOut),
        ] as [PaymentCommand], [400, 1300] as [Int64])
    func pendingIncrement(end: PaymentCommand, amount: Int64) throws {
        var copy = Copy(.manual, offer: HoldOptions(allowsIncrements: true))
        try copy.order(.increment(total: 1100))
        let line = copy.line(.capture, amount, 20)
        #expect(throws: LineFault.tooEarly) { try copy.take(line) }
        try copy.order(end)
        try copy.take(line)
        #expect(copy.payment.amountReceived == amount && !copy.payment.hasUnfinishedWork)
    }

    @Test("a refund outlasts the capture that a larger, lost one replaces")
    func refundBehindLostIncrement() throws {
        var copy = Copy(.manual, offer: HoldOptions(allowsIncrements: true))
        try copy.order(.capture(amount: 1000))
        try copy.refund(1000)
        try copy.take(copy.line(.capture, 1300, 20))
        #expect(copy.payment.amountReceived == 1300 && copy.payment.amountRefunded == 1000)
    }

    @Test("a lost hold takes all its captures, and succeeds once") func furtherCaptures() throws {
        var copy = Copy(.manual)
        let (first, hold) = (copy.line(.capture, 400, 20), copy.payment.attempts[0].trace)
        copy.walk.payment = try LostPayment(
            first, of: Copy.owner, from: hold, in: Walk().context, random: SeededSource(seed: 1)
        ).clearing.payment
        try copy.take(first)
        var (old, clearing) = (copy, copy.clearing)
        let second = copy.line(.capture, 100, 30)
        old.walk.clusterVersion = .twentyFifth
        #expect(throws: LineFault.self) { try old.take(second) }
        clearing.adopt(second, attempt: 0) { 5000 }
        let told = clearing.payment.announcements(
            of: try #require(clearing.events.first), before: copy.payment.status, next: nil)
        #expect(told == [Announcement(.chargeCaptured, 0)])
        for number in 1..<UInt64(Capture.countMax) {
            try copy.take(copy.line(.capture, 100, 28 + 2 * number))
        }
        #expect(throws: LineFault.self) { try copy.take(second) }
        #expect(copy.payment.amountRefundable == 5300 && !copy.payment.hasUnfinishedWork)
    }

    @Test(
        "waiting captures stay beside lost ones, as far as the hold has room",
        arguments: [
            ([.cancel(reason: nil)], 800), ([.capture(amount: 150)], 950),
            ([.capture(amount: 400)], 800), ([.capture(amount: 850, isFinal: false)], 800),
            ([.capture(amount: 900), .refund(amount: 1000, reason: nil, metadata: [])], 800),
        ] as [([PaymentCommand], Int64)])
    func capturesBesideLostOnes(orders: [PaymentCommand], total: Int64) throws {
        var copy = Copy(.manual, offer: HoldOptions(allowsMulticapture: true))
        try copy.take(copy.line(.capture, 100, 10))
        for order in orders { try copy.order(order) }
        var clearing = copy.clearing
        clearing.adopt(copy.line(.capture, 300, 20), attempt: 0) { 5000 }
        let dropped = copy.payment.amountCaptured > 700 ? ["\(Fixture.payment):dropped-1"] : []
        #expect(clearing.breaksOfDroppedCaptures.map(\.id) == dropped)
        try copy.take(copy.line(.capture, 300, 20))
        try copy.take(copy.line(.capture, 400, 30))
        #expect(copy.payment.amountCaptured == total && copy.payment.amountRefundable == total)
        let open = copy.payment.effects.filter(\.isOpen).map(copy.payment.movement)
        #expect(open == (total > 800 ? [total - 800] : []))
        #expect(throws: LineFault.self) { try copy.take(copy.line(.capture, 201, 40)) }
    }

    @Test("a payment stays succeeded when a lost capture replaces its last one")
    func replacedLastCapture() throws {
        var copy = Copy(.manual, offer: HoldOptions(allowsMulticapture: true))
        try copy.order(.capture(amount: 400))
        try copy.take(copy.line(.capture, 800, 20))
        #expect(copy.payment.statusName == .succeeded && !copy.payment.hasUnfinishedWork)
        try copy.take(copy.line(.capture, 100, 30))
        #expect(copy.payment.amountReceived == 900)
    }

    @Test("a hold whose approval is lost has its options") func optionsOfLostApproval() throws {
        var copy = Copy(
            .manual, answer: .unanswered(.authorization(attempt: 0), .connectionLost),
            offer: HoldOptions(allowsIncrements: true, allowsMulticapture: true))
        try copy.take(copy.line(.capture, 400, 20))
        try copy.take(copy.line(.capture, 900, 30))
        #expect(copy.payment.amountReceived == 1300 && !copy.payment.hasUnfinishedWork)
    }

    @Test("a further mapped row of a lost charge is a capture, unless it equals an earlier one")
    func furtherRows() throws {
        var copy = Copy(.manual)
        var line = copy.line(.sale, 400, 20)
        line.item = ""
        copy.walk.payment = try LostPayment(
            line, of: Copy.owner, from: copy.payment.attempts[0].trace, in: Walk().context,
            random: SeededSource(seed: 1)
        ).clearing.payment
        var (clearing, sequence) = (copy.clearing, UInt64(5000))
        let taken = ([400, 600, 400, 600] as [Int64]).map { units in
            (line.amount, sequence) = (units, sequence + 2)
            clearing.adopt(line, attempt: 0) { sequence }
            let amount = BookAmount(units, "usd")
            let row = AcquirerLine(.sale, gross: amount, net: amount, fee: 0)
            return (try? clearing.take(row, attempt: 0)) != nil
        }
        #expect(taken == [true, true, false, false] && clearing.payment.amountReceived == 1000)
    }

    @Test("a listed refund ends behind an open one, or counts as one that waits for a window")
    func listedRefund() throws {
        let id = Fixture.stem.text
        func record(_ kind: BookLine.Kind, _ units: Int64, _ sequence: String) throws
            -> ProcessorRecord
        {
            let names = "\(id.suffix(5))\(id.prefix(12))\(Fixture.merchant.stem.text)"
            let line = BookLine(
                kind, reference: ProcessorReference("00700000000K\(sequence)\(names)"),
                id: "id_\(sequence)",
                net: BookAmount(units, "usd"), attemptID: "pi_1")
            let source = BookSource(link: "east", merchant: nil)
            return try #require(ProcessorRecord.all(in: [line], of: source).first)
        }
        var copy = Copy(.automatic)
        let sale = try record(.capture, 1000, "00000000K")
        var lost = try LostPayment(
            sale, of: Copy.owner, beside: [], at: Fixture.start, in: copy.walk.context,
            random: SeededSource(seed: 1))
        try lost.adopt(sale)
        copy.walk.payment = lost.clearing.payment
        try copy.refund(200)

        var first = PaymentClearing(copy.payment, in: copy.walk.context)
        try first.adopt(record(.refund, -100, "00000000M"))
        #expect(first.payment.refunds.count == 2 && first.payment.unansweredRefunds == [0])

        var second = copy.clearing
        try second.adopt(record(.refund, -200, "00000000M"))
        #expect(second.payment.refunds.count == 1 && second.payment.unansweredRefunds == [])
        #expect(second.breaksOfRepeatedRefunds.map(\.id) == ["\(Fixture.payment):repeated-0"])
    }

    @Test("a merchant's forged reference reaches neither another's payment nor the sequences")
    func forgedReference() throws {
        let (walk, id) = (Walk(.automatic), Fixture.stem.text)
        func record(of merchant: MerchantID, sequence: String) throws -> ProcessorRecord {
            let text =
                "00700000000K\(sequence)\(id.suffix(5))\(id.prefix(12))\(merchant.stem.text)"
            let line = BookLine(
                .capture, reference: ProcessorReference(text),
                net: BookAmount(1000, "usd"), attemptID: "pi_1")
            let source = BookSource(link: "east", merchant: merchant)
            return try #require(ProcessorRecord.all(in: [line], of: source).first)
        }
        let paid = Copy(.automatic).payment
        let other = MerchantID(stem: Fixture.payment.standIn.stem)
        for merchant in [Fixture.merchant, other] {
            let lost = try LostPayment(
                record(of: merchant, sequence: "00000000K"),
                of: MerchantMode(merchant: merchant, isLive: false), beside: [paid], at: walk.now,
                in: walk.context, random: SeededSource(seed: 1)
            ).clearing.payment
            #expect(lost.id == paid.id.standIn)
            #expect(lost.standsIn(for: paid) == (merchant != other))
            let way = try #require(lost.attempts[0].arrangement)
            #expect(try way.isIndexedByAccount && Arrangement(encoded: way.encoded) == way)
        }
        let own = try record(of: Fixture.merchant, sequence: "00000000K")
        let copied = ProcessorRecord.all(
            in: own.lines, of: BookSource(link: "east", merchant: other))
        #expect(own.isOf(Fixture.merchant))
        #expect(!copied[0].isOf(other) && !copied[0].isOf(Fixture.merchant))
        #expect(try record(of: other, sequence: "00000000K").isCredible(before: 1000))
        #expect(try !record(of: other, sequence: "000ZZZZZZ").isCredible(before: 1000))
    }

    @Test("a line with card digits has no twin on another card") func digits() throws {
        var line = Copy(.automatic).line(.sale, 700, 20)
        func fits(_ digits: String) -> Bool {
            let method = Fixture.snapshot(lastFour: digits, brand: .visa)
            let paid = Walk(.automatic, method: method).after(.confirm(method: nil)).payment
            return WatchedCharge(paid, .later).clues.likeness(to: ChargeClues(.host(line)))
                == .nameless
        }
        #expect(fits("4444"))
        line.detail = "A1B2C3-77-0042"
        #expect(["0042", "4444", "0000"].filter(fits) == ["0042", "0000"])
    }

    @Test("the refund of a double ends its mirror, and leaves a third charge a twin with money")
    func afterRefund() throws {
        let (kept, gone) = (Fixture.payment, Fixture.payment.standIn)
        let third = try #require(PaymentID("pi_4j7qoSVzxZpXRlNJZ"))
        func after(_ subject: PaymentID, twin: PaymentID) -> ClearingBreak? {
            var found = ClearingBreak(
                id: "\(subject):double", kind: .double, source: "east", subject: "\(subject)",
                detail: "", since: Copy.opening)
            found.twin = twin
            return found.after(refunding: gone, keeping: kept, resolution: "refunded")
        }
        #expect(after(kept, twin: gone)?.resolution == "refunded")
        #expect(after(gone, twin: kept)?.resolution == "refunded")
        let open = try #require(after(third, twin: gone))
        #expect(open.twin == kept && open.resolution == nil)
        let heir = try #require(after(gone, twin: third))
        #expect(heir.subject == "\(kept)" && heir.twin == third && heir.resolution == nil)
        #expect(after(third, twin: kept) == nil)
        #expect(after(kept, twin: third) == nil)
    }

    @Test("a break keeps its line and its twin, and offers their commands") func breaks() throws {
        let copy = Copy(.automatic)
        let line = copy.line(.sale, 700, 20)
        var found = ClearingBreak(
            id: "east:1:2", kind: .missingWithUs, source: "east", subject: line.reference,
            detail: "", since: Copy.opening
        ).with(BreakMoney(line, .standard), in: SupportedVersions.current.newest)
        (found.line, found.twin) = (LostLine(line), Fixture.payment)
        #expect(found.commands == [.adopt, .book, .charge, .writeOff])
        #expect(try ClearingBreak(encoded: found.encoded) == found)
        var card = line
        card.reference = "4242424242424242"
        #expect(LostLine(card) == nil)
    }

    @Test("a notice tells a lost order only from version 21 on") func notices() throws {
        let attempt = Copy(.automatic).payment.attempts[0].trace
        let refund = try #require(ProcessorMovement(id: "re_1", amount: BookAmount(300, "usd")))
        let notice = ProcessorNotice(
            ProcessorReference(attempt, of: attempt, stem: Fixture.stem), .done, id: "re_1",
            ifLost: .refunded(refund))
        let read = try ProcessorNotice(encoded: notice.encoded)
        #expect(read == notice && read.ifLost == .refunded(refund))
        #expect(notice.known(in: ClusterFeature.processorActs.version)?.ifLost == nil)
    }
}
