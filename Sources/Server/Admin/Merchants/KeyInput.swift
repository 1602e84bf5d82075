import ConfigText
package import Node
import Payments
import Primitives
import Records
import Vault

/// Adds a key, or one that replaces the key `number`. Only the key's digest is sent.
package struct KeyInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable {
        case add = "add-key"
        case roll = "roll-key"
    }
    package static let route = ChangeRoute(
        "merchants", rule: .business, audit: AuditPolicy(.merchant), longDigits: ["digest": .digest]
    )
    /// A year.
    package static let keepSecondsMax: Int64 = 366 * 86_400

    let merchant: String
    let number: Int?
    let name: String?
    let access: String?
    let keepSeconds: Int64?
    let digest: String
    let hint: String
    let mode: String

    package init(
        merchant: String, number: Int? = nil, name: String?, access: String? = nil,
        keepSeconds: Int64? = nil, digest: String, hint: String, mode: String
    ) {
        (self.merchant, self.number, self.name, self.access) = (merchant, number, name, access)
        (self.keepSeconds, self.digest, self.hint, self.mode) = (keepSeconds, digest, hint, mode)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        var command = AccountCommand.addKey(try draft())
        if action == .roll {
            guard let keepSeconds, (0...Self.keepSecondsMax).contains(keepSeconds) else {
                throw .wrong("keep_seconds")
            }
            command = .rollKey(
                number: try checked(number), try draft(), keepsFor: keepSeconds * 1000)
        }
        return try await AccountChange(of: merchant, call).commit(command, by: call.maker)
    }

    private func draft() throws(AdminError) -> APIKeyDraft {
        guard let digest = Hexadecimal.bytes(digest), digest.count == 32 else {
            throw .wrong("digest")
        }
        guard ["test", "live"].contains(mode) else { throw .wrong("mode") }
        guard let access = AccessText.access(access ?? "all") else { throw .wrong("access") }
        guard name?.isShortLine != false else { throw .wrong("name") }
        let fits =
            access == .publishable
            ? hint.hasPrefix("pk_\(mode)_") && sha256Digest(of: Array(hint.utf8)) == digest
            : hint.utf8.count == 4
        guard fits, hint.isShortLine else { throw .wrong("hint") }
        return APIKeyDraft(
            digest: digest, isLive: mode == "live", access: access, name: name ?? "", hint: hint)
    }
}

/// Ends a key at once.
package struct KeyRevocationInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable {
        case revoke = "revoke-key"
    }
    package static let route = ChangeRoute(
        "merchants", rule: .business, audit: AuditPolicy(.merchant))

    let merchant: String
    let number: Int

    package init(merchant: String, number: Int) {
        (self.merchant, self.number) = (merchant, number)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let command = AccountCommand.revokeKey(number: try checked(number))
        return try await AccountChange(of: merchant, call).commit(command, by: call.maker)
    }

    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        guard let id = MerchantID(merchant),
            case .success(let account?) = await MerchantAccounts(node).account(id)
        else { return PlanPage(refusal: "there is no such merchant, or its shard does not answer") }
        let now = await node.now
        let valid = account.keys.filter { $0.isValid(at: now) }
        guard let key = valid.first(where: { $0.number == number }) else {
            return PlanPage(refusal: "the merchant has no valid key with this number")
        }
        var plan = PlanPage()
        let secret = valid.filter { $0.isLive == key.isLive && $0.access == .all }
        if secret.map(\.number) == [number] {
            let mode = key.isLive ? "live" : "test"
            plan.warnings = ["this is the merchant's last secret key in \(mode) mode"]
        }
        return plan
    }
}

/// A key's number, within the bound with which a leader on another node reads it.
private func checked(_ number: Int?) throws(AdminError) -> Int {
    guard let number, (1...Int(Int32.max)).contains(number) else { throw .wrong("number") }
    return number
}
