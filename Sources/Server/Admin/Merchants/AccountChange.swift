import Gateway
import MerchantAPI
import Node
import Payments
import Primitives
import Records

/// Commits a command about an account, and answers with the account in JSON.
struct AccountChange {
    let call: AdminCall
    let merchant: MerchantID
    /// Nil for a new merchant.
    private(set) var before: Account?

    init(new merchant: MerchantID, _ call: AdminCall) {
        (self.merchant, self.call) = (merchant, call)
    }

    init(of merchant: String, _ call: AdminCall) async throws(AdminError) {
        self.init(new: try MerchantID(parameter: merchant), call)
        guard case .success(let found) = await MerchantAccounts(call.node).account(self.merchant)
        else { throw .silentMerchant }
        before = found
    }

    func commit(_ command: AccountCommand, by maker: Maker? = nil) async throws(AdminError)
        -> ChangeAnswer
    {
        switch await MerchantAccounts(call.node).change(command, of: merchant, by: maker) {
        case .done(let account):
            let (now, links) = (await call.node.now, call.node.router.identities)
            let page = MerchantsPage.Merchant(account, now: now, links: links)
            let old = before.map { MerchantsPage.Merchant($0, now: now, links: links) }
            return ChangeAnswer(JSON.text(page), logged: page.changes(since: old))
        case .refused(let refusal): throw Self.explain(refusal)
        case .unavailable:
            guard case .assign = command else { throw .silentMerchant }
            throw AdminError(
                503, "the merchant's shard or backup.destination is unavailable: try again")
        case .tooOld(let name): throw .tooOld(name)
        }
    }

    private static func explain(_ refusal: AccountRefusal) -> AdminError {
        switch refusal {
        case .exists: AdminError(409, "there is a merchant with this id")
        case .missing: .noSuchMerchant
        case .noSuchKey: AdminError(404, "the merchant has no key with this number")
        case .keyHasEnded: AdminError(409, "this key has already expired or been revoked")
        case .tooManyKeys:
            AdminError(
                409, "a merchant has up to \(Account.keyCountMax) valid keys: revoke one first")
        case .tooManyExemptFields:
            AdminError(
                409, "a merchant has up to \(ExemptField.countMax) exempt fields: remove one")
        case .keyIsTaken: AdminError(409, "the merchant has this key already")
        case .closed: AdminError(409, "the merchant is closed: sunny merchants reopen opens it")
        case .hasBalance:
            AdminError(409, "the merchant's live balance is not zero: pay it out, or use --force")
        case .hasOpenPayments:
            AdminError(
                409, "the merchant has uncaptured or unfinished live payments: wait, or use --force"
            )
        case .hasOpenPayouts: AdminError(409, "a live payout is on its way: wait, or use --force")
        case .hasOpenDisputes:
            AdminError(409, "the merchant has open live disputes: wait, or use --force")
        case .hasSanctionsHit:
            AdminError(409, "a sanctions hit holds its payouts: clear the hit, or use --force")
        }
    }
}

/// Closes a merchant, or opens it again.
package struct ClosingInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case close, reopen }
    package static let route = ChangeRoute(
        "merchants", rule: .business, audit: AuditPolicy(.merchant))

    let merchant: String
    let force: Bool

    package init(merchant: String, force: Bool = false) {
        (self.merchant, self.force) = (merchant, force)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        try await AccountChange(of: merchant, call)
            .commit(action == .close ? .close(isForced: force) : .reopen, by: call.maker)
    }
}

/// Exempts a merchant's field from the guard against card numbers, or ends that.
package struct ExemptionInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case exempt }
    package static let route = ChangeRoute(
        "merchants", rule: .business, audit: AuditPolicy(.merchant))

    let merchant: String
    let field: String
    let remove: Bool

    package init(merchant: String, field: String, remove: Bool) {
        (self.merchant, self.field, self.remove) = (merchant, field, remove)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard field.isShortLine, let named = ExemptField(field) else {
            throw .invalid("the field must be metadata[KEY], description or client_reference_id")
        }
        return try await AccountChange(of: merchant, call).commit(.exempt(named, isExempt: !remove))
    }
}

