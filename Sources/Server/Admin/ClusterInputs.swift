import Cluster
import Environment
package import Node
import Primitives
import Records
import Topology

/// Hands the leadership of a shard to a node.
package struct TransferInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case transfer }
    package static let route = ChangeRoute("cluster", rule: .open, audit: AuditPolicy(.staff))

    let shard: Int
    let to: String

    package init(shard: Int, to: String) {
        (self.shard, self.to) = (shard, to)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        if let refusal = refusal(after: await call.node.transfer(shard: shard, to: to)) {
            throw refusal
        }
        return ChangeAnswer("\(to) leads shard \(shard)")
    }

    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        await ClusterPlanner(node).plan(self)
    }

    /// Nil once the target leads the shard.
    func refusal(after outcome: TransferOutcome) -> AdminError? {
        switch outcome {
        case .done: nil
        case .open:
            AdminError(202, "\(to) was asked to lead shard \(shard), and does not lead it yet")
        case .noSuchShard: AdminError(404, "there is no shard \(shard)")
        case .noSuchNode: AdminError(404, "there is no node \(to)")
        case .refused(.notLeading):
            AdminError(409, "the leader of shard \(shard) was not found, or runs an older release")
        case .refused(.underWay): AdminError(409, "shard \(shard) is being handed over already")
        case .refused(.noVoter): AdminError(409, "\(to) already leads it, or has no vote in it")
        case .refused(.unreachable): AdminError(409, "nothing was heard from \(to) lately")
        case .refused(.unfit(.clockIsOff)):
            AdminError(
                409,
                "the clock of \(to) differs from that of the other nodes: correct the clock first")
        case .refused(.unfit(.wasCutOff)):
            AdminError(409, "\(to) was cut off from its peers a moment ago: retry in half a minute")
        case .refused(.unfit(.stopping)): AdminError(409, "\(to) is shutting down")
        case .refused(.unfit(.diskIsFull)): AdminError(409, "the disk of \(to) is full")
        case .refused(.unfit(.vaultIsUnavailable)):
            AdminError(409, "the vault of \(to) is unavailable")
        }
    }
}

/// Drains a node, lets it lead again, or removes it from the cluster.
package struct MemberInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case drain, resume, remove }
    package static let route = ChangeRoute("cluster", rule: .open, audit: AuditPolicy(.staff))

    let node: String
    let allowFewerReplicas: Bool

    package init(node: String, allowFewerReplicas: Bool = false) {
        (self.node, self.allowFewerReplicas) = (node, allowFewerReplicas)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let topology = try await command(action).commit(on: call.node)
        let warning = action == .drain ? TopologyText.warning(drained: node, topology) : nil
        return ChangeAnswer("done", warning: warning)
    }

    package func plan(_ action: Action, on asked: Node) async -> PlanPage? {
        action == .remove ? nil : await ClusterPlanner(asked).plan(command(action), of: node)
    }

    private func command(_ action: Action) -> TopologyCommand {
        switch action {
        case .drain: .drain(name: node)
        case .resume: .resume(name: node)
        case .remove: .leave(name: node, allowsFewer: allowFewerReplicas)
        }
    }
}

/// Sets a switch of the cluster to `on` or `off`; without a value, to its default.
package struct SwitchInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case flag }
    package static let route = ChangeRoute("cluster", rule: .open, audit: AuditPolicy(.staff))

    let name: String
    let value: String?

    package init(name: String, value: String?) {
        (self.name, self.value) = (name, value)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard let flag = ClusterFlag(name: name) else { throw .wrong("name") }
        guard [nil, "on", "off"].contains(value) else { throw .wrong("value") }
        guard await call.node.clusterStatus().topology.version >= flag.firstVersion else {
            throw AdminError(409, "\(flag.name) needs version \(flag.firstVersion) on all nodes")
        }
        try await TopologyCommand.set(flag, value.map { $0 == "on" }).commit(on: call.node)
        return ChangeAnswer("done")
    }
}

/// Raises the cluster's version to that of the asked node.
package struct VersionInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case version }
    package static let route = ChangeRoute("cluster", rule: .open, audit: AuditPolicy(.staff))

    /// Only for readers of the audit log.
    let raise: Bool

    package init() { raise = true }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        try await TopologyCommand.raise(SupportedVersions.current.newest).commit(on: call.node)
        return ChangeAnswer("done")
    }
}

/// Revokes every certificate of an operator.
package struct RevocationInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case revoke }
    package static let route = ChangeRoute("cluster", rule: .named, audit: AuditPolicy(.staff))
    /// The end of the audit log that is searched for operators: about two megabytes.
    package static let auditLineCount = 1000

    let `operator`: String

    package init(operator: String) { self.operator = `operator` }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let (name, node) = (`operator`, call.node)
        guard NodeIdentity(cluster: "any", region: "any", name: name) != nil else {
            throw .invalid("an operator's name has 1 to 63 letters, digits, dots, dashes or _")
        }
        let status = await node.clusterStatus()
        guard status.topology.version.supports(.revocations) else {
            throw .tooOld(status.heldBackBy)
        }
        try await TopologyCommand.revoke(operator: name).commit(on: node)
        // Any name is taken, as a certificate may never have been used. So is a mistyped one.
        let isKnown = await AuditLog(node).auditLines(last: Self.auditLineCount)?.contains { line in
            if case .requested(let request, _) = line.entry { request.name == name } else { false }
        }
        let warning = "\(name) has signed nothing lately: compare the spelling with sunny audit"
        return ChangeAnswer(
            "\(name) is revoked at every node", warning: isKnown == false ? warning : nil)
    }
}

extension TopologyCommand {
    /// Returns the topology after the change.
    @discardableResult
    func commit(on node: Node) async throws(AdminError) -> Topology {
        switch await node.change(self) {
        case .done(let topology): return topology
        case .unavailable: throw .silentTopology
        case .refused(let refusal): throw AdminError(refusal)
        }
    }
}

extension AdminError {
    static let silentTopology = Self(
        503, "no leader of the cluster's topology answered in time: try again")

    init(_ refusal: TopologyRefusal) {
        let (what, remedy) = TopologyText.explain(refusal)
        self.init(refusal == .noSuchNode ? 404 : 409, "\(what); \(remedy)")
    }
}
