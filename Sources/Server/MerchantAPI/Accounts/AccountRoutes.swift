import Payments
import Primitives
import Records
import Requests

enum AccountRoutes {
    static let all: [APIRoute] = [
        .query(
            "GET", "/v1/account", .account, retrieve,
            key: .account, team: .read, feature: nil),
        .query(
            "GET", "/v1/accounts", .list(.account), connectedAccounts,
            key: .account, team: .read, feature: nil),
        .query(
            "GET", "/v1/accounts/:id", .account, retrieve,
            key: .account, team: .read, feature: nil),
        .command(
            "POST", "/v1/accounts/:id", .account, update,
            key: .account, team: .develop, feature: .branding
        ).presenting(by: updated),
        .query(
            "GET", "/v1/accounts/:id/external_accounts", .list(.bankAccount), externalAccounts,
            key: .account, team: .read, feature: nil),
        .query(
            "GET", "/v1/accounts/:id/external_accounts/:part", .bankAccount, externalAccount,
            key: .account, team: .read, feature: .settlement),
    ]

    private static func retrieve(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        guard call.id.isEmpty || call.id == call.caller.merchant.description else {
            throw .noSuch("account", call.id, param: "account", status: 404)
        }
        let account = try await call.reader.shownAccount()
        return Answer(for: call.viewer) { $0.account(account) }
    }

    /// Only the logo is the merchant's to change.
    private static func update(
        _ id: String, _ parameters: inout Parameters, in context: ReadingContext
    ) throws(APIError) -> CommandDraft {
        guard id == context.merchant?.description else {
            throw .noSuch("account", id, param: "account", status: 404)
        }
        let logo = try parameters.textUpdate("settings[branding][logo]")
        try parameters.finish()
        guard case .set(let text) = logo else { return .money(.setLogo(.keep)) }
        let file = text.flatMap { FileID($0) }
        guard file != nil || text == nil else { throw .noSuchLogo }
        return .money(.setLogo(.set(file)))
    }

    private static func updated(
        _ record: MerchantRecord, _: CommandDraft, _ reader: MerchantReader
    ) async throws(APIError) -> Answer? {
        guard case .money(.branding(let branding)) = record else { return nil }
        var account = try await reader.shownAccount()
        account.logo = branding.logo
        return Answer(for: reader.viewer) { $0.account(account) }
    }

    /// Always empty: operators keep the bank accounts, and a payout shows its own.
    private static func externalAccounts(_ call: inout APICall) async throws(APIError) -> Answer {
        _ = try call.parameters.limit()
        _ = try call.parameters.text("object")
        _ = try await retrieve(&call)
        let url = "/v1/accounts/\(call.id)/external_accounts"
        return Answer(for: call.viewer) { $0.list(url: url, hasMore: false) { _ in } }
    }

    /// The `destination` of a payout. It is found among the payouts, as an operator may have
    /// replaced the account since.
    private static func externalAccount(_ call: inout APICall) async throws(APIError) -> Answer {
        try call.parameters.finish()
        guard call.id == call.caller.merchant.description else {
            throw .noSuch("account", call.id, param: "account", status: 404)
        }
        let id = call.part
        let missing = APIError.noSuch("external account", id, param: "id", status: 404)
        guard IdentifierStem(prefix: "ba_", id) != nil else { throw missing }
        let newest = ObjectPage(
            kind: .all(.payout), limit: 1, cursor: nil, createdFrom: nil, createdThrough: nil)
        let (payouts, _) = try await call.reader.filtered(newest, "payout") {
            (payout: Payout) in payout.terms.destination.id == id
        }
        guard let payout = payouts.first else { throw missing }
        return Answer(for: call.viewer) { $0.destination(of: payout.terms, call.expansion) }
    }

    /// Always empty. dj-stripe asks for it before every sync.
    private static func connectedAccounts(_ call: inout APICall) async throws(APIError) -> Answer {
        _ = try call.parameters.limit()
        try call.parameters.finish()
        return Answer(for: call.viewer) { $0.list(url: "/v1/accounts", hasMore: false) { _ in } }
    }
}

extension MerchantReader {
    func shownAccount() async throws(APIError) -> ShownAccount {
        let plan: PayoutPlan? =
            clusterVersion.supports(.settlement) ? try await ask(ShardQuery.plan) : nil
        var shown = ShownAccount(id: caller.merchant, name: caller.name, plan: plan)
        if clusterVersion.supports(.accounts), let account = try await ask(.account) {
            shown = ShownAccount(account, plan: plan)
        }
        if clusterVersion.supports(.sanctions) {
            shown.arePayoutsHeld = try await ask(.arePayoutsHeld)
        }
        shown.logo = try await logo()?.id
        return shown
    }
}

extension ObjectSchema {
    static let account: Self = Self(
        [.account],
        leaves: """
            business_profile capabilities company controller external_accounts future_requirements
            groups individual requirements settings tos_acceptance
            """)
}
