import Accounting
import CommandKit
import ConfigText
import Payments

/// The operator's chart of accounts: a name for each ledger account, and for single parties.
struct AccountNames {
    /// By party, as the ledger or an account's name spells it, or `default`.
    private var names: [LedgerAccount: [String: String]] = [:]

    private static let placeholder = "{party}"
    /// Each posting of a journal repeats its name.
    private static let lengthMax = 200

    /// - Parameter path: nil for the default names.
    init(path: String?, isForBeancount: Bool = false) throws(CommandFailure) {
        guard let path else { return }
        let file = try ConfigurationSection(
            file: path, text: try Files.text(of: path), keys: LedgerAccount.allCases.map(\.name),
            guide: "docs/reference/money/books.md")
        func read(_ key: String, in section: ConfigurationSection) throws(CommandFailure) -> String
        {
            let what = "a name of one line, with up to \(Self.lengthMax) characters"
            let name = try section.value(key, expecting: what) {
                (1...Self.lengthMax).contains($0.count) && !$0.contains(where: \.isNewline)
                    ? $0 : nil
            }
            let sample = name.replacing(Self.placeholder, with: Self.part(for: ""))
            guard !sample.contains("{") else {
                throw section.failure(
                    key, "unknown placeholder", remedy: "the only one is \(Self.placeholder)")
            }
            guard !isForBeancount || Self.suitsBeancount(sample) else {
                throw section.failure(
                    key, "beancount does not accept this name",
                    remedy: "begin with Assets:, Liabilities:, Equity:, Income: or Expenses:, and "
                        + "each part with a capital or a digit; use only letters, digits and -")
            }
            return name
        }
        for account in LedgerAccount.allCases where file.has(account.name) {
            guard file.isMapping(account.name) else {
                names[account] = ["default": try read(account.name, in: file)]
                continue
            }
            let parties = try file.section(account.name, keys: nil)
            for party in parties.keys {
                names[account, default: [:]][party] = try read(party, in: parties)
            }
        }
    }

    func name(of account: LedgerAccount, party: String) -> String {
        let part = Self.part(for: party)
        let own: [String: String] = names[account] ?? [:]
        let name: String? = own[party] ?? own[part] ?? own["default"]
        return (name ?? Self.usualName(of: account)).replacing(Self.placeholder, with: part)
    }

    /// A misspelt party would leave its postings in another account. An idle one is no error.
    func warnOfUnusedParties(in books: ProviderBooks) {
        for account in LedgerAccount.allCases {
            guard var unused = names[account] else { continue }
            unused["default"] = nil
            for row in books.balances where row.account == account && !unused.isEmpty {
                unused[row.party] = nil
                unused[Self.part(for: row.party)] = nil
            }
            guard !unused.isEmpty else { continue }
            let parties = unused.keys.sorted().joined(separator: ", ")
            let key = account.belongsToMerchant ? "a merchant's id" : "the name of a link or bank"
            Console.complain(
                "sunny: warning: --accounts: \(account.name) has no postings of \(parties). "
                    + "A party of this account is \(key).")
        }
    }

    /// Writes the party as a part of a beancount name: `acct_1a` becomes `Acct-1a`.
    private static func part(for party: String) -> String {
        let word = party.map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "-" }
            .drop { $0 == "-" }
        return word.first.map { $0.uppercased() + String(word.dropFirst()) } ?? "Other"
    }

    private static func suitsBeancount(_ name: String) -> Bool {
        let parts = name.unicodeScalars.split(separator: ":", omittingEmptySubsequences: false)
        let roots = ["Assets:", "Liabilities:", "Equity:", "Income:", "Expenses:"]
        let first: [Unicode.GeneralCategory?] = [.uppercaseLetter, .decimalNumber]
        let later = first + [.lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter]
        return roots.contains(where: name.hasPrefix)
            && parts.allSatisfy { part in
                first.contains(part.first?.properties.generalCategory)
                    && part.allSatisfy {
                        $0 == "-" || later.contains($0.properties.generalCategory)
                    }
            }
    }

    private static func usualName(of account: LedgerAccount) -> String {
        switch account {
        case .bank: "Assets:Bank"
        case .acquirerReceivable: "Assets:Processors:{party}:Receivable"
        case .processorClearing: "Assets:Processors:{party}:Clearing"
        case .processorBalance: "Assets:Processors:{party}:Balance"
        case .processorReserve: "Assets:Processors:{party}:Reserve"
        case .carried: "Assets:Processors:{party}:Carried"
        case .merchantPending: "Liabilities:Merchants:Pending"
        case .merchantAvailable: "Liabilities:Merchants:Available"
        case .merchantReserve: "Liabilities:Merchants:Reserve"
        case .disputeHold: "Liabilities:Merchants:Disputed"
        case .payoutInTransit: "Liabilities:Merchants:InTransit"
        case .suspense: "Liabilities:Suspense"
        case .conversion: "Equity:Conversion"
        case .fees: "Income:Fees"
        case .processorFees: "Expenses:ProcessorFees:{party}"
        case .losses: "Expenses:Losses"
        }
    }
}
