import Simulator
import Testing

@Suite struct FormerReplicaTests {
    @Test(
        "former replicas archive their last entries before they end", .tags(.long),
        arguments: [FormerReplicaScenario.Ending.removed, .stopped])
    func noGap(ending: FormerReplicaScenario.Ending) throws {
        let verdict = try FormerReplicaScenario.run(seed: 1, ending)
        #expect(verdict.restoreFailure == nil)
        #expect(verdict.removalTime < .seconds(20))
    }

    @Test("an archive that is down delays a running node's removal by a minute", .tags(.long))
    func lastingOutage() throws {
        let verdict = try FormerReplicaScenario.run(seed: 1, .removedInOutage)
        #expect(verdict.removalTime > .seconds(60))
        #expect(verdict.removalTime < .seconds(80))
    }

    @Test("dead nodes do not wait for the archive, and a restore names their gap", .tags(.long))
    func dead() throws {
        let verdict = try FormerReplicaScenario.run(seed: 1, .deadInOutage)
        #expect(verdict.removalTime < .seconds(20))
        #expect(verdict.restoreFailure?.hasPrefix("the log of shard 0 is missing") == true)
    }
}
