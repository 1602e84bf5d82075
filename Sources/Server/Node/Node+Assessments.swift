import Cluster
import Environment
import Gateway
package import Payments
import Primitives

extension Node {
    /// From the leader of the operators' shard; nil when it does not answer.
    package func assessments() async -> [AssessmentEntry]? {
        guard cluster.version.supports(.assessments) else { return [] }
        let reply = await router.answer(
            .record(AssessmentBook.id), by: MerchantAsker(merchant: .operators, isLive: false),
            deadline: loop.now + Self.accountDeadline)
        guard case .object(let record) = reply else { return nil }
        return record.flatMap(AssessmentBook.init(record:))?.entries ?? []
    }

    /// From this node's replica of that shard, so that an idle node sends nothing; none without.
    package func storedAssessments() async -> [AssessmentEntry] {
        let replica = hosts.replicas[0]
        guard cluster.version.supports(.assessments), replica.host.isReplica else { return [] }
        return await replica.assessmentBook()?.entries ?? []
    }

    /// Returns all entries afterwards; nil when the change was not confirmed.
    package func setAssessment(_ name: String, to entry: AssessmentEntry?) async
        -> [AssessmentEntry]?
    {
        let reply = await perform(.edit(.setAssessment(name: name, entry)), of: .operators)
        guard case .outcome(.record(.assessments(let book)), _) = reply else { return nil }
        return book.entries
    }
}
