package import Payments
package import Primitives

/// A regional method as the caller wrote it, checked and not sealed yet. No error repeats a number.
package struct RegionalDraft: Sendable {
    private enum Content {
        case plain(RegionalInstrument)
        case taxID(TaxID)
        case account(IBAN)
        case phone(PhoneNumber, MobileProvider)
    }

    private let content: Content
    var billing: BillingDetails
    private(set) var metadata: Metadata = []

    private static let numberPaths: [Instrument.Kind: [String]] = [
        .pix: ["billing_details", "tax_id"], .sepaDebit: ["sepa_debit", "iban"],
        .mobileMoney: ["mobile_money", "phone"],
    ]
    /// The parameters whose values are sealed.
    static let numberNames = numberPaths.values.flatMap {
        [Parameters.name(of: $0), Parameters.name(of: ["payment_method_data"] + $0)]
    }

    /// Reads the method's own parameters below `prefix`, which is empty or the name of a group.
    init(
        _ kind: Instrument.Kind, _ parameters: inout Parameters, below prefix: String,
        in context: ReadingContext
    ) throws(APIError) {
        guard context.clusterVersion.supports(.regionalMethods) else { throw .beingUpdated }
        let name = Names(prefix: prefix)
        _ = try parameters.group(name(kind.name))
        var number: SensitiveBytes?
        if Self.numberPaths[kind] != nil {
            number = try parameters.takeSecret(name.number(of: kind), mayBeEmpty: true)
        }
        let choice: String? =
            switch kind {
            case .ideal: try parameters.clearableText(name("ideal", "bank"))
            case .mobileMoney: try parameters.clearableText(name("mobile_money", "provider"))
            default: nil
            }
        try self.init(
            kind, number: number, choice: choice,
            billing: try parameters.billingDetails(name("billing_details")), isLive: context.isLive,
            below: prefix)
        metadata = try parameters.metadata(name("metadata"))
    }

    /// - Parameters:
    ///   - number: the IBAN, phone number or tax id, as it was typed.
    ///   - choice: the name of the wallet's provider, or of the bank.
    package init(
        _ kind: Instrument.Kind, number: SensitiveBytes?, choice: String? = nil,
        billing: BillingDetails, isLive: Bool, below prefix: String = ""
    ) throws(APIError) {
        let (name, typed) = (Names(prefix: prefix), number?.isEmpty == false ? number : nil)
        self.billing = billing
        switch (kind, typed) {
        case (.card, _), (.processorPage, _):
            throw .invalid(
                "Invalid \(name("type")): it is no regional method.", param: name("type"))
        case (.sepaDebit, nil), (.mobileMoney, nil): throw .missing(name.number(of: kind))
        case (.sepaDebit, let typed?): content = try Self.account(typed, billing, name)
        case (.mobileMoney, let typed?): content = try Self.phone(typed, choice, name)
        case (.pix, let typed?): content = try Self.taxID(typed, isLive: isLive, name)
        case (.pix, nil): content = .plain(.pix(nil))
        case (.ideal, _):
            let banks = IDEALMethod.banks.map(\.name)
            guard choice.map(banks.contains) ?? true else {
                throw Self.notAmong(banks, name("ideal", "bank"))
            }
            content = .plain(.ideal(bank: choice))
        case (.alipay, _): content = .plain(.alipay)
        case (.wechatPay, _): content = .plain(.wechatPay)
        case (.upi, _): content = .plain(.upi)
        }
    }

    var kind: Instrument.Kind { instrument(fingerprint: "").kind }

    /// The characters that are to be sealed.
    var number: SensitiveBytes? {
        switch content {
        case .plain: nil
        case .taxID(let id): id.characters
        case .account(let iban): iban.characters
        case .phone(let phone, _): phone.characters
        }
    }

    func instrument(fingerprint: String) -> RegionalInstrument {
        switch content {
        case .plain(let instrument): instrument
        case .taxID(let id): .pix(id.kind)
        case .account(let iban): .sepaDebit(iban.facts(fingerprint: fingerprint))
        case .phone(let phone, let provider):
            .mobileMoney(phone.facts(provider: provider, fingerprint: fingerprint))
        }
    }

    private static func account(
        _ typed: SensitiveBytes, _ billing: BillingDetails, _ name: Names
    ) throws(APIError) -> Content {
        let iban: IBAN
        do {
            iban = try typed.read { (bytes) throws(IBAN.Fault) in try IBAN(bytes) }
        } catch {
            let reason =
                switch error {
                case .malformed: "it has a country's two letters, two digits, and letters or digits"
                case .outsideSEPA(let country): "accounts in \(country) take no SEPA debits"
                case .length(let country, let count): "one of \(country) has \(count) characters"
                case .checkDigits: "its check digits do not fit, so a character is mistyped"
                }
            throw .invalid(
                "The IBAN is invalid: \(reason).", code: "invalid_bank_account_iban",
                param: name.number(of: .sepaDebit))
        }
        var needed = [
            (billing.name, name("billing_details", "name")),
            (billing.email, name("billing_details", "email")),
        ]
        if iban.needsAddress {
            needed += [
                (billing.line1, "line1"), (billing.city, "city"), (billing.country, "country"),
            ]
            .map { ($0, name("billing_details", "address", $1)) }
        }
        for (value, name) in needed where (value ?? "").allSatisfy(\.isWhitespace) {
            throw .missing(name)
        }
        return .account(iban)
    }

    private static func phone(
        _ typed: SensitiveBytes, _ choice: String?, _ name: Names
    ) throws(APIError) -> Content {
        guard let phone = typed.read({ PhoneNumber($0) }) else {
            let markets = MobileMarket.all.map { "\($0.country) (+\($0.callingCode))" }
            throw .invalid(
                "The phone number is invalid: it must be a mobile number of "
                    + markets.joined(separator: " or ") + ".", param: name.number(of: .mobileMoney))
        }
        let providers = phone.market.providers
        guard let provider = providers.first(where: { choice == nil || $0.name == choice }) else {
            throw notAmong(providers.map(\.name), name("mobile_money", "provider"))
        }
        return .phone(phone, provider)
    }

    private static func taxID(
        _ typed: SensitiveBytes, isLive: Bool, _ name: Names
    ) throws(APIError) -> Content {
        guard let id = try? typed.read({ try TaxID($0) }), !isLive || !id.isPlaceholder else {
            throw .invalid(
                "The tax id is invalid: it must be a CPF of 11 digits or a CNPJ of 14 characters, "
                    + "with the right check digits.", code: "tax_id_invalid",
                param: name.number(of: .pix))
        }
        return .taxID(id)
    }

    private static func notAmong(_ words: [String], _ name: String) -> APIError {
        .invalid("Invalid \(name): must be one of \(words.joined(separator: ", "))", param: name)
    }

    /// The names of parameters below a group.
    private struct Names {
        let prefix: String

        func callAsFunction(_ path: String...) -> String { name(path) }
        func number(of kind: Instrument.Kind) -> String { name(numberPaths[kind] ?? []) }

        private func name(_ path: [String]) -> String {
            Parameters.name(of: prefix.isEmpty ? path : [prefix] + path)
        }
    }
}
