import Cluster
import Environment
import Payments
import Primitives
import StateStore

/// Commits facts that do not fit one entry of the log. Loop only.
package struct EntryParts {
    let shard: ShardGateway

    /// A part ends behind this size. With one more record it is within the log's 1 MiB.
    package static let byteCountMax = 256 << 10
    /// Keeps a caller that retries at once from occupying the loop.
    private static let failurePause = Duration.milliseconds(100)

    /// Commits the facts that stand alone first, and then the others together. The caller keeps its
    /// lanes meanwhile. After a crash in between it decides again, and finds less to do.
    @inline(never)
    func commit(oversized facts: [ShardEvent]) async -> Bool {
        var (alone, together) = ([ShardEvent](), [ShardEvent]())
        for fact in facts {
            if await standsAlone(fact) { alone.append(fact) } else { together.append(fact) }
        }
        guard !shard.hasEnded else { return false }
        guard !alone.isEmpty, !together.isEmpty else {
            let byteCount = facts.reduce(0) { $0 + $1.encoded.count }
            shard.work.fail("its entry of \(byteCount >> 10) KiB is too large for the log")
            await shard.loop.sleep(for: Self.failurePause)
            return false
        }
        return await shard.proposeInParts(alone) ? shard.proposeCertainly(together) : false
    }

    private func standsAlone(_ fact: ShardEvent) async -> Bool {
        for service in shard.services.all where await service.standsAlone(fact) { return true }
        return false
    }
}

extension ShardGateway {
    /// Commits independent facts in as many entries as they need; false when some were left.
    package func proposeInParts(_ facts: [ShardEvent]) async -> Bool {
        var rest = facts[...]
        while !rest.isEmpty {
            var (part, byteCount) = ([ShardEvent](), 0)
            while byteCount < EntryParts.byteCountMax, let fact = rest.popFirst() {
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
