import Simulator
import Testing

/// Clusters without a full mesh, and connections that fall silent.
@Suite struct MeshScenarioTests {
    @Test("an idle node does no more in a cluster of twice the size", .tags(.long))
    func idleCost() throws {
        let small = try IdleCost.measure(nodeCount: 24, shardCount: 6, seed: 1)
        let large = try IdleCost.measure(nodeCount: 48, shardCount: 12, seed: 1)
        for figure in [\IdleCost.connections, \.messages, \.bytes, \.syncs] {
            // A full mesh doubles them. The busiest node depends on the luck of the placement.
            #expect(large[keyPath: figure].mean <= small[keyPath: figure].mean * 1.2)
            #expect(large[keyPath: figure].worst <= small[keyPath: figure].worst * 1.5)
        }
    }

    @Test(
        "a cluster outgrows its full mesh, loses a region, rotates its key and removes a node",
        .tags(.long))
    func faults() throws {
        #expect(try MeshScenario.run(nodeCount: 21, shardCount: 4, seed: 1) == [])
    }

    @Test(
        "asks go around a silent connection, and a node that was cut off waits", .tags(.long),
        arguments: 1...3)
    func silence(seed: Int) throws {
        try SilenceScenario.run(seed: UInt64(seed))
    }
}
