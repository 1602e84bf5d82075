import Simulator
import Testing

/// Payments that wait for room on a disk.
@Suite struct FullDiskScenarioTests {
    @Test(
        "a payment that waited for room is sent with its verification code, and not declined",
        .tags(.long))
    func waits() throws {
        for seed in 1...4 as ClosedRange<UInt64> {
            let violations = try FullDiskScenario.run(seed: seed)
            #expect(violations == [], "seed \(seed)")
        }
    }
}
