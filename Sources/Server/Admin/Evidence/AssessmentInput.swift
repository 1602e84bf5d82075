import Cluster
package import Node
import Primitives
import Records
import Synchronization
import Topology

/// Shows assessments, and keeps a copy for the metrics, which wait for no shard.
package final class AssessmentCache: Sendable {
    private let known = Mutex<[AssessmentEntry]>([])

    package init() {}

    /// By `kind/region`, the end of the due day in seconds since 1970.
    package var deadlines: [String: Int] {
        known.withLock { $0 }.reduce(into: [:]) {
            $0[$1.name] = Int($1.due.advanced(by: 1).start.seconds)
        }
    }

    /// Reads the node's own replica.
    package func refresh(from node: Node) async -> AssessmentsPage {
        await note(AssessmentStore(node).storedAssessments(), at: node.now)
    }

    /// Nil when the operators' shard does not answer.
    package func page(of node: Node) async -> AssessmentsPage? {
        guard let stored = await AssessmentStore(node).assessments() else { return nil }
        return await note(stored, at: node.now)
    }

    private func note(_ stored: [AssessmentEntry], at now: Timestamp) -> AssessmentsPage {
        keep(stored)
        return AssessmentsPage(stored, today: CivilDay(now))
    }

    fileprivate func keep(_ stored: [AssessmentEntry]) { known.withLock { $0 = stored } }
}

/// Records an assessment, or stops tracking it.
package struct AssessmentInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case record, remove }
    package static let route = ChangeRoute(
        "assessments", rule: .business, audit: AuditPolicy(.staff))
    /// A firm's name or a link. A full book stays a small row.
    private static let textByteCountMax = 200
    private static let unavailable = AdminError(
        503, "the operators' shard does not answer now: repeat the command")

    let kind: String
    let region: String?
    let done: String?
    let due: String?
    let by: String?
    let reference: String?

    package init(
        kind: String, region: String?, done: String? = nil, due: String? = nil, by: String? = nil,
        reference: String? = nil
    ) {
        (self.kind, self.region, self.done, self.due) = (kind, region, done, due)
        (self.by, self.reference) = (by, reference)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let (node, region) = (call.node, region ?? AssessmentsPage.everyRegion)
        guard await node.supports(.assessments) else {
            throw AdminError(
                409, "assessments need version 16 of the cluster: sunny cluster version")
        }
        guard let kind = AssessmentKind(rawValue: kind) else {
            throw .invalid("there is no such kind of assessment")
        }
        let name = "\(kind.rawValue)/\(region)"
        var entry: AssessmentEntry?
        if action == .record {
            let regions = Set(await node.clusterStatus().members.all.map(\.region)).sorted()
            guard region == AssessmentsPage.everyRegion || regions.contains(region) else {
                throw .invalid("the regions are \(regions.joined(separator: ", ")), or all")
            }
            entry = try self.entry(name, kind, today: CivilDay(await node.now))
        } else {
            guard let stored = await AssessmentStore(node).assessments() else {
                throw Self.unavailable
            }
            guard stored.contains(where: { $0.name == name }) else {
                throw AdminError(404, "no such assessment is recorded")
            }
        }
        guard let stored = await AssessmentStore(node).setAssessment(name, to: entry) else {
            throw Self.unavailable
        }
        call.host.assessments.keep(stored)
        guard let entry else { return ChangeAnswer("\(name) is removed") }
        guard stored.contains(entry) else {
            throw .invalid("at most \(AssessmentBook.countMax) assessments are kept: remove one")
        }
        return ChangeAnswer("\(name) of \(entry.done) is recorded; the next is due by \(entry.due)")
    }

    private func entry(
        _ name: String, _ kind: AssessmentKind, today: CivilDay
    ) throws(AdminError) -> AssessmentEntry {
        // East of Greenwich it may be tomorrow already.
        guard let done = CivilDay(written: done ?? ""), done <= today.advanced(by: 1)
        else {
            throw .invalid("--done is a day such as \(today), and not in the future")
        }
        let latest = kind.latestDue(after: done)
        guard let due = CivilDay(written: due ?? "\(latest)"), done < due,
            due <= latest
        else {
            throw .invalid(
                "--due is a day after \(done), and at most \(kind.months) months: \(latest)")
        }
        let (assessor, reference) = (by ?? "", reference ?? "")
        guard !assessor.allSatisfy(\.isWhitespace), Self.isLine(assessor), Self.isLine(reference)
        else {
            throw .invalid(
                "--by and --reference must be one line of at most \(Self.textByteCountMax) bytes")
        }
        return AssessmentEntry(
            name: name, done: done, due: due, assessor: assessor, reference: reference)
    }

    private static func isLine(_ text: String) -> Bool {
        text.utf8.count <= textByteCountMax
            && !text.unicodeScalars.contains { $0.properties.generalCategory == .control }
    }
}
