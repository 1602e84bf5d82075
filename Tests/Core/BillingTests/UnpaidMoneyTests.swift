import Billing
import Payments
import Primitives
import Records
import Testing

@Suite("Money that never arrived buys nothing")
struct UnpaidMoneyTests {
    let world = World()

    /// A yearly plan whose debit is under way. Later attempts succeed.
    private func debiting(_ mode: Subscription.Mode = .classic) throws -> (
        SubscriptionID, InvoiceID
    ) {
        world.issuer = .debits
        let id = try world.subscribe(world.price(120_000, per: .year), mode: mode)
        (world.issuer, world.settings.retryDays) = (.approves, [])
        return (id, world.last.id)
    }

    private func takeBack(_ amount: Int64, of id: InvoiceID, isSearched: Bool = true) throws {
        var progress = try #require(world.payments[id])
        progress.amountReturned = amount
        try world.give(.payment(id, progress))
        #expect(try world.give(.payment(id, progress)).facts.isEmpty)
        while isSearched, world[id].returns.search != nil { try world.give(searchStep(of: id)) }
        try world.advance()
    }

    /// A step that reads one invoice.
    private func searchStep(of id: InvoiceID) throws -> BillingInput {
        let search = try #require(world[id].returns.search)
        let next = world.invoices.filter { !search.hasPassed($0) }
            .max { ($0.created, $0.id.stem.text) < ($1.created, $1.id.stem.text) }
        let place = next.map {
            CreditSearch.Place(
                milliseconds: $0.created.milliseconds, id: Array($0.id.stem.text.utf8))
        }
        return .searched(
            id, version: world[id].version, found: next.map { [$0.id] } ?? [], to: place)
    }

    @Test("a search in steps counts each credit once, also one given meanwhile", arguments: 0...3)
    func resumedSearch(stepCount: Int) throws {
        let id = try world.subscribe(world.price(3000), world.price(5000))
        let first = world.last
        func downgrade(_ place: Int) throws {
            var update = SubscriptionUpdate()
            update.items = [ItemChange(world.item(of: id, at: place), price: world.price(0))]
            update.proration = .alwaysInvoice
            try world.run(.updateSubscription(id, update))
        }
        try downgrade(0)
        // As release 0.4.0 has left it.
        world.insert(.invoice(first))
        try takeBack(8000, of: first.id, isSearched: false)
        for _ in 0..<min(stepCount, 2) { try world.give(searchStep(of: first.id)) }
        let waiting = world[first.id]
        #expect(try Invoice(encoded: waiting.encoded) == waiting && waiting.due != nil)
        let stale = try searchStep(of: first.id)
        if stepCount == 3 { try world.give(stale) }
        try downgrade(1)
        #expect(try world.give(stale).facts.isEmpty)
        try takeBack(8000, of: first.id)
        #expect(world[first.id].returns.credited == 8000 && world[first.id].due == nil)
        #expect(world.billing.balance == 0)
    }

    @Test(
        "the credit of a downgrade waits for the debit",
        arguments: Subscription.Mode.allCases, [true, false])
    func downgrade(mode: Subscription.Mode, isPaid: Bool) throws {
        let (id, year) = try debiting(mode)
        try world.swap(id, to: world.price(1000))
        #expect(world.last.amountPaid == 1000 && world.pending == [-120_000])
        try world.report(isPaid ? .succeeded(amount: 120_000) : .untried, of: year)
        try world.advance(days: 31)
        #expect(world.last.amountPaid == (isPaid ? 0 : 1000))
        #expect(world.billing.balance == (isPaid ? -119_000 : 0))
        if !isPaid { try world.run(.voidInvoice(year)) }
        #expect(world.pending.isEmpty)
    }

    @Test("so does that of a cancellation")
    func cancellation() throws {
        let (id, year) = try debiting()
        try world.cancel(id, prorates: true, invoicesNow: true)
        #expect(world[try world.draft(500)].total == 500)
        try world.succeed(year)
        #expect(world[try world.draft(500)].total == -119_500)
    }

    @Test("a change that is undone leaves no credit")
    func undone() throws {
        let (id, _) = try debiting()
        world.issuer = .declines
        try world.swap(id, to: world.price(1000), payment: .errorIfIncomplete)
        #expect(world.last.status == .deleted && world.pending.isEmpty)
    }

