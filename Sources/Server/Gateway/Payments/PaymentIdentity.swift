import Clearing
import Cluster
import Environment
import Links
import Payments
import Primitives
import Records
import Vault

/// Gives a new payment its id. Where a processor over HTTPS may get the payment, the id follows
/// from the shop's key or the device's number, so that a retry has the same one in a restored
/// cluster. The processor's key follows from the id. Loop only.
struct PaymentIdentity {
    let shard: ShardGateway
    let owner: MerchantMode

    /// The ids of one key and amount: each use after the key has expired takes the next, for one
    /// read more. Further payments get random ids.
    private static let useCountMax = 32

    /// Fails for the retry of a payment that a restore has adopted.
    func id(of new: NewPayment, _ claim: IdempotencyClaim, at now: Timestamp)
        async throws(AdoptedPayment)
        -> PaymentID
    {
        let slot = owner.merchant.stem.slot
        if let seed = seed(of: new, claim) {
            var unpaid: [Payment] = []
            for use in 0..<Self.useCountMax {
                let id = derivedID(from: seed, use: use)
                guard let earlier = await shard.replica.payment(id) else {
                    if AdoptedSale(unpaid).admitsCapture {
                        _ = await LostHold(shard: shard)
                            .capture(derivedID(from: seed, use: use - 1), of: new.terms.amount)
                    }
                    return id
                }
                // The original may have closed an adopted hold, and a device uploads only once. So
                // the next id keeps its card, until `DeferralSteps` sees the capture's outcome.
                if claim.isMinted, earlier.isAdopted {
                    let found = await withStandIn(earlier)
                    if AdoptedSale(found).paid == nil {
                        unpaid += found
                        continue
                    }
                }
                if await repeats(earlier, isOfDevice: claim.isMinted, at: now) {
                    throw AdoptedPayment(id: id)
                }
            }
        }
        return PaymentID(stem: IdentifierStem(slot: slot, at: now, random: shard.random))
    }

    /// The payments that restores have adopted under the other ids of a device's sale.
    func adopted(for payment: Payment) async -> [Payment] {
        guard shard.onLoop({ $0.openedAt }) != nil, let seed = seed(ofSale: payment.offline) else {
            return []
        }
        var found: [Payment] = []
        for use in 0..<Self.useCountMax {
            let id = derivedID(from: seed, use: use)
            if id == payment.id { continue }
            guard let other = await shard.replica.payment(id) else { break }
            if other.isAdopted { found += await withStandIn(other) }
        }
        return found
    }

    private func withStandIn(_ payment: Payment) async -> [Payment] {
        guard let other = await LostCharges(shard).standIn(of: payment) else { return [payment] }
        return [payment, other]
    }

    /// The key's digest is keyed by the keyring, which a restored copy shares with its original.
    /// Of the parameters only the amount counts: a card that is saved again has another id.
    private func seed(of new: NewPayment, _ claim: IdempotencyClaim) -> [UInt8]? {
        guard shard.routing.directory.hasProcessor(isLive: owner.isLive),
            shard.host.clusterVersion.supports(.derivedKeys)
        else { return nil }
        if claim.isMinted { return seed(ofSale: new.presence?.offline) }
        let amount = new.terms.amount
        var writer = seedStart()
        writer.fields(0, claim.keyDigest, amount.minorUnits, amount.currency.code)
        return writer.bytes
    }

    private func seed(ofSale sale: OfflineFacts?) -> [UInt8]? {
        guard let sale, let device = sale.device else { return nil }
        var writer = seedStart()
        writer.fields(1, device, sale.number)
        return writer.bytes
    }

    private func seedStart() -> ByteWriter {
        var writer = ByteWriter()
        writer.fields("sunny payment id 1", owner.merchant, owner.isLive)
        return writer
    }

    private func derivedID(from seed: [UInt8], use: Int) -> PaymentID {
        let bytes = seed + [UInt8(use)]
        let digits = sha256Digest(of: bytes).map { Base62.alphabet[Int($0) % 62] }
        let text = Array(owner.merchant.stem.text.utf8.prefix(3)) + digits
        return PaymentID(stem: IdentifierStem(utf8: text.prefix(IdentifierStem.characterCount))!)
    }

    @inline(never)
    private func repeats(_ earlier: Payment, isOfDevice: Bool, at now: Timestamp) async -> Bool {
        let lost = LostCharges(shard)
        var own = ChargeClues(id: earlier.id, time: now)
        if isOfDevice { own.source = .device }
        let charges = await lost.charges(under: earlier)
        return lost.rule(for: .key, of: owner).verdict(on: own, among: charges) != .send
    }
}

struct AdoptedPayment: Error {
    let id: PaymentID
}

/// Checks in the payment's lane that a restored shard has not adopted the money which a
/// confirmation asks for: under the id of a new payment, or under its stand-in.
struct StandInParticipant: PaymentParticipant {
    func takesPart(in payment: Payment, of shard: ShardGateway) -> Bool {
        shard.onLoop { $0.openedAt } != nil && payment.statusName.takesMethod
    }

    func admit(
        _ order: inout PaymentOrder, on payment: Payment, in shard: ShardGateway
    ) async -> Objection? {
        guard case .confirm = order.command else { return nil }
        let lost = LostCharges(shard)
        var charges: [ChargeClues] = []
        if order.creation == nil {
            charges = await lost.charges(naming: payment)
        } else if let earlier = await shard.replica.payment(payment.id) {
            charges = await lost.charges(under: earlier)
        }
        let verdict = lost.rule(for: .request, of: payment.mode)
            .verdict(on: ChargeClues(id: payment.id), among: charges)
        guard case .same(let charge) = verdict else { return nil }
        return charge.id.map { .failure(.adopted($0)) }
    }
}

extension ShardGateway {
    /// Whether a restore has adopted money of this payment as another payment. Loop only.
    nonisolated func hasStandIn(for payment: Payment) async -> Bool {
        await LostCharges(self).standIn(of: payment) != nil
    }

    /// Whether a step fails a retry whose order is paid. Its shop would charge the payer again.
    nonisolated func failsBesideStandIn(from old: Payment, to new: Payment) async -> Bool {
        guard new.statusName == .requiresPaymentMethod, old.statusName != new.statusName else {
            return false
        }
        return await hasStandIn(for: new)
    }

    /// Whether a key that the last restore has lost would still be kept. Loop only.
    nonisolated var wasRestoredLately: Bool {
        onLoop { $0.openedAt }.map {
            clock.nextStamp() < $0.advanced(byMilliseconds: IdempotencyRecord.lifetimeMilliseconds)
        } ?? false
    }

    /// Whether a lost answer leaves a payment's key at the processor as it is. A processor may
    /// replay an error under that key, so the test clock ends this as real time does. Loop only.
    nonisolated func keepsDerivedKey(of payment: Payment) -> Bool {
        guard mayRepeatLostAttempt(of: payment) else { return false }
        guard !payment.isLive, let first = payment.attempts.first else { return true }
        let end = first.created.advanced(byMilliseconds: IdempotencyRecord.lifetimeMilliseconds)
        return clock.now(isLive: false) < end || window.mayLackAttempts(of: payment.mode)
    }

    /// Whether an attempt may repeat one that a restore has lost. Loop only.
    nonisolated func mayRepeatLostAttempt(of payment: Payment) -> Bool {
        wasRestoredLately
            || window.mayLackAttempts(
                of: MerchantMode(merchant: payment.merchant, isLive: payment.isLive))
    }
}
