import Cluster
import Environment
import Payments
import Primitives
import Records
import StateStore

/// The node's gate, as the requests of one shard meet it. Loop only.
struct ShardAdmission: Sendable {
    let gate: AdmissionGate
    let replica: Replica<GatewayMachine>

    /// Further commands would only wait behind the gate, where they have no order.
    static func isBehind(_ replica: Replica<GatewayMachine>, forFlood: Bool = false) -> Bool {
        replica.host.servingTerm != nil
            && (replica.host.hasBacklog(forFlood: forFlood)
                || replica.unwrittenCount > ShardGateway.unwrittenCountMax)
    }

    /// Returns when a forwarded request may begin; false when it is shed.
    func admits(_ question: MerchantAsk) async -> Bool {
        guard replica.host.servingTerm != nil, let (owner, urgency) = question.traffic,
            !gate.admitsAtOnce(owner, urgency)
        else { return true }
        return await gate.admit(owner, isRetry(question) ? .completion : urgency)
    }

    @inline(never)
    private func isRetry(_ question: MerchantAsk) -> Bool {
        guard case .command(let request) = question else { return false }
        return replica.aggregate(.idempotency(request.claim, in: replica.group)) != nil
    }

    /// The answer to a request that the leader has shed; nil, after a pause, to send it again.
    func answer(toShed question: MerchantAsk, mayHaveBegun: Bool) async -> MerchantAnswer? {
        if let (owner, urgency) = question.traffic { gate.leaderRefused(owner, urgency) }
        if let refusal = question.refusal(mayHaveBegun: mayHaveBegun) { return refusal }
        await gate.loop.sleep(for: Throttle.period)
        return nil
    }

    /// Has the leader's gateway perform a command, on the newest state.
    ///
    /// - Parameter isConfirmed: whether a read barrier came before. Otherwise the commit of a new
    ///   payment proves that this node still led, or a barrier afterwards does.
    /// - Returns: nil when the command has to be sent again, and may have been done.
    func perform(
        _ request: MerchantRequest, by gateway: ShardGateway, isConfirmed: Bool
    ) async -> CommandReply? {
        let reply = await gateway.passToMerchant(request)
        if case .failure(.unavailable) = reply, gateway.isElsewhere { return nil }
        if isConfirmed { return reply }
        if case .outcome(.payment, replayOf: nil) = reply { return reply }
        return await replica.host.readBarrier() ? reply : nil
    }

    /// False for a new payment at a busy leader: a barrier would wait for the entries before it,
    /// and until clocks are compared for a round of heartbeats too.
    func needsBarrier(before request: MerchantRequest) -> Bool {
        guard case .createPayment = request.command else { return true }
        return !replica.host.mayConfirmByCommit
    }
}
