import Clearing
import Connectors
import Payments
import Primitives
import Testing

@Suite("The window of doubt of a restore")
struct DoubtTests {
    private static let hour: Int64 = 3_600_000
    /// An hour after the walks begin, at 23:13 UTC.
    private static let opening = Fixture.start.advanced(byMilliseconds: hour)
    private static let refund = PaymentCommand.refund(amount: 100, reason: nil, metadata: [])

    private static func doubt(
        _ source: String = "east", _ kind: Doubt.Kind = .numberedFiles,
        until: Timestamp = opening, hasAllAttempts: Bool = false
    ) -> Doubt {
        Doubt(
            about: source, kind, isLive: false, from: until.advanced(byMilliseconds: -60_000),
            until: until, hasAllAttempts: hasAllAttempts)
    }

    /// Whether the message of a command that comes after the opening waits.
    private static func waits(
        _ command: PaymentCommand, on start: Walk, _ doubt: Doubt = doubt(), hours: Int64 = 0
    ) throws -> Bool {
        var walk = start
        walk.now = opening.advanced(byMilliseconds: hours * hour)
        let payment = walk.after(command).payment
        return WindowOfDoubt([doubt]).holds(
            try #require(payment.nextEffect), of: payment, at: walk.now)
    }

    @Test("refunds, captures and unknown outcomes of older payments wait, and a cancel goes")
    func waiting() throws {
        let lost = PaymentCommand.unanswered(.authorization(attempt: 0), .connectionLost)
        let pending = Walk.standing(in: .processing)
        let cases: [(PaymentCommand, Walk)] = [
            (Self.refund, .paid), (.capture(amount: 400), .authorized), (lost, pending),
        ]
        var closed = Self.doubt()
        closed.closer = .records
        for (command, walk) in cases {
            #expect(try Self.waits(command, on: walk))
            #expect(try !Self.waits(command, on: walk, closed))
            #expect(try !Self.waits(command, on: walk, Self.doubt("west")))
            // The payment began after this opening.
            #expect(try !Self.waits(command, on: walk, Self.doubt(until: Fixture.start)))
            let isArchived = Self.doubt(hasAllAttempts: true)
            #expect(try Self.waits(command, on: walk, isArchived) == (command == lost))
        }
        #expect(pending.after(lost).payment.statusName == .processing)
        #expect(try !Self.waits(.cancel(reason: nil), on: .authorized))
        // The archive has this refund, and the host knows its trace.
        #expect(
            try !Self.waits(
                Self.refund, on: .paid,
                Self.doubt(until: Self.opening.advanced(byMilliseconds: Self.hour))))
    }

    @Test("a capture at a processor goes on the last day of its hold") func lastDay() throws {
        var walk = Walk()
        walk.arrangement = Arrangement()
        let held = walk.after(
            .confirm(method: nil), .answered(.authorization(attempt: 0), Fixture.approval))
        #expect(try Self.waits(.capture(amount: nil), on: held, hours: 5 * 24))
        #expect(try !Self.waits(.capture(amount: nil), on: held, hours: 6 * 24))
        #expect(try Self.waits(.capture(amount: nil), on: .authorized, hours: 6 * 24))
    }

