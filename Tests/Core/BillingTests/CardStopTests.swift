import Billing
import Payments
import Primitives
import Records
import Testing

@Suite("Stops, limits, faults and new defaults")
struct CardStopTests {
    let world = World()
    private let stop = RefusalRow(responseCode: "R1")

    /// Changes the standing of the customer's card, as the gateway does.
    private func note(_ change: (inout CardStanding) -> Void) {
        let method = (world.all() as [PaymentMethod])[0].snapshot
        var standing =
            (world.all() as [CardStanding]).first
            ?? CardStanding(of: method, world.owner, on: nil, digest: World.digest)
        change(&standing)
        world.insert(.cardStanding(standing))
    }

    private func decline(_ row: RefusalRow, link: String = "a") {
        note { $0.decline(row, amount: 1000, link: link, at: world.now, stamp: world.now) }
    }

    @discardableResult
    private func renewed(by issuer: World.Issuer) throws -> SubscriptionID {
        let id = try world.subscribe(world.price(1000))
        world.issuer = issuer
        try world.advance(days: 30, hours: 1)
        world.issuer = .approves
        return id
    }

    @Test("a consent that is known late ends only earlier stops", arguments: [Int64(-1), 1])
    func lateConsent(offset: Int64) {
        decline(stop)
        note { $0.approve(at: world.now.advanced(byMilliseconds: offset), isConsent: true) }
        #expect((world.all() as [CardStanding]).map(\.isStopped) == [offset < 0])
    }

    @Test("a renewal whose block 0.4.0 took as final is tried again", arguments: [false, true])
    func olderBlock(isBlocked: Bool) throws {
        let id = try renewed(by: .declinesFinally)
        let invoice = world.last
        var progress = CollectionProgress(
            .failed(isFinal: false, needsAuthentication: false), version: invoice.followedVersion,
            method: invoice.refusedMethod)
        progress.isBlocked = isBlocked
        _ = try world.give(.payment(invoice.id, progress))
        try world.advance(days: 4)
        #expect(world[id].status == (isBlocked ? .active : .pastDue))
    }

    @Test(
        "a stop holds for later invoices until it is ended", arguments: ["card", "consent", "lift"])
    func stops(end: String) throws {
        world.settings.lastResort = .leavePastDue
        let id = try renewed(by: .declinesFinally)
        let time = world.now
        decline(stop)
        try world.advance(days: 32)
        #expect(world.attempts.count == 2 && world.last.obstacle == .cardStopped)
        switch end {
        case "card": _ = world.attachCard()
        case "consent": note { $0.consent() }
        default: note { $0.lift(link: "a", from: time, until: world.now) }
        }
        try world.advance(days: 3)
        #expect(world[id].status == .active)
    }

    @Test("an imported card is not given anew", arguments: [0, 1])
    func imported(place: Int) throws {
        try renewed(by: .declinesFinally)
        decline(stop)
        try world.advance(days: 1)
        let id = world.attachCard()
        let method = try #require((world.all() as [PaymentMethod]).first { $0.id == id })
        let stem = method.aliasStems[place]
        world.insert(.alias(Alias(stem: stem, owner: world.owner, created: world.now, foreign: "")))
        try world.advance(days: 3)
        #expect(world.attempts.count == 2 && world.last.obstacle == .cardStopped)
    }

    @Test("customers wait for each other's card only in live mode", arguments: [true, false])
    func turns(isLive: Bool) throws {
        let method = (world.all() as [PaymentMethod])[0].snapshot
        let owner = MerchantMode(merchant: world.owner.merchant, isLive: isLive)
        let own = try #require(CardTurns.Card(method, of: world.customerID, owner))
        let other = try #require(CardTurns.Card(method, of: CustomerID(stem: world.stem()), owner))
        let ids = (0..<3).map { _ in RecordID(.invoice, world.stem()) }
        var turns = CardTurns()
        let taken = [(own, 0), (own, 1), (own, 1), (other, 2)].map { turns.take($0, for: ids[$1]) }
        #expect(taken == [true, false, false, !isLive])
        let woken = [turns.leave(ids[1]), turns.leave(ids[0])]
        let isFree = turns.take(own, for: ids[1])
        #expect(woken == [[], isLive ? [ids[1], ids[2]] : [ids[1]]] && isFree)
    }

    @Test("a lift leaves the stops of other links and times")
    func lift() throws {
        let id = try renewed(by: .declinesFinally)
        let (from, until) = (world.now, world.now.advanced(byMilliseconds: 1))
        decline(stop, link: "a")
        decline(stop, link: "b")
        note { $0.lift(link: "a", from: date("2026-01-01"), until: from) }
        note { $0.lift(link: "b", from: from, until: until) }
        try world.advance(days: 3)
        #expect(world[id].status == .pastDue)
        note { $0.lift(link: "a", from: from, until: until) }
        try world.advance(days: 5)
        #expect(world[id].status == .active)
    }

    @Test("the scheme's limit holds for every method with that card", arguments: [19, 20])
    func limit(count: Int) throws {
        try renewed(by: .declines)
        for _ in 0..<count { decline(RefusalRow(responseCode: "51")) }
        _ = world.attachCard()
        try world.advance(days: 3)
        #expect(count == 20 ? world.last.obstacle == .limitReached : world.last.paidAt != nil)
    }

