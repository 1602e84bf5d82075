import Clearing
import Cluster
import Environment
package import Payments
import Primitives

extension TransactionActor {
    /// Takes up work that was open in the log at the start of the term: a request without a result
    /// has an unknown outcome, and an effect may have been sent.
    func recover(_ found: Payment) async {
        markSent(found)
        guard let mark = beginWork(on: found) else { return }
        defer { mark.end() }
        if shard.work.isPresentWorkHeld, !found.pendingRequests.isEmpty || found.nextEffect != nil {
            // It gets a row and a break of its own.
            shard.work.fail("other payments of its merchant have trapped")
            return awaitRelease(of: found)
        }
        interruption = Interruption(foundIn: found)
        // The shard would not serve during one commit after the other.
        for request in found.pendingRequests {
            runningRequestCount += 1
            loop.spawn {
                let mark = shard.work.begin(.payment(found))
                defer { mark.end() }
                await self.giveUp(request, of: found)
            }
        }
        if interruption != nil, found.terms.details.invoice != nil {
            await shard.billing?.keepTurn(ofInterrupted: found)
        }
        let payment = await shard.replica.payment(id) ?? found
        startWork(payment)
        ProcessorWatch(shard: shard, id: id).start(payment)
    }

    func approvedLate(_ request: AcquirerRequest) async {
        await advance(.approvedLate(request))
        guard awaitsRelease, !heldApprovals.contains(request) else { return }
        heldApprovals.append(request)
        await storeBreak(ofHeld: request, resolution: nil)
    }

    /// Reverses the approvals that came late while the payment was set aside, in any term.
    package static func reverseHeldApprovals(of id: PaymentID, in shard: ShardGateway) async {
        for attempt in await shard.replica.payment(id)?.attempts ?? [] {
            let increments: [AcquirerRequest] = (attempt.hold?.increments ?? []).indices.map {
                .increment(attempt: attempt.number, number: $0)
            }
            for request in [.authorization(attempt: attempt.number)] + increments {
                let found = await shard.replica.clearingBreak(breakID(ofHeld: request, id))
                guard let found, found.resolution == nil else { continue }
                await shard.transaction(id).reverse(held: request)
            }
        }
    }

    private func reverse(held request: AcquirerRequest) async {
        await approvedLate(request)
        guard !heldApprovals.contains(request) else { return }
        await storeBreak(ofHeld: request, resolution: "its reversal is ordered")
        await shard.passivate(self)
    }

    private static func breakID(ofHeld request: AcquirerRequest, _ id: PaymentID) -> String {
        "\(id):held-\(WorkName.digest(request.encoded))"
    }

    /// No counterpart repeats a late approval, so the next leader would know nothing of it.
    private func storeBreak(ofHeld request: AcquirerRequest, resolution: String?) async {
        guard shard.host.clusterVersion.supports(.settlement),
            let payment = await shard.replica.payment(id), payment.isGivenUp(request)
        else { return }
        var found = ClearingBreak(
            id: Self.breakID(ofHeld: request, id), kind: .unproven,
            source: payment.attempts[request.attempt].trace.link, subject: "\(id)",
            detail: "\(request) was given up, and approved while the payment was set aside: "
                + "if this stays open after its release, ask the acquirer to reverse it",
            since: shard.clock.nextStamp())
        found.resolution = resolution
        _ = await shard.proposeCertainly([.stored([.break(found)])])
    }

    /// Nil for a payment that is set aside. An answer that is dropped for that reason leaves its
    /// request unknown, as a crash does.
    func beginWork(on payment: Payment) -> WorkGuard.Mark? {
        let work = Work.payment(payment)
        guard awaitsRelease || shard.work.isSetAside(work) else { return shard.work.begin(work) }
        awaitRelease(of: payment)
        return nil
    }

    func awaitRelease(of payment: Payment) {
        guard !awaitsRelease else { return }
        awaitsRelease = true
        loop.spawn {
            if await shard.untilReleased(.payment(payment)) {
                // A message of this term may still be on its way.
                while runningRequestCount > 0, !shard.hasEnded {
                    await loop.sleep(for: WorkGuard.pause)
                }
            }
            let newest = await shard.replica.payment(id)
            awaitsRelease = false
            if let newest, !shard.hasEnded { await recover(newest) }
            await endPatience()
            let approvals = heldApprovals
            heldApprovals = []
            // Once this actor is idle, another may have the payment.
            for request in approvals { await shard.transaction(id).reverse(held: request) }
            await shard.passivate(self)
        }
    }
}