    @Test("the key of an order that has waited ages from its release") func keys() throws {
        func hour(_ count: Int64) -> Timestamp {
            Self.opening.advanced(byMilliseconds: count * Self.hour)
        }
        func start(_ command: PaymentCommand, _ walk: Walk, _ doubt: Doubt, at: Int64 = 0) throws
            -> Timestamp
        {
            var walk = walk
            walk.now = hour(at)
            let payment = walk.after(command).payment
            return WindowOfDoubt([doubt]).earliestSending(
                of: try #require(payment.nextEffect), of: payment)
        }
        var walk = Walk()
        walk.arrangement = Arrangement()
        let held = walk.after(
            .confirm(method: nil), .answered(.authorization(attempt: 0), Fixture.approval))
        var closed = Self.doubt()
        closed.closer = .records
        #expect(try start(.capture(amount: nil), held, closed) == hour(0))
        closed.closedAt = hour(200)
        var reader = ByteReader(closed.encoded)
        #expect(try Doubt(from: &reader) == closed)
        #expect(try start(Self.refund, .paid, closed) == hour(200))
        #expect(try start(Self.refund, .paid, closed, at: 300) == hour(300))
        // The original may have sent this one.
        #expect(try start(Self.refund, .paid, closed, at: -1) < hour(0))
        for doubt in [closed, Self.doubt()] {
            #expect((hour(142)..<hour(144)).contains(try start(.capture(amount: nil), held, doubt)))
        }
    }

    @Test("the reversal of a hold that has expired waits at a host") func expiredHold() throws {
        #expect(try Self.waits(.expire, on: .authorized, hours: 8 * 24))
        let isArchived = Self.doubt(hasAllAttempts: true)
        #expect(try !Self.waits(.expire, on: .authorized, isArchived, hours: 8 * 24))
    }

    @Test("a lost request may have canceled a deferral, or a refund behind another message")
    func cancelable() {
        let deferred = Walk(.automatic).after(.deferring())
        for walk in [deferred, deferred.after(.sendDeferred)] {
            #expect(walk.payment.cancelableOrders == [.deferral(walk.payment.id)])
        }
        #expect(Walk.paid.after(Self.refund).payment.cancelableOrders == [])
        let twice = Walk.paid.after(Self.refund, Self.refund).payment
        #expect(twice.cancelableOrders == [.refund(twice.id, number: 1)])
    }

    @Test("an older pending payout may be sent while its bank is in doubt") func sent() throws {
        let owner = MerchantMode(merchant: Fixture.merchant, isLive: false)
        let terms = PayoutTerms(
            owner: owner, amount: Money(minorUnits: 100, currency: Fixture.usd),
            created: Fixture.start, bank: "bank", destination: PayoutPlan(owner: owner).accounts[0],
            period: nil, description: nil)
        let payout = try Payout.create(
            PayoutID(stem: Fixture.stem), terms, metadata: [], payable: 100
        ).get()
        var closed = Self.doubt("bank")
        closed.closer = .records
        #expect(WindowOfDoubt([Self.doubt("bank")]).mayHaveSent(payout))
        for other in [closed, Self.doubt(), Self.doubt("bank", until: Fixture.start)] {
            #expect(!WindowOfDoubt([other]).mayHaveSent(payout))
        }
    }

    @Test("a second restore adds to an open window, and not to a closed one") func sums() throws {
        var first = Self.doubt()
        let later = Self.opening.advanced(byMilliseconds: Self.hour)
        let second = Self.doubt(until: later, hasAllAttempts: true)
        let sum = second.including(first)
        #expect(sum.from == first.from && sum.until == later && !sum.hasAllAttempts)
        // It was ordered between the two openings.
        #expect(try Self.waits(Self.refund, on: .paid, sum))
        #expect(try Doubt(encoded: sum.encoded) == sum)
        first.closer = .operator
        let apart = second.including(first)
        #expect(apart.from == second.from && apart.firstEnd == later && apart.hasAllAttempts)
        #expect(try apart.oldestEnd == first.end && Doubt(encoded: apart.encoded) == apart)
    }

    @Test("a deferred payment that is canceled after the opening is like its lost charge")
    func canceledDeferral() throws {
        let deferred = Walk(.automatic).after(.deferring())
        func row(_ reason: CancellationReason?, _ doubt: Doubt, hasStandIn: Bool = false)
            -> WatchedCharge?
        {
            doubt.watch(
                from: deferred.payment, to: deferred.after(.cancel(reason: reason)).payment,
                hasStandIn: hasStandIn)
        }
        let canceled = try #require(row(nil, Self.doubt()))
        let lost = WatchedCharge(Walk.paid.payment, .lost)
        #expect(canceled.side == .canceled && canceled.likeness == lost.likeness)
        #expect(lost.twinRanks.contains { $0.contains(canceled.rank) })
        #expect(row(.duplicate, Self.doubt(), hasStandIn: true) == nil)
        #expect(row(.duplicate, Self.doubt()) == canceled)
        #expect(row(nil, Self.doubt(until: Fixture.start)) == nil)
    }

    @Test("a payment that was open before the opening is named when it is paid after it")
    func reopened() {
        let (open, paid) = (
            Walk(.automatic).after(.confirm(method: nil)).payment, Walk.paid.payment
        )
        let earlier = Fixture.start.advanced(byMilliseconds: -1)
        func name(_ old: Payment, _ new: Payment, _ begun: Timestamp, _ doubt: Doubt) -> String? {
            doubt.reopened(from: old, to: new, begun: begun, at: Fixture.start)?.id
        }
        let opened = Self.doubt(until: Fixture.start)
        #expect(name(open, paid, earlier, opened) == "\(paid.id):reopened")
        #expect(name(open, paid, Fixture.start, opened) == nil)
        #expect(
            name(open, open, earlier, opened) == nil && name(paid, paid, earlier, opened) == nil)
        // Its attempt was under way before the opening.
        #expect(name(open, paid, earlier, Self.doubt()) == nil)
    }

