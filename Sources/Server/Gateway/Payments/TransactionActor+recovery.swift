import Cluster
import Environment
import Payments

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
            Task {
                let mark = shard.work.begin(.payment(found))
                defer { mark.end() }
                await self.giveUp(request, of: found)
            }
        }
        let payment = await shard.replica.payment(id) ?? found
        startWork(payment)
        ProcessorWatch(shard: shard, id: id).start(payment)
    }

    func approvedLate(_ request: AcquirerRequest) async {
        await advance(.approvedLate(request))
        if awaitsRelease, !heldApprovals.contains(request) { heldApprovals.append(request) }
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
        Task {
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
            for request in approvals { await approvedLate(request) }
            await shard.passivate(self)
        }
    }
}
