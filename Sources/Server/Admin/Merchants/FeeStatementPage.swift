import Clearing
import Cluster
import ConfigText
import Environment
package import Gateway
import Node
import Payments
import Primitives
import Records
import Treasury

/// `/admin/fee-statement?merchant=ID&mode=live&month=2026-11&after=txn_…`: a portion of the fees
/// that a merchant has paid in a month of UTC. The caller adds up the portions' lines.
package struct FeeStatementPage: Codable, Sendable {
    package let merchant: String
    package let month: String
    package private(set) var name = ""
    package private(set) var hasEnded = false
    package private(set) var refusal: String?
    package var lines: [FeeStatement.Line] = []
    /// The `after` of the next portion; left out on the last.
    package var next: String?

    package static func name(of merchant: String, mode: String, month: String, after: String?)
        -> String
    {
        "fee-statement?"
            + PercentCoding.query([
                ("merchant", merchant), ("mode", mode), ("month", month), ("after", after),
            ])
    }

    /// Nil when a shard does not answer.
    init?(_ node: Node, _ parameters: [String: String]) async {
        (merchant, month) = (parameters["merchant"] ?? "", parameters["month"] ?? "")
        refusal = "write the month as 2026-11"
        guard let first = CivilDay(month + "-01"),
            let last = (28...31).compactMap({ [month] in CivilDay("\(month)-\($0)") }).last
        else { return }
        let days = first..<last.advanced(by: 1)
        let after = parameters["after"].flatMap { BalanceTransactionID($0) }
        refusal = "the parameter mode or after is missing or wrong"
        guard let isLive = ["live": true, "test": false][parameters["mode"]],
            after != nil || parameters["after", default: ""].isEmpty
        else { return }
        refusal = AdminError.noSuchMerchant.text
        guard let id = try? MerchantID(parameter: merchant) else { return }
        guard case .success(let found) = await MerchantAccounts(node).account(id) else {
            return nil
        }
        guard let account = found else { return }
        name = account.settings.name
        let reader = FeeReader(node, of: MerchantMode(merchant: id, isLive: isLive))
        refusal = "statements need version 15 of the cluster"
        guard await reader.hasReports else { return }
        // A restore's lost payments come back with their own dates.
        guard let answers = try? await MoneyOperations(node).ask(.window(.doubts(source: nil)))
        else { return nil }
        var isInDoubt = false
        for case .doubts(let doubts) in answers {
            for one in doubts where one.isOpen && one.isLive == isLive && !one.isBank {
                if one.firstDay <= last, first <= one.lastDay { isInDoubt = true }
            }
        }
        // The month may end, and retention may remove rows, during the reading.
        guard let before = await reader.time(),
            let portion = await reader.portion(in: days, after: after),
            let afterwards = await reader.time()
        else { return nil }
        if let removed = afterwards.removedThrough, first.start <= removed {
            refusal = "retention has removed transactions up to \(CivilDay(removed))"
            return
        }
        (lines, next) = (portion.fees.lines, portion.next?.description)
        (hasEnded, refusal) = (days.upperBound.start <= before.now && !isInDoubt, nil)
    }
}

private actor FeeReader: NodePart {
    let node: Node
    private let owner: MerchantMode

    /// Far below the time for which the console waits.
    private static let patience = Duration.seconds(2)

    init(_ node: Node, of owner: MerchantMode) { (self.node, self.owner) = (node, owner) }

    var hasReports: Bool { cluster.version.supports(.reports) }

    func time() async -> (now: Timestamp, removedThrough: Timestamp?)? {
        let asker = MerchantAsker(merchant: owner.merchant, isLive: owner.isLive)
        guard case .success(let time) = await router.ask(.time, by: asker, deadline: deadline)
        else { return nil }
        return time
    }

    func portion(in days: Range<CivilDay>, after start: BalanceTransactionID?) async
        -> (fees: FeeStatement, next: BalanceTransactionID?)?
    {
        let (ledger, end) = (JurisdictionLedger(node), loop.now + Self.patience)
        var (fees, cursor) = (FeeStatement(), start)
        repeat {
            guard let page = await ledger.transactions(of: owner, in: days, after: cursor) else {
                return nil
            }
            for transaction in page.found { fees.add(transaction) }
            cursor = page.hasMore ? page.found.last?.id : nil
        } while cursor != nil && loop.now < end
        return (fees, cursor)
    }
}
