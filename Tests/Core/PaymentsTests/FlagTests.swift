import Payments
import Primitives
import Records
import Testing

@Suite struct FlagTests {
    /// Ids that count up, which a weak hash would keep together.
    private let merchants = (10_000..<14_000).compactMap { MerchantID("acct_005BGDFlputB\($0)") }

    private func book(_ rules: [(FlagScope, Int)], of flag: FeatureFlag = .devices) -> FlagBook {
        rules.reduce(FlagBook()) {
            $0.applying(.set(FlagRule(flag: flag.rawValue, scope: $1.0, percent: $1.1)))
        }
    }

    private func chosen(_ percent: Int, by flag: FeatureFlag = .devices) -> Set<MerchantID> {
        let rules = book([(.all, percent)], of: flag)
        return Set(merchants.filter { rules.isOn(flag, for: $0, in: "eu") })
    }

    @Test("a percentage chooses its share, a higher one only adds, and flags are independent")
    func rollout() {
        var before = chosen(0)
        #expect(before.isEmpty && chosen(100).count == 4000)
        for percent in [1, 10, 50, 99] {
            let now = chosen(percent)
            // Within four standard deviations.
            let (error, variance) = (now.count - 40 * percent, percent * (100 - percent) * 2 / 5)
            #expect(error * error < 16 * variance)
            #expect(now.isSuperset(of: before))
            before = now
        }
        #expect((890...1110).contains(chosen(50).intersection(chosen(50, by: .deferral)).count))
    }

    @Test("every release puts a merchant in the same bucket")
    func pinned() {
        #expect(merchants.prefix(4).map(FeatureFlag.devices.bucket) == [76, 29, 20, 93])
    }

    @Test("the narrowest rule decides, in any order", arguments: [false, true])
    func precedence(isReversed: Bool) {
        let (named, other) = (merchants[0], merchants[1])
        let given: [(FlagScope, Int)] = [(.all, 0), (.region("eu"), 100), (.merchant(named), 0)]
        let rules = book(isReversed ? given.reversed() : given)
        #expect(!rules.isOn(.devices, for: named, in: "eu"))
        #expect(rules.isOn(.devices, for: other, in: "eu"))
        #expect(!rules.isOn(.devices, for: other, in: "us"))
        #expect(rules.isOn(.deferral, for: named, in: "us"))
        let fewer = rules.applying(.unset(flag: "devices", .merchant(named)))
        #expect(fewer.isOn(.devices, for: named, in: "eu") && fewer.version == rules.version + 1)
        #expect(rules.applying(.reset(flag: "deferral")) == rules)
        #expect(rules.applying(.reset(flag: "devices")).rules.isEmpty)
    }

    @Test("a full book takes no further merchant, and can still switch a feature off")
    func bound() {
        let full = book(merchants.prefix(FlagBook.ruleCountMax + 1).map { (.merchant($0), 100) })
        #expect(full.rules.count == FlagBook.ruleCountMax)
        for scope in [FlagScope.all, .merchant(merchants[0])] {
            let rule = FlagRule(flag: "devices", scope: scope, percent: 0)
            #expect(full.applying(.set(rule)).rules.contains(rule))
        }
    }

    @Test("a book is read back with a newer release's flag, and refused when it is cut")
    func bytes() throws {
        let record = MerchantRecord.flags(
            book([(.region("eu"), 25), (.merchant(merchants[0]), 0)])
                .applying(.set(FlagRule(flag: "newer", scope: .all, percent: 100))))
        let bytes = record.encoded
        #expect(try MerchantRecord(encoded: bytes) == record)
        #expect((try? MerchantRecord(encoded: Array(bytes.dropLast()) + [101])) == nil)
        for count in bytes.indices {
            #expect((try? MerchantRecord(encoded: Array(bytes[..<count]))) == nil)
        }
    }
}
