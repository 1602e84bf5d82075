import Clearing
import Gateway
package import Node
import Payments
import Primitives
import Records

/// `/admin/payout-plan?merchant=ID&mode=test`: when and where a merchant is paid.
package struct PayoutPlanPage: Codable, Sendable {
    package struct Account: Codable, Sendable {
        package let endsIn: String
        package let holder: String
        /// Nil for all other currencies.
        package let currency: String?
        package let usableFrom: String
    }

    package struct Held: Codable, Sendable {
        package let amount: Int64
        package let currency: String
        package let reason: String
        package let words: String
        /// The earliest first; left out where no part has a date.
        package let releases: [Release]?
    }

    package struct Release: Codable, Sendable {
        package let amount: Int64
        package let day: String
    }

    package let schedule: String
    package let accounts: [Account]
    /// Money that the next payouts will not have; left out before version 18.
    package private(set) var heldBack: [Held]?
    /// Whether the node's file has a bank in this mode; left out by older releases.
    package private(set) var hasBank: Bool?

    fileprivate init(_ plan: PayoutPlan) {
        schedule = plan.schedule.rawValue
        accounts = plan.accounts.map {
            Account(
                endsIn: String($0.number.suffix(4)), holder: $0.holder, currency: $0.currency?.code,
                usableFrom: "\($0.usableFrom)")
        }
    }

    package init?(_ node: Node, _ parameters: [String: String]) async {
        guard let merchant = MerchantID(parameters["merchant"] ?? "") else { return nil }
        let owner = MerchantMode(merchant: merchant, isLive: parameters["mode"] == "live")
        await self.init(node, of: owner)
    }

    init?(_ node: Node, of owner: MerchantMode) async {
        guard let plan = try? await MoneyOperations(node).plan(of: owner) else { return nil }
        self.init(plan)
        hasBank = MoneyOperations(node).sources.contains { $0.isBank && $0.isLive == owner.isLive }
        do throws(MoneyObstacle) {
            heldBack = try await MoneyOperations(node).heldFunds(of: owner)?.map { held in
                let releases = held.releases.map { Release(amount: $0.amount, day: "\($0.day)") }
                return Held(
                    amount: held.amount.minorUnits, currency: held.amount.currency.code,
                    reason: held.reason.rawValue, words: held.reason.words,
                    releases: releases.isEmpty ? nil : releases)
            }
        } catch {
            return nil
        }
    }
}

/// Changes a merchant's schedule of payouts, or adds a bank account.
package struct PayoutPlanInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case plan }
    package static let route = ChangeRoute(
        "settlement", rule: .business,
        audit: AuditPolicy(.merchant, except: ["account": .operators]),
        longDigits: ["account": .bankAccount])

    let merchant: String
    let mode: String?
    let schedule: String?
    let account: String?
    let holder: String?
    let currency: String?

    package init(
        merchant: String, mode: String?, schedule: String?, account: String?, holder: String?,
        currency: String?
    ) {
        (self.merchant, self.mode, self.schedule) = (merchant, mode, schedule)
        (self.account, self.holder, self.currency) = (account, holder, currency)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard let merchant = MerchantID(merchant) else { throw .noSuchMerchant }
        let owner = MerchantMode(merchant: merchant, isLive: mode == "live")
        let schedule = schedule.flatMap { PayoutPlan.Schedule(rawValue: $0) }
        guard schedule != nil || self.schedule == nil else {
            throw .invalid("the schedule must be manual, daily, weekly or monthly")
        }
        let currency = currency.flatMap { Currency(code: $0) }
        guard currency != nil || self.currency == nil else {
            throw .invalid("there is no such currency")
        }
        let (number, holder) = (account?.filter { !$0.isWhitespace }.uppercased(), holder ?? "")
        if let number {
            guard BankAccount.isNumber(number) else {
                throw .invalid(
                    "the account must be an IBAN with valid check digits, or ROUTING/ACCOUNT")
            }
            // A spreadsheet would take another beginning for a formula.
            guard holder.isShortLine, holder.utf8.count <= 280,
                holder.first.map({ $0.isLetter || $0.isNumber }) == true
            else {
                throw .invalid(
                    "the holder's name must be one short line that begins with a letter or digit")
            }
            for source in MoneyOperations(call.node).sources where source.isLive == owner.isLive {
                if let refusal = source.refusal(ofHolder: holder) { throw .invalid(refusal) }
            }
        }
        let plans = try await call.money { money throws(MoneyObstacle) in
            let before = try await money.plan(of: owner)
            let account = number.map { ($0, holder, currency) }
            return [before, try await money.change(before, schedule: schedule, account: account)]
        }
        let texts = plans.map { ChangeAnswer(json: PayoutPlanPage($0)).line }
        return ChangeAnswer(texts[1], logged: texts.joined(separator: " -> "))
    }

    /// Only a change of the schedule has a plan.
    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        guard account == nil, let wanted = PayoutPlan.Schedule(rawValue: schedule ?? "") else {
            return nil
        }
        guard let now = await PayoutPlanPage(node, ["merchant": merchant, "mode": mode ?? "test"])
        else { return PlanPage(refusal: "there is no such merchant, or its shard does not answer") }
        guard now.schedule != wanted.rawValue else {
            return PlanPage(refusal: "the schedule is \(now.schedule) already")
        }
        var plan = PlanPage()
        plan.warnings = ["the schedule changes from \(now.schedule) to \(wanted.rawValue)"]
        return plan
    }
}