    @Test("an issuer's pause puts a retry off")
    func pause() throws {
        try renewed(by: .declines)
        decline(Decline(reason: .insufficientFunds, advice: .afterTenDays).row)
        try world.advance(days: 9)
        #expect(world.attempts.count == 2 && world.last.attemptCount == 1)
        try world.advance(days: 1)
        #expect(world.last.paidAt != nil)
    }

    @Test("a refusal by the gateway never counts or cancels", arguments: [true, false])
    func faults(canPass: Bool) throws {
        let id = try renewed(by: .isUnreachable)
        let refusal: Refusal = canPass ? .noLinkAvailable : .object(.unserved(.noLinkForMethod))
        for _ in 0..<12 {
            try world.give(.attemptRefused(world.last.id, by: refusal))
            world.now = world.now.advanced(byMilliseconds: 3 * 86_400_000)
        }
        let invoice = world.last
        #expect(invoice.attemptCount == 0 && invoice.obstacle == .refused(refusal))
        #expect(world[id].status == (canPass ? .active : .pastDue))
        #expect(invoice.autoAdvance == canPass && invoice.failureCount == (canPass ? 0 : 2))
        #expect(try Invoice(encoded: invoice.encoded) == invoice)
        try world.give(.defaultChanged(world.customerID))
        #expect(world.last.collection == .requested(.automatic))
    }

    @Test(
        "a new key collects after the last timed retry, unless the collection has ended",
        arguments: ["nothing", "stop", "cancellation", "closure", "decline after cancellation"])
    func newKey(after event: String) throws {
        let subscription = try renewed(by: .isUnreachable)
        let id = world.last.id
        for _ in 0..<12 {
            try world.give(.attemptRefused(id, by: .object(.unserved(.cardOutOfReach))))
            world.now = world.now.advanced(byMilliseconds: 3 * 86_400_000)
        }
        try world.give(.keyChecked(id, isNew: false))
        #expect(world[id].collection == .none && world[id].header.isOpen)
        var update = InvoiceUpdate()
        update.autoAdvance = false
        if event == "stop" { try world.run(.updateInvoice(id, update)) }
        if event == "cancellation" { try world.run(.cancelSubscription(subscription, .init())) }
        if event == "decline after cancellation" {
            try world.run(.cancelSubscription(subscription, .init()))
            world.issuer = .declines
            try world.pay(id)
            #expect(world[id].collection == .none && !world[id].autoAdvance)
        }
        if event == "closure" { world.reopened = world.now }
        try world.give(.keyChecked(id, isNew: true))
        try world.advance(seconds: 3)
        #expect((world[id].paidAt != nil) == (event == "nothing") && !world[id].awaitsKey)
    }

    @Test("a new default is tried at once, beside the retries", arguments: [true, false])
    func newDefault(ofCustomer: Bool) throws {
        let first = (world.all() as [PaymentMethod])[0].id
        let second = world.attachCard()
        let id = try renewed(by: .declines)
        let before = world.last
        if ofCustomer {
            _ = world.attachCard()
            try world.give(.defaultChanged(world.customerID))
        } else {
            try world.update(id) { $0.defaultMethod = .set(second) }
            #expect(world.last == before)
            try world.update(id) { $0.defaultMethod = .set(first) }
        }
        #expect(try Invoice(encoded: world.last.encoded).collection == .requested(.automatic))
        world.issuer = .declines
        try world.advance(seconds: 3)
        #expect(world.attempts.count == 3 && world.attempts[2].plan.isAutomatic)
        #expect(world.last.attemptCount == 1 && world.last.collection == before.collection)
    }

    @Test("the merchant's own attempt replaces that with a new default")
    func replaced() throws {
        try renewed(by: .declines)
        try world.give(.defaultChanged(world.customerID))
        try world.pay(world.last.id)
        try world.advance(hours: 1)
        #expect(world.attempts.count == 3 && world.last.paidAt != nil)
    }

    @Test(
        "a new default is not tried after the merchant's stop, or a closure",
        arguments: [true, false])
    func stopped(isClosed: Bool) throws {
        try renewed(by: .isUnreachable)
        try world.give(.defaultChanged(world.customerID))
        if isClosed {
            world.now = world.now.advanced(byMilliseconds: 86_400_000)
            world.reopened = world.now
        } else {
            var update = InvoiceUpdate()
            update.autoAdvance = false
            try world.run(.updateInvoice(world.last.id, update))
            try world.give(.defaultChanged(world.customerID))
        }
        try world.advance(days: 1)
        #expect(world.attempts.count == 2)
    }

    @Test("an earlier consent does not overrule a later invoice's refusal")
    func earlierConsent() throws {
        decline(stop)
        note { $0.consent() }
        try renewed(by: .challenges)
        try world.advance(days: 3)
        #expect(world.attempts.count == 2)
    }

    @Test("an older cluster stores none of the new forms")
    func olderCluster() throws {
        world.clusterVersion = .twentyFifth
        try renewed(by: .isUnreachable)
        #expect(world.last.obstacle == nil)
        world.issuer = .declines
        try world.advance(hours: 1)
        #expect(try world.give(.defaultChanged(world.customerID)).facts.isEmpty)
    }
}
