import Billing
import Payments
import Primitives
import Records
import Testing

@Suite("An invoice whose card is only authorized, after a restore")
struct DelayedCaptureTests {
    let world = World()

    /// The first invoice of an incomplete subscription, after its payer's second card.
    private func authorized() throws -> (SubscriptionID, InvoiceID) {
        world.issuer = .declines
        let subscription = try world.subscribe(world.price(1000))
        try world.report(.pending, of: world.last.id)
        try world.report(.authorized, of: world.last.id)
        return (subscription, world.last.id)
    }

    private func directive(of id: InvoiceID) throws -> BillingDecision.Directive? {
        try world.give(.due(RecordID(.invoice, id.stem))).directive
    }

    @Test("its subscription is active, and it stays due until the records decide")
    func waiting() throws {
        let (subscription, id) = try authorized()
        #expect(world[subscription].status == .active && world[id].status == .open)
        #expect(world[id].isSubmitted && !world[id].awaitsAnswer)
        #expect(try directive(of: id) == .followPayment(#require(world[id].payment), of: id))
        #expect(throws: BillingRefusal.self) { try world.run(.voidInvoice(id)) }
        try world.report(.succeeded(amount: 1000), of: id)
        #expect(world[id].amountPaid == 1000 && world[id].due == nil)
    }

    @Test("a lost sale pays it, and has the authorization canceled")
    func claim() throws {
        let (_, id) = try authorized()
        let own = try #require(world[id].payment)
        try world.give(.adopt(id, PaymentID(stem: world.stem()), amount: 1000))
        #expect(world[id].amountPaid == 1000)
        #expect(try directive(of: id) == .cancelPayment(own, of: id))
    }

    @Test("once it is held, only the merchant's request captures it, and needs no saved card")
    func held() throws {
        let (_, id) = try authorized()
        try world.give(.hold(id))
        try world.report(.authorized, of: id)
        #expect(world[id].collection == .held && world[id].due == nil)
        #expect(throws: BillingRefusal.self) { try world.run(.markUncollectible(id)) }
        var named = InvoiceAttempt()
        named.method = world.attachCard()
        #expect(throws: BillingRefusal.self) { try world.run(.payInvoice(id, named)) }
        world.detachCards()
        try world.give(.command(.payInvoice(id, InvoiceAttempt())))
        #expect(try directive(of: id) == .followPayment(#require(world[id].payment), of: id))
    }

    @Test("the capture leaves a newer default as it is")
    func newerDefault() throws {
        world.issuer = .declines
        let subscription = try world.subscribe(world.price(1000)) { $0.savesDefaultMethod = true }
        try world.report(.authorized, of: world.last.id)
        let newer = world.attachCard()
        try world.update(subscription) { $0.defaultMethod = .set(newer) }
        try world.report(.succeeded(amount: 1000), of: world.last.id)
        #expect(world[subscription].defaultMethod == newer)
    }

    @Test("a lapsed authorization gives it a second payment", arguments: [true, false])
    func expiry(isHeld: Bool) throws {
        let (subscription, id) = try authorized()
        let first = try #require(world[id].payment)
        if isHeld { try world.give(.hold(id)) }
        try world.report(.lapsed, of: id)
        #expect(try directive(of: id) == .followPayment(first, of: id))
        try world.give(.replacePayment(id))
        #expect(world[id].payment != first && !world[id].isSubmitted)
        #expect((world[id].collection == .held) == isHeld)
        #expect(world[subscription].status == (isHeld ? .active : .pastDue))
        world.issuer = .approves
        try world.run(.payInvoice(id, InvoiceAttempt()))
        #expect(world[id].amountPaid == 1000)
    }
}
