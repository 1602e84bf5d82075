import Clearing
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore

/// Keeps `charge` from giving a lost dispute's money back twice. One win may open several breaks:
/// its notice, a repetition of that, and its line. A credit by hand leaves the dispute lost, so the
/// payment alone does not tell.
struct EarlierCredit {
    let replica: Replica<GatewayMachine>

    /// Nil where the booking may be made. In the lane.
    func refusal(of booking: BreakBooking) async -> String? {
        guard let id = booking.paidOnce, let payment = await replica.payment(id),
            booking.isWin || booking.adjustment.owner.merchant == payment.merchant,
            payment.lateWinCount > 0 || payment.disputes.contains(where: { $0.status == .lost })
        else { return nil }
        // A win refuses by itself a dispute that is won.
        let isWon = !booking.isWin && payment.lateWinCount > 0
        let isCredited = await hasCredit(payment)
        guard isWon || isCredited else { return nil }
        return "the merchant has got money back for this payment already: end a break of the same "
            + "win with sunny settlement resolve, or pay again with --again"
    }

    /// Also from before the loss, which gets a later time if a restore reads it again.
    private func hasCredit(_ payment: Payment) async -> Bool {
        let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        var position: ListPosition? = ListPosition(created: payment.created.milliseconds, id: "")
        while let start = position {
            let query = AggregateQuery(
                group: replica.group, kind: AggregateKind(.adjustment), owner: owner.listText,
                cursor: .before(start), limit: AggregateQuery.limitMax)
            let page = await replica.list(query).compactMap {
                $0.record.flatMap { Adjustment(record: $0) }
            }
            let isFound = page.contains {
                $0.subjects.first == "\(payment.id)" && $0.to == .merchantAvailable
                    && $0.amount.minorUnits > 0 && $0.undone == nil
            }
            if isFound { return true }
            position = page.first.map {
                ListPosition(created: $0.created.milliseconds, id: $0.stem.text)
            }
        }
        return false
    }
}
