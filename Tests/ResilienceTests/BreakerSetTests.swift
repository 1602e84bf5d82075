import Primitives
import Resilience
import Testing

@Suite("How many links may be shut out")
struct EjectionRuleTests {
    private typealias Candidate = EjectionRule.Candidate

    private func open(until milliseconds: Int64, openings: Int = 1) -> Candidate {
        Candidate(
            state: .open, opensUntil: MonotonicInstant(milliseconds: milliseconds),
            openingCount: openings)
    }

    @Test("beyond the share the most hopeful are called in spite of their breakers")
    func order() throws {
        let rule = try #require(EjectionRule(ejectedPercentMax: 50))
        let closed = Candidate(state: .closed)
        #expect(rule.overruled([open(until: 9), closed, closed]) == [])
        #expect(rule.overruled([open(until: 9), open(until: 8), closed]) == [1])
        #expect(
            rule.overruled([open(until: 9), open(until: 8), Candidate(state: .halfOpen), closed])
                == [2])
        #expect(
            rule.overruled([open(until: 9, openings: 5), open(until: 9, openings: 2)]) == [1])
    }

    @Test("the only link stays protected, and a person's word stays")
    func bounds() throws {
        let rule = try #require(EjectionRule(ejectedPercentMax: 0))
        #expect(rule.overruled([open(until: 9)]) == [])
        #expect(rule.overruled([]) == [])
        let held = Candidate(state: .forcedOpen)
        #expect(rule.overruled([held, held, open(until: 1)]) == [2])
        let strict = try #require(EjectionRule(ejectedPercentMax: 50, ejectedCountMin: 0))
        #expect(strict.overruled([open(until: 9)]) == [0])
        let disabled = Candidate(state: .disabled)
        #expect(strict.overruled([open(until: 9), disabled]) == [0], "disabled is not counted")
        #expect(EjectionRule(ejectedPercentMax: 101) == nil)
        #expect(EjectionRule(ejectedPercentMax: 50, ejectedCountMin: -1) == nil)
    }

    @Test("never leaves more shut out than allowed, unless a person did, in 50,000 random sets")
    func property() throws {
        var random = SeededRandom(seed: 12)
        for _ in 0..<50_000 {
            let candidates = (0..<Int.random(in: 0...8, using: &random)).map { _ in
                Candidate(
                    state: CircuitBreaker.StateName.allCases.randomElement(using: &random)!,
                    opensUntil: MonotonicInstant(
                        nanoseconds: Int64.random(in: 0...3, using: &random)))
            }
            let rule = EjectionRule(
                ejectedPercentMax: Int.random(in: 0...100, using: &random),
                ejectedCountMin: Int.random(in: 0...2, using: &random))!
            let overruled = rule.overruled(candidates)
            let counted = candidates.count { $0.state != .disabled }
            let ejected = candidates.count { $0.state.isEjected }
            let forced = candidates.count { $0.state == .forcedOpen }
            let allowed = max(
                rule.ejectedCountMin, Int(Double(counted * rule.ejectedPercentMax) / 100))
            let left = ejected - overruled.count
            let isMinimal = overruled.isEmpty || left == max(allowed, forced)
            guard left <= max(allowed, forced), isMinimal, Set(overruled).count == overruled.count,
                overruled.allSatisfy({ candidates[$0].state.isEjected })
            else {
                Issue.record("\(rule) leaves \(left) of \(candidates)")
                return
            }
        }
    }
}
