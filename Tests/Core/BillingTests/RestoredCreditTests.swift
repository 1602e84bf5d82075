import Billing
import Payments
import Primitives
import Records
import Testing

@Suite struct RestoredCreditTests {
    let world = World()

    private func credit(_ amount: Int64) throws {
        let money = Money(minorUnits: -amount, currency: world.currency)
        try world.run(.adjustBalance(world.customerID, amount: money, description: nil, []))
    }

    private func restore(_ charge: LostCharge) throws {
        try world.advance(seconds: 1)
        world.creditDoubt = CreditDoubt(
            openings: [world.now], highestBalance: world.billing.balance)
        (world.restored, world.lostCharge) = (world.now, charge)
    }

    @Test("old credits wait for the confirmation, and new ones do not")
    func kept() throws {
        _ = try world.subscribe(world.price(1000))
        try credit(300)
        try world.addItem(-250)
        try world.addItem(50)
        try restore(.excluded(waits: false))
        try credit(100)
        try world.addItem(-10)
        #expect(try world.preview { _ in }.amountDue == 890)
        try world.advance(days: 31)
        #expect(world.last.amountPaid == 890)
        #expect(world.billing.balance == -300 && world.pending == [-250, 50])
        world.creditDoubt = nil
        try world.advance(days: 31)
        #expect(world.last.amountPaid == 500 && world.billing.balance == 0 && world.pending.isEmpty)
    }

    @Test("an invoice takes as much credit as its lost charge has", arguments: [500, 1000])
    func found(charged: Int64) throws {
        try credit(1500)
        try restore(.found(amount: charged))
        try world.finalize(world.draft(1000))
        #expect(world.last.amountDue == charged && world.billing.balance == -500 - charged)
    }

    @Test("a charge that is adopted late uses up the credit that its invoice went without")
    func late() throws {
        try credit(300)
        try restore(.excluded(waits: false))
        try world.finalize(world.draft(1000))
        #expect(world.last.amountDue == 1000)
        try world.report(.succeeded(amount: 700), of: world.last.id)
        #expect(world.billing.balance == 0)
    }

    @Test("while a lost charge may be its own, a draft is refused, waits, and is then held")
    func possible() throws {
        try credit(300)
        try restore(.possible(waits: true))
        let id = try world.draft(1000) { $0.autoAdvance = true }
        #expect(try refusal { try world.pay(id) } == .restoreUnconfirmed)
        world.now = world.now.advanced(byMilliseconds: CivilDay.milliseconds)
        #expect(try world.give(.due(RecordID(.invoice, id.stem))).facts.isEmpty)
        world.lostCharge = .possible(waits: false)
        try world.advance(days: 1)
        #expect(world[id].collection == .held && world.attempts.isEmpty)
        try world.run(.voidInvoice(id))
        #expect(world.billing.balance == -300)
    }
}
