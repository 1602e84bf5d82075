import Accounting
import Chaos
import Node
import Payments
import Primitives
import Topology
import Treasury

/// Holds the provider's books, which come from the postings, against the ledger's running sums.
final class ProviderBookChecks {
    private unowned let run: SimulationRun
    private var ended: (period: BooksPeriod, books: ProviderBooks, at: Duration)?

    /// Timers may book something between two readings, but not between each two.
    private static let readingCount = 3

    init(_ run: SimulationRun) { self.run = run }

    /// Keeps the books of the days so far, which may never change.
    func noteEndedDays() throws {
        let first = CivilDay(run.world.parameters.wallStart)
        let period = BooksPeriod(isLive: false, days: first..<run.calendar.today)
        if let books = try read(period), books.hasEnded {
            ended = (period, books, run.world.elapsed)
        }
    }

    func violations(in books: Books) throws -> [String] {
        guard run.gateway.topology.version.supports(.postings) else { return [] }
        let converted = books.payments.filter { $0.conversion != nil && !$0.disputes.isEmpty }
        let pooled = Set(converted.map(\.terms.amount.currency.code))
        var found = try differences(from: books.snapshot.money, pooled)
        for _ in 1..<Self.readingCount where !found.isEmpty {
            found = try differences(
                from: GatewaySnapshot.read(run.gateway, withMoney: true).money, pooled)
        }
        found += try reserveDifferences(from: books.snapshot.money)
        guard let ended, !run.operations.mayHaveLost(archivedAt: ended.at) else { return found }
        run.count("ended_days_compared")
        guard case let again = try read(ended.period), again != ended.books else { return found }
        let rows = again?.balances.filter { !ended.books.balances.contains($0) } ?? []
        return found + ["P6 the books of ended days have changed: \(rows.prefix(3))"]
    }

    /// - Parameter pooled: currencies with disputes of converted payments. The ledger's sums have
    ///   their holds by link and the trial balance by merchant, so only the totals can be compared.
    private func differences(from money: [ShardMoney], _ pooled: Set<String>) throws -> [String] {
        var rest = money.map(\.sums).reduce([:]) { $0.merging($1, uniquingKeysWith: +) }
        var debts: [String] = []
        for isLive in run.scenario.cluster.links.contains(where: \.isLive)
            ? [false, true] : [false]
        {
            let today = CivilDay(isLive ? run.calendar.wallNow : run.calendar.now)
            let days = today.firstOfMonth..<today.advanced(by: 1).firstOfNextMonth
            for row in try read(BooksPeriod(isLive: isLive, days: days))?.balances ?? [] {
                rest[ShardMoney.name(of: row.account, row.party, row.currency.code), default: 0] -=
                    row.closing
            }
            debts += try run.desk.ask { try await Debts($0).all(isLive: isLive) }
                .map { "\($0.name) \($0.amount.minorUnits)" }
        }
        for code in pooled.sorted() {
            let holds = rest.filter {
                $0.key.hasPrefix(LedgerAccount.disputeHold.name) && $0.key.hasSuffix(code)
            }
            rest = rest.filter { holds[$0.key] == nil }
            rest[ShardMoney.name(of: .disputeHold, "all", code)] = holds.values.reduce(0, +)
        }
        let owed = money.flatMap(\.balances).filter { $0.sums.merchantBalance < 0 }.map {
            "\($0.owner.merchant):\($0.currency.code) \(-$1.merchantBalance)"
        }
        return rest.filter { $0.value != 0 }.sorted(by: <).map {
            "P6 the trial balance differs from the ledger by \($1) in \($0)"
        }
            + (debts.sorted() == owed.sorted()
                ? [] : ["P6 the listed debts \(debts) are not \(owed)"])
    }

    /// Reserves are empty once the books close, so only their turnover shows missing moves.
    private func reserveDifferences(from money: [ShardMoney]) throws -> [String] {
        var rest: [String: Int64] = [:]
        for move in money.flatMap(\.adjustments) where move.isReserve && !move.owner.isLive {
            let name = ShardMoney.name(
                of: move.from, "\(move.owner.merchant)", move.amount.currency.code)
            rest[name, default: 0] += abs(move.amount.minorUnits)
        }
        guard !rest.isEmpty else { return [] }
        let first = CivilDay(run.world.parameters.wallStart).advanced(by: -1).firstOfMonth
        let days = first..<run.calendar.today.advanced(by: 1).firstOfNextMonth
        for row in try read(BooksPeriod(isLive: false, days: days))?.balances ?? []
        where row.account == .merchantReserve {
            rest[ShardMoney.name(of: row.account, row.party, row.currency.code), default: 0] -=
                row.debits + row.credits
        }
        return rest.filter { $0.value != 0 }.sorted(by: <).map {
            "P6 the turnover differs from the reserve's moves by \($1) in \($0)"
        }
    }

    /// Nil for a period before the upgrade.
    private func read(_ period: BooksPeriod) throws -> ProviderBooks? {
        try run.desk.ask { node -> [ProviderBooks] in
            let result = await NodeBooks(node).read(period)
            if case .failure(.notItemized) = result { return [] }
            return [try result.get()]
        }.first
    }
}
