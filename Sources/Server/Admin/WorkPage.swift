import Cluster
import Node
import Payments
import Primitives
import Records
import Requests

/// `GET /admin/work`: the work that is set aside or paused.
package struct WorkPage: Codable, Sendable {
    package struct Row: Codable, Sendable {
        package let id: String
        package let name: String
        /// `trapped`, `failed` or `paused`.
        package let state: String
        package let since: Int64
        package let node: String
        package let detail: String
        /// Whether all work of its kind and owner is set aside with it.
        package let holdsFamily: Bool
    }

    package let work: [Row]
    /// Whether the node that answers was started with `--pause-timers`.
    package let areTimersPaused: Bool

    init(_ node: Node) async {
        let list = await node.aside.list
        work = list.held.map {
            Row(
                id: $0.name.id, name: "\($0.name)", state: $0.state.rawValue,
                since: $0.since.seconds, node: $0.node, detail: $0.detail,
                holdsFamily: list.holdsFamily(of: $0.name))
        }
        areTimersPaused = await node.aside.pausesAll
    }
}

/// Lets work that is set aside run again. It needs no audit log, whose shard may be that work.
package struct RetryInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case retry }
    package static let route = ChangeRoute("cluster", rule: .open, audit: AuditPolicy(.staff))

    /// An id, or `all`.
    let work: String

    package init(work: String) { self.work = work }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let chosen = await call.node.aside.list.held.filter {
            $0.state != .paused && (work == "all" || $0.name.id == work)
        }
        guard let first = chosen.first else {
            guard work == "all" else { throw AdminError(404, "no work with this id is set aside") }
            return ChangeAnswer("no work is set aside")
        }
        let others = chosen.count > 1 ? ", and \(chosen.count - 1) more" : ""
        return ChangeAnswer(
            "released \(first.name)\(others)",
            warning: warning(late: await call.node.aside.release(chosen)))
    }
}

/// Pauses or resumes one merchant's timers, in both modes.
package struct TimersInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case pause, resume }
    package static let route = ChangeRoute("timers", rule: .named, audit: AuditPolicy(.staff))

    /// Leaves most of the list to traps. Pausing more merchants is done by pausing the nodes.
    private static let pauseCountMax = AsideList.countMax / 4

    let merchant: String

    package init(merchant: String) { self.merchant = merchant }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let (id, list) = (try MerchantID(parameter: merchant), await call.node.aside.list)
        var doubt: String?
        if !list.contains(.timers(of: id)) {
            if try await AccountChange(of: merchant, call).before == nil {
                // The adoption brings the merchants from after the restored moment.
                guard await call.node.cluster.isClosed else { throw .noSuchMerchant }
                doubt = "the closed cluster has no such merchant so far: check the id"
            }
            guard action == .resume || list.pauseCount < Self.pauseCountMax else {
                throw AdminError(
                    409, "\(list.pauseCount) merchants are paused: use sunny node --pause-timers")
            }
        }
        let late = await call.node.aside.setPause(action == .pause, of: id)
        return ChangeAnswer(
            "the timers of \(id) \(action == .pause ? "are paused" : "run")",
            warning: warning(late: late) ?? doubt)
    }
}

private func warning(late nodes: [String]) -> String? {
    guard !nodes.isEmpty else { return nil }
    return "not stored yet at \(nodes.joined(separator: ", ")): "
        + "a node that is down, or runs an older release, follows later"
}