    @Test("a payment may be a twin for 25 hours, and later while a window is open") func twins() {
        let payment = Walk.paid.payment
        func isTwin(hours: Int64, closer: Doubt.Closer?) -> Bool {
            var doubt = Self.doubt(
                until: Fixture.start.advanced(byMilliseconds: -hours * Self.hour))
            doubt.closer = closer
            let isOpen = WindowOfDoubt([doubt]).mayLackAttempts(
                of: MerchantMode(merchant: payment.merchant, isLive: false))
            return doubt.mayBeRepeated(by: payment, isOpen: isOpen)
        }
        #expect(isTwin(hours: 24, closer: .records) && isTwin(hours: 48, closer: nil))
        #expect(!isTwin(hours: 48, closer: .records))
    }

    @Test("a lost live payout needs its merchant's account, or is named after a long window")
    func payoutOwner() throws {
        let id = PayoutID(stem: Fixture.stem)
        let account = BankAccount(
            stem: Fixture.stem, number: "110000000/1234", holder: "Shop", currency: nil,
            usableFrom: CivilDay(Fixture.start))
        let plan = PayoutPlan(owner: MerchantMode(merchant: Fixture.merchant, isLive: true))
            .with(nil, account)
        func line(_ kind: ClearingLine.Kind, _ item: String) -> ClearingLine {
            ClearingLine(kind, reference: "\(id)", item: item, amount: 100, currency: "usd")
        }
        func terms(_ line: ClearingLine) throws -> PayoutTerms {
            try PayoutTerms(
                lost: line, id, in: Fixture.usd, at: "bank", among: [plan], time: Fixture.start)
        }
        let (order, booking) = (line(.payout, "110000000-1234"), line(.payoutPaid, "7"))
        #expect(throws: ClearingError.self) { try terms(line(.payout, "110000000-9999")) }
        func name(_ line: ClearingLine, days: Int64) throws -> String? {
            let until = Fixture.start.advanced(byMilliseconds: days * 24 * Self.hour)
            return try Doubt(
                about: "bank", .statements, isLive: true, from: Fixture.start, until: until
            ).ownerBreak(of: terms(line), by: line, at: until)?.id
        }
        #expect(try name(booking, days: 3) == "\(id):owner")
        #expect(try name(booking, days: 2) == nil)
        #expect(try name(order, days: 3) == nil)
    }

    @Test("only the gateway's own accounts of a mode hold its payouts") func payouts() {
        var window = WindowOfDoubt([Self.doubt("stripe/\(Fixture.merchant)", .books)])
        #expect(!window.holdsPayouts(isLive: false))
        var link = Self.doubt()
        window.note(link)
        #expect(window.holdsPayouts(isLive: false) && !window.holdsPayouts(isLive: true))
        link.closer = .records
        for _ in 0..<2 { window.note(link) }
        #expect(!window.holdsPayouts(isLive: false) && window.openCount == 1)
    }

