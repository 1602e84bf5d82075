import Environment
import MerchantAPI
import Payments
import Primitives
import Requests

/// The sums of a scheduled payout's transactions. A payout may have more of them than one request
/// can read: `cursor` has the state, and the next request goes on from it.
struct PayoutTotals: Sendable {
    let payout: Payout
    /// Of the transactions that were added.
    private(set) var count = 0
    private(set) var isWhole = false
    private var sums = [Int64](repeating: 0, count: Line.allCases.count)
    private var last: BalanceTransactionID?

    private enum Line: String, CaseIterable {
        case charges, refunds, disputes, fees
        /// Payouts by hand, and those that came back.
        case otherPayouts = "other_payouts"
        case adjustments
    }

    /// `carried` was held back or reserved, is a fraction that could not be paid, or is from before
    /// balance transactions.
    static let names = Line.allCases.dropLast().map(\.rawValue) + ["carried", "adjustments"]

    /// By `names`, in minor units. They add up to the payout's amount.
    var amounts: [Int64] {
        let carried = payout.terms.amount.minorUnits - sums.reduce(0, +)
        return Array(sums.dropLast()) + [carried, sums[sums.count - 1]]
    }

    var cursor: String {
        ([payout.id.description, last?.description ?? "", "\(count)"] + sums.map { "\($0)" })
            .joined(separator: "~")
    }

    init(_ payout: Payout) { self.payout = payout }

    /// Nil for a text that is no `cursor` of the payout.
    init?(_ payout: Payout, cursor: String) {
        let parts = cursor.split(separator: "~", omittingEmptySubsequences: false)
        // Far above any payout, and far below an overflow.
        let numbers = parts.dropFirst(2).compactMap { Int64($0) }.filter { $0.magnitude < 1 << 59 }
        guard numbers.count == 1 + sums.count else { return nil }
        self.payout = payout
        (count, sums) = (Int(numbers[0]), Array(numbers.dropFirst()))
        last = BalanceTransactionID(String(parts[1]))
        guard self.cursor == cursor else { return nil }
    }

    fileprivate var nextPage: TransactionPage {
        TransactionPage(
            payout: payout.id, limit: 100, cursor: last, isBefore: false, createdFrom: nil,
            createdThrough: nil)
    }

    fileprivate mutating func add(_ page: [BalanceTransaction], hasMore: Bool) {
        for entry in page.map(\.entry) where !entry.cause.isCarry && !entry.movesReserve {
            let line: Line =
                switch entry.cause {
                case .charge, .captureReturned, .settlement(.capture): .charges
                case .refund, .refundReturned, .settlement(.refund), .settlement(.returnedRefund):
                    .refunds
                case .dispute, .disputeWon, .disputeLost, .disputeCovered, .disputeCorrected:
                    .disputes
                case .payout, .settlement: .otherPayouts
                case .batchLine: .adjustments
                }
            for (place, one) in Line.allCases.enumerated() {
                if one == line { sums[place] += entry.merchantNet + entry.fee }
                if one == .fees { sums[place] -= entry.fee }
            }
        }
        (count, last, isWhole) = (count + page.count, page.last?.id ?? last, !hasMore)
    }
}

/// Reads payouts and adds up their transactions, as far as one request may.
struct PayoutReader {
    let service: ConsoleService
    let merchant: MerchantID
    let call: ConsoleCall
    private(set) var readCount = 0

    /// As the rows of an export's part.
    private static let readCountMax = 1000
    /// A shard in another region may be slow; the request has 25 seconds.
    private static let patience = Duration.seconds(5)

    var isSpent: Bool {
        readCount >= Self.readCountMax || service.loop.now > call.request.receivedAt + Self.patience
    }

    func ask<Reply>(_ query: ShardQuery<Reply>) async throws(APIError) -> Reply {
        try await service.ask(query, of: merchant, isLive: call.isLive, call)
    }

    func scheduledPayout(_ text: some StringProtocol) async throws(APIError) -> Payout {
        guard let id = PayoutID(text), let payout = try await ask(.payout(id)),
            payout.terms.period != nil
        else {
            throw APIError(status: 404, kind: .invalidRequest, message: "No such scheduled payout.")
        }
        return payout
    }

    func totals(at cursor: String) async throws(APIError) -> PayoutTotals {
        let payout = try await scheduledPayout(cursor.prefix { $0 != "~" })
        guard let totals = PayoutTotals(payout, cursor: cursor) else { throw .invalidCursor }
        return totals
    }

    /// Adds at least one page.
    mutating func advance(_ totals: inout PayoutTotals) async throws(APIError) {
        repeat {
            guard let (page, hasMore) = try await ask(.transactions(totals.nextPage))
            else { throw .invalidCursor }
            totals.add(page, hasMore: hasMore)
            readCount += page.count
        } while !totals.isWhole && !isSpent
    }
}

extension ConsoleService {
    static func payoutTotals(
        _ service: isolated ConsoleService, _ user: SignedIn, _ call: inout ConsoleCall
    ) async throws(APIError) -> APIResponse {
        let cursor = try call.parameters.text("starting_after")
        try call.parameters.finish()
        var reader = PayoutReader(service: service, merchant: user.merchant, call: call)
        let payout = try await reader.scheduledPayout(call.id)
        var totals = PayoutTotals(payout)
        if let cursor {
            guard let begun = PayoutTotals(payout, cursor: cursor) else { throw .invalidCursor }
            totals = begun
        }
        try await reader.advance(&totals)
        return .console { writer in
            writer.member("count", Int64(totals.count))
            guard totals.isWhole else { return writer.member("next", totals.cursor) }
            for (name, amount) in zip(PayoutTotals.names, totals.amounts) {
                writer.member(name, amount)
            }
        }
    }
}

extension APIError {
    static let invalidCursor = invalid("Invalid starting_after.", param: "starting_after")
}