    @Test("the way back from an unpaid upgrade costs nothing")
    func unpaidUpgrade() throws {
        let low = world.price(1000)
        let id = try world.subscribe(low)
        world.issuer = .declines
        try world.swap(id, to: world.price(3000), .alwaysInvoice)
        try world.run(.voidInvoice(world.last.id))
        try world.swap(id, to: low, .alwaysInvoice)
        #expect(world.last.amounts == [-1000, 1000] && world.pending.isEmpty)
    }

    @Test("a code for first purchases works once", arguments: ["free", "trial", "debit"])
    func firstPurchase(kind: String) throws {
        _ = world.coupon(percent: kind == "free" ? 100 : 50, .once)
        let coupon = try #require((world.all() as [Coupon]).last)
        let code = world.code { ($0.isForFirstPurchase, $0.coupon) = (true, coupon) }
        world.issuer = .debits
        let new = world.creation([world.price(1000)]) {
            $0.discounts = [code]
            if kind == "trial" { $0.trialDays = 7 }
        }
        let id = try world.subscribe(new)
        if kind == "free" { try world.cancel(id) }
        #expect(try refusal { try world.subscribe(new) }.message.contains("prior transactions"))
    }

    @Test(
        "a returned debit leaves no credit, before or after a downgrade", arguments: [true, false])
    func returnedCredit(isBefore: Bool) throws {
        let (id, year) = try debiting()
        try world.succeed(year)
        if isBefore { try takeBack(120_000, of: year) }
        try world.swap(id, to: world.price(1000))
        if !isBefore { try takeBack(120_000, of: year) }
        try world.advance(days: 31)
        #expect(world.invoices.dropFirst().reduce(0) { $0 + $1.amountPaid } == 2000)
        #expect(world.billing.balance == 0 && world.pending.isEmpty)
    }