    @Test("a file closes it if it ends the window's last day after the opening") func files() {
        func covers(_ kind: Doubt.Kind, days: Int64, cutOver minutes: Int64?) -> Bool {
            let header = ClearingHeader(
                source: "east", number: 1, day: CivilDay(Self.opening).advanced(by: days),
                cutOver: minutes.map { Self.opening.advanced(byMilliseconds: $0 * 60_000) })
            var (parser, cursor) = (ClearingParser(), ClearingCursor(source: "east"))
            #expect(throws: Never.self) {
                _ = try parser.feed(ClearingFile(header, []).bytes) + parser.feed([])
                cursor.advance(in: try parser.summary(), to: 0, applied: 0, broken: 0)
            }
            return Self.doubt("east", kind).isCovered(by: cursor)
        }
        #expect(covers(.numberedFiles, days: 0, cutOver: 47))
        #expect(!covers(.numberedFiles, days: 0, cutOver: -1))
        #expect(!covers(.numberedFiles, days: 0, cutOver: nil))
        #expect(!covers(.numberedFiles, days: -1, cutOver: 47))
        #expect(!covers(.foreignFiles, days: 0, cutOver: 47))
        #expect(covers(.foreignFiles, days: 1, cutOver: 47))
        #expect(!covers(.statements, days: 4, cutOver: 47))
        #expect(covers(.statements, days: 5, cutOver: 47))
    }

    @Test("a missing day keeps it open, unless the source rests on weekends") func days() throws {
        let friday = try #require(CivilDay("2026-12-11"))
        let doubt = Self.doubt(
            "east", .foreignFiles, until: friday.start.advanced(byMilliseconds: Self.hour))
        func hasAll(_ days: Int64...) -> Bool {
            doubt.hasAllFiles(of: Set(days.map { friday.advanced(by: $0) }))
        }
        #expect(hasAll(0, 1) && hasAll(-2, -1, 0, 1))
        #expect(!hasAll() && !hasAll(1) && !hasAll(-2, 0, 1) && !hasAll(0, 3))
        #expect(hasAll(-7, -1, 0, 3) && !hasAll(-7, -6, -1, 0, 3))
    }

    @Test("a gap in batch numbers shows a missing file of a day that has others") func batches() {
        let start = CivilDay(Self.opening)
        // The batches of each day, from two days before the start on.
        func gap(_ days: [String]...) -> Int64? {
            let files = days.enumerated().map { place, batches in
                (
                    day: start.advanced(by: Int64(place) - 2),
                    steps: batches.compactMap { FileStep(batch: $0) }
                )
            }
            return FileStep.gap(in: files, from: start).map { Int64($0.number - start.number) }
        }
        #expect(gap(["1"], ["2"], ["4", "3"], ["5"]) == nil)
        #expect(gap(["1"], ["2"], ["3"], ["5"]) == 1)
        #expect(gap(["A 1", "B 7"], ["A 2", "B 8"], ["A 3"], ["A 4", "B 10"]) == 1)
        // An older gap, an empty batch, a new series, and names that count nothing.
        #expect(gap(["1"], ["3"], ["4"]) == nil && gap(["1"], ["2"], [], ["4"]) == nil)
        #expect(gap(["A 1"], ["A 2"], ["A 3", "B 9"]) == nil)
        #expect(gap(["20261224"], ["20261228"], ["20261231"], ["po_7"]) == nil)
    }

    @Test("a mapped file tells each of its batches once") func mappedBatches() throws {
        var mapping = SettlementMapping.plain
        mapping.columns[.batch] = ["Batch"]
        let rows = ["7", "08", "7"].map { "Fee;;2023-11-14;;;-1.00;\($0)\n" }
        let text = "Type;Ref;Date;Gross;Fee;Net;Batch\n" + rows.joined()
        let file = try mapping.scan(Array(text.utf8)).scan.file(named: "a.csv", revision: [1])
        let admission = Admission(file, of: "east", copy: nil, namesake: nil, at: Self.opening)
        let arrival = try #require(admission.arrival)
        #expect(arrival.steps == ["7", "8"].compactMap { FileStep(batch: $0) })
        #expect(try Arrival(encoded: arrival.encoded) == arrival)
        #expect(try ForeignFile(encoded: file.encoded).steps == file.steps)
    }

    @Test("a report closes it by a later capture, or after a week") func reports() throws {
        func covers(days: Int64, capturedAfter hours: Int64...) throws -> Bool {
            let captures = hours.map {
                BookLine(
                    .capture, net: BookAmount(100, "usd"),
                    at: Self.opening.advanced(byMilliseconds: $0 * Self.hour))
            }
            let payout = BookLine(.payout, net: BookAmount(-100 * Int64(hours.count), "usd"))
            let batch = try ProcessorBatch(
                name: "7", day: CivilDay(Self.opening).advanced(by: days),
                lines: captures + [payout])
            return Self.doubt("east", .books).isCovered(by: batch)
        }
        #expect(try !covers(days: 6, capturedAfter: -1))
        #expect(try covers(days: 1, capturedAfter: 1))
        #expect(try covers(days: 1, capturedAfter: -20, 1))
        // A slower payment method has only come as far as four days before the opening.
        #expect(try !covers(days: 1, capturedAfter: -96, 1))
        #expect(try covers(days: 7, capturedAfter: -1))
    }
}
