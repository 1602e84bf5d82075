import Gateway
import MerchantAPI
import Node
package import Payments
import Primitives
package import Records
import Settings

/// Changes the credential of a link. The secrets are in the body. The query, which is signed and
/// logged, has only the body's digest.
package struct LinkCredentialInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case set, roll, remove }
    package static let route = ChangeRoute(
        "credentials", rule: .named, audit: AuditPolicy(.staff), longDigits: ["digest": .digest],
        // The other fields are key material, which no page shows.
        bodyTexts: { ["account": (try? CredentialText.fields(in: $0, file: ""))?.account ?? ""] })
    /// A week, as for the secrets of webhook endpoints.
    package static let keepSecondsMax = 7 * 86_400

    let link: String
    let merchant: String?
    /// In seconds.
    let keep: Int?
    let digest: String?
    /// Takes a key of another account, whatever depends on the present one.
    let otherAccount: Bool

    package static func request(
        link: String, merchant: MerchantID?, _ change: CredentialChange.Action,
        otherAccount: Bool = false
    ) -> (action: Action, input: Self, body: String) {
        let (action, fields, keep): (Action, CredentialFields?, Int?) =
            switch change {
            case .set(let fields): (.set, fields, nil)
            case .roll(let fields, let seconds): (.roll, fields, seconds)
            case .remove: (.remove, nil, nil)
            }
        let body = fields.map(CredentialText.text)
        let digest = body.map { AdminCall.digest(of: Array($0.utf8)) }
        let input = Self(
            link: link, merchant: merchant?.description, keep: keep, digest: digest,
            otherAccount: otherAccount)
        return (action, input, body ?? "")
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let change = CredentialChange(
            link: link, merchant: try merchant.map(MerchantID.init(parameter:)),
            by: call.operatorName, try change(action, call.body))
        let entry: CredentialBook.Entry?
        let store = CredentialStore(call.node)
        do { entry = try await store.change(change, allowsOtherAccount: otherAccount) } catch {
            throw AdminError(error)
        }
        guard let entry else { return ChangeAnswer("removed") }
        let memory = await store.memory(of: entry)
        let shown = CredentialsPage.Credential(entry, memory, at: await call.node.now)
        var warnings = [await Self.warning(about: entry, on: call.node)].compactMap { $0 }
        if memory.isInDoubt, memory.keyAccount == nil {
            warnings.append(
                "the processor has not told this key's account: make sure that it is "
                    + (memory.id ?? "that of the earlier key"))
        }
        return ChangeAnswer(
            JSON.text(shown), warning: warnings.isEmpty ? nil : warnings.joined(separator: "; "),
            logged: "key \(shown.keyFingerprint ?? "none"), "
                + "notice secret \(shown.noticeSecretFingerprint ?? "none")")
    }

    private func change(_ action: Action, _ body: [UInt8]) throws(AdminError)
        -> CredentialChange.Action
    {
        if action == .remove { return .remove }
        guard digest == AdminCall.digest(of: body),
            let fields = try? CredentialText.fields(in: body, file: "")
        else { throw .invalid("the body is unreadable, or does not match the digest") }
        if action == .set, keep == nil { return .set(fields) }
        guard action == .roll, let keep, (0...Self.keepSecondsMax).contains(keep) else {
            throw .wrong("keep")
        }
        return .roll(fields, keepSeconds: keep)
    }

    private static func warning(about entry: CredentialBook.Entry, on node: Node) async -> String? {
        if let end = entry.fields.certificate.flatMap(CredentialText.end), await node.now > end {
            return "the client certificate expired at \(CivilText.text(end))"
        }
        let needsSecret = await CredentialStore(node).needsNoticeSecret(entry.link)
        return switch (await CredentialStore(node).payee(of: entry.link), entry.merchant) {
        case (.gateway, .some):
            "\(entry.link) has paid_to: gateway, so new payments do not use a merchant's credential"
        case (.merchant, nil):
            "\(entry.link) has paid_to: merchant, so new payments need a credential with --merchant"
        default:
            entry.fields.noticeSecret != nil || !needsSecret
                ? nil
                : "notifications are refused until sunny links credentials roll adds a "
                    + "notice_secret"
        }
    }
}

extension AdminError {
    private static func words(_ dependent: AccountUse.Dependent?) -> String {
        switch dependent {
        case .move?: "a move depends"
        case .cards?: "saved cards depend"
        case .payments?: "open payments depend"
        case .nothing?, nil: "a shard has not told in time what depends"
        }
    }

    fileprivate init(_ failure: CredentialFailure) {
        self =
            switch failure {
            case .noSuchLink(let others):
                Self(
                    404,
                    "no link of this name takes credentials"
                        + (others.isEmpty ? "" : "; these do: \(others.joined(separator: ", "))"))
            case .noSuchMerchant: .noSuchMerchant
            case .refused(.notSet): Self(404, "no such credential is set")
            case .refused(.keyMissing): .invalid("the credential has no api_key or client_secret")
            case .refused(.full): .invalid("the cluster has reached its limit of credentials")
            case .objection(let reason): .invalid("the credential is refused: \(reason)")
            case .otherAccount(let told, let remembered, let dependent):
                .invalid(
                    "the key is of the account \(told), but \(Self.words(dependent)) on "
                        + "\(remembered): use a key of that account, or add --other-account")
            case .processorSilent:
                Self(
                    503,
                    "the processor does not tell this node the key's account now: repeat the "
                        + "command, or add --other-account")
            case .unavailable: Self(503, "a shard does not answer now: repeat the command")
            case .tooOld(let name): .tooOld(name)
            }
    }
}
