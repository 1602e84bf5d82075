import Cluster
import Environment
package import Payments
import Primitives
import StateStore
import Vault

/// Refuses a command that may repeat one whose key a restore has lost.
struct AdoptionParticipant: PaymentParticipant {
    func takesPart(in payment: Payment, of shard: ShardGateway) -> Bool {
        guard let openedAt = shard.onLoop({ $0.openedAt }) else { return false }
        return shard.clock.nextStamp()
            < openedAt.advanced(byMilliseconds: IdempotencyRecord.lifetimeMilliseconds)
    }

    func admit(
        _ order: inout PaymentOrder, on payment: Payment, in shard: ShardGateway
    ) async -> Objection? {
        if order.participant is any CollectingParticipant { return nil }
        return await AdoptedRequests(shard: shard).payment(like: order.command, on: payment)
            .map { .failure(.adopted($0)) }
    }
}

/// Recognizes the repetitions of requests whose keys or numbers a restore has lost. Loop only.
package struct AdoptedRequests {
    let shard: ShardGateway

    /// The same for a request and its retry; nil where repeating moves no money twice.
    package static func likeness(of command: PaymentCommand, on payment: Payment) -> String? {
        func charge(_ method: PaymentMethodSnapshot?) -> String? {
            method.map { likeness(of: payment, $0.instrument.lastFour) }
        }
        return switch command {
        case .confirm(let method, _, _): charge(method ?? payment.method)
        case .authenticated(_, _?): charge(payment.method)
        case .capture(let amount?, _): digest("\(payment.id) capture \(amount)")
        case .refund(let amount?, _, _): digest("\(payment.id) refund \(amount)")
        default: nil
        }
    }

    /// The adopted payment that a command may repeat, for as long as its lost key would have
    /// lasted.
    func payment(like command: PaymentCommand, on payment: Payment) async -> PaymentID? {
        guard let openedAt = await shard.openedAt else { return nil }
        var begun = shard.clock.nextStamp()
        // A device repeats a sale for longer than a key lasts.
        if case .confirm(_, let presence, _) = command, let sale = presence.offline {
            begun = realTime(of: sale, isLive: payment.isLive)
        }
        guard begun < openedAt.advanced(byMilliseconds: IdempotencyRecord.lifetimeMilliseconds),
            let request = Self.likeness(of: command, on: payment)
        else { return nil }
        return await find(request)
    }

    /// Whether the original may have charged this sale of a device at a processor. Its books have
    /// no digits of the card, which adoption fills with zeros, so only the amount can match.
    func mayHaveCharged(sale payment: Payment) async -> Bool {
        guard let made = time(ofSale: payment), shard.wasRestored(after: made) else { return false }
        return await find(Self.likeness(of: payment, "0000")) != nil
    }

    /// Whether a charge without card digits may be this deferral's. A fast clock can date a lost
    /// sale after the opening. A processor then recognizes its id, but a host does not.
    func matchesByAmount(_ payment: Payment) async -> Bool {
        guard let made = time(ofSale: payment), !shard.wasRestored(after: made) else { return true }
        // Only a host's charge has this row.
        return await find(Self.likeness(ofAnyPartOf: payment, "0000")) != nil
    }

    /// The time of the oldest request that a deferral may repeat. A shop retries for as long as its
    /// key lasts, and a device's clock may be fast by as much.
    func oldestRequest(behind deferral: Deferral, of payment: Payment) -> Timestamp {
        (time(ofSale: payment) ?? deferral.stamp)
            .advanced(byMilliseconds: -IdempotencyRecord.lifetimeMilliseconds)
    }

    /// By the real clock; nil for a payment that is no device's deferred sale.
    private func time(ofSale payment: Payment) -> Timestamp? {
        guard let deferral = payment.deferral, let sale = deferral.presence.offline,
            sale.device != nil
        else { return nil }
        // The test clock may have been advanced since the upload.
        let lead = payment.isLive ? 0 : payment.created.milliseconds - deferral.stamp.milliseconds
        return min(deferral.stamp, sale.storedAt.advanced(byMilliseconds: -max(0, lead)))
    }

    private func realTime(of sale: OfflineFacts, isLive: Bool) -> Timestamp {
        sale.storedAt.advanced(byMilliseconds: isLive ? 0 : -shard.clock.testLead)
    }

    func find(_ request: String) async -> PaymentID? {
        let row = await shard.replica.fetch(.backup(request, in: shard.group))
        return if case .backup(.adopted(_, let id))? = row { id } else { nil }
    }

    static func likeness(of payment: Payment, _ lastFour: String) -> String {
        let mode = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        return likeness(of: payment.terms.amount, lastFour, mode)
    }

    static func likeness(of amount: Money, _ lastFour: String, _ mode: MerchantMode) -> String {
        let owner = objectOwner(mode.merchant, isLive: mode.isLive)
        return digest("\(owner) \(amount.minorUnits) \(amount.currency.code) \(lastFour)")
    }

    /// The same for all amounts: a host's line has only the captured part of a lost hold.
    static func likeness(ofAnyPartOf payment: Payment, _ lastFour: String) -> String {
        let owner = objectOwner(payment.merchant, isLive: payment.isLive)
        return digest("\(owner) part \(payment.terms.amount.currency.code) \(lastFour)")
    }

    /// The ids of rows are not sealed.
    static func digest(_ text: String) -> String {
        let bytes = sha256Digest(of: Array(text.utf8)).prefix(20)
        return String(decoding: bytes.map { Base62.alphabet[Int($0) % 62] }, as: UTF8.self)
    }
}
