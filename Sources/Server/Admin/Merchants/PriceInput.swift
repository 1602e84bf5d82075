package import Node
import Payments
import Primitives
import Records

/// Sets or removes a merchant's price for one payment method, or for the cards of one origin.
package struct PriceInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case price }
    package static let route = ChangeRoute(
        "merchants", rule: .business, audit: AuditPolicy(.merchant))

    let merchant: String
    let method: String
    package var origin: String?
    /// A part that is left out is zero.
    package var basisPoints, fixedMinorUnits: Int?
    let remove: Bool

    package init(merchant: String, method: String, remove: Bool) {
        (self.merchant, self.method, self.remove) = (merchant, method, remove)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let change = try await AccountChange(of: merchant, call)
        return try await change.commit(.update(applied(to: change.before)))
    }

    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        do throws(AdminError) {
            let id = try MerchantID(parameter: merchant)
            guard case .success(let account) = await MerchantAccounts(node).account(id) else {
                throw .silentMerchant
            }
            _ = try applied(to: account)
            return PlanPage()
        } catch { return PlanPage(refusal: error.text) }
    }

    private func applied(to account: Account?) throws(AdminError) -> AccountSettings {
        guard var settings = account?.settings else { throw .noSuchMerchant }
        let new = try price()
        let others = settings.prices.filter { $0.method != new.method || $0.origin != new.origin }
        if remove, others == settings.prices { throw AdminError(404, "there is no such price") }
        guard remove || new.origin == nil || settings.profile.country != nil else {
            throw .invalid(
                "a card's origin needs the merchant's country: set it with "
                    + "sunny merchants update --country")
        }
        settings.prices = (others + (remove ? [] : [new])).sorted {
            ($0.method.rawValue, $0.origin?.rawValue ?? .max)
                < ($1.method.rawValue, $1.origin?.rawValue ?? .max)
        }
        return settings
    }

    private func price() throws(AdminError) -> MethodPrice {
        let kinds = [.card] + Instrument.Kind.regional
        guard let kind = kinds.first(where: { $0.name == method }) else {
            throw .invalid("the method must be one of \(kinds.map(\.name).joined(separator: ", "))")
        }
        let place = CardOrigin.allCases.first { $0.name == origin }
        guard origin == nil || place != nil && kind == .card else {
            throw .invalid("only cards have an origin: domestic, regional or international")
        }
        guard remove == (basisPoints == nil && fixedMinorUnits == nil) else {
            throw .invalid("either give basis points or fixed minor units, or remove the price")
        }
        let price = MethodPrice(
            kind, origin: place, basisPoints: Int64(basisPoints ?? 0),
            fixedMinorUnits: Int64(fixedMinorUnits ?? 0))
        guard let price else {
            throw .invalid(
                "a price takes 0 to 10000 basis points, and 0 to "
                    + "\(MethodPrice.fixedMinorUnitsMax) fixed minor units")
        }
        return price
    }
}
