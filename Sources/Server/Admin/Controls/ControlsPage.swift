import Node
import Payments
import Primitives
import Records
import Settings

/// `/admin/controls?merchant=ID`: a merchant's controls. Without `merchant`, the defaults.
package struct ControlsPage: Codable, Sendable {
    struct Amount: Codable, Sendable {
        let amount: Int64
        let currency: String

        init(_ money: Money) { (amount, currency) = (money.minorUnits, money.currency.code) }
    }

    package struct Entry: Codable, Sendable {
        package let control: String
        package let words: String
        package let reason: String
        package let since: String
        let setBy: String?
        /// Each of these is left out where the control has no such figure.
        private var limitRefunds: Bool?
        private var days: Int64?
        private var basisPoints: Int64?
        private var amounts: [Amount]?

        fileprivate init(_ given: Control) {
            (control, words, reason) = (given.terms.kind.rawValue, given.terms.words, given.reason)
            (since, setBy) = (CivilText.text(given.since), given.maker?.text)
            switch given.terms {
            case .hold(let limitsRefunds): limitRefunds = limitsRefunds
            case .pause: break
            case .delay(let dayCount): days = dayCount
            case .rollingReserve(let rate): (basisPoints, days) = (rate.basisPoints, rate.dayCount)
            case .fixedReserve(let all): amounts = all.map(Amount.init)
            case .dailyVolume(let amount): amounts = [Amount(amount)]
            }
        }
    }

    struct Order: Codable, Sendable {
        let id: String
        let mode: String
        let amount: Int64
        let currency: String
        /// The present one.
        let status: String
    }

    struct OwnAccount: Codable, Sendable {
        let link: String
        let mode: String
        let since: String
        let amounts: [Amount]
    }

    package let controls: [Entry]
    /// These are empty without a hold.
    private var begunOrders: [Order] = []
    private var furtherOrders = 0
    private var outOfReach: [OwnAccount] = []
    /// The same in sentences, and other warnings.
    package private(set) var notes: [String] = []

    /// Nil when a shard does not answer, or there is no such merchant.
    init?(_ node: Node, _ parameters: [String: String]) async {
        let store = ControlStore(node)
        guard let text = parameters["merchant"] else {
            guard let defaults = await store.defaults() else { return nil }
            controls = defaults.all.map { Entry($0) }
            noteRates(for: defaults)
            return
        }
        guard let id = MerchantID(text),
            case .success(let account?) = await MerchantAccounts(node).account(id)
        else { return nil }
        controls = account.controls.all.map { Entry($0) }
        noteRates(for: account.controls)
        guard account.controls.holdsPayouts else { return }
        guard let begun = await store.begunOrders(of: account) else { return nil }
        add(begun, furtherCount: account.controls.begun.furtherCount)
        for owner in [true, false].map({ MerchantMode(merchant: id, isLive: $0) }) {
            guard let sales = await store.ownAccountSales(of: owner) else { return nil }
            for one in sales { add(one) }
        }
    }

    private mutating func noteRates(for controls: MerchantControls) {
        guard let code = controls.dailyVolume?.currency.code else { return }
        notes.append(
            "Without an exchange rate to \(code), the daily volume estimates a common currency "
                + "and refuses any other. See sunny rates.")
    }

    private mutating func add(_ begun: [Payout], furtherCount: Int) {
        for payout in begun {
            let (money, mode) = (payout.terms.amount, payout.terms.owner.isLive ? "live" : "test")
            begunOrders.append(
                Order(
                    id: "\(payout.id)", mode: mode, amount: money.minorUnits,
                    currency: money.currency.code, status: payout.status.name))
            notes.append(
                "The order of \(payout.id) (\(money.formatted), \(mode) mode) had begun before "
                    + "the hold, and is \(payout.status.name)."
                    + (payout.isOpen ? " Only the bank can stop it." : ""))
        }
        furtherOrders = furtherCount
        if furtherCount > 0 {
            notes.append("\(furtherCount) further orders had begun: see the merchant's payouts.")
        }
    }

    private mutating func add(_ sales: OwnAccountSales) {
        let (mode, since) = (sales.isLive ? "live" : "test", CivilText.text(sales.since))
        outOfReach.append(
            OwnAccount(
                link: sales.link, mode: mode, since: since, amounts: sales.amounts.map(Amount.init))
        )
        let sum = sales.amounts.map(\.formatted).joined(separator: ", ")
        notes.append(
            "The hold cannot reach the merchant's own account at \(sales.link) (\(mode) mode), "
                + "which has got \(sum.isEmpty ? "nothing" : sum) since \(since). "
                + "A pause stops new payments.")
    }
}

extension ControlTerms {
    var words: String {
        func days(_ count: Int64) -> String { count == 1 ? "1 day" : "\(count) days" }
        return switch self {
        case .hold(let limitsRefunds):
            "payouts are held" + (limitsRefunds ? ", and refunds are limited to the balance" : "")
        case .pause: "new payments are paused"
        case .delay(let dayCount): "payouts are delayed by \(days(dayCount))"
        case .rollingReserve(let rate):
            "\(ExchangeRate(rate.basisPoints, over: 100)?.decimal ?? "0") % of sales is reserved "
                + "for \(days(rate.dayCount))"
        case .fixedReserve(let amounts):
            "a reserve of \(amounts.map(\.formatted).joined(separator: " and ")) is kept"
        case .dailyVolume(let amount): "a day's payments are limited to \(amount.formatted)"
        }
    }
}
