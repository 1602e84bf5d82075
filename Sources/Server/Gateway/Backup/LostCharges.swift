package import Clearing
import Cluster
import Environment
package import Payments
import Primitives
import Records

/// Reads a shard's adopted charges and its window of doubt for `RepeatRule`. It returns the charges
/// that can change a claimant's verdict, and decides nothing. Loop only.
package struct LostCharges {
    private let shard: ShardGateway
    private var replica: Replica<GatewayMachine> { shard.replica }

    /// The charges that one verdict reads of a list. The rest counts as one without clues.
    private static let chargeCountMax = 1000

    package init(_ shard: ShardGateway) { self.shard = shard }

    // MARK: The claimant's situation

    package func rule(
        for claimant: RepeatRule.Claimant, of owner: MerchantMode, age: RepeatRule.Age
    ) -> RepeatRule {
        let history: RepeatRule.History = shard.onLoop {
            $0.openedAt == nil ? .whole : $0.hasReplayed ? .replayed : .cut
        }
        return RepeatRule(
            for: claimant, age: age, awaitsRecords: shard.window.mayLackAttempts(of: owner),
            history: history)
    }

    /// For a request that arrives now. A device repeats a sale for longer than a key lasts.
    func rule(
        for claimant: RepeatRule.Claimant, of owner: MerchantMode,
        uploading sale: OfflineFacts? = nil
    ) -> RepeatRule {
        var age: RepeatRule.Age = shard.wasRestoredLately ? .recent : .new
        if let sale {
            let lead = owner.isLive ? 0 : shard.clock.testLead
            age = self.age(ofSaleAt: sale.storedAt.advanced(byMilliseconds: -lead))
        }
        return rule(for: claimant, of: owner, age: age)
    }

    func rule(for claimant: RepeatRule.Claimant, _ deferral: Deferral, of payment: Payment)
        -> RepeatRule
    {
        var made = deferral.stamp
        if let sale = deferral.presence.offline, sale.device != nil {
            // The test clock may have been advanced since the upload.
            let lead = payment.isLive ? 0 : payment.created.milliseconds - made.milliseconds
            made = min(made, sale.storedAt.advanced(byMilliseconds: -max(0, lead)))
        }
        let isOld = shard.wasRestored(after: deferral.stamp)
        return rule(for: claimant, of: payment.mode, age: isOld ? .old : age(ofSaleAt: made))
    }

    /// A shop retries for as long as its key lasts, and a device's clock may be fast by as much.
    private func age(ofSaleAt realTime: Timestamp) -> RepeatRule.Age {
        if shard.wasRestored(after: realTime) { return .offline }
        let first = realTime.advanced(byMilliseconds: -IdempotencyRecord.lifetimeMilliseconds)
        return shard.wasRestored(after: first) ? .recent : .new
    }

    // MARK: Charges that name a payment

    /// The payment that has an attempt of this one, which a restore has lost.
    package func standIn(of payment: Payment) async -> Payment? {
        guard shard.onLoop({ $0.openedAt }) != nil,
            let other = await replica.payment(payment.id.standIn)
        else { return nil }
        return other.standsIn(for: payment) ? other : nil
    }

    package func charges(naming payment: Payment) async -> [ChargeClues] {
        await standIn(of: payment).map { [ChargeClues(charged: $0, madeFor: payment.id)] } ?? []
    }

    /// The payment that has the id which a new one would get, and its stand-in.
    func charges(under earlier: Payment) async -> [ChargeClues] {
        let own = ChargeClues(charged: earlier, madeFor: earlier.id)
        guard own.funds == .released else { return [own] }
        return await [own] + charges(naming: earlier)
    }

    /// Whether the payment has an adopted capture or refund with the command's amount.
    func hasAct(like command: PaymentCommand, on id: PaymentID) async -> Bool {
        switch command {
        case .capture(let amount?, _): await replica.adopted(.capture(id, amount: amount)) != nil
        case .refund(let amount?, _, _): await replica.adopted(.refund(id, amount: amount)) != nil
        default: false
        }
    }

    // MARK: Charges that are alike

    /// The last with a request's amount and digits. A host's zeros may be digits or stand for none,
    /// and a processor's are none. A device's refusal is final, so its sale's turn judges both.
    func charges(like payment: Payment, paying instrument: Instrument, isOfDevice: Bool) async
        -> [ChargeClues]
    {
        let (amount, digits) = (payment.terms.amount, instrument.lastFour)
        if isOfDevice, digits == LastFour.blank { return [] }
        var last = await replica.adopted(.charge(amount, digits: digits, payment.mode))
        // A processor's charge may have replaced a host's in the row.
        if digits == LastFour.blank, let id = last, await isProcessors(id) {
            last = await replica.adopted(.last(.alike(amount, digits: digits, payment.mode)))
        }
        guard let id = last else { return [] }
        var lost = ChargeClues(
            id: id, owner: payment.mode, amount: amount, digits: LastFour(digits))
        lost.madeFor = id
        return [lost]
    }

    private func isProcessors(_ id: PaymentID) async -> Bool {
        guard let charge = await replica.payment(id) else { return false }
        return charge.attempts.last?.arrangement != nil
    }

    /// The last with a deferral's digits and the last without any: of its amount, and for `parts`
    /// also a host's of any amount. The charges of other deferrals are explained, and left out.
    ///
    /// - Parameter own: the holds of a device's sale, which have all ended unpaid.
    func charges(
        like deferral: Deferral, of payment: Payment, besides own: AdoptedSale, parts: Bool
    )
        async -> [ChargeClues]
    {
        let (amount, owner) = (payment.terms.amount, payment.mode)
        var found: [ChargeClues] = []
        for digits in [deferral.method.instrument.lastFour, LastFour.blank] {
            var whole = await replica.adopted(.charge(amount, digits: digits, owner))
            let part = await replica.adopted(.part(amount.currency, digits: digits, owner))
            if let id = whole, let last = await replica.payment(id),
                last.attempts.last?.arrangement != nil,
                last.deferral != nil || own.accounts(for: id)
            {
                // That charge of a processor is explained, but may have replaced a host's.
                whole = await replica.adopted(.last(.alike(amount, digits: digits, owner)))
            }
            for case (let id?, let isPart) in [(whole, false), (parts ? part : nil, true)] {
                guard let adopted = await replica.payment(id), adopted.deferral == nil else {
                    continue
                }
                var lost = ChargeClues(
                    id: id, owner: owner, amount: isPart ? nil : amount,
                    digits: LastFour(recorded: digits))
                // A processor's charge may have replaced a host's in the row of their amount.
                lost.source = part == nil ? .processor : .host
                found.append(lost)
            }
        }
        return found
    }

    /// The hosts' sales with an invoice's amount and digits, up to the first that ends the search.
    package func sales(
        like payment: Payment, paying method: PaymentMethodSnapshot,
        until isLast: (ChargeClues) -> Bool
    ) async -> [ChargeClues] {
        guard let digits = LastFour(recorded: method.instrument.card?.lastFour) else { return [] }
        let list = AdoptedKey.List.alike(payment.terms.amount, digits: digits.text, payment.mode)
        var (last, found) = (PaymentID?.none, [ChargeClues]())
        for _ in 0..<Self.chargeCountMax {
            last = await replica.adopted(.after(last, list))
            guard let id = last else { return found }
            guard let charge = await replica.payment(id) else { continue }
            var lost = ChargeClues(charged: charge)
            if lost.funds == .received, await isClaimed(id) {
                let isOwn = await replica.adopted(.claim(id, card: method.id)) != nil
                lost.funds = isOwn ? .claimed : .claimedByOtherCard
            }
            found.append(lost)
            if isLast(lost) { return found }
        }
        return found + [ChargeClues(id: last, owner: payment.mode)]
    }

    /// Also drops the claimed sales from the list's beginning, which spares the next invoice.
    package func firstUnclaimedSale(of owner: MerchantMode, where counts: (ChargeClues) -> Bool)
        async -> ChargeClues?
    {
        let list = AdoptedKey.List.all(owner)
        var (last, found) = (PaymentID?.none, ChargeClues?.none)
        var (claimed, skippedCount) = ((last: PaymentID?.none, count: 0), 0)
        while found == nil, let id = await replica.adopted(.after(last, list)) {
            last = id
            if await !isClaimed(id), let charge = await replica.payment(id) {
                skippedCount += 1
                if case let lost = ChargeClues(charged: charge), counts(lost) {
                    found = lost
                } else if skippedCount > Self.chargeCountMax {
                    found = ChargeClues(id: id, owner: owner)
                }
            } else if skippedCount == 0 {
                claimed = (id, claimed.count + 1)
            }
        }
        if claimed.count > 1, let id = claimed.last {
            _ = await shard.propose([AdoptedKey.after(nil, list).fact(naming: id)])
        }
        return found
    }

    package func isClaimed(_ id: PaymentID) async -> Bool {
        await replica.adopted(.claim(id, card: nil)) != nil
    }

    /// The facts that give a sale to an invoice of this card.
    package func claims(_ id: PaymentID, for card: PaymentMethodID) -> [ShardEvent] {
        [nil, card].map { AdoptedKey.claim(id, card: $0).fact(naming: id) }
    }
}
