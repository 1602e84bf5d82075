package import AdminWire
import Cluster
import Node
package import Primitives
package import Records
import Settings
import Topology

// Every change takes one way, and its route names the exceptions:
//
//   size ─▶ card numbers ─▶ signature ─▶ revocation ─▶ closed cluster ─▶ audit: the request
//        ─▶ decoding ─▶ handler ─▶ audit: the result
//
// A page that is not open passes the signature and the revocation.

/// Serves all of `AdminRoutes`.
package struct AdminChain: Sendable {
    private let host: AdminHost
    private let gate: OperatorGate
    private let onSigned: @Sendable (OperatorRequest) -> Void
    private var node: Node { host.node }

    /// The longest result that is logged.
    private static let resultCountMax = 2000

    /// - Parameter onSigned: gets each request whose signature is accepted.
    package init(
        _ host: AdminHost, now: @escaping @Sendable () -> Timestamp,
        onSigned: @escaping @Sendable (OperatorRequest) -> Void
    ) {
        (self.host, self.onSigned) = (host, onSigned)
        gate = OperatorGate(
            cluster: host.file.clusterName, node: host.file.configuration.name,
            authorities: host.file.operators.authorities, now: now)
    }

    package var endpoints: [AdminEndpoint] {
        func endpoint(
            _ path: String,
            _ respond: @escaping @Sendable (AdminRequest) async throws(AdminError) -> AdminResponse
        ) -> AdminEndpoint {
            AdminEndpoint(path) { request in
                do throws(AdminError) { return try await respond(request) } catch {
                    return .text(status: error.status, error.text + "\n")
                }
            }
        }
        return AdminRoutes.pages.map { page in
            endpoint(page.name) { request throws(AdminError) in try await read(page, request) }
        }
            + AdminRoutes.changes.map { change in
                endpoint(change.path) { request throws(AdminError) in
                    .text(status: 200, try await perform(change, request).text)
                }
            }
    }

    private func read(_ page: AdminPage, _ request: AdminRequest) async throws(AdminError)
        -> AdminResponse
    {
        if page.access.needsSignature(request.parameters, host.file.operators.signReads) {
            guard try await signed(request, .read, isRepair: true) != nil else {
                throw AdminError(
                    401, "this page shows payments, and needs an operator's certificate")
            }
        }
        return try await page.show(host, request.parameters)
    }

    private func perform(_ change: AdminChange, _ request: AdminRequest) async throws(AdminError)
        -> ChangeAnswer
    {
        let rule = change.route.rule
        try change.check(request)
        guard rule != .unsigned else {
            let call = AdminCall(host: host, operatorName: "", body: request.body)
            return try await change.perform(request.parameters, call)
        }
        let order = try await authorize(request, rule)
        if rule == .business, await node.cluster.isClosed {
            throw AdminError(409, "the cluster is \(ReadinessText.closed)")
        }
        let line = try await log(order, of: change)
        let call = AdminCall(host: host, operatorName: order.name, body: request.body)
        do throws(AdminError) {
            let answer = try await change.perform(request.parameters, call)
            await log(result: answer.logged ?? answer.text, isDone: true, to: line, of: change)
            return answer
        } catch {
            await log(result: error.text + "\n", isDone: false, to: line, of: change)
            throw error
        }
    }

    /// The request as the audit log keeps it.
    private func authorize(_ request: AdminRequest, _ rule: ChangeRoute.Rule)
        async throws(AdminError) -> OperatorRequest
    {
        let signed = try await signed(request, .change, isRepair: rule == .open)
        guard signed != nil || rule == .open && !host.file.operators.areRequired else {
            throw AdminError(
                401, "this needs an operator's certificate, from sunny cluster operator create")
        }
        let order =
            signed
            ?? OperatorRequest(
                name: "", text: "POST \(request.target)", certificate: [], signature: [])
        try AdminChange.checkSize(order.text)
        return order
    }

    /// Nil for an unsigned request. Asks the topology's leader, so that a revocation holds at every
    /// node once it is made.
    ///
    /// - Parameter isRepair: whether this node's copy is enough while there is no leader.
    private func signed(_ request: AdminRequest, _ purpose: OperatorProof.Purpose, isRepair: Bool)
        async throws(AdminError) -> OperatorRequest?
    {
        guard let signed = try gate.verify(request, purpose) else { return nil }
        var revoked = await node.revokedOperators
        if !revoked.contains(signed.name) {
            let latest = await node.latestTopology(within: .seconds(isRepair ? 1 : 10))
            guard latest != nil || isRepair else {
                throw AdminError(
                    503, "the list of revoked operators cannot be read now; nothing was done")
            }
            revoked = latest?.revoked.operators ?? []
        }
        guard !revoked.contains(signed.name) else {
            throw AdminError(401, OperatorGate.revoked(signed.name))
        }
        onSigned(signed)
        return signed
    }

    /// Nil if an open change goes on without its line.
    private func log(_ order: OperatorRequest, of change: AdminChange) async throws(AdminError)
        -> AuditLine?
    {
        let (route, isNeeded) = (change.route, change.route.rule != .open)
        let line = await AuditLog(node).log(
            route.audit.request(order, known: Set(change.fields)), mayWait: isNeeded,
            checked: Set(route.cardGuard.longDigits.keys))
        guard line == nil, isNeeded else { return line }
        if case .tooOld(let name)? = await MerchantAccounts(node).accountObstacle() {
            throw .tooOld(name)
        }
        throw AdminError(503, "the audit log cannot be written now, and nothing was done")
    }

    private func log(result: String, isDone: Bool, to line: AuditLine?, of change: AdminChange)
        async
    {
        guard let line else { return }
        let text = String(result.prefix(Self.resultCountMax))
        _ = await AuditLog(node).log(
            change.route.audit.result(of: line.number, isDone: isDone, text: text), mayWait: true)
    }
}
