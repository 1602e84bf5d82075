import Clearing
import Cluster
import Gateway
import Node
import Payments
import Primitives
import Records
import StateStore

/// A shard's money beside its payments.
struct ShardMoney: Sendable {
    /// A merchant's money in one mode and currency.
    struct Account: Hashable, CustomStringConvertible {
        let owner: MerchantMode
        let currency: Currency

        init(_ source: BalanceTransaction.Source) {
            (owner, currency) = (source.owner, source.currency)
        }

        var description: String {
            "\(owner.merchant) in \(owner.isLive ? "live" : "test") \(currency.code)"
        }
    }

    var payouts: [Payout] = []
    var adjustments: [Adjustment] = []
    /// The open ones.
    var breaks: [ClearingBreak] = []
    var window = WindowOfDoubt()
    var balances: [(account: Account, funds: Balance.Funds)] = []

    static func read(beside books: ShardBooks, at node: isolated Node) async -> ShardMoney {
        var money = ShardMoney()
        guard let replica = node.router.shards.shard(books.group)?.replica else { return money }
        for case .record(.money(.payout(let one))) in await replica.allAggregates(.payout) {
            money.payouts.append(one)
        }
        let kind = AggregateKind(RecordKind.adjustment)
        for case .record(.money(.adjustment(let one))) in await replica.allAggregates(kind) {
            money.adjustments.append(one)
        }
        money.breaks = await replica.openBreaks()
        money.window = await replica.windowOfDoubt()
        var seen: Set<Account> = []
        let accounts =
            books.payments.map { Account(.payment($0)) }
            + money.payouts.map { Account(.payout($0)) }
        for account in accounts where seen.insert(account).inserted {
            let row = await replica.fetch(.books(account.owner, account.currency, in: books.group))
            money.balances.append(
                (account, Balance.Funds(LedgerBalances(row), in: account.currency)))
        }
        return money
    }
}
