import Gateway
import Payments
import Records
import Simulator
import Testing

@Suite struct CardStopWorldTests {
    @Test("invoices try a new default at once, and in turn", arguments: [true, false])
    func turns(isStolen: Bool) throws {
        let charges = try World.simulate(seed: 1) { world in
            let shop = try CardStopWorld(world)
            try shop.tellAcquirer("decline 51 count 4")
            for _ in 0..<4 { try shop.bill() }
            if isStolen { try shop.tellAcquirer("decline 43") }
            try shop.giveCard("mastercard")
            try world.run(for: .seconds(5))
            return try shop.charges()
        }
        #expect(charges.count { $0 == "failed" } == (isStolen ? 5 : 4))
        #expect(charges.count == (isStolen ? 5 : 8))
    }

    @Test("fallbacks count towards a saved card's limit, and end at it under any leader")
    func fallbacks() throws {
        let counts = try World.simulate(seed: 1) { world in
            let shop = try CardStopWorld(world)
            try shop.giveCard("mastercard")
            try shop.tellAcquirer("decline 51 count 1")
            try shop.charge()
            try shop.tellAcquirer("decline 91")
            for _ in 0..<4 { try shop.charge() }
            let before = try shop.charges().count
            try shop.restart()
            try shop.charge()
            try shop.bill()
            return [before, try shop.charges().count]
        }
        #expect(counts == [9, 10])
    }

    @Test(
        "a final decline under 0.4.0 stops later invoices",
        arguments: ["", "card", "consent", "old consent"])
    func earlierDecline(end: String) throws {
        let charges = try World.simulate(seed: 1) { world in
            let shop = try CardStopWorld(world)
            try shop.bill()
            try shop.tellAcquirer("decline 43 count 1")
            try shop.charge()
            if end == "old consent" { try shop.verify() }
            try shop.removeStandings()
            if end == "card" { try shop.giveCard("visa") }
            if end == "consent" { try shop.verify() }
            try shop.bill()
            return try shop.charges()
        }
        #expect(charges == ["succeeded", "failed"] + (end.isEmpty ? [] : ["succeeded"]))
    }

    @Test("of 0.4.0's codes 57 from a processor, only the advice to stop is certain")
    func guessedCode() {
        let reasons: [Decline.Reason] = [.transactionNotAllowed, .generic, .doNotHonor]
        let declines = reasons.map { Decline(reason: $0, responseCode: "57") }
        #expect(declines.map(EarlierDeclines.mayBeGuessed) == [true, false, false])
    }

    @Test("a lift reaches each stop of its link once, over several pages")
    func lift() throws {
        let counts = try World.simulate(seed: 1) { world in
            let shop = try CardStopWorld(world)
            try shop.addStops(through: (0..<900).map { $0 % 3 == 0 ? "sound" : "faulty" })
            let lifted = try [true, false, false].map { try shop.lift("faulty", onlyCounts: $0) }
            return lifted + [try shop.standings().count(where: \.isStopped)]
        }
        #expect(counts == [600, 600, 0, 300])
    }

    @Test("a stop goes with the erasure of its customer, and others stay")
    func erasure() throws {
        let counts = try World.simulate(seed: 1) { world in
            let shop = try CardStopWorld(world)
            try shop.addStops(through: ["other"])
            try shop.tellAcquirer("decline 43")
            try shop.bill()
            let before = try shop.standings().count(where: \.isStopped)
            try shop.eraseCustomer()
            return [before, try shop.standings().count, try shop.lift("other", onlyCounts: true)]
        }
        #expect(counts == [2, 1, 1])
    }
}
