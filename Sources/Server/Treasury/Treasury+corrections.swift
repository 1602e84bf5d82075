import Clearing
import Cluster
import Connectors
import Gateway
import Links
import Payments
import Primitives
import StateStore

// Operators' corrections of single payments.
extension Treasury {
    /// Reports disputes whose share is stored wrongly: once in a term, and again when the cluster's
    /// version rises, as decisions before version 8 may add more.
    func auditDisputes() async {
        let version = shard.host.clusterVersion
        guard auditedIn != version else { return }
        auditedIn = version
        var portions = replica.portions(.disputePlace) { aggregates in
            aggregates.compactMap { aggregate -> PaymentID? in
                guard case .place(let place) = aggregate, place.number == 0 else { return nil }
                return place.payment
            }
        }
        while !shard.hasEnded, let ids = await portions.next() {
            for id in ids where await replica.payment(id)?.misplacedLoss ?? 0 > 0 {
                await inLane { await $0.reportMisplacedLoss(of: id) }
            }
        }
    }

    private func reportMisplacedLoss(of id: PaymentID) async {
        guard let payment = await replica.payment(id),
            let found = payment.misplacedLossBreak(at: shard.clock.now(isLive: payment.isLive)),
            await replica.clearingBreak(found.id) == nil
        else { return }
        await store([.break(found)])
    }

    /// Corrects a payment, and resolves its break in the same entry. In the lane.
    func correct(_ id: PaymentID, note: String) async -> ClearingAnswer? {
        guard await replica.payment(id) != nil else { return .corrected(eventCount: nil) }
        shard.host.noteInUse(.risingShares)
        guard case (let actor, var clearing)? = try? await hold(id) else { return nil }
        clearing.correct()
        var isCommitted = true
        if let fact = clearing.fact {
            var facts = [fact]
            if var found = await replica.clearingBreak(ClearingBreak.id(ofShareIn: "\(id)")) {
                found.resolution = "corrected: \(note)"
                facts.append(.stored([.break(found)]))
            }
            isCommitted = await shard.proposeCertainly(facts)
        }
        await actor.release()
        wake()
        return isCommitted ? .corrected(eventCount: clearing.events.count) : nil
    }

    /// An operator has a refused or unconfirmed surplus sent again, or has paid it. In the lane.
    func decideSurplus(_ number: Int, of id: PaymentID, isRepaid: Bool, note: String) async
        -> ClearingAnswer?
    {
        guard await replica.payment(id)?.surpluses.indices.contains(number) == true
        else { return .corrected(eventCount: nil) }
        // A restored shard sends nothing before it is opened.
        guard await !shard.isClosed else { return nil }
        guard case (let actor, var clearing)? = try? await hold(id) else { return nil }
        var isCommitted = true
        let surplus = clearing.payment.surpluses[number]
        // The refund or its refusal was lost, as the operator has found at the processor.
        let name = "\(id):\(surplus.unconfirmedPart)"
        let unconfirmed = await replica.resolution(of: name, note)
        // `resolve` may have hidden its break.
        if [.sending, .accepted].contains(surplus.state), await replica.clearingBreak(name) != nil {
            _ = clearing.decide(
                .refused(refund: surplus.refunds.count - 1, code: "lost"), of: surplus)
        }
        if clearing.decide(isRepaid ? .repaid : .retried, of: clearing.payment.surpluses[number]),
            let fact = clearing.fact
        {
            let note = "\(isRepaid ? "paid by hand" : "sent again"): \(note)"
            let rows = await SurplusBreaks(shard).rows(
                after: clearing.events, of: clearing.payment, note: note)
            isCommitted = await shard.proposeCertainly([fact, .stored(rows + unconfirmed)])
        }
        await actor.release()
        wake()
        return isCommitted ? .corrected(eventCount: clearing.events.count) : nil
    }

    /// Takes an operator's statement that the processor lacks an attempt. Its break names the
    /// attempt, so a repeated request changes nothing. In the lane; nil when it was not committed.
    func resend(_ id: PaymentID, attempt: Int, note: String) async
        -> Resending?
    {
        guard shard.holds(id.stem.slot), await replica.payment(id) != nil,
            var found = await replica.clearingBreak(
                ClearingBreak.id(ofClose: attempt, in: id))
        else { return .noSuchBreak }
        guard await !shard.isClosed else { return nil }
        guard let (actor, held) = try? await hold(id) else { return nil }
        let payment = held.payment
        var outcome: Resending? =
            payment.closes(of: attempt).last?.isWaived == true
            ? .repeated : .knownToBank
        if let event = payment.waiver(of: attempt, at: shard.clock.now(isLive: payment.isLive)) {
            shard.host.noteInUse(.offlineRetries)
            found.resolution = "sent again: \(note)"
            let fact = ShardEvent.payment(
                PaymentScope(payment), base: payment.version, events: [event])
            outcome =
                await shard.proposeCertainly([fact, .stored([.break(found)])]) ? .ordered : nil
        }
        await actor.release()
        wake()
        return outcome
    }
}

extension Payment {
    fileprivate func misplacedLossBreak(at now: Timestamp) -> ClearingBreak? {
        guard misplacedLoss > 0, let link = attempts.last?.trace.link else { return nil }
        return ClearingBreak(
            id: ClearingBreak.id(ofShareIn: "\(id)"), kind: .state, source: link, subject: "\(id)",
            detail: "the gateway bears \(misplacedLoss) \(terms.amount.currency.code) of a dispute "
                + "that the merchant should: sunny settlement correct \(id)", since: now)
    }
}
