package import Node
import Payments
import Primitives
import Records
import Treasury

/// `/admin/debts?mode=live`: the merchants' negative balances, the oldest first.
package struct DebtsPage: Codable, Sendable {
    package struct Row: Codable, Sendable {
        package let merchant: String
        package let name: String
        package let isClosed: Bool
        /// Positive, in the API's units.
        package let amount: Int64
        package let currency: String
        package let since: String
        package let days: Int64
        package let mayBeOlder: Bool
    }

    package private(set) var debts: [Row] = []
    /// The reason why a cluster in an older version has no list.
    package private(set) var refusal: String?

    /// Nil while a shard does not answer.
    init?(_ node: Node, _ parameters: [String: String]) async {
        let found: [Debt]
        do { found = try await Debts(node).all(isLive: parameters["mode"] == "live") } catch {
            guard case .tooOld = error else { return nil }
            refusal = AdminError(error).text
            return
        }
        guard !found.isEmpty else { return }
        guard let all = await MerchantAccounts(node).accounts() else { return nil }
        let accounts = Dictionary(all.map { ($0.id, $0) }) { first, _ in first }
        debts = found.map { debt in
            let account = accounts[debt.owner.merchant]
            return Row(
                merchant: "\(debt.owner.merchant)", name: account?.settings.name ?? "",
                isClosed: account?.closed != nil, amount: debt.amount.minorUnits,
                currency: debt.amount.currency.code, since: "\(debt.since)",
                days: debt.today.number - debt.since.number, mayBeOlder: debt.mayBeOlder)
        }
    }
}

/// Books a part of a merchant's debt as repaid, or writes it off.
package struct DebtInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable {
        case repaid
        case writeOff = "write-off"
    }
    package static let route = ChangeRoute(
        "debts", rule: .business, audit: AuditPolicy(.compliance))

    let merchant: String
    let mode: String
    let currency: String
    let amount: Int64
    let note: String

    package init(merchant: String, mode: String, currency: String, amount: Int64, note: String) {
        (self.merchant, self.mode, self.currency) = (merchant, mode, currency)
        (self.amount, self.note) = (amount, note)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        ChangeAnswer(try await book(action, isTrial: false, call.node))
    }

    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        do throws(AdminError) {
            var plan = PlanPage()
            plan.warnings = [
                try await book(action, isTrial: true, node),
                "this cannot be undone, and money that the amount has held back is paid out",
            ]
            return plan
        } catch { return PlanPage(refusal: error.text) }
    }

    private func book(_ action: Action, isTrial: Bool, _ node: Node) async throws(AdminError)
        -> String
    {
        let merchant = try MerchantID(parameter: merchant)
        guard mode == "live" || mode == "test" else { throw .wrong("mode") }
        guard let currency = Currency(code: currency) else { throw .wrong("currency") }
        guard !note.isEmpty, note.isShortLine else {
            throw .invalid("a note must be one line of up to 100 characters")
        }
        let booking = DebtBooking(
            owner: MerchantMode(merchant: merchant, isLive: mode == "live"),
            amount: Money(minorUnits: amount, currency: currency), isRepaid: action == .repaid,
            note: note)
        let answer: BreakAnswer
        do { answer = try await Debts(node).book(booking, isTrial: isTrial) } catch {
            throw AdminError(error)
        }
        return try answer.line()
    }
}
