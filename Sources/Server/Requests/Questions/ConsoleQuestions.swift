package import Payments
package import Records
package import Risk

// `ConsoleQuery` describes each of these questions, with the version that it needs.

extension ShardQuery<TeamMember?> {
    package static func member(_ id: TeamMemberID) -> Self { stored(.console(.member(id))) }

    package static func memberWithEmail(_ email: String) -> Self {
        stored(.console(.memberWithEmail(email)))
    }

    package static func memberWithInvitation(digest: String) -> Self {
        stored(.console(.memberWithInvitation(digest: digest)))
    }
}

extension ShardQuery {
    package static func totals(fromHour hour: Int64) -> Self where Reply == [HourTotals] {
        Self(.console(.totals(fromHour: hour))) { reply, owner in
            guard case .report(.totals(let hours)) = reply,
                hours.allSatisfy({ $0.owner.merchant == owner.merchant })
            else { return nil }
            return hours
        }
    }

    package static func delivery(_ id: EndpointID) -> Self
    where Reply == (progress: DeliveryProgress, feedEnd: UInt64, waiting: [String?])? {
        Self(.console(.delivery(id))) { reply, _ in
            if case .object(nil) = reply { return .some(nil) }
            guard case .report(.delivery(let progress, let end, let waiting)) = reply,
                progress.endpoint == id
            else { return nil }
            return (progress, end, waiting)
        }
    }

    package static func changes(of merchant: MerchantID, before: UInt64?, limit: Int) -> Self
    where Reply == Listed<AuditedChange> {
        Self(.console(.changes(of: merchant, before: before, limit: limit))) { reply, _ in
            guard case .report(.changes(let changes, let hasMore)) = reply else { return nil }
            return (changes, hasMore)
        }
    }

    package static func events(of id: PaymentID, from: Int64, through: Int64) -> Self
    where Reply == Listed<MerchantEvent> {
        events(
            .console(.events(of: id, from: from, through: through)), limit: pageLimits.upperBound)
    }

    package static func payouts(of ids: [BalanceTransactionID]) -> Self
    where Reply == [PayoutMention?] {
        Self(.console(.payouts(of: ids))) { reply, _ in
            guard case .report(.payouts(let found)) = reply, found.count == ids.count else {
                return nil
            }
            return found
        }
    }

    package static func records(ofBothModes ids: [RecordID]) -> Self
    where Reply == [MerchantRecord] {
        Self(.console(.records(ids))) { reply, owner in
            guard case .objects(let found, _) = reply,
                found.allSatisfy({ $0.merchant == owner.merchant }),
                found.allSatisfy({ $0.id.map(ids.contains) == true })
            else { return nil }
            return found
        }
    }
}

extension ShardQuery<[RingGraph]> {
    package static var rings: ShardQuery<[RingGraph]> {
        Self(.console(.rings)) { reply, _ in
            if case .report(.rings(let rings)) = reply { rings } else { nil }
        }
    }
}

extension ShardQuery<[HeldFunds]> {
    package static var heldFunds: ShardQuery<[HeldFunds]> {
        Self(.console(.heldFunds)) { reply, _ in
            if case .report(.heldFunds(let held)) = reply { held } else { nil }
        }
    }
}

extension ConsoleQuery {
    func accepts(_ check: ReplyCheck) -> Bool {
        switch self {
        case .member(let id): check.passes(.member(id))
        case .memberWithEmail(let email): check.passes(.memberWithEmail(email))
        case .memberWithInvitation(let digest): check.passes(.memberWithInvitation(digest: digest))
        case .totals(let hour): check.passes(.totals(fromHour: hour))
        case .delivery(let id): check.passes(.delivery(id))
        case .changes(let merchant, let before, let limit):
            check.passes(.changes(of: merchant, before: before, limit: limit))
        case .events(let id, let from, let through):
            check.passes(.events(of: id, from: from, through: through))
        case .payouts(let ids): check.passes(.payouts(of: ids))
        case .rings: check.passes(.rings)
        case .heldFunds: check.passes(.heldFunds)
        case .records(let ids): check.passes(.records(ofBothModes: ids))
        }
    }
}
