import MerchantAPI
import MerchantConsole
package import Node
import Payments
import Primitives
import Records
import Settings
import WebWire

/// `/admin/team?merchant=…`: the people who can sign in to a merchant's console.
package struct TeamPage: Codable, Sendable {
    package struct Member: Codable, Sendable {
        package let id: String
        package let email: String
        package let name: String
        package let role: String
        /// `invited`, `active` or `removed`.
        package let status: String
        /// Left out until the member has joined.
        package let lastSeen: String?
        /// Of `passkey`, `password_and_code` and `provider`; left out until then too.
        package let signsInWith: [String]?
        /// The author of the invitation, such as `operator anna`; left out where it is unknown.
        package let createdBy: String?
    }

    package let members: [Member]
    /// The reason why there are none; left out where the merchant has a team, or could have one.
    package let problem: String?

    /// Nil when the merchant's shard does not answer.
    package init?(_ node: Node, _ parameters: [String: String]) async {
        do throws(TeamFailure) {
            guard let merchant = MerchantID(parameters["merchant"] ?? "") else {
                throw .noSuchMerchant
            }
            (members, problem) = (
                try await TeamStore(node).team(of: merchant).map(Member.init), nil
            )
        } catch {
            if case .unavailable = error { return nil }
            (members, problem) = ([], AdminError(error).text)
        }
    }
}

/// Changes a merchant's team, and answers with the member. `digest` is that of an invitation.
package struct TeamInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case invite, update, remove }
    package static let route = ChangeRoute("team", rule: .business, audit: AuditPolicy(.merchant))

    let merchant: String
    let email: String
    let role: String?
    let digest: String?

    package init(merchant: String, email: String, role: String? = nil, digest: String? = nil) {
        (self.merchant, self.email, self.role, self.digest) = (merchant, email, role, digest)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let (merchant, store) = (try MerchantID(parameter: merchant), TeamStore(call.node))
        guard let email = TeamEmail.normal(email) else { throw .wrong("email") }
        let role = role.flatMap { TeamRole(rawValue: $0) }
        guard (role == nil) == (action == .remove) else { throw .wrong("role") }
        guard action == .invite ? digest.flatMap(Base64URL.decoded)?.count == 32 : digest == nil
        else {
            throw .wrong("digest")
        }
        do throws(TeamFailure) {
            let command: TeamCommand
            if let role, let digest {
                command = .invite(email: email, role, digest: digest, by: nil)
            } else {
                guard
                    let id = try await store.team(of: merchant).first(where: { $0.email == email })?
                        .id
                else { throw .refused(.noSuchMember) }
                command = role.map { .setRole(id, $0, by: nil) } ?? .remove(id, by: nil)
            }
            let member = TeamPage.Member(
                try await store.change(command, of: merchant, by: call.maker))
            return ChangeAnswer(
                JSON.text(member), logged: "\(email): \(member.role), \(member.status)")
        } catch { throw AdminError(error) }
    }
}

extension AdminError {
    fileprivate init(_ failure: TeamFailure) {
        self =
            switch failure {
            case .noSuchMerchant: .noSuchMerchant
            case .refused(let refusal):
                Self(refusal == .noSuchMember ? 404 : 400, APIError(refusal).message)
            case .unavailable: .silentMerchant
            case .tooOld(let name): .tooOld(name)
            }
    }
}

extension TeamPage.Member {
    fileprivate init(_ member: TeamMember) {
        (id, email, name) = ("\(member.id)", member.email, member.name)
        role = member.role.rawValue
        createdBy = member.maker?.text
        status =
            switch member.state {
            case .invited: "invited"
            case .active: "active"
            case .removed: "removed"
            }
        lastSeen = member.access.map { CivilText.text($0.lastSeen) }
        signsInWith = member.access.map {
            ($0.passkeys.isEmpty ? [] : ["passkey"])
                + ($0.password == nil ? [] : ["password_and_code"])
                + ($0.binding == nil ? [] : ["provider"])
        }
    }
}

extension Maker {
    var text: String { "\(kindName) \(id)" }
}
