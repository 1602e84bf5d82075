import Billing
import Payments
import Primitives
import Records
import Testing

@Suite struct RestoreNoticeTests {
    let world = World()

    /// A subscription, and a restore that has lost an hour, some hours after its renewal was due.
    private func restore(after hours: Int64) throws -> (SubscriptionID, RestoreNotice) {
        let id = try world.subscribe(world.price(1000))
        let end = world[id].period.end
        let time = { (hours: Int64) in end.advanced(byMilliseconds: hours * 3_600_000) }
        try world.advance(to: end)
        world.now = time(24)
        try world.step(RecordID(.invoice, world.last.id.stem))
        let notice = RestoreNotice(
            id: RestoreNoticeID(stem: world.stem()), owner: world.owner, from: time(hours - 1),
            until: time(hours), hasSubscriptions: true)
        return (id, notice)
    }

    private func effect(_ notice: RestoreNotice, _ id: SubscriptionID) -> RestoreNotice.Effect {
        notice.effect(on: world.last, of: world[id], at: world.now)
    }

    @Test("a renewal waits for a confirmation, a lift or three days, and a new subscription never")
    func wait() throws {
        let (id, notice) = try restore(after: -1)
        let confirmed = notice.confirming(at: world.now)
        #expect(effect(confirmed, id) == .send && effect(notice.lifted(at: world.now), id) == .send)
        world.now = notice.until.advanced(byMilliseconds: 3 * 86_400_000 - 1)
        #expect(effect(notice, id) == .wait)
        #expect(confirmed.confirming(at: world.now) == confirmed)
        #expect(effect(notice, try world.subscribe(world.price(500))) == .send)
        world.now = world.now.advanced(byMilliseconds: 1)
        #expect(effect(notice, id) == .send)
    }

    @Test("a cancellation during the wait holds the renewal", arguments: [false, true])
    func repeated(isAtPeriodEnd: Bool) throws {
        let (id, notice) = try restore(after: -1)
        try isAtPeriodEnd ? world.update(id) { $0.cancelsAtPeriodEnd = true } : world.cancel(id)
        #expect(effect(notice.confirming(at: world.now), id) == .hold)
        #expect(effect(notice.confirming(at: notice.until), id) == .send)
        #expect(effect(notice.lifted(at: world.last.period.end), id) == .hold)
        try world.give(.holdCanceled(world.last.id))
        try world.advance(days: 5)
        #expect(world.last.collection == .held && world.attempts.count == 1)
        #expect(try Invoice(encoded: world.last.encoded).obstacle == .mayBeCanceled)
    }

    @Test("a period that was owed before the lost time stays owed")
    func owed() throws {
        let (id, notice) = try restore(after: 2)
        try world.cancel(id)
        #expect(effect(notice, id) == .wait)
        #expect(effect(notice.confirming(at: world.now), id) == .send)
    }
}
