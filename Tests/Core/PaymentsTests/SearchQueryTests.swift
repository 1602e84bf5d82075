import Payments
import Primitives
import Records
import Testing

@Suite("A search")
struct SearchQueryTests {
    private typealias Condition = SearchQuery.Condition

    private static func finds(
        _ field: SearchQuery.Field, _ comparison: SearchQuery.Comparison, _ value: String?,
        isNegated: Bool = false
    ) -> Bool {
        let condition = Condition(field, comparison, value, isNegated: isNegated)
        return SearchQuery([condition], needsAll: true).matches(Samples.payment)
    }

    @Test("compares texts whatever the case, and numbers by their value")
    func comparisons() {
        let amount = Samples.payment.terms.amount.minorUnits
        #expect(Self.finds(.currency, .equal, "USD"))
        #expect(!Self.finds(.currency, .same, "USD"))
        #expect(Self.finds(.amount, .above, "\(amount - 1)"))
        #expect(!Self.finds(.amount, .above, "\(amount)"))
        #expect(Self.finds(.amount, .atMost, "\(amount)"))
        #expect(!Self.finds(.amount, .below, "9"), "as texts, 1099 would come before 9")
    }

    @Test("finds objects without a field by null, and by every negation")
    func missingFields() {
        let missing = SearchQuery.Field.metadata("no such key")
        #expect(Self.finds(missing, .equal, nil))
        #expect(!Self.finds(missing, .equal, nil, isNegated: true))
        #expect(!Self.finds(missing, .equal, "7"))
        #expect(Self.finds(missing, .equal, "7", isNegated: true))
        #expect(Self.finds(.currency, .equal, nil, isNegated: true))
    }

    @Test("needs all conditions or one of them")
    func joints() {
        let right = Condition(.currency, .equal, "usd", isNegated: false)
        let wrong = Condition(.currency, .equal, "eur", isNegated: false)
        #expect(!SearchQuery([right, wrong], needsAll: true).matches(Samples.payment))
        #expect(SearchQuery([right, wrong], needsAll: false).matches(Samples.payment))
    }

    @Test("never finds a deleted customer")
    func deletedCustomers() {
        let any = SearchQuery(
            [Condition(.metadata("x"), .equal, nil, isNegated: false)], needsAll: true)
        #expect(any.matches(Samples.customer))
        #expect(!any.matches(Samples.customer.with(nil)))
    }

    @Test("reads no more than the time that its conditions leave")
    func range() {
        func range(needsAll: Bool, _ conditions: Condition...) -> [Int64?] {
            let range = SearchQuery(conditions, needsAll: needsAll).creationRange
            return [range.from, range.through]
        }
        let since = Condition(.created, .atLeast, "100", isNegated: false)
        let later = Condition(.created, .above, "200", isNegated: false)
        let until = Condition(.created, .below, "300", isNegated: false)
        let never = Condition(.created, .equal, "250", isNegated: true)
        #expect(range(needsAll: true, since, until, later, never) == [200, 300])
        #expect(range(needsAll: false, since, until) == [nil, nil])
    }
}

@Suite("Traffic limits")
struct TrafficLimitsTests {
    @Test("are what the merchant has, in both modes; the usual ones let test cards be declined")
    func modes() {
        let usual = TrafficLimits()
        #expect(usual.cardDeclineMax(isLive: true) == TrafficLimits.usualCardDeclines)
        #expect(usual.cardDeclineMax(isLive: false) == nil)
        #expect(usual.addressDeclineMax(isLive: false) == nil)
        let own = TrafficLimits(cardDeclines: 3, addressDeclines: 4, keyRequests: 5)
        for isLive in [true, false] {
            #expect(own.cardDeclineMax(isLive: isLive) == 3)
            #expect(own.addressDeclineMax(isLive: isLive) == 4)
        }
        #expect(own.keyRequestMax == 5)
    }
}
