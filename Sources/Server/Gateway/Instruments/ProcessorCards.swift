import Cluster
package import Connectors
import Environment
import Links
package import Payments
package import Primitives
import Records
import Vault

/// Asks processors about the cards that they keep.
package struct ProcessorCards {
    private let shard: ShardGateway

    /// After a change of account, the time for which a removal waits for the earlier key.
    private static let doubtMilliseconds: Int64 = 30 * 86_400_000

    package init(_ shard: ShardGateway) { self.shard = shard }

    /// Sends the order once. A card that is found still has the processor's fingerprint.
    ///
    /// - Parameter isNew: whether the gateway has yet to store the card. One that it has is not
    ///   `gone` on the word of a key that may be of another account.
    package func send(_ order: StoredCardOrder, to link: String, isNew: Bool = false) async
        -> StoredCardReading
    {
        guard let links = shard.routing.links,
            let calls = (links.connector(of: link) as? any WebConnector)?.storedCards,
            let call = calls.call(for: order)
        else { return .unknown }
        let wasInDoubt = await isInDoubt(order, at: link)
        let reply = await links.send(
            LinkOrder(
                link: link, message: call.message, fence: shard.fence,
                kind: .advice(undoes: nil, card: nil)),
            sendBy: shard.loop.now + shard.options.sendWithin
        ) { [shard] in shard.mayAct }
        guard case .answered(let message, _) = reply, let answer = WebAnswer(message) else {
            return .unknown
        }
        let reading = calls.read(answer, to: order)
        guard reading == .gone, !isNew, calls.fitsOtherAccount(answer) else { return reading }
        return await isInDoubt(order, at: link) || wasInDoubt ? .unknown : .gone
    }

    private func isInDoubt(_ order: StoredCardOrder, at link: String) async -> Bool {
        if case .find = order.kind { return false }
        let credentials = shard.routing.directory.credentials
        guard let found = credentials.credential(of: link, merchant: order.account) else {
            return true
        }
        guard found.memory.isInDoubt else { return false }
        if case .read(let name) = order.kind {
            for entry in await shard.replica.storedCards(named: name)
            where entry.reference.link == link && entry.account == order.account {
                if await reaches(entry.method, found.memory) { return false }
            }
            return true
        }
        let end = found.changed.advanced(byMilliseconds: Self.doubtMilliseconds)
        return shard.clock.now(isLive: true) < end
    }

    /// Whether the key of a payment's last attempt is known to be of the account with its card.
    package func hasProvenKey(for payment: Payment) async -> Bool {
        guard shard.host.clusterVersion.supports(AccountMemory.feature),
            let attempt = payment.attempts.last, let found = credential(for: payment),
            found.changed < attempt.trace.transmittedAt
        else { return false }
        guard found.memory.isInDoubt else { return true }
        return await reaches(attempt.method.id, found.memory)
    }

    private func reaches(_ id: PaymentMethodID, _ memory: AccountMemory) async -> Bool {
        guard let method = await shard.replica.method(id) else { return false }
        // A moved card has Stripe's time, and its alias that of the copy.
        var time = method.created
        for stem in method.aliasStems {
            let alias: Alias? = await shard.replica.stored(stem)
            time = max(time, alias?.created ?? time)
        }
        return memory.reaches(storedAt: time, lead: method.isLive ? 0 : shard.clock.testLead)
    }

    /// The last change of the credential for a payment's last attempt; nil without one.
    package func keyChange(for payment: Payment) -> Timestamp? { credential(for: payment)?.changed }

    private func credential(for payment: Payment) -> LinkCredential? {
        guard let attempt = payment.attempts.last else { return nil }
        let merchant = attempt.arrangement?.payee == .merchant ? payment.merchant : nil
        let credentials = shard.routing.directory.credentials
        return credentials.credential(of: attempt.trace.link, merchant: merchant)
    }

    /// Rises with each change of any credential; 0 before the first.
    package var keyVersion: UInt64 { shard.routing.directory.credentials.version }
}

extension ProcessorCard {
    /// The card with a fingerprint of this merchant's, so that merchants who share an account
    /// cannot compare their payers. Without the processor's own, a saved card's name serves, so
    /// that its declines are counted.
    package func fingerprinted(for merchant: MerchantID) -> ProcessorCard {
        let fingerprint = fingerprint.isEmpty ? stored?.method ?? "" : fingerprint
        guard !fingerprint.isEmpty else { return self }
        let digest = sha256Digest(of: Array("\(merchant) \(fingerprint)".utf8)).prefix(16)
        let text = digest.map { Base62.alphabet[Int($0) % 62] }
        return with(fingerprint: String(decoding: text, as: UTF8.self))
    }
}
