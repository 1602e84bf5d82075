import Payments
import Primitives
import Routing
import Testing

/// A new leader takes over the rates of the last one.
struct LearnedRatesTests {
    private func handOver(from old: Shop, to new: inout Shop, seconds: Int = 2) throws {
        let stored = try LearnedRates(encoded: old.router.learned(at: old.now).encoded)
        new.router.adopt(stored, age: .seconds(seconds), at: new.now)
    }

    private func rates(_ shop: inout Shop, _ asked: RoutingRequest = request()) -> [Int] {
        shop.route(asked)!.route.candidates.map { Int($0.approval) }
    }

    @Test func eachSegmentKeepsItsRatesAndNoneCountsTwice() throws {
        var (old, new) = (Shop(), Shop())
        let abroad = request(country: "BR")
        for _ in 0..<10 {
            old.pay(100, percents: ["a": 80, "b": 97, "c": 80])
            old.pay(100, abroad, percents: ["a": 85, "b": 75, "c": 75])
        }
        #expect(zip(rates(&old), rates(&new)).contains { abs($0 - $1) > 300 })
        for _ in 0..<3 { try handOver(from: old, to: &new) }
        for asked in [request(), abroad] {
            let (known, taken) = (rates(&old, asked), rates(&new, asked))
            #expect(zip(known, taken).allSatisfy { abs($0 - $1) < 20 }, "\(known), \(taken)")
        }
    }

    @Test func aFallIsInheritedAndEnds() throws {
        var (old, new, late, busy) = (Shop(), Shop(), Shop(), Shop())
        old.pay(200)
        let before = old.router.progress
        old.pay(20, percents: ["a": 0])
        #expect(old.router.progress.isFarAhead(of: before))
        try handOver(from: old, to: &new)
        #expect(new.route()?.route.candidates[0].standing == .degraded)
        new.pay(1000)
        #expect(new.route()?.route.candidates[0].standing == .usable)

        // Neither from long ago, nor against a node's own newer attempts.
        try handOver(from: old, to: &late, seconds: 3600)
        busy.pay(50)
        try handOver(from: old, to: &busy)
        #expect(late.route()?.route.candidates[0].standing == .usable)
        #expect(busy.route()?.route.candidates[0].standing == .usable)
    }

    @Test func linksAreFoundByName() throws {
        var (old, new) = (Shop(), Shop())
        old.pay(200)
        new.router = Router(old.router.settings, links: ["x", "a"])
        try handOver(from: old, to: &new)
        #expect(new.router.health.map(\.usual) == [nil, 1])
    }

    @Test func theRowIsBoundedAndNoBytesTrap() {
        var (wide, narrow) = (Shop(), Shop())
        for country in Country.all { wide.pay(2, request(country: country.code)) }
        #expect(wide.router.learned(at: wide.now).encoded.count < 2500)
        narrow.pay(100)
        narrow.pay(20, percents: ["a": 0])
        let bytes = narrow.router.learned(at: narrow.now).encoded
        for place in bytes.indices {
            for byte: UInt8 in [0, 1, 127, 255] {
                var (changed, new) = (bytes, Shop())
                changed[place] = byte
                guard let read = try? LearnedRates(encoded: changed) else { continue }
                new.router.adopt(read, age: .zero, at: new.now)
                #expect(new.pay(3).values.reduce(0, +) == 3)
            }
        }
    }
}
