import Simulator
import Testing

@Suite struct CardGuardScenarioTests {
    @Test("the leader refuses a card number that no door has seen, and stores an order number")
    func pastTheDoors() throws {
        let refused = try CardGuardScenario.refusedFields(for: "call about 4539148803436467")
        #expect(refused == ["description", "label", "file"])
        #expect(
            try CardGuardScenario.refusedFields(for: "order 4539148803436467") == [nil, nil, nil])
    }
}