extension String {
    /// Whether people can be shown it in a table: up to 100 characters, and nothing that moves a
    /// cursor.
    var isShortLine: Bool {
        count <= 100
            && unicodeScalars.allSatisfy { scalar in
                switch scalar.properties.generalCategory {
                case .control, .lineSeparator, .paragraphSeparator, .format: false
                default: true
                }
            }
    }
}

extension MerchantsPage.Merchant {
    /// The differences from before, in words.
    fileprivate func changes(since before: MerchantsPage.Merchant?) -> String {
        guard let before else { return "\(id) was created" }
        var changes: [String] = []
        func compare(_ name: String, _ old: String, _ new: String) {
            if old != new { changes.append("\(name) \(old) -> \(new)") }
        }
        compare("name", before.name, name)
        compare("closed", before.closed ?? "no", closed ?? "no")
        compare("basis points", "\(before.basisPoints)", "\(basisPoints)")
        compare("fixed fee", "\(before.fixedMinorUnits)", "\(fixedMinorUnits)")
        compare("dispute fee", "\(before.disputeMinorUnits)", "\(disputeMinorUnits)")
        compare(
            "currency of fixed fees", before.feeCurrency ?? "the charge's",
            feeCurrency ?? "the charge's")
        for subject in Set(((before.prices ?? []) + (prices ?? [])).map(\.subject)).sorted() {
            func text(_ all: [MerchantsPage.Price]?) -> String {
                guard let one = all?.first(where: { $0.subject == subject }) else { return "none" }
                return "\(one.basisPoints) basis points + \(one.fixedMinorUnits)"
            }
            compare("price of \(subject)", text(before.prices), text(prices))
        }
        compare("test balance limit", before.testBalanceLimit, testBalanceLimit)
        compare("live balance limit", before.liveBalanceLimit, liveBalanceLimit)
        func compare(_ name: String, _ old: Int?, _ new: Int?) {
            compare(name, old.map { "\($0)" } ?? "usual", new.map { "\($0)" } ?? "usual")
        }
        compare("declines of a card", before.cardDeclines, cardDeclines)
        compare("declines of an address", before.addressDeclines, addressDeclines)
        compare("requests of a key", before.keyRequests, keyRequests)
        compare("country", before.country ?? "none", country ?? "none")
        compare("address", before.address?.text ?? "none", address?.text ?? "none")
        compare("tax id", before.taxId ?? "none", taxId ?? "none")
        compare(
            "settlement currencies", before.settlementCurrencies?.joined(separator: ",") ?? "none",
            settlementCurrencies?.joined(separator: ",") ?? "none")
        compare(
            "conversion basis points", "\(before.conversionBasisPoints ?? 0)",
            "\(conversionBasisPoints ?? 0)")
        let (wasExempt, isExempt) = (before.exemptFields ?? [], exemptFields ?? [])
        changes += isExempt.filter { !wasExempt.contains($0) }.map { "\($0) is exempt" }
        changes += wasExempt.filter { !isExempt.contains($0) }.map { "\($0) is guarded again" }
        let (earlier, later) = (before.identities ?? [], identities ?? [])
        for link in Set((earlier + later).map(\.link)).sorted() {
            let (old, new) = (earlier.first { $0.link == link }, later.first { $0.link == link })
            for (name, part) in [
                ("merchant number", \.merchantNumber), ("category", \.category),
                ("terminals", \.terminals),
            ] as [(String, KeyPath<MerchantsPage.Identity, String?>)] {
                compare(
                    "\(name) at \(link)", old?[keyPath: part] ?? "none",
                    new?[keyPath: part] ?? "none")
            }
        }
        for key in keys {
            let old = before.keys.first { $0.number == key.number }
            if old == nil {
                changes.append(
                    "key \(key.number) added: \(key.mode), \(key.access.joined(separator: " "))")
            } else {
                compare("key \(key.number) ends", old?.ends ?? "never", key.ends ?? "never")
            }
        }
        return changes.isEmpty ? "nothing changed" : changes.joined(separator: ", ")
    }
}
