public import Payments

/// The gateway's account at a bank that speaks ISO 20022.
public struct BankProfile: Hashable, Sendable {
    public enum OrderVersion: String, Hashable, Sendable, CaseIterable {
        case v09 = "pain.001.001.09"
        case v03 = "pain.001.001.03"

        /// The version of direct debits from the same year.
        public var ofDebits: String { self == .v09 ? "pain.008.001.08" : "pain.008.001.02" }
    }

    /// Recognizes the transfers of one link's acquirer. With an account and a text, both must fit.
    public struct Payer: Hashable, Sendable {
        public let link: String
        public let account: String?
        /// Part of the payer's name or of the remittance, in any case and spacing.
        public let text: String?

        public init(link: String, account: String?, text: String?) {
            self.link = link
            self.account = account.map(compact)
            self.text = text
        }
    }

    /// A wrong setting.
    public struct Fault: Error, Hashable, Sendable {
        public let key: String
        public let problem: String
        public let remedy: String
    }

    /// The holder, in SEPA's characters.
    public let name: String
    /// An IBAN, or `ROUTING/ACCOUNT`.
    public let account: String
    /// Further accounts, for one currency each.
    public let accounts: [Currency: String]
    public let bic: String?
    public let town: String?
    public let country: String?
    public let version: OrderVersion
    public let payers: [Payer]
    /// Set for a link that collects debits. Its files are read for those alone.
    public var creditorID: String?
    public var initiatorID: PartyID?
    /// The holder's id in credit transfers.
    public var debtorID: PartyID?

    /// The `InitgPty` of an order.
    func initiator(else usual: PartyID? = nil) -> XMLElement {
        XMLElement("InitgPty", [XMLElement("Nm", name), (initiatorID ?? usual)?.element])
    }

    var address: TownAndCountry? { town.map { TownAndCountry(town: $0, country: country ?? "") } }

    public init(
        name: String, account: String, accounts: [Currency: String] = [:], bic: String?,
        town: String? = nil, country: String? = nil, version: OrderVersion = .v09,
        payers: [Payer] = []
    ) throws(Fault) {
        self.name = try Self.text(name, key: "name", countMax: SEPAText.nameCountMax)
        self.account = compact(account)
        self.accounts = accounts.mapValues(compact)
        self.bic = bic.map(compact)
        self.town = try town.map { town throws(Fault) in
            try Self.text(town, key: "town", countMax: SEPAText.townCountMax)
        }
        self.country = country.map(compact)
        self.version = version
        self.payers = payers
        try checkAccounts()
        try checkPayers()
    }

    public func account(for currency: Currency) -> String { accounts[currency] ?? account }

    /// Whether a bank's name for an account is one of these.
    func has(account given: String) -> Bool {
        ([account] + accounts.values).contains { Self.isSame($0, compact(given)) }
    }

    /// The link of the first payer that fits.
    func link(payingFrom account: String?, text: String) -> String? {
        guard !payers.isEmpty else { return nil }
        // Banks break lines and words where they like.
        let (account, text) = (compact(account ?? ""), Array(compact(text).utf8))
        return payers.first { payer in
            payer.account.map { Self.isSame($0, account) } ?? true
                && payer.text.map { text.firstRange(of: compact($0).utf8) != nil } ?? true
        }?.link
    }

    /// Banks name a domestic account with or without its routing number and leading zeros.
    private static func isSame(_ ours: String, _ theirs: String) -> Bool {
        let parts = ours.split(separator: "/")
        guard parts.count == 2 else { return ours == theirs }
        let digits = theirs.filter { $0 != "/" && $0 != "-" }.drop { $0 == "0" }
        return [parts[1], parts[0] + parts[1]].contains { $0.drop { $0 == "0" } == digits }
    }

    private static func text(_ text: String, key: String, countMax: Int) throws(Fault) -> String {
        do {
            let converted = try SEPAText.convert(text)
            if converted.utf8.count <= countMax { return converted }
        } catch {
            throw Fault(key: key, problem: "\(error)", remedy: "write it in Latin letters")
        }
        throw Fault(key: key, problem: "has more than \(countMax) characters", remedy: "shorten it")
    }

    private func checkAccounts() throws(Fault) {
        for (key, number) in [("iban", account)] + accounts.values.map({ ("accounts", $0) })
        where !BankAccount.isNumber(number) {
            throw Fault(
                key: key, problem: "is neither an IBAN with right check digits nor ROUTING/ACCOUNT",
                remedy: "copy it from a statement, such as DE89370400440532013000")
        }
        if let bic, !Self.isBIC(bic) {
            throw Fault(
                key: "bic", problem: "is no BIC",
                remedy: "give its 8 or 11 letters and digits, such as COBADEFFXXX")
        }
        guard (town == nil) == (country == nil), country.map(TownAndCountry.isCountry) ?? true
        else {
            throw Fault(
                key: "country", problem: "an address has a town and a country of two letters",
                remedy: "give both, such as Berlin and DE, or neither")
        }
    }

    private func checkPayers() throws(Fault) {
        for payer in payers {
            guard payer.account != nil || payer.text != nil, payer.account != "",
                payer.text.map(compact) != ""
            else {
                throw Fault(
                    key: "transfers", problem: "nothing recognizes the transfers of \(payer.link)",
                    remedy: "give the account that its acquirer pays from, or a text that it quotes"
                )
            }
            if let other = payers.first(where: {
                $0.link != payer.link && ($0.account, $0.text) == (payer.account, payer.text)
            }) {
                throw Fault(
                    key: "transfers",
                    problem: "the transfers of \(payer.link) and \(other.link) look the same",
                    remedy: "give each a text that only its own have, such as the merchant number")
            }
        }
    }

    /// By the pattern of pain.001.001.03, which is the stricter one.
    private static func isBIC(_ text: String) -> Bool {
        let bytes = Array(text.utf8)
        return [8, 11].contains(bytes.count) && bytes[..<6].allSatisfy(\.isCapital)
            && bytes.allSatisfy { $0.isCapital || $0.isDigit }
            && !"01".utf8.contains(bytes[6]) && bytes[7] != UInt8(ascii: "O")
    }
}

/// The least that banks want of an address.
public struct TownAndCountry: Hashable, Sendable {
    public let town: String
    /// Two letters of ISO 3166.
    public let country: String

    public init(town: String, country: String) {
        self.town = town
        self.country = country.uppercased()
    }

    static func isCountry(_ text: String) -> Bool {
        text.utf8.count == 2 && text.utf8.allSatisfy(\.isCapital)
    }
}

/// In capitals, and without white space.
private func compact(_ text: String) -> String {
    String(decoding: text.uppercased().utf8.filter { $0 > 0x20 }, as: UTF8.self)
}

extension UInt8 {
    var isCapital: Bool { (0x41...0x5A).contains(self) }
    var isDigit: Bool { (0x30...0x39).contains(self) }
}
