import Cluster
import Environment
import Payments
import Primitives
import StateStore

/// Commits facts that do not fit one entry of the log. Loop only.
package struct EntryParts {
    /// The place of a fact that leaves its decision's entry.
    package enum Side: Sendable {
        /// It is valid by itself. After a crash the caller decides again, and finds less to do.
        case ahead
        /// It follows from the decision. After a crash its own record makes up for it.
        case behind
    }

    let shard: ShardGateway

    /// A part ends behind this size. With one more record it is within the log's 1 MiB.
    package static let byteCountMax = 256 << 10
    /// Keeps a caller that retries at once from occupying the loop.
    private static let failurePause = Duration.milliseconds(100)

    /// The log and a restore's replay take an entry with so many bytes of records, and the facts
    /// beside them.
    private static let recordByteCountMax = 768 << 10
    /// Fewer facts are not measured: all entries of a plain payment are among them.
    private static let factCountMin = 6

    static func areTooLarge(_ facts: [ShardEvent], for bounds: WorkBounds) -> Bool {
        guard facts.count >= factCountMin else { return false }
        var byteCount = 0
        return facts.contains { fact in
            // Without the last fact, or a part that ends with a large one would be split for ever.
            if byteCount > bounds.entry(recordByteCountMax) { return true }
            switch fact {
            case .recordChanged, .recordTold: byteCount += fact.encoded.count
            default: break
            }
            return byteCount > recordByteCountMax
        }
    }

    /// Nil where parts would not help. The caller keeps its lanes meanwhile.
    @inline(never)
    func commit(_ facts: [ShardEvent]) async -> Bool? {
        var sides: [Side?] = []
        for fact in facts { sides.append(await side(of: fact, among: facts)) }
        func part(_ wanted: Side?...) -> [ShardEvent] {
            zip(facts, sides).filter { wanted.contains($0.1) }.map { $0.0 }
        }
        let (ahead, behind, together) = (part(.ahead), part(.behind), part(nil))
        let byteCount = together.reduce(0) { $0 + $1.encoded.count }
        guard together.count < facts.count, byteCount < Self.recordByteCountMax + Self.byteCountMax
        else { return nil }
        guard !behind.isEmpty else {
            return await shard.proposeInParts(ahead) ? shard.proposeCertainly(together) : false
        }
        // This comes back here if it is still too large.
        guard await shard.proposeCertainly(part(.ahead, nil)) else { return false }
        _ = await shard.proposeInParts(behind)
        return true
    }

    /// Sets aside the work whose entry the log has refused for its size.
    @inline(never)
    func fail(_ facts: [ShardEvent]) async {
        shard.work.fail("its entry of \(facts.count) facts is too large for the log")
        await shard.loop.sleep(for: Self.failurePause)
    }

    private func side(of fact: ShardEvent, among facts: [ShardEvent]) async -> Side? {
        for service in shard.services.all {
            if let side = await service.side(of: fact, among: facts) { return side }
        }
        return nil
    }
}

extension ShardGateway {
    nonisolated func needsParts(_ facts: [ShardEvent]) -> Bool {
        EntryParts.areTooLarge(facts, for: options.bounds)
    }

    /// Commits independent facts in as many entries as they need; false when some were left.
    package func proposeInParts(_ facts: [ShardEvent]) async -> Bool {
        var rest = facts[...]
        let byteCountMax = options.bounds.entry(EntryParts.byteCountMax)
        while !rest.isEmpty {
            var (part, byteCount) = ([ShardEvent](), 0)
            while byteCount < byteCountMax, let fact = rest.popFirst() {
                part.append(fact)
                byteCount += fact.encoded.count
            }
            guard await proposeCertainly(part) else { return false }
        }
        return true
    }

    /// Keeps a payment's row within its bound. Commands that move money are never refused for it,
    /// as their numbers have bounds of their own.
    @inline(never)
    nonisolated func refusal(ofEdit command: PaymentCommand, of id: PaymentID) -> Refusal? {
        switch command {
        case .update, .updateRefund, .respondToDispute(_, .update(_, _, isSubmitted: false)): break
        default: return nil
        }
        guard case .payment(let recorded)? = replica.aggregate(.payment(id, in: group)),
            !recorded.takesEdit(at: clock.nextStamp())
        else { return nil }
        // Nodes of earlier releases can read these two refusals.
        guard host.clusterVersion.supports(.billing) else { return .metadataTooLarge }
        let message =
            "This payment has had \(RecordedPayment.editedByteCountMax >> 20) MiB of updates. "
            + "It takes more 30 days after its last change, and can still be captured or refunded."
        return .object(.billing(BillingRefusal(.invalid, message)))
    }
}
