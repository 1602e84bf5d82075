import Cluster
import Connectors
import Environment
import Gateway
import Moving
import Payments
import Primitives
import Records
import Vault
import WebWire

/// Sends a move's writes to Stripe, each behind its line in the audit log.
///
///     the archive has the committed state ─▶ the line ─▶ the write ─▶ the line's result
actor SourceAudit: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    /// Writes that share one line, as the log is never shortened.
    struct Plan: Sendable {
        let action: SourceWrite.Action
        let objects: [String]

        static let objectCountMax = 100
    }

    private enum PlanLine {
        case unwritten
        case writing(waiting: [Resumption<UInt64?>])
        /// Nil if the log has not taken it.
        case written(UInt64?)
    }

    private let source: Source
    private let maker: Maker?
    private let plan: Plan?
    private var planLine = PlanLine.unwritten
    /// Stripe's status for each planned write that was sent; 0 without an answer.
    private var statuses: [String: Int] = [:]

    init(_ source: Source, by maker: Maker? = nil, plan: Plan? = nil) {
        (self.source, self.maker, self.plan, loop) = (source, maker, plan, source.loop)
    }

    /// - Parameter seed: writes with the same one and the same content act once.
    func send(_ write: SourceWrite, seed: [UInt8]) async throws(SourceFault) -> WebAnswer {
        let archive = source.shard.services.first((any ArchiveRole).self)
        guard await archive?.archiveApplied() != false else { throw .silent }
        let isPlanned = plan?.action == write.action && plan?.objects.contains(write.object) == true
        let isCustomer = write.action == .balance || write.action == .customer
        let object = isCustomer ? source.aliases.impersonal(customer: write.object) : write.object
        let line = isPlanned ? await lineOfPlan() : await begin(write.action.rawValue, [object])
        guard let line else { throw .silent }
        let digest = sha256Digest(of: source.owner.encoded + seed + write.identity)
        let key = String(decoding: digest.map { Base62.alphabet[Int($0) % 62] }, as: UTF8.self)
        let answer = try? await source.calls.send(write.call(key: Marker.requestPrefix + key))
        if isPlanned {
            statuses[write.object] = answer?.status ?? 0
        } else {
            await conclude(line, [object], [object: answer?.status ?? 0])
        }
        guard let answer else { throw .silent }
        return answer
    }

    /// Sends a change that the shop has asked for.
    func pass(_ call: WebCall, about objects: [String], before deadline: MonotonicInstant)
        async throws(SourceFault) -> WebAnswer
    {
        guard let line = await begin("move.request.pass_on", objects) else { throw .silent }
        // After its deadline the caller has given up, and may have asked for the opposite.
        let answer = loop.now < deadline ? try? await source.calls.send(call) : nil
        let json = answer.flatMap { JSONValue(parsing: $0.body) } ?? .null
        let made = json.sourceID.map {
            " with " + (json["object"] == "customer" ? source.aliases.impersonal(customer: $0) : $0)
        }
        let text = answer.map { "Stripe has answered \($0.status)\(made ?? "")" } ?? "no answer"
        _ = await log(
            .concluded(
                request: line, isDone: answer?.status == 200, text: text, audience: .merchant))
        guard let answer else { throw .silent }
        return answer
    }

    /// Tells the results of the planned writes.
    func conclude() async {
        guard let plan, case .written(let line?) = planLine else { return }
        await conclude(line, plan.objects, statuses)
    }

    /// The first planned write logs it, and the others wait for that.
    private func lineOfPlan() async -> UInt64? {
        switch planLine {
        case .written(let line): return line
        case .writing(let waiting):
            return await loop.suspend { planLine = .writing(waiting: waiting + [$0]) }
        case .unwritten:
            guard let plan else { return nil }
            planLine = .writing(waiting: [])
            let line = await begin(plan.action.rawValue, plan.objects)
            let earlier = planLine
            planLine = .written(line)
            if case .writing(let waiting) = earlier {
                for one in waiting { one.resume(returning: line) }
            }
            return line
        }
    }

    private func begin(_ name: String, _ objects: [String]) async -> UInt64? {
        let change = SourceChange(owner: source.owner, maker: maker, name: name, objects: objects)
        return await log(.atSource(change))
    }

    private func conclude(_ line: UInt64, _ objects: [String], _ statuses: [String: Int]) async {
        let others = objects.filter { statuses[$0] != 200 }.map { object in
            let fate = statuses[object].map { $0 == 0 ? "no answer" : "status \($0)" }
            return "\(object) \(fate ?? "left as it was")"
        }
        let count = objects.count - others.count
        let text = (["Stripe has accepted \(count) of \(objects.count)"] + others)
        _ = await log(
            .concluded(
                request: line, isDone: count > 0, text: text.joined(separator: "; "),
                audience: .merchant))
    }

    private func log(_ entry: AuditLine.Entry) async -> UInt64? {
        let shard = source.shard
        guard let entry = entry.stored(in: shard.host.clusterVersion) else { return nil }
        let request = MerchantRequest(
            merchant: .operators, isLive: false,
            requestID: "op_" + Base62.random(14, from: shard.random),
            claim: .minted(from: shard.random), command: .object(.log(entry)),
            deadline: loop.now + .seconds(10))
        let keeper = shard.place.directory.shard(of: MerchantID.operators.stem.slot)
        guard case .outcome(.record(.auditLine(let line)), _) = await keeper.routeToLeader(request)
        else { return nil }
        return line.number
    }
}
