package import Payments
package import Primitives
package import Records

extension ShardQuery<Balance> {
    package static var balance: ShardQuery<Balance> {
        ShardQuery<Balance?>.stored(.money(.balance)).required()
    }
}

extension ShardQuery<PayoutPlan> {
    package static var plan: ShardQuery<PayoutPlan> {
        ShardQuery<PayoutPlan?>.stored(.money(.plan)).required()
    }
}

extension ShardQuery<Bool> {
    package static var arePayoutsHeld: ShardQuery<Bool> {
        ShardQuery<PayoutPlan?>.stored(.money(.planUnlessHeld)).map { $0 == nil }
    }
}

extension ShardQuery<EvidenceFile?> {
    package static func file(_ id: FileID) -> Self { stored(.money(.file(id))) }
    package static var logo: Self { stored(.money(.logo)) }
}

extension ShardQuery<(now: Timestamp, removedThrough: Timestamp?)> {
    /// The time by the mode's clock, and that up to which retention has removed transactions.
    package static var time: ShardQuery<(now: Timestamp, removedThrough: Timestamp?)> {
        Self(.money(.time)) { reply, _ in
            guard case .report(.time(let now, let removed)) = reply else { return nil }
            return (now, removed)
        }
    }
}

extension ShardQuery {
    package static func payout(_ id: PayoutID) -> Self where Reply == Payout? {
        stored(.money(.payout(id)))
    }

    /// A file's bytes from a piece on; nil if they were removed.
    package static func contents(_ id: FileID, piece: Int) -> Self where Reply == [UInt8]? {
        Self(.money(.contents(id, piece: piece))) { reply, _ in
            if case .noSuchObject = reply { return .some(nil) }
            guard case .contents(let bytes) = reply else { return nil }
            return bytes
        }
    }

    package static func transaction(_ id: BalanceTransactionID) -> Self
    where Reply == BalanceTransaction? {
        ShardQuery<Listed<BalanceTransaction>?>.transactions(for: .transaction(id))
            .map { $0?.items.first }
    }
}

extension ShardQuery<Listed<BalanceTransaction>?> {
    /// Nil also for a payout that is not a scheduled one of the asker.
    package static func transactions(_ page: TransactionPage) -> Self {
        transactions(for: .transactions(page))
    }

    fileprivate static func transactions(for query: MoneyQuery) -> Self {
        Self(.money(query)) { reply, owner in
            if case .noSuchObject = reply { return .some(nil) }
            guard case .transactions(let found, let hasMore) = reply,
                found.allSatisfy({ $0.source.owner == owner })
            else { return nil }
            return (found, hasMore)
        }
    }
}

extension MoneyQuery {
    func accepts(_ check: ReplyCheck) -> Bool {
        switch self {
        case .balance: check.passes(.balance)
        case .plan: check.passes(.plan)
        case .planUnlessHeld: check.passes(.arePayoutsHeld)
        case .payout(let id): check.passes(.payout(id))
        case .file(let id): check.passes(.file(id))
        case .logo: check.passes(.logo)
        case .contents(let id, let piece): check.passes(.contents(id, piece: piece))
        case .transaction(let id): check.passes(.transaction(id))
        case .transactions(let page): check.passes(.transactions(page))
        case .time: check.passes(.time)
        }
    }
}
