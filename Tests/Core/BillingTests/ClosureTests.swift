import Billing
import Primitives
import Records
import Testing

@Suite("Billing after a merchant's closure")
struct ClosureTests {
    let world = World()

    /// No timer runs until then.
    private func reopen(on day: String, hour: Int64 = 0) {
        world.now = date(day).advanced(byMilliseconds: hour * 3_600_000)
        world.reopened = world.now
    }

    @Test("the periods of a closure are drafts, and later ones are charged")
    func periods() throws {
        let id = try world.subscribe(world.price(1000))
        reopen(on: "2026-06-10")
        try world.advance(to: date("2026-07-02"))
        #expect(world.invoices.map(\.amountPaid) == [1000, 0, 0, 1000])
        #expect(world.invoices[1...2].allSatisfy { $0.status == .draft && !$0.autoAdvance })
        #expect(world.attempts.count == 2 && world[id].status == .active)
    }

    @Test("the merchant pays, advances or voids the drafts")
    func decisions() throws {
        try world.subscribe(world.price(1000))
        reopen(on: "2026-07-10")
        try world.advance()
        let ids = world.invoices.map(\.id)
        try #require(ids.count == 4)
        try world.run(.payInvoice(ids[1], InvoiceAttempt()))
        var update = InvoiceUpdate()
        update.autoAdvance = true
        try world.run(.updateInvoice(ids[2], update))
        try world.run(.finalizeInvoice(ids[3], autoAdvance: nil))
        try world.advance(days: 1)
        try world.run(.voidInvoice(ids[3]))
        #expect(world.invoices.map(\.amountPaid) == [1000, 1000, 1000, 0])
    }

    @Test("a period that begins with the reopening is charged")
    func boundary() throws {
        try world.subscribe(world.price(1000))
        reopen(on: "2026-05-01")
        try world.advance(hours: 1)
        #expect(world.last.amountPaid == 1000 && world.invoices.count == 2)
    }

    @Test("an update that overtakes the timer charges no period of the closure")
    func update() throws {
        let id = try world.subscribe(world.price(1000))
        reopen(on: "2026-05-10")
        try world.update(id) { $0.cancelsAtPeriodEnd = true }
        try world.advance(days: 1)
        #expect(world.last.status == .draft && world.attempts.count == 1)
    }

    @Test("a draft that has waited through a closure is not finalized")
    func waitingDraft() throws {
        try world.subscribe(world.price(1000))
        try world.advance(to: date("2026-05-01"))
        #expect(world.last.status == .draft && world.last.autoAdvance)
        reopen(on: "2026-05-20")
        try world.advance(to: date("2026-06-02"))
        #expect(world.invoices.map(\.amountPaid) == [1000, 0, 1000])
        #expect(world.invoices[1].status == .draft && !world.invoices[1].autoAdvance)
    }

    @Test("a retry is made only if its time comes after the reopening", arguments: [true, false])
    func retry(isMissed: Bool) throws {
        try world.subscribe(world.price(1000))
        world.issuer = .declines
        try world.advance(to: date("2026-05-02"))
        world.issuer = .approves
        reopen(on: "2026-05-04", hour: isMissed ? 2 : 0)
        try world.advance(to: date("2026-05-30"))
        #expect(world.attempts.count == (isMissed ? 2 : 3))
        #expect(world.last.amountPaid == (isMissed ? 0 : 1000))
    }
}
