import Clearing
import Cluster
import Environment
import Payments
import Primitives
import Records
import Telemetry
import Vault

// The upload of a device's sale.
//
//   sale ─▶ the device's lane ─┬─ its number is used ─▶ the number's record, perhaps a conflict
//                              └─ new ─▶ one entry: the number, its record, and the payment
//
// The number takes the place of an idempotency key. A reply without a record has used none.

struct SaleUpload {
    let sale: UploadedSale
    let request: MerchantRequest
    let key: KeyFacts
    let context: CommandContext
    private var shard: ShardGateway { context.shard }

    func run() async -> CommandReply {
        let lane = Lane.device(sale.header.device)
        guard await shard.lanes.enter(lane, mayRefuse: true) else { return .failure(.overloaded) }
        defer { shard.lanes.leave(lane) }
        guard shard.loop.now < request.deadline,
            let device = await context.device(sale.header.device)
        else { return .failure(.unavailable) }
        if device.numbers.isUsed(sale.header.number) { return await recall(of: device) }
        if device.isRevoked { return .showing(.device(device)) }
        guard await LapsedDevices(shard: shard, merchant: context.merchant).contains(device) else {
            return await receive(of: device)
        }
        let revoked = MerchantRecord.device(device.revoked)
        return await shard.complete(
            key, with: revoked, after: [.recordChanged(revoked, told: .deviceRevoked)])
    }

    private func recall(of device: Device) async -> CommandReply {
        guard let known: DeviceSale = await shard.replica.stored(sale.id.stem) else {
            // A split may have taken the row away since the device was read.
            return shard.hasEnded ? .failure(.unavailable) : .showing(.device(device))
        }
        guard !device.isRevoked, let next = known.meeting(sale.header, digest: sale.digest) else {
            return .showing(.deviceSale(known))
        }
        // One break for each device, so that a clone cannot bury other breaks.
        let found = ClearingBreak(
            id: "\(device.id)", kind: .state, source: "devices", subject: "\(device.id)",
            detail: "number \(sale.header.number) came with another sale, which was not charged: "
                + "this device of \(context.merchant) is cloned, or was reset",
            since: shard.clock.now(isLive: device.owner.isLive))
        let isCommitted = await shard.propose([
            .recordChanged(.device(device.withConflict), told: nil),
            .recordChanged(.deviceSale(next), told: .saleConflicted), .stored([.break(found)]),
        ])
        guard isCommitted else { return .failure(.unavailable) }
        shard.metrics.deviceSales.add(1, "number_reused")
        shard.services.wake()
        return .showing(.deviceSale(next))
    }

    private func receive(of device: Device) async -> CommandReply {
        var terms = await shard.replica.offlineSettings(of: device.owner).terms
        // The bound ends a sale that no node can decrypt, which blocks its till.
        if let controls = await shard.replica.account(context.merchant)?.controls,
            controls.mayHaveDelayed(saleAt: sale.header.storedAt)
        {
            terms.ageSecondsMax = 30 * 86_400
        }
        // A refusal is final, so it must not come from a split or from the leader's own clock.
        guard !shard.hasEnded, shard.host.clusterTime.isKnown else { return .failure(.unavailable) }
        let arrival = SaleArrival(sale: sale, device: device, now: shard.clock.nextStamp())
        if let refusal = device.refusal(of: sale.header, under: terms, at: arrival.now) {
            return await store(refusal, of: arrival)
        }
        switch sale.content {
        case .unopened: return .failure(.vaultUnavailable)
        case .refused(let refusal): return await store(refusal, of: arrival)
        case .payment(let terms, let method): return await charge(arrival, terms, method)
        }
    }

    private func charge(
        _ arrival: SaleArrival, _ terms: PaymentTerms, _ method: MethodSource
    ) async -> CommandReply {
        let header = arrival.sale.header
        let storedAt = min(header.storedAt, arrival.now)
        var presence = ConfirmationContext(declinesOnAction: true)
        presence.offline = OfflineFacts(
            storedAt: storedAt.advanced(byMilliseconds: request.isLive ? 0 : shard.clock.testLead),
            device: "\(header.device)", number: header.number)
        // A key of its own: a retry of the request has to find the sale, and not the payment.
        let key = KeyFacts(
            merchant: context.merchant, claim: .minted(from: shard.random),
            requestID: request.requestID)
        let new = NewPayment(terms: terms, method: method, confirm: true, presence: presence)
        let reply = await PaymentCommands(shard, request, key).start(new, with: arrival)
        switch reply {
        case .outcome(.payment(let payment), _), .outcome(.declined(let payment, _), _):
            shard.metrics.deviceSales.add(1, "accepted")
            return .showing(.deviceSale(arrival.record(.accepted(payment.id))))
        default:
            guard let refusal = SaleRefusal(reply) else { return reply }
            return await store(refusal, of: arrival)
        }
    }

    private func store(_ refusal: SaleRefusal, of arrival: SaleArrival) async -> CommandReply {
        guard await shard.propose(arrival.facts(.refused(refusal))) else {
            return .failure(.unavailable)
        }
        shard.metrics.deviceSales.add(1, refusal.rawValue)
        return .showing(.deviceSale(arrival.record(.refused(refusal))))
    }
}

/// A sale with a new number. Its payment is created in the entry that uses the number.
private struct SaleArrival: PaymentParticipant {
    let sale: UploadedSale
    let device: Device
    let now: Timestamp

    func admit(
        _ order: inout PaymentOrder, on payment: Payment, in shard: ShardGateway
    ) async -> Objection? {
        order.deferral = .required
        order.facts += facts(.accepted(order.payment))
        // A device repeats a sale for longer than adoption takes part in all payments.
        return await AdoptionParticipant().admit(&order, on: payment, in: shard)
    }

    func record(_ outcome: DeviceSale.Outcome) -> DeviceSale {
        DeviceSale(
            id: sale.id, owner: device.owner, received: now, facts: sale.header,
            digest: sale.digest, outcome: outcome)
    }

    func facts(_ outcome: DeviceSale.Outcome) -> [ShardEvent] {
        let record = record(outcome)
        let next = device.receiving(record)
        let opensGap = next.numbers.missingCount > device.numbers.missingCount
        return [
            .recordChanged(.device(next), told: opensGap ? .deviceGapDetected : nil),
            .recordChanged(.deviceSale(record), told: record.refusal == nil ? nil : .saleRefused),
        ]
    }
}

extension UploadedSale {
    /// The device's slot, and 83 bits of a digest of device and number.
    fileprivate var id: DeviceSaleID {
        let digits = sha256Digest(of: Array("\(header.device) \(header.number)".utf8))
            .map { Base62.alphabet[Int($0) % 62] }
        let text = Array(header.device.encoded.prefix(3)) + digits
        return DeviceSaleID(stem: IdentifierStem(utf8: text.prefix(IdentifierStem.characterCount))!)
    }
}

extension SaleRefusal {
    /// Nil where the payment may have been committed, or a later upload may succeed.
    fileprivate init?(_ reply: CommandReply) {
        switch reply {
        case .failure(.cardBlocked): self = .cardBlocked
        case .failure(.adopted): self = .adopted
        case .outcome(.refused(let refusal, _), _):
            switch refusal {
            case .noLinkAvailable, .object(.unserved), .object(.rate): return nil
            case .noSuchPaymentMethod, .object(.noSuchRecord), .object(.methodWasDetached),
                .object(.otherCustomer), .object(.method):
                self = .methodUnavailable
            default: self = .paymentRefused
            }
        case .failure, .outcome: return nil
        }
    }
}
