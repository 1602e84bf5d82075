import Simulator
import Testing

@Suite struct BurstScenarioTests {
    @Test("with 80 ms between nodes, a merchant's records commit side by side, as payments do")
    func sideBySide() throws {
        let times = try BurstScenario.run(seed: 1, count: 40)
        print("40 commands at once: \(times.sorted { $0.key < $1.key })")
        let plain = try #require(times["payments"])
        // At least two commits, and far from one commit after the other.
        #expect((.milliseconds(160) ... .seconds(1)).contains(plain))
        #expect(times.count == 5)
        #expect(times.filter { $0.value > plain * 1.5 } == [:])
    }
}
