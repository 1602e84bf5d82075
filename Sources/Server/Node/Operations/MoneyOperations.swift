package import Clearing
import Cluster
import Environment
package import Gateway
package import Lifecycle
package import Links
package import Payments
import Primitives
package import Records
package import Treasury

/// Reasons why an operator's request about settlement or payouts was not done.
package enum MoneyObstacle: Error, Sendable {
    /// Names a node that runs an older release.
    case tooOld(heldBackBy: String?)
    case noLeader
    case noSuchMerchant
    case folder(String)
}

/// Operators' requests about settlement, payouts, sanctions hits and retention.
package actor MoneyOperations: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    package nonisolated var sources: [ClearingSource] { node.clearing.sources }
    package nonisolated var exchange: ExchangeParts? { node.clearing.exchange }

    /// The links whose processors' books settle their payments.
    package nonisolated var linksWithBooks: [LinkOptions] {
        node.links.linksWithBooks + node.links.linksWithStatements
    }

    /// The sources with foreign files or confirmed transfers; none before version 11.
    package var sourcesWithInboxes: [ClearingSource] {
        guard cluster.version.supports(.foreignFiles) else { return [] }
        return sources.filter { $0.makeReader != nil || $0.isConfirmed(among: sources) }
    }

    /// The accounts at processors; nil unless this node owns links, and so can call them. Also nil
    /// while a shard that has to be asked does not answer.
    package func booksClients() async -> [BooksClient]? {
        guard await router.links.ownsAnyLinks else { return nil }
        var clients: [BooksClient] = []
        for client in node.clearing.booksClients() {
            if let sources = client.sourcesOfCopy {
                var parts: [BookAccount] = []
                for source in sources {
                    guard let found = try? await accounts(.account(source)) else { return nil }
                    parts += found
                }
                guard parts.contains(where: \.hasGatewaysPayments) else { continue }
            }
            clients.append(client)
        }
        return clients
    }

    /// The accounts that each shard answers with; none before version 9 of the cluster.
    package func accounts(_ ask: BooksAsk) async throws(MoneyObstacle) -> [BookAccount] {
        guard !linksWithBooks.isEmpty, cluster.version.supports(.processors) else { return [] }
        var all: [BookAccount] = []
        for case .accounts(let found) in try await self.ask(.books(ask)) { all += found }
        return all
    }

    private func checkVersion(_ needed: ClusterFeature = .settlement) throws(MoneyObstacle) {
        guard cluster.version.supports(needed) else {
            throw .tooOld(heldBackBy: cluster.obstacle(to: needed))
        }
    }

    /// Corrects a payment that is stored wrongly: false if it is right, nil if there is none.
    package func correct(_ id: PaymentID, note: String) async throws(MoneyObstacle) -> Bool? {
        try checkVersion(.risingShares)
        for case .corrected(let count?) in try await ask(.correct(id, note: note)) {
            return count > 0
        }
        return nil
    }

    /// Decides a refused surplus: false in any other state, nil if there is none.
    package func decideSurplus(_ number: Int, of id: PaymentID, isRepaid: Bool, note: String)
        async throws(MoneyObstacle) -> Bool?
    {
        try checkVersion(.regionalMethods)
        let answers = try await ask(.surplus(id, number: number, isRepaid: isRepaid, note: note))
        for case .corrected(let count?) in answers { return count > 0 }
        return nil
    }

    /// Orders the payout of a break again, or sends its offline payment again.
    package func resend(_ id: String, note: String) async throws(MoneyObstacle) -> Resending {
        try checkVersion(ClearingBreak.close(ofID: id) == nil ? .singleDelivery : .offlineRetries)
        for case .resent(let outcome) in try await ask(.resend(id: id, note: note))
        where outcome != .noSuchBreak { return outcome }
        return .noSuchBreak
    }

    /// Whether breaks have their money, and its actions.
    package var booksBreaks: Bool { cluster.version.supports(.breakActions) }

    /// Whether a restored cluster opens with a window of doubt.
    package var keepsDoubts: Bool { cluster.version.supports(.windowOfDoubt) }

    /// - Parameter amount: for a break that lacks its own.
    package func end(
        _ id: String, _ action: BreakAction, amount: Money? = nil, note: String,
        isTrial: Bool = false
    ) async throws(MoneyObstacle) -> BreakAnswer {
        if [.adopt, .refund].contains(action.command) { try checkVersion(.windowOfDoubt) }
        if case .charge(_, true) = action { try checkVersion(.lateWins) }
        return try await decide(.end(id: id, action, amount: amount, note: note, isTrial: isTrial))
    }

    /// The answer of the shard that has the break; of several, the first that has done it.
    package func decide(_ ask: BreakAsk) async throws(MoneyObstacle) -> BreakAnswer {
        try checkVersion(.breakActions)
        var found = BreakAnswer.noSuchBreak
        for case .break(let answer) in try await self.ask(.break(ask)) where answer != .noSuchBreak
        {
            if case .done = answer { return answer }
            found = answer
        }
        return found
    }

    package func sanctions(_ ask: SanctionsAsk) async throws(MoneyObstacle) -> [SanctionsStanding] {
        try checkVersion(.sanctions)
        return try await self.ask(.sanctions(ask)).compactMap {
            if case .sanctions(let standing) = $0 { standing } else { nil }
        }
    }

    /// Each shard's periods and holds, after the request.
    package func retention(_ ask: RetentionAsk) async throws(MoneyObstacle) -> [RetentionStatus] {
        switch ask {
        case .set(_, .invoices, _), .preview(_, .invoices, _, _): try checkVersion(.fixedInvoices)
        default: try checkVersion(.retention)
        }
        return try await self.ask(.forwarded(message: ask.message)).map {
            answer throws(MoneyObstacle) in
            guard case .forwarded(let bytes) = answer,
                let status = try? RetentionStatus(encoded: bytes)
            else { throw .noLeader }
            return status
        }
    }

    /// Returns the number of cards with such stops.
    package func lift(_ stops: StopLift) async throws(MoneyObstacle) -> Int {
        try checkVersion(.cardStops)
        guard let count = await router.lift(stops) else { throw .noLeader }
        return count
    }

    /// The answers of all shards.
    package func ask(_ ask: ClearingAsk) async throws(MoneyObstacle) -> [ClearingAnswer] {
        try checkVersion()
        guard let answers = await router.askAll(ask) else { throw .noLeader }
        return answers
    }

    /// Moves the test clock of every shard, then that of acquirers and bank. Idempotent.
    package func setTestClock(lead: Int64) async throws(MoneyObstacle) {
        try checkVersion()
        do throws(ClearingError) {
            try await node.clearing.announceTestClock(lead: lead)
        } catch {
            throw .folder("\(error)")
        }
        var highest = lead
        for case .standing(let shard) in try await ask(.setClock(lead: lead)) {
            highest = max(highest, shard.testLead)
        }
        do throws(ClearingError) {
            try await node.clearing.tellTestClock(lead: highest)
        } catch {
            throw .folder("\(error)")
        }
    }

    package func plan(of owner: MerchantMode) async throws(MoneyObstacle) -> PayoutPlan {
        try checkVersion()
        guard case .success(let account) = await MerchantAccounts(node).account(owner.merchant)
        else { throw .noLeader }
        guard account != nil || node.fileAccounts.contains(where: { $0.merchant == owner.merchant })
        else { throw .noSuchMerchant }
        // With a bank account, it would be paid before it has the default controls.
        if account == nil {
            guard let defaults = await ControlStore(node).defaults() else { throw .noLeader }
            guard defaults.all.isEmpty else { throw .noSuchMerchant }
        }
        let asker = MerchantAsker(merchant: owner.merchant, isLive: owner.isLive)
        let reply = await router.ask(.plan, by: asker, deadline: deadline)
        guard case .success(let plan) = reply else { throw .noLeader }
        return plan
    }

    /// Nil before version 18 of the cluster.
    package func heldFunds(of owner: MerchantMode) async throws(MoneyObstacle) -> [HeldFunds]? {
        guard cluster.version.supports(.heldFunds) else { return nil }
        let asker = MerchantAsker(merchant: owner.merchant, isLive: owner.isLive)
        let reply = await router.ask(.heldFunds, by: asker, deadline: deadline)
        guard case .success(let held) = reply else { throw .noLeader }
        return held
    }

    package func change(
        _ plan: PayoutPlan, schedule: PayoutPlan.Schedule?,
        account: (number: String, holder: String, currency: Currency?)?
    ) async throws(MoneyObstacle) -> PayoutPlan {
        let merchant = plan.owner.merchant
        let new = account.map {
            BankAccount(
                stem: IdentifierStem(slot: merchant.stem.slot, random: node.random),
                number: $0.number,
                holder: $0.holder, currency: $0.currency, usableFrom: CivilDay(now))
        }
        let reply = await node.perform(
            .money(.plan(schedule, new)), of: merchant, isLive: plan.owner.isLive)
        guard case .outcome(.record(.money(.plan(let changed))), _) = reply else { throw .noLeader }
        return changed
    }

    /// Like `Node.paymentLines`.
    package func recordLines<Record: StoredRecord>(
        of _: Record.Type, _ line: @escaping @Sendable (Record) -> [UInt8]
    ) async -> PaymentLines? {
        await router.catchUp() ? PaymentLines(router.recordPortions(line)) : nil
    }
}
