import MerchantAPI
package import Node
import Payments
import Primitives
import Records
import Topology

/// Creates a merchant, or changes its settings. A setting that is left out stays.
package struct MerchantInput: AdminInput, Equatable {
    package enum Action: String, CaseIterable, Sendable { case create, update }
    package static let route = ChangeRoute(
        "merchants", rule: .business, audit: AuditPolicy(.merchant),
        longDigits: ["tax_id": .identifiers(digitsMax: .max)])

    package var merchant, name, jurisdiction: String?
    package var country, line1, line2, city, postalCode, state, taxId: String?
    /// Each is a number, or `usual`.
    package var cardDeclines, addressDeclines, keyRequests: String?
    package var settlementCurrencies: String?
    package var conversionBasisPoints, basisPoints, fixedMinorUnits, disputeMinorUnits: Int?
    /// Each is a number, or `none`.
    package var testBalanceLimit, liveBalanceLimit: String?

    package init() {}

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let node = call.node
        let usual = AccountSettings(name: "", fees: node.usualFees)
        let version = await node.clusterStatus().topology.version
        guard action == .create else {
            let change = try await AccountChange(of: merchant ?? "", call)
            guard let old = change.before?.settings else { throw .noSuchMerchant }
            return try await change.commit(.update(applied(to: old, isNew: false, in: version)))
        }
        let settings = try applied(to: usual, isNew: true, in: version)
        let chosen = await MerchantAccounts(node).newMerchant(in: jurisdiction)
        guard let id = try merchant.map(MerchantID.init(parameter:)) ?? chosen else {
            throw AdminError(404, "no shard is in \(jurisdiction ?? "")")
        }
        guard let defaults = await ControlStore(node).defaults()?.all else {
            throw ControlInput.silentDefaults
        }
        return try await AccountChange(new: id, call).commit(
            defaults.isEmpty ? .create(settings, keys: []) : .createUnder(defaults, settings))
    }

    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        guard action == .create else { return nil }
        let version = await node.clusterStatus(ofShards: []).topology.version
        do throws(AdminError) {
            guard name != nil else { throw .wrong("name") }
            let usual = AccountSettings(name: "", fees: node.usualFees)
            _ = try applied(to: usual, isNew: true, in: version)
        } catch { return PlanPage(refusal: error.text) }
        let hasShard = await MerchantAccounts(node).newMerchant(in: jurisdiction) != nil
        return PlanPage(refusal: hasShard ? nil : "no shard is in \(jurisdiction ?? "")")
    }

    /// Fixed fees keep their currency until one of them is set again.
    private func applied(to old: AccountSettings, isNew: Bool, in version: ClusterVersion)
        throws(AdminError) -> AccountSettings
    {
        try checkName()
        let profile: MerchantProfile
        let settlement: SettlementTerms?
        do throws(TypingError) {
            profile = try applied(to: old.profile)
            settlement = try applied(to: old.settlement)
        } catch { throw .invalid("\(error)") }
        let points = try fee(basisPoints, "basis_points", max: 10_000)
        let fixed = try fee(fixedMinorUnits, "fixed_minor_units", max: 100_000)
        let dispute = try fee(disputeMinorUnits, "dispute_minor_units", max: 10_000_000)
        let setsFees =
            (isNew || fixed != nil || dispute != nil) && version.supports(.settlementFees)
        return try AccountSettings(
            name: name ?? old.name,
            fees: FeeSchedule(
                basisPoints: points ?? old.fees.basisPoints,
                fixedMinorUnits: fixed ?? old.fees.fixedMinorUnits,
                disputeMinorUnits: dispute ?? old.fees.disputeMinorUnits,
                currency: setsFees ? settlement?.defaultCurrency : old.fees.currency),
            testBalanceLimit: limit(testBalanceLimit, "test_balance_limit", old.testBalanceLimit),
            liveBalanceLimit: limit(liveBalanceLimit, "live_balance_limit", old.liveBalanceLimit),
            limits: TrafficLimits(
                cardDeclines: count(cardDeclines, "card_declines", old.limits.cardDeclines),
                addressDeclines: count(
                    addressDeclines, "address_declines", old.limits.addressDeclines),
                keyRequests: count(keyRequests, "key_requests", old.limits.keyRequests)),
            profile: profile, settlement: settlement, prices: old.prices)
    }

    private func checkName() throws(AdminError) {
        guard let name else { return }
        guard !name.isEmpty, name.isShortLine else { throw .wrong("name") }
        guard StatementText.make(name: name) == nil else { return }
        throw .invalid(
            "card statements show only Latin letters, and nothing of this name: add a name in them "
                + "after a space, as in \"\(name) Corner Shop\"")
    }

    private func fee(_ value: Int?, _ name: String, max: Int) throws(AdminError) -> Int64? {
        guard (0...max).contains(value ?? 0) else { throw .wrong(name) }
        return value.map { Int64($0) }
    }

    private func count(_ text: String?, _ name: String, _ old: Int?) throws(AdminError) -> Int? {
        guard let text, text != "usual" else { return text == nil ? old : nil }
        guard let number = Int(text), (1...1_000_000_000).contains(number) else {
            throw .wrong(name)
        }
        return number
    }

    private func limit(_ text: String?, _ name: String, _ old: BalanceLimit?) throws(AdminError)
        -> BalanceLimit?
    {
        guard let text, text != "none" else { return text == nil ? old : nil }
        guard let number = Int64(text), (0...BalanceLimit.maximum).contains(number) else {
            throw .wrong(name)
        }
        return .everywhere(number)
    }

    private func applied(to old: MerchantProfile) throws(TypingError) -> MerchantProfile {
        var profile = old
        for part in MerchantProfile.Part.allCases {
            let text =
                switch part {
                case .country: country
                case .line1: line1
                case .line2: line2
                case .city: city
                case .postalCode: postalCode
                case .state: state
                case .taxID: taxId
                }
            if let text { try profile.set(part, typed: text) }
        }
        return profile
    }

    private func applied(to old: SettlementTerms?) throws(TypingError) -> SettlementTerms? {
        let list = try settlementCurrencies.map(Self.list) ?? old?.currencies ?? []
        guard !list.isEmpty else {
            guard conversionBasisPoints == nil else {
                throw TypingError("a conversion fee needs settlement currencies")
            }
            return nil
        }
        let usual = old?.feeBasisPoints ?? SettlementTerms.usualFeeBasisPoints
        let points = conversionBasisPoints.map { Int64($0) } ?? usual
        guard let terms = SettlementTerms(currencies: list, feeBasisPoints: points)
        else { throw TypingError("the conversion fee takes 0 to 10000 basis points") }
        return terms
    }

    private static func list(_ text: String) throws(TypingError) -> [Currency] {
        let codes = text.lowercased().split { $0 == "," || $0 == " " }
        if codes == ["none"] { return [] }
        let remedy = "name settlement currencies such as eur,usd, or none"
        guard !codes.isEmpty else { throw TypingError(remedy) }
        var list: [Currency] = []
        for code in codes {
            guard let currency = Currency(code: code), currency.isCurrent else {
                let shown = String(code).isShortLine ? code : "this"
                throw TypingError("\(shown) is not a current currency: \(remedy)")
            }
            if !list.contains(currency) { list.append(currency) }
        }
        return list
    }
}
