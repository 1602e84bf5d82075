public import Payments
public import Primitives

// The author of an invitation has seen its link, and can join by it. So an open invitation lasts
// only while its author could make it again.

extension TeamMember {
    /// Whether its open invitations can be used now. A provider does not report that it has
    /// disabled a person, so its word lasts as long as a sign-in may.
    public func backsInvitations(at now: Timestamp) -> Bool {
        guard let binding = access?.binding else { return access != nil }
        return now < binding.begun.advanced(byMilliseconds: ConsoleSignIn.lifetime)
    }
}

extension [TeamMember] {
    /// The removed versions of the open invitations whose authors may not give their roles.
    public func lapsedInvitations(under provider: IdentityProvider?) -> [TeamMember] {
        let version = provider?.isBacked(by: self) == true ? provider?.version : nil
        return compactMap { invited in
            guard case .invited = invited.state, case .member(let id)? = invited.maker else {
                return nil
            }
            // The role of a member of single sign-on is unknown once the provider has changed.
            if let author = first(where: { $0.id == id }), let access = author.access,
                author.role.mayGive(invited.role),
                access.binding == nil || access.binding?.version == version
            {
                return nil
            }
            var ended = invited
            (ended.state, ended.version) = (.removed, invited.version + 1)
            return ended
        }
    }

    /// The invitations that end with the next version of one member.
    public func lapsedInvitations(
        after changed: TeamMember, under provider: IdentityProvider?
    ) throws(TeamRefusal) -> [TeamMember] {
        let lapsed = (filter { $0.id != changed.id } + [changed]).lapsedInvitations(under: provider)
        guard !lapsed.contains(where: { $0.id == changed.id }) else { throw .beyondInviter }
        return lapsed
    }
}
