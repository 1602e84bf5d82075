import Clearing
import Connectors
import Foundation
import Payments
import Primitives
import Testing

/// A sale of 1000 at a processor whose capture has no result, and an operator.
private struct Desk {
    var walk = Walk(.automatic)
    var books = LedgerBalances()
    let random = SeededSource(seed: 1)
    var payment: Payment { walk.payment }

    init() throws {
        var context = walk.context
        context.arrangement = Arrangement(payee: .gateway)
        for event in try payment.decide(.confirm(method: nil), in: context, traces: &walk.traces)
            .get()
        { walk.payment.mustEvolve(event) }
        try run(.processor(.identified(attempt: 0, ProcessorFacts(id: "pi_1")!)))
        try run(.answered(.authorization(attempt: 0), .approved(code: "", .absent)))
    }

    mutating func run(_ command: PaymentCommand) throws {
        for event in try payment.decide(command, in: walk.context, traces: &walk.traces).get() {
            walk.payment.mustEvolve(event)
        }
    }

    func found(
        _ id: String, _ kind: ClearingBreak.Kind = .missingWithThem, _ money: BreakMoney? = nil
    ) -> ClearingBreak {
        ClearingBreak(
            id: id, kind: kind, source: "east", subject: "\(payment.id)", detail: "",
            since: walk.now
        ).with(money, in: ClusterFeature.breakActions.version)
    }

    /// The break of an old release, with the money that it gets today.
    func waiting(_ part: String) throws -> ClearingBreak {
        let id = "\(payment.id):\(part)"
        let item = try #require(found(id).awaitedItem(of: payment))
        return found(id, .missingWithThem, BreakMoney(awaiting: item, of: payment))
    }

    func booking(_ action: BreakAction, _ found: ClearingBreak, _ given: Money? = nil) throws
        -> BreakBooking
    {
        let context = BreakBooking.Context(
            isLive: payment.isLive, account: .suspense, merchant: payment.merchant, now: walk.now)
        return try BreakBooking(action, on: found, given: given, in: context, random: random)
    }

    mutating func enter(_ booking: BreakBooking) throws {
        var clearing = PaymentClearing(payment, in: walk.context)
        let adjustment = try clearing.take(booking)
        walk.payment = clearing.payment
        #expect(try Adjustment(encoded: adjustment.encoded) == adjustment)
        for entry in adjustment.ledger { books.post(entry) { _ in true } }
    }

    /// Over the payment and the adjustments.
    func sum(_ account: LedgerAccount) -> Int64 {
        payment.ledger.filter(\.isPosted).reduce(books[account]) { $0 + $1.sum(of: account) }
    }
}

@Suite struct BreakActionTests {
    private func usd(_ amount: Int64) -> Money {
        Money(minorUnits: amount, currency: Currency(code: "usd")!)
    }

    @Test(
        "every kind of break has an action, with any money", arguments: ClearingBreak.Kind.allCases)
    func everyKind(_ kind: ClearingBreak.Kind) throws {
        let desk = try Desk()
        let booked: [BreakCommand] = [.charge, .writeOff]
        let all: [(BreakMoney?, ofLine: [BreakCommand], other: [BreakCommand])] = [
            (nil, [.book] + booked + [.resolve], [.resolve]),
            (.noted(usd(5)), [.resolve], [.resolve]),
            (.moved(usd(-5), nil), [.book] + booked, booked),
            (
                .awaited(usd(-5), .refund(number: 0)), [.fail, .elsewhere, .writeOff],
                [.fail, .elsewhere, .writeOff]
            ),
            (
                .awaited(usd(1000), .capture(attempt: 0, number: 0)), [.elsewhere] + booked,
                [.elsewhere] + booked
            ),
        ]
        for (money, ofLine, other) in all {
            for (id, commands) in [("east:1:1", ofLine), ("\(desk.payment.id):other", other)] {
                var found = desk.found(id, kind, money)
                #expect(found.commands == (kind == .file ? [.resolve] : commands))
                if kind != .file, let difference = money?.difference {
                    found.booking = try desk.booking(.writeOff, found)
                    #expect(found.booking?.adjustment.amount == difference)
                } else {
                    #expect(throws: ClearingError.self) { try desk.booking(.writeOff, found) }
                }
                #expect(try ClearingBreak(encoded: found.encoded) == found)
            }
        }
    }

