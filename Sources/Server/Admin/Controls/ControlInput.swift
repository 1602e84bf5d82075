import Cluster
package import Node
import Payments
import Primitives
import Records

/// Sets or lifts one control of a merchant, or one of the defaults for new merchants.
package struct ControlInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable {
        case set, lift
        case setDefault = "set-default"
        case liftDefault = "lift-default"

        fileprivate var sets: Bool { self == .set || self == .setDefault }
        fileprivate var isDefault: Bool { self == .setDefault || self == .liftDefault }
    }

    /// A reason may name a suspicion, so the merchant's own log has no such line.
    package static let route = ChangeRoute(
        "controls", rule: .business, audit: AuditPolicy(.compliance))

    let merchant: String?
    let control: String
    let reason: String
    package var limitRefunds = false
    package var days, basisPoints: Int64?
    /// In minor units, such as `usd:50000`. A fixed reserve takes a list.
    package var amount: String?

    package init(merchant: String?, control: String, reason: String) {
        (self.merchant, self.control, self.reason) = (merchant, control, reason)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let (change, words) = try await judge(action, on: call.node)
        guard let merchant else {
            guard await ControlStore(call.node).changeDefault(change, by: call.maker) else {
                throw Self.silentDefaults
            }
            return ChangeAnswer(words)
        }
        let id = try MerchantID(parameter: merchant)
        let reply = await MerchantAccounts(call.node)
            .change(.control(change), of: id, by: call.maker)
        guard case .done(let account) = reply else { throw .silentMerchant }
        let begun = account.controls.begun
        guard case .set(.hold, _) = change, !begun.named.isEmpty else { return ChangeAnswer(words) }
        // Keeps the audit log's line short.
        let ids = begun.named.prefix(10).map(\.description)
        let restCount = begun.named.count - ids.count + begun.furtherCount
        return ChangeAnswer(
            "\(words); these orders had begun: \(ids.joined(separator: ", "))"
                + (restCount > 0 ? " and \(restCount) more" : ""))
    }

    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        do throws(AdminError) {
            var plan = PlanPage()
            plan.warnings = [try await judge(action, on: node).words]
            return plan
        } catch { return PlanPage(refusal: error.text) }
    }

    static let silentDefaults = AdminError(
        503, "the shard with the default controls does not answer now: try again")

    /// The change, and its effect in words.
    private func judge(_ action: Action, on node: Node) async throws(AdminError)
        -> (change: ControlChange, words: String)
    {
        guard let kind = ControlKind(rawValue: control) else {
            let names = ControlKind.allCases.map(\.rawValue).joined(separator: ", ")
            throw .invalid("the control must be one of \(names)")
        }
        guard reason.isShortLine, reason.utf8.count <= 400, !reason.allSatisfy(\.isWhitespace)
        else { throw .invalid("give the reason as one line of up to 100 characters") }
        guard (merchant == nil) == action.isDefault else { throw .wrong("merchant") }
        let terms = action.sets ? try terms(of: kind) : nil
        guard await node.supports(.merchantControls) else {
            throw .tooOld(await ControlStore(node).olderNode)
        }
        let controls = try await present(on: node)
        let before = controls[kind]?.terms
        let scope = action.isDefault ? "for new merchants, " : ""
        guard let terms else {
            let words =
                before.map { "this ends: \($0.words)" } ?? "no \(control) is set, so nothing ends"
            return (.lift(kind), scope + words)
        }
        let earlier = before.flatMap { $0 == terms ? nil : " (before: \($0.words))" } ?? ""
        return (.set(terms, reason: reason), scope + terms.words + earlier)
    }

    private func present(on node: Node) async throws(AdminError) -> MerchantControls {
        guard let merchant else {
            guard let found = await ControlStore(node).defaults() else { throw Self.silentDefaults }
            return found
        }
        switch await MerchantAccounts(node).account(try MerchantID(parameter: merchant)) {
        case .success(let account?): return account.controls
        case .success(nil): throw .noSuchMerchant
        case .failure: throw .silentMerchant
        }
    }

    /// Refuses a figure of another control, which an operator would believe to be in force.
    private func terms(of kind: ControlKind) throws(AdminError) -> ControlTerms {
        let (period, amounts) = ("1 to \(ReserveTerms.dayCountMax) days", try amounts())
        let terms: ControlTerms?
        let (figureCount, needs): (Int, String)
        switch kind {
        case .hold:
            terms = .hold(limitsRefunds: limitRefunds)
            (figureCount, needs) = (limitRefunds ? 1 : 0, "the limit of refunds")
        case .pause: (terms, figureCount, needs) = (.pause, 0, "a reason")
        case .delay:
            terms = days.map { .delay(dayCount: $0) }
            (figureCount, needs) = (1, "a period, of \(period)")
        case .rollingReserve:
            terms = ReserveTerms.Rolling(basisPoints: basisPoints ?? 0, dayCount: days ?? 0)
                .map { .rollingReserve($0) }
            (figureCount, needs) = (2, "1 to 10000 basis points, and a period of \(period)")
        case .fixedReserve:
            terms = .fixedReserve(amounts)
            (figureCount, needs) = (1, "amounts, one for each currency: usd:50000,eur:20000")
        case .dailyVolume:
            terms = amounts.count == 1 ? .dailyVolume(amounts[0]) : nil
            (figureCount, needs) = (1, "one amount, such as usd:500000")
        }
        let given: [Bool] = [limitRefunds, days != nil, basisPoints != nil, amount != nil]
        guard let terms, terms.isWithinBounds, given.count(where: { $0 }) == figureCount else {
            let verb = given.count(where: { $0 }) > figureCount ? "takes only" : "needs"
            throw .invalid("\(control) \(verb) \(needs)")
        }
        return terms
    }

    private func amounts() throws(AdminError) -> [Money] {
        var found: [Money] = []
        for text in (amount ?? "").lowercased().split(whereSeparator: { $0 == "," || $0 == " " }) {
            let parts = text.split(separator: ":", omittingEmptySubsequences: false)
            guard parts.count == 2, let currency = Currency(code: parts[0]),
                let number = Int64(parts[1]), (1...ControlTerms.amountMax).contains(number)
            else {
                throw .invalid(
                    "write an amount as a currency and 1 to \(ControlTerms.amountMax) of its "
                        + "minor units, such as usd:50000 for $500.00")
            }
            guard number % currency.amountStep == 0 else {
                throw .invalid(
                    "amounts in \(currency.code) are multiples of \(currency.amountStep)")
            }
            found.append(Money(minorUnits: number, currency: currency))
        }
        return found.sorted { $0.currency < $1.currency }
    }
}
