import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore

/// Books money into merchants' reserves and out of them, as `Withholding` asks. In the lane.
struct ReserveKeeper {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }

    func review(_ owner: MerchantMode) async { _ = await reviewedBalance(of: owner) }

    func reviewedBalance(of owner: MerchantMode) async -> Balance {
        let balance = await replica.balance(of: owner)
        var hasMoved = false
        for funds in balance.funds where await review(owner, funds.currency) { hasMoved = true }
        return hasMoved ? await replica.balance(of: owner) : balance
    }

    /// Returns whether it has moved money.
    func review(_ owner: MerchantMode, _ currency: Currency) async -> Bool {
        let now = shard.clock.now(isLive: owner.isLive)
        let withholding = await replica.withholding(of: owner, currency, on: CivilDay(now))
        let books = LedgerBalances(await replica.fetch(.books(owner, currency, in: replica.group)))
        let amount = Money(minorUnits: withholding.release(in: books), currency: currency)
        guard amount.minorUnits != 0 else { return false }
        let move = Adjustment(
            stem: IdentifierStem(slot: owner.merchant.stem.slot, random: shard.random),
            owner: owner, created: now, link: "", subjects: [], amount: amount,
            from: .merchantReserve, to: .merchantAvailable)
        return await shard.proposeCertainly([.recordChanged(.money(.adjustment(move)), told: nil)])
    }
}