    @Test("a break that books nothing says whether its money waits, or comes with a line")
    func outlooks() throws {
        let desk = try Desk()
        let (waits, comes) = ("goes on waiting", "a later line")
        let all: [(String, BreakMoney?, [BreakCommand], String?)] = [
            ("surplus-0", .moved(usd(5), nil), [.return, .repaid], waits),
            ("unconfirmed-1:surplus-0", .noted(usd(-5)), [.return, .repaid], waits),
            ("unconfirmed-close-1", nil, [.fail, .resolve], waits),
            ("undecided-0", .noted(usd(-5)), [.fail, .resolve], waits),
            ("captured", .noted(usd(5)), [.resolve], comes),
            ("refunded-re_1", .noted(usd(-5)), [.resolve], comes),
            ("other-account", nil, [.resolve], comes),
            ("capture-0", nil, [.resolve], comes),
            ("close-0", nil, [.resolve], comes),
            ("evidence-0", nil, [.resolve], nil),
            ("share", nil, [.correct, .resolve], nil),
            ("kept", .moved(usd(5), nil), [.charge, .writeOff], nil),
        ]
        for (part, money, commands, words) in all {
            let found = desk.found("\(desk.payment.id):\(part)", .state, money)
            #expect(found.commands == commands, "\(part)")
            #expect(
                [waits, comes].first { found.outlook?.contains($0) == true } == words, "\(part)")
        }
    }

    @Test("an overdue charge is settled, and its money comes from where the operator says")
    func overdueCharge() throws {
        let cases: [(BreakAction, LedgerAccount)] = [
            (.elsewhere, .bank), (.writeOff, .losses), (.charge(nil), .merchantAvailable),
        ]
        for (action, account) in cases {
            var desk = try Desk()
            let booking = try desk.booking(action, try desk.waiting("unconfirmed"))
            try desk.enter(booking)
            #expect(desk.books[account] == 1000 && desk.books.total == 0)
            #expect(desk.sum(.processorClearing) == 0 && desk.sum(.merchantPending) == 0)
            #expect(throws: LineFault.self) { try desk.enter(booking) }

            let back = booking.opposite(from: .suspense, at: desk.walk.now, random: desk.random)
            #expect((back == nil) == (action == .elsewhere))
            if action == .elsewhere { continue }
            try desk.enter(try #require(back))
            #expect(desk.books[account] == 0 && desk.books[.suspense] == 1000)
        }
    }

    @Test("a line is booked to a payment only with the amount that it awaits")
    func line() throws {
        var desk = try Desk()
        func booking(_ amount: Int64) throws -> BreakBooking {
            let line = BookLine(.capture, id: "", net: BookAmount(amount, "usd"))
            let found = desk.found("east:1:1", .missingWithUs, .moved(usd(amount), line))
            return try desk.booking(.book(desk.payment.id), found)
        }
        let (wrong, right) = (try booking(999), try booking(1000))
        #expect(throws: LineFault.self) { try desk.enter(wrong) }
        try desk.enter(right)
        #expect(desk.payment.isSettled(.capture(attempt: 0, number: 0)))
        #expect(desk.sum(.processorClearing) == 0 && desk.books[.suspense] == 1000)
    }

    @Test("the line of a further case is not charged, and opens its dispute when it is booked")
    func furtherCase() throws {
        var desk = try Desk()
        var clearing = PaymentClearing(desk.payment, in: desk.walk.context)
        try clearing.take(
            ProcessorDispute(id: "a", stage: .lost, amount: BookAmount(400, "usd")), attempt: 0)
        desk.walk.payment = clearing.payment
        let line = BookLine(.chargeback, id: "b", net: BookAmount(-400, "usd"))
        let fault = #expect(throws: LineFault.self) { try clearing.take(line, attempt: 0) }
        guard case .broken(let kind, let detail)? = fault else {
            Issue.record("the line is no break: \(String(describing: fault))")
            return
        }
        let found = ClearingBreak(
            id: "east:1:1", kind: kind, source: "east", subject: "\(desk.payment.id)",
            detail: detail, since: desk.walk.now
        ).with(.moved(usd(-400), line), in: ClusterFeature.breakActions.version)
        #expect(found.commands == [.book, .writeOff])
        try desk.enter(try desk.booking(.book(desk.payment.id), found))
        #expect(desk.payment.disputes.map(\.caseNumber) == ["a", "b"])
        #expect(!desk.payment.isSettled(.dispute(number: 0)))
    }

    @Test("a further case needs no operator where lines name cases as notices do")
    func namedCases() throws {
        let desk = try Desk()
        func cases(after first: String, _ lines: [(BookLine.Kind, String)]) throws -> [String] {
            var clearing = PaymentClearing(desk.payment, in: desk.walk.context)
            let won = ProcessorDispute(id: first, stage: .won, amount: BookAmount(1000, "usd"))
            try clearing.take(won, attempt: 0)
            for (kind, id) in lines {
                let net = BookAmount(kind == .chargeback ? -1000 : 1000, "usd")
                _ = try clearing.take(
                    BookLine(kind, id: id, net: net), attempt: 0, casePrefixes: ["du_"])
            }
            return clearing.payment.disputes.map { "\($0.caseNumber) \($0.status.holdsMoney)" }
        }
        let lines: [(BookLine.Kind, String)] = [
            (.chargeback, "du_a"), (.chargeback, "du_b"), (.chargebackReversed, "du_a"),
        ]
        #expect(try cases(after: "du_a", lines) == ["du_a false", "du_b true"])
        #expect(throws: LineFault.self) { try cases(after: "du_a", [(.chargeback, "txn_b")]) }
        #expect(throws: LineFault.self) { try cases(after: "pyr_a", [(.chargeback, "du_b")]) }
    }

    @Test("a failed refund leaves nothing pending, confirmed or not", arguments: [false, true])
    func failedRefund(isConfirmed: Bool) throws {
        var desk = try Desk()
        try desk.enter(try desk.booking(.elsewhere, try desk.waiting("unconfirmed")))
        try desk.run(.refund(amount: 300, reason: nil, metadata: []))
        var found = try desk.waiting("unconfirmed-0")
        #expect(found.difference == usd(300) && found.commands.first == .fail)
        if isConfirmed {
            try desk.run(.effectAcknowledged(number: 1))
            // The answer has overtaken the operator, and only the wait for a batch is left.
            var late = PaymentClearing(desk.payment, in: desk.walk.context)
            #expect(throws: LineFault.self) { try late.fail(found) }
            found = desk.found(try #require(desk.payment.waits.last?.breakID))
        }
        var clearing = PaymentClearing(desk.payment, in: desk.walk.context)
        try clearing.fail(found)
        desk.walk.payment = clearing.payment
        #expect(desk.payment.nextEffect == nil && desk.sum(.merchantPending) == 0)
        #expect(
            BalanceTransaction.Source.payment(desk.payment).transactions.allSatisfy {
                $0.availableSince != nil
            })
        #expect(throws: LineFault.self) { try clearing.fail(found) }
    }

    @Test("failing a deferral is refused where the payment has a hold to reverse")
    func failedDeferralWithHold() throws {
        let walk = Walk.standing(in: .requiresCapture)
        var clearing = PaymentClearing(walk.payment, in: walk.context)
        let found = try Desk().found(HeldOrder.deferral(walk.payment.id).breakID)
        #expect(throws: LineFault.broken(.state, "the payment would have to send a message first"))
        {
            try clearing.fail(found)
        }
        #expect(clearing.events.isEmpty)
    }

    @Test("the line of a pending refund that an operator has failed is a break")
    func failedPendingRefund() throws {
        var desk = try Desk()
        try desk.enter(try desk.booking(.elsewhere, try desk.waiting("unconfirmed")))
        try desk.run(.refund(amount: 300, reason: nil, metadata: []))
        try desk.run(.effectAcknowledged(number: 1, isDeferred: true))
        var clearing = PaymentClearing(desk.payment, in: desk.walk.context)
        try clearing.fail(try desk.waiting("unconfirmed-0"))
        let reference = ProcessorReference(
            desk.payment.refunds[0].trace, of: desk.payment.attempts[0].trace,
            stem: desk.payment.id.stem)
        let line = BookLine(.refund, reference: reference, id: "re_1", net: BookAmount(-300, "usd"))
        #expect(throws: LineFault.self) { try clearing.take(line, attempt: 0) }
        #expect(clearing.payment.isSettled(.refund(number: 0)) && clearing.payment.waits.isEmpty)
    }

    @Test("a transfer's booking names its file, and an opposite names its booking")
    func subjects() throws {
        let desk = try Desk()
        let found = ClearingBreak(
            id: "east:7:transfer-1", kind: .missingWithThem, source: "east",
            subject: ClearingBreak.transferSubject, detail: "", since: desk.walk.now)
        let booking = try desk.booking(.writeOff, found, usd(-5))
        #expect(booking.adjustment.subjects.contains("east:7"))
        let back = booking.opposite(from: .bank, at: desk.walk.now, random: desk.random)
        #expect(back?.adjustment.undone == booking.adjustment.stem)
    }

    @Test("the bytes of breaks with money and bookings are pinned")
    func golden() throws {
        let desk = try Desk()
        let line = BookLine(.capture, id: "ch_1", net: BookAmount(1000, "usd"))
        let moved = desk.found("east:1:1", .amount, .moved(usd(1000), line))
        let waiting = try desk.waiting("unconfirmed")
        var all = [desk.found("east:1:2"), desk.found("east:1:3", .state, .noted(usd(5)))]
        let decisions: [(BreakAction, ClearingBreak)] = [
            (.book(desk.payment.id), moved), (.charge(desk.payment.merchant), moved),
            (.elsewhere, waiting), (.writeOff, waiting),
        ]
        for (action, var found) in decisions {
            found.booking = try desk.booking(action, found)
            all.append(found)
        }
        var late = moved
        late.booking = all.last?.booking?.opposite(
            from: .suspense, at: desk.walk.now, random: desk.random)
        let text = (all + [late]).map { hex($0.encoded) + "\n" }.joined()
        let file = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "Golden/breaks.txt")
        if ProcessInfo.processInfo.environment["SUNNY_RECORD"] == "1" {
            try Data(text.utf8).write(to: file, options: .atomic)
        }
        #expect(try String(contentsOf: file, encoding: .utf8) == text)
    }

    @Test("only a line without an amount takes the operator's, and a notice's break books nothing")
    func amounts() throws {
        let desk = try Desk()
        let old = desk.found("east:1:1", .amount)
        #expect(try desk.booking(.charge(nil), old, usd(-40)).adjustment.amount == usd(-40))
        var taken = desk.found("east:1:1", .state, .moved(usd(5), nil))
        taken.explain("its payment has taken it")
        let refused: [(ClearingBreak, Money?)] = [
            (old, nil), (old, usd(0)), (old, usd(.min)),
            (desk.found("east:1:1", .amount, .moved(usd(5), nil)), usd(6)),
            (taken, nil), (taken, usd(5)),
            (desk.found("east:1:1", .state, .noted(usd(5))), nil),
        ]
        for (found, given) in refused {
            #expect(throws: ClearingError.self) { try desk.booking(.charge(nil), found, given) }
        }
    }
}
