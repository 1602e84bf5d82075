import Billing
import Payments
import Primitives
import Records
import Testing

@Suite("The announcement of a renewal")
struct UpcomingTests {
    let world = World()

    private var noticeCount: Int { world.events.count { $0 == .invoiceUpcoming } }

    @Test("each renewal has one", arguments: [Recurrence.Interval.day, .week, .month])
    func once(interval: Recurrence.Interval) throws {
        let id = try world.subscribe(world.price(1000, per: interval))
        for count in 1...3 {
            try world.advance(to: world[id].period.end.advanced(byMilliseconds: -1000))
            #expect(noticeCount == count && world.invoices.count == count)
            try world.advance(hours: 2)
        }
        #expect(try Subscription(encoded: world[id].encoded) == world[id])
    }

    @Test("a subscription that ends has none, until it is resumed")
    func ending() throws {
        let id = try world.subscribe(world.price(1000))
        try world.update(id) { $0.cancelsAtPeriodEnd = true }
        try world.advance(days: 28)
        #expect(noticeCount == 0)
        try world.update(id) { $0.cancelsAtPeriodEnd = false }
        try world.advance()
        #expect(noticeCount == 1)
    }

    @Test("an older cluster's subscription gets its timer without an event")
    func upgrade() throws {
        world.clusterVersion = .twentyFifth
        let id = try world.subscribe(world.price(1000))
        #expect(world[id].lacksNotice && world[id].due == date("2026-05-01"))
        (world.clusterVersion, world.events) = (.newest, [])
        try world.give(.plan(id))
        #expect(world[id].due == date("2026-04-24") && world.events.isEmpty)
    }
}
