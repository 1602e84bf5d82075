import Accounting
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
    /// Those of them that are about no payment of this shard, as after a split.
    var breaksOfOthers: [ClearingBreak] = []
    var window = WindowOfDoubt()
    var balances: [(account: Account, sums: LedgerBalances)] = []
    /// The posted sums of the provider's accounts in both modes, by `name(of:_:_:)`.
    var sums: [String: Int64] = [:]

    static func name(of account: LedgerAccount, _ party: String, _ currency: String) -> String {
        "\(account.name) of \(party) in \(currency)"
    }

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
        money.breaksOfOthers = money.breaks.filter { found in
            guard let id = PaymentID(found.subject) else { return false }
            return !books.payments.contains { $0.id == id }
        }
        money.window = await replica.windowOfDoubt()
        var seen: Set<Account> = []
        let accounts =
            books.payments.map { Account(.payment($0)) }
            + money.payouts.map { Account(.payout($0)) }
        for account in accounts where seen.insert(account).inserted {
            let row = await replica.fetch(.books(account.owner, account.currency, in: books.group))
            money.balances.append((account, LedgerBalances(row)))
        }
        await money.addSums(of: replica)
        return money
    }

    private mutating func addSums(of replica: Replica<GatewayMachine>) async {
        var portions = replica.keyedPortions(.books) { Array(zip($0, $1)) }
        while let portion = await portions.next() {
            // The other rows are carried by splits, and cancel out.
            for (key, row) in portion where ["acct_", "link:"].contains(where: key.id.hasPrefix) {
                let parts = key.id.trimmingPrefix("link:").split(
                    separator: ":", omittingEmptySubsequences: false
                ).map(String.init)
                add(LedgerBalances(row), of: parts[0], in: parts[1])
            }
        }
        for kind in [AggregateKind.cursor, .progress] {
            for case .money(let row) in await replica.allAggregates(kind) {
                guard let account = row.bookAccount, let source = BookSource(account.cursor.source),
                    source.merchant == nil
                else { continue }
                for (currency, books) in account.books {
                    add(books, of: source.link, in: currency.code)
                }
            }
        }
    }

    private mutating func add(_ books: LedgerBalances, of party: String, in currency: String) {
        for account in LedgerAccount.allCases where books[account] != 0 {
            sums[Self.name(of: account, party, currency), default: 0] += books[account]
        }
    }
}

extension LedgerBalances {
    /// A merchant's available money with its reserve.
    var settled: Int64 { -self[.merchantAvailable] - self[.merchantReserve] }
}
