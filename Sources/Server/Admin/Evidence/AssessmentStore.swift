import Cluster
import Environment
import Gateway
import Node
import Payments
import Primitives
import Records

/// Reads and changes the recorded assessments.
actor AssessmentStore: NodePart {
    let node: Node

    init(_ node: Node) { self.node = node }

    /// From the leader of the operators' shard; nil when it does not answer.
    func assessments() async -> [AssessmentEntry]? {
        guard cluster.version.supports(.assessments) else { return [] }
        let reply = await router.ask(
            .record(AssessmentBook.self, AssessmentBook.id.stem),
            by: MerchantAsker(merchant: .operators, isLive: false), deadline: deadline)
        guard case .success(let book) = reply else { return nil }
        return book?.entries ?? []
    }

    /// From this node's replica of that shard, so that an idle node sends nothing; none without.
    func storedAssessments() async -> [AssessmentEntry] {
        let replica = node.hosts.replicas[0]
        guard cluster.version.supports(.assessments), replica.host.isReplica else { return [] }
        return await replica.assessmentBook()?.entries ?? []
    }

    /// Returns all entries afterwards; nil when the change was not confirmed.
    func setAssessment(_ name: String, to entry: AssessmentEntry?) async
        -> [AssessmentEntry]?
    {
        let reply = await node.perform(.edit(.setAssessment(name: name, entry)), of: .operators)
        guard case .outcome(.record(.assessments(let book)), _) = reply else { return nil }
        return book.entries
    }
}
