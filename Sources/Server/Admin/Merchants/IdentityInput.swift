import Gateway
import Node
import Payments
import Records

/// The parts of a merchant's identity at one link. A part that is left out stays, and an empty one
/// is removed.
package struct IdentityInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case assign }
    package static let route = ChangeRoute(
        "merchants", rule: .business, audit: AuditPolicy(.merchant),
        longDigits: [
            "merchant_number": .identifiers(digitsMax: 15), "terminals": .identifiers(digitsMax: 8),
        ])

    let merchant: String
    let link: String
    let merchantNumber: String?
    let category: String?
    let terminals: String?
    /// Any value removes it.
    let remove: String?

    package init(
        merchant: String, link: String, merchantNumber: String?, category: String?,
        terminals: String?, remove: Bool
    ) {
        (self.merchant, self.link, self.merchantNumber) = (merchant, link, merchantNumber)
        (self.category, self.terminals, self.remove) = (category, terminals, remove ? "true" : nil)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        guard link.isShortLine else { throw .wrong("link") }
        let change = try await AccountChange(of: merchant, call)
        guard let account = change.before else { throw .noSuchMerchant }
        let identity: AcquirerIdentity
        do {
            identity = try applied(
                to: account.identity(at: link), among: call.node.router.identities)
        } catch { throw .invalid("\(error)") }
        return try await change.commit(.assign(IdentityAssignment(link: link, identity: identity)))
    }

    private func applied(to old: AcquirerIdentity?, among links: [String: LinkIdentities])
        throws(TypingError) -> AcquirerIdentity
    {
        var identity = old ?? AcquirerIdentity()
        if remove != nil, old != nil || links[link] != nil {
            return AcquirerIdentity()
        }
        guard let given = links[link] else {
            let known = links.keys.sorted().joined(separator: ", ")
            throw TypingError(
                "no link called \(link) has the key identity in this node's configuration"
                    + (known.isEmpty ? ": add it there first" : "; these have it: \(known)"))
        }
        if let text = merchantNumber {
            identity.merchantNumber = text.isEmpty ? nil : try given.merchantNumber(typed: text)
        }
        if let text = category {
            identity.category = text.isEmpty ? nil : try LinkIdentities.category(typed: text)
        }
        if let text = terminals {
            identity.terminals = text.isEmpty ? [] : try given.terminals(typed: text)
        }
        return identity
    }
}