    @Test("a return or a credit from before version 26 counts", arguments: [true, false])
    func olderFacts(isReturnOlder: Bool) throws {
        let id = try world.subscribe(world.price(120_000, per: .year))
        let year = world.last
        if isReturnOlder { world.returned[try #require(year.payment)] = 120_000 }
        try world.swap(id, to: world.price(1000))
        try world.advance(days: 31)
        if !isReturnOlder {
            world.insert(.invoice(year))
            try takeBack(120_000, of: year.id)
        }
        #expect(world.billing.balance == (isReturnOlder ? 0 : 2000))
    }

    @Test("a return takes no other credit, and a late report of it changes nothing")
    func otherCredit() throws {
        let id = try world.subscribe(world.price(3000))
        let first = world.last.id
        try world.advance(days: 20)
        try world.swap(id, to: world.price(0), .alwaysInvoice)
        try world.updateCustomer { $0.balance = -6000 }
        try takeBack(3000, of: first)
        var late = CollectionProgress(.succeeded(amount: 3000), version: 1)
        late.amountReturned = 0
        try world.give(.payment(first, late))
        #expect(world.billing.balance == -5000)
    }

    @Test("a credit that a return has offset pays for no other plan", arguments: [true, false])
    func offsetCredit(isTentative: Bool) throws {
        let id = try world.subscribe(world.price(3000))
        try takeBack(3000, of: world.last.id)
        world.issuer = .declines
        try world.swap(
            id, to: world.price(3000), .alwaysInvoice,
            payment: isTentative ? .errorIfIncomplete : .allowIncomplete)
        let unpaid = world.last
        try world.swap(id, to: world.price(0), .alwaysInvoice)
        #expect(unpaid.amountDue == 3000 && world.billing.balance == 0)
        if !isTentative { try world.run(.voidInvoice(unpaid.id)) }
        #expect(world.billing.balance == 0 && world.pending.isEmpty)
    }

    @Test("a debit for a void invoice loses its credit with its return")
    func overpaid() throws {
        let id = try world.draft(500)
        try world.finalize(id)
        try world.run(.voidInvoice(id))
        try world.succeed(id)
        #expect(world.billing.balance == -500)
        try takeBack(500, of: id)
        #expect(world.billing.balance == 0)
    }

    @Test("a second return after a won dispute is asked for again")
    func secondReturn() throws {
        world.settings.afterReturn = .markPastDue
        let id = try world.subscribe(world.price(1000))
        let first = world.last.id
        for amount: Int64 in [1000, 0, 1000] { try takeBack(amount, of: first) }
        #expect(world.invoices.map(\.status.name) == ["paid", "void", "open"])
        #expect(world[id].status == .pastDue && world.last.amountDue == 1000)
    }

    @Test("in any history of returns neither side loses a cent", arguments: 1...UInt64(60))
    func returns(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        func number(_ range: ClosedRange<Int64>) -> Int64 { .random(in: range, using: &random) }
        let billsAgain = seed % 3 == 0
        if billsAgain { world.settings.afterReturn = .markPastDue }
        let id = try world.subscribe(
            world.price(120_000, per: .year), mode: seed % 2 == 0 ? .classic : .flexible
        ) { $0.taxRates = [world.tax(percent: 19)] }
        var (returned, gifts) = ([InvoiceID: Int64](), Int64(0))
        for _ in 0..<25 {
            switch number(0...6) {
            case 0, 1:
                var update = SubscriptionUpdate()
                let price = world.price(
                    number(0...150_000), per: number(0...1) == 0 ? .year : .month)
                update.items = [ItemChange(world.item(of: id), price: price)]
                update.proration = number(0...1) == 0 ? .alwaysInvoice : .createProrations
                let preview = try world.preview { ($0.subscription, $0.changes) = (id, update) }
                let before = world.last.id
                try world.run(.updateSubscription(id, update))
                #expect(world.last.id == before || world.last.amountDue == preview.amountDue)
            case 2, 3:
                let paid = world.invoices.filter { $0.amountPaid > 0 }
                let one = paid[Int(number(0...2)) % paid.count]
                let amount = [0, one.amountPaid, number(1...one.amountPaid)][Int(number(0...2))]
                returned[one.id] = amount
                try takeBack(amount, of: one.id)
            case 4:
                let gift = Money(minorUnits: -number(1...9000), currency: world.currency)
                try world.run(.adjustBalance(world.customerID, amount: gift, description: nil, []))
                gifts -= gift.minorUnits
            case 5: for one in world.invoices where one.takesMoney { try world.pay(one.id) }
            default: try world.advance(days: number(1...40), hours: 2)
            }
            let valid = world.invoices.filter { $0.takesMoney || $0.paidAt != nil }
            var owed: Int64 = valid.reduce(-gifts) { $0 + $1.total }
            for (source, amount) in returned {
                let credit: Int64 = valid.flatMap(\.lines)
                    .filter { $0.billed.creditedLines.first?.invoice == source }
                    .reduce(0) { $0 - $1.total }
                owed += billsAgain ? amount : min(amount, credit)
            }
            let asked: Int64 = valid.reduce(world.billing.balance) { $0 + $1.amountDue }
            try #require(asked == owed)
        }
        for one in world.invoices { #expect(try Invoice(encoded: one.encoded) == one) }
    }

    @Test("an upgrade on the merchant's own invoice is unpaid too")
    func ownInvoice() throws {
        let low = world.price(1000)
        let id = try world.subscribe(low)
        try world.swap(id, to: world.price(3000))
        try world.finalize(world.draft())
        try world.swap(id, to: low, .alwaysInvoice)
        #expect(world.billing.balance == 0 && world.pending == [-2000])
    }

    @Test("paying for a return does not excuse a failing renewal")
    func returnBesideRenewal() throws {
        let id = try world.subscribe(world.price(1000))
        let first = world.last.id
        (world.issuer, world.settings.afterReturn) = (.declines, .markPastDue)
        try world.advance(days: 31)
        try takeBack(1000, of: first)
        try world.run(.payOutOfBand(world.last.id))
        try world.advance(days: 20)
        #expect(world[id].status.ended != nil)
    }

    @Test("of several incomplete first purchases only one can be paid")
    func incomplete() throws {
        let code = world.code { $0.isForFirstPurchase = true }
        let new = world.creation([world.price(1000)]) {
            ($0.discounts, $0.payment) = ([code], .defaultIncomplete)
        }
        let ids = try [world.subscribe(new), world.subscribe(new)]
        try world.pay(world.last.id)
        #expect(ids.map { world[$0].status.name } == ["incomplete_expired", "active"])
    }

    private func admits(_ id: InvoiceID) -> Bool {
        let answer: Void? = try? world.run { context throws(BillingStop) in
            try FirstPurchase.admit(world[id], in: context)
        }
        return answer != nil
    }

    private func offer() -> NewSubscription {
        let code = world.code { $0.isForFirstPurchase = true }
        return world.creation([world.price(1000)]) {
            ($0.discounts, $0.payment) = ([code], .defaultIncomplete)
        }
    }

    @Test("rivals that one entry cannot expire cannot be paid either")
    func manyRivals() throws {
        var new = offer()
        new.terms.description = .set(String(repeating: "界", count: 500))
        for _ in 0..<120 { _ = try world.subscribe(new) }
        try world.pay(world.last.id)
        try world.cancel(#require(world.last.subscription))
        let left = try #require(world.invoices.last { $0.takesMoney })
        #expect(!admits(left.id))
        #expect(try refusal { try world.pay(left.id) }.message.contains("first purchases"))
    }

    @Test("a declined or abandoned subscription leaves a code for a single use")
    func singleUse() throws {
        let code = world.code { ($0.isForFirstPurchase, $0.redemptionCountMax) = (true, 1) }
        let new = world.creation([world.price(1000)]) { $0.discounts = [code] }
        world.issuer = .declines
        let ids = try [world.subscribe(new), world.subscribe(new)]
        #expect(ids.map { world[$0].status.name } == ["incomplete_expired", "incomplete"])
        try world.advance(days: 1)
        world.issuer = .approves
        #expect(world[try world.subscribe(new)].status == .active)
        #expect((world.all() as [PromotionCode]).map(\.redemptionCount) == [1])
    }

    @Test("a one-off invoice keeps a code for first purchases until it is deleted")
    func oneOff() throws {
        let new = offer()
        let id = try world.draft(500) { $0.discounts = new.terms.discounts }
        _ = try refusal { try world.draft { $0.discounts = new.terms.discounts } }
        try world.run(.deleteInvoice(id))
        _ = try world.subscribe(new)
    }

    @Test("in any order of attempts exactly one first purchase is paid", arguments: 1...UInt64(40))
    func firstPurchases(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let (offers, declined) = (
            [offer(), offer()],
            CollectionProgress.State.failed(isFinal: false, needsAuthentication: false)
        )
        func inFlight() -> [Invoice] {
            world.invoices.filter { world.payments[$0.id]?.state == .pending }
        }
        for step in 0..<30 {
            guard let one = world.invoices.filter(\.takesMoney).randomElement(using: &random),
                random.chance(3, in: 4)
            else {
                let isFree = inFlight().isEmpty && !world.billing.hasPaid
                #expect(((try? world.subscribe(offers[step % 2])) != nil) == isFree)
                continue
            }
            let state = world.payments[one.id]?.state
            if state == .pending || state == .challenged(isPending: true) {
                let ends = [
                    declined, declined, .challenged(isPending: true), .succeeded(amount: 500),
                ]
                try world.report(ends[.random(in: 0...3, using: &random)], of: one.id)
            } else {
                #expect(admits(one.id) == inFlight().isEmpty)
                let next: CollectionProgress.State =
                    random.chance(1, in: 2) ? .pending : .challenged(isPending: step % 2 == 0)
                if admits(one.id) { try world.report(next, of: one.id) }
            }
        }
        for one in inFlight() { try world.succeed(one.id) }
        if (try? world.subscribe(offers[0])) != nil { try world.pay(world.last.id) }
        #expect(world.invoices.filter { $0.voidedAt == nil }.map(\.amountPaid) == [500])
        #expect(try CustomerBilling(encoded: world.billing.encoded) == world.billing)
    }

    @Test("a returned debit is asked for again, if the merchant wants", arguments: [true, false])
    func returned(isWithdrawn: Bool) throws {
        let id = try world.subscribe(world.price(1000))
        let first = world.last.id
        try takeBack(1000, of: first)
        #expect(world[id].status == .active && world.transactions.isEmpty)
        world.settings.afterReturn = .markPastDue
        #expect(try BillingSettings(encoded: world.settings.encoded) == world.settings)
        try takeBack(1000, of: first)
        try world.advance(days: 10)
        #expect(world[id].status == .pastDue && world.attempts.count == 1)
        #expect(world.last.status == .open && world.last.amountDue == 1000)
        try world.give(.defaultChanged(world.customerID))
        #expect(world.last.collection == .requested(.automatic))
        if isWithdrawn { try takeBack(0, of: first) } else { try world.pay(world.last.id) }
        #expect(world[id].status == .active && world.billing.balance == 0)
    }
}
