import Clearing
import Node
import Payments
import Processors
import Treasury

/// Ends the breaks that faults leave by design, after asking the counterpart as the manual says.
final class RoutineOperator {
    private unowned let run: SimulationRun
    private(set) var counts: [String: Int] = [:]

    init(_ run: SimulationRun) { self.run = run }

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
