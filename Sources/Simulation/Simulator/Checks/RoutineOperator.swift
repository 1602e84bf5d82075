import Clearing
import Connectors
import Node
import Payments
import Primitives
import ProcessorHost
import Processors
import Treasury

/// Ends the breaks that faults leave by design, after asking the counterpart as the manual says.
final class RoutineOperator {
    private unowned let run: SimulationRun
    private(set) var counts: [String: Int] = [:]
    /// By the test clock.
    private let start: Timestamp

    init(_ run: SimulationRun) { (self.run, start) = (run, run.calendar.now) }

    /// Sends offline payments again whose attempt never made a hold. The close of a hold has to be
    /// proven without an operator, unless notices were lost. Returns whether there was one.
    func resendOfflineSales(in books: Books) throws -> Bool {
        var isResent = false
        for one in books.compared {
            guard let number = one.payment.unprovenAttempt else { continue }
            let kinds = one.theirs(of: one.payment.attempts[number]).flatMap(\.lines).map(\.kind)
            guard !kinds.contains(.hold) || one.losesNotices && kinds.last == .cancel else {
                continue
            }
            let id = ClearingBreak.id(ofClose: number, in: one.payment.id)
            if try resend(id, as: "offline_sale_resent") { isResent = true }
        }
        return isResent
    }

    /// Orders again the payouts that a bank in ISO 20022 does not have. Only those are sent twice,
    /// so the rejection of one is that of its only order. Returns the breaks that it has ended.
    func endPayoutBreaks(in books: Books) throws -> [String] {
        let known = Set(books.bank.map(\.reference))
        return try books.breaks.filter { found in
            if PayoutDelivery.parts(ofName: found.id) != nil, !known.contains(found.subject) {
                return try resend(found.id, as: "order_resent")
            }
            guard counts["order_resent"] != nil, PayoutBookings.payout(ofName: found.id) != nil
            else { return false }
            return try resend(found.id, as: "resent_order_failed")
        }.map(\.summary)
    }

    func orderWithoutKey(of one: PaymentComparison) -> Effect? {
        one.orderWithoutKey(at: one.payment.isLive ? run.calendar.wallNow : run.calendar.now)
    }

    /// Fails such a refund if Adyen lacks it, and such a capture once its hold has expired. After a
    /// restore, `RestoreOperator` does. Returns the breaks that it has ended.
    func failOrdersWithoutKeys(in books: Books) throws -> [String] {
        try books.compared.compactMap { one in
            guard !one.isRestored, let effect = orderWithoutKey(of: one),
                let id = one.payment.waits.first(where: {
                    $0.breakID != nil && $0.since == effect.trace.transmittedAt
                })?.breakID, one.breaks.contains(where: { $0.id == id })
            else { return nil }
            let lines = one.theirs.filter { $0.link == effect.trace.link }.flatMap(\.lines)
            var isUnmade = !lines.contains {
                ProcessorReference($0.reference)?.sequence == effect.trace.sequence
            }
            if case .capture = effect.kind {
                isUnmade = isUnmade && lines.contains { $0.kind == .expiry || $0.kind == .cancel }
            }
            guard isUnmade else { return nil }
            _ = try run.desk.operate {
                [.break(try await MoneyOperations($0).end(id, .fail, note: "they have none"))]
            }
            counts["order_outlived_key", default: 0] += 1
            return id
        }
    }

    /// Returns a surplus anew if Adyen lacks its refund, whose key has expired. The days of the
    /// closing excuse only a copy, whose messages it does not await. Returns the ended breaks.
    func returnSurplusesWithoutKeys(in books: Books) throws -> [String] {
        guard let life = WorldProcessor.connector(of: .adyen)?.abilities.keyLifetime else {
            return []
        }
        var ended: [String] = []
        for one in books.compared {
            let (id, now) = (one.payment.id, one.isRestored ? run.calendar.now : start)
            for surplus in one.payment.surpluses where surplus.state == .sending {
                let name = "\(id):\(surplus.unconfirmedPart)"
                guard let sent = surplus.refunds.last?.transmittedAt,
                    sent.advanced(byMilliseconds: life.wholeMilliseconds) <= now,
                    let credit = one.theirs.first(where: { $0.id == surplus.credit.id }),
                    credit.kind == .adyen, credit.refunded == 0,
                    one.breaks.contains(where: { $0.id == name })
                else { continue }
                _ = try run.desk.operate {
                    _ = try await MoneyOperations($0).decideSurplus(
                        surplus.number, of: id, isRepaid: false, note: "they have none")
                    return []
                }
                counts["surplus_outlived_key", default: 0] += 1
                ended.append(name)
            }
        }
        return ended
    }

    /// Pays a surplus from the bank if its refund was refused after the 90 days of Pix.
    /// Returns the breaks that it has ended.
    func repayOldSurpluses(in books: Books) throws -> [String] {
        var ended: [String] = []
        for one in books.compared {
            let id = one.payment.id
            let end = one.payment.created.advanced(byMilliseconds: 90 * CivilDay.milliseconds)
            for surplus in one.payment.surpluses
            where surplus.state == .refused(code: "devolucao_invalida") && end <= run.calendar.now
                && one.theirs.contains(where: {
                    $0.id == surplus.credit.id && $0.batched == $0.captured
                })
            {
                _ = try run.desk.operate {
                    _ = try await MoneyOperations($0).decideSurplus(
                        surplus.number, of: id, isRepaid: true, note: "too old for Pix")
                    return []
                }
                counts["surplus_repaid_by_hand", default: 0] += 1
                ended.append(ClearingBreak.id(of: surplus, in: id))
            }
        }
        return ended
    }

    /// Books the row of a second case once a notice has told of that case. The gateway does so
    /// itself only in the payment's shard. Returns the breaks that it has ended.
    func bookSecondCases(in books: Books) throws -> [String] {
        try books.snapshot.money.flatMap(\.breaksOfOthers).filter { found in
            guard found.detail.contains("has another case"),
                let one = books.compared.first(where: { $0.breaks.contains(found) }),
                one.ours.disputeCount == one.theirs.reduce(0, { $0 + $1.count(.dispute) })
            else { return false }
            let (id, action) = (found.id, BreakAction.book(one.payment.id))
            _ = try run.desk.operate {
                [.break(try await MoneyOperations($0).end(id, action, note: "they have two"))]
            }
            counts["second_case_booked", default: 0] += 1
            return true
        }.map(\.summary)
    }

    private func resend(_ id: String, as name: String) throws -> Bool {
        let answers = try run.desk.operate {
            [.resent(try await MoneyOperations($0).resend(id, note: "they have none"))]
        }
        guard answers != [.resent(.noSuchBreak)], answers != [.resent(.mayBeCharged)] else {
            return false
        }
        counts[name, default: 0] += 1
        return true
    }
}
