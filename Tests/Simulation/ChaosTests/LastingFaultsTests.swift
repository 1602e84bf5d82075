import Chaos
import Testing

@Suite struct LastingFaultsTests {
    private func allows(
        _ faults: Disturbance..., after earlier: [Disturbance] = [], nodes: Int = 3,
        links: [LinkPlan] = [LinkPlan(.iso8583)]
    ) -> Bool {
        LastingFaults(faults, after: earlier, in: ChaosCluster(nodeCount: nodes, links: links))
            .allowPayments
    }

    private func kill(_ nodes: Int...) -> Disturbance { Disturbance(fault: .kill, nodes: nodes) }

    private func cut(_ nodes: Int..., from other: ChaosMachine) -> Disturbance {
        Disturbance(fault: .partition, ways: nodes.map { ChaosWay(from: .node($0), to: other) })
    }

    @Test("payments are required while every group has a connected majority")
    func quorum() {
        #expect(allows(kill(0)))
        #expect(!allows(kill(0, 1)))
        #expect(allows(kill(0, 1), nodes: 9))
        #expect(!allows(kill(0, 1, 2), nodes: 9))
        #expect(allows(cut(1, from: .node(2))))
        #expect(!allows(kill(0), cut(1, from: .node(2))))
        #expect(!allows(kill(0), after: [Disturbance(fault: .lostDisk, nodes: [1])]))
    }

    @Test("a node of that majority has to reach a sound link for cards")
    func link() {
        let dead = Disturbance(fault: .acquirerKilled)
        #expect(allows(cut(0, 1, from: .acquirer)))
        #expect(!allows(kill(2), cut(0, 1, from: .acquirer)))
        #expect(allows(dead, links: [LinkPlan(.iso8583), LinkPlan(.stripe)]))
        #expect(!allows(dead, links: [LinkPlan(.iso8583), LinkPlan(.pix)]))
    }
}
