public import Payments
public import Primitives

/// The OpenID Connect provider of a merchant's team. From version 14 of the cluster on.
public struct IdentityProvider: Hashable, Sendable {
    public let merchant: MerchantID
    public let created: Timestamp
    /// Each change ends the sign-ins that the provider has given.
    public let version: UInt64
    /// Nil once single sign-on is switched off.
    public let terms: ProviderTerms?
    /// The owner who saved it last.
    public let maker: Maker?

    /// An owner may control the provider, and could return through it as an admin. So it counts
    /// only while the member who saved it is an owner.
    public func isBacked(by team: [TeamMember]) -> Bool {
        guard case .member(let id)? = maker else { return true }
        return team.contains { $0.id == id && $0.role == .owner && $0.access != nil }
    }

    static func next(_ terms: ProviderTerms?, in context: EditContext) -> IdentityProvider {
        let stored: IdentityProvider? = try? context.record()
        return IdentityProvider(
            merchant: context.owner.merchant, created: stored?.created ?? context.now,
            version: (stored?.version ?? 0) + 1, terms: terms, maker: context.maker)
    }
}

/// The settings of a team's provider.
public struct ProviderTerms: Hashable, Sendable {
    /// A value of the role claim, and the role that it gives.
    public struct Group: Hashable, Sendable {
        public let name: String
        public let role: TeamRole

        public init(_ name: String, role: TeamRole) { (self.name, self.role) = (name, role) }
    }

    /// The place where a member's role is decided.
    public enum RoleSource: String, CaseIterable, Sendable, BinaryCodable {
        /// By the groups, at each sign-in.
        case provider
        /// By the groups at the first sign-in, and then in the team: Google sends no groups.
        case team
    }

    public let issuer: String
    public let clientID: String
    public let clientSecret: String
    public let scope: String
    public let roleClaim: String
    public let groups: [Group]
    public var emailClaim = ProviderTerms.usualEmailClaim
    public var roleSource = RoleSource.provider

    public static let usualEmailClaim = "email"

    /// Whether it needs the feature `addressClaims` of the cluster.
    public var hasOptions: Bool { emailClaim != Self.usualEmailClaim || roleSource != .provider }

    /// The strongest first. Owners keep credentials of their own, so a broken provider cannot lock
    /// a team out.
    public static let roles: [TeamRole] = [.admin, .developer, .support, .viewer]

    public init(
        issuer: String, clientID: String, clientSecret: String, scope: String, roleClaim: String,
        groups: [Group]
    ) {
        (self.issuer, self.clientID, self.clientSecret) = (issuer, clientID, clientSecret)
        (self.scope, self.roleClaim, self.groups) = (scope, roleClaim, groups)
    }

    /// The strongest role of these values. Compares bytes, as `==` takes some look-alikes as equal.
    public func role(for values: [String]) -> TeamRole? {
        let matches = groups.filter { group in
            values.contains { $0.utf8.elementsEqual(group.name.utf8) }
        }
        return Self.roles.first { role in matches.contains { $0.role == role } }
    }
}

/// The tie between a team member and a person at a provider, as of the last sign-in.
public struct ProviderBinding: Hashable, Sendable {
    public let issuer: String
    public let subject: String
    /// The version of the `IdentityProvider`.
    public let version: UInt64
    /// The start of the sign-in. Only later ones are accepted, so each works once.
    public let begun: Timestamp

    public init(issuer: String, subject: String, version: UInt64, begun: Timestamp) {
        (self.issuer, self.subject, self.version, self.begun) = (issuer, subject, version, begun)
    }
}

/// A provider's statement about a person, which a node has verified.
public struct ProviderSignIn: Hashable, Sendable {
    let binding: ProviderBinding
    let email: String
    let name: String
    /// Nil for a person in none of the team's groups.
    let role: TeamRole?
    let signIn: ConsoleSignIn

    public init(
        _ binding: ProviderBinding, email: String, name: String, role: TeamRole?,
        signIn: ConsoleSignIn
    ) {
        (self.binding, self.email, self.name) = (binding, email, name)
        (self.role, self.signIn) = (role, signIn)
    }

    /// The member, signed in; removed if the person has lost every role.
    func decide(
        on team: [TeamMember], _ provider: IdentityProvider?, newID: TeamMemberID, now: Timestamp
    ) throws(TeamRefusal) -> TeamMember {
        guard let provider, provider.version == binding.version, role != .owner else {
            throw .wrongProof
        }
        guard provider.isBacked(by: team) else { throw .providerWithoutOwner }
        let known = team.first {
            $0.access?.binding?.issuer == binding.issuer
                && $0.access?.binding?.subject == binding.subject
        }
        if let last = known?.access?.binding, last.begun >= binding.begun { throw .wrongProof }
        guard let role else {
            guard var next = known else { throw .noRole }
            (next.name, next.state, next.version) = ("", .removed, next.version + 1)
            return next
        }
        // An address proves nothing. It only frees the row that a former provider has left.
        let namesake = team.first { $0.email == email && $0.id != known?.id }
        if let namesake {
            guard known == nil, let old = namesake.access?.binding, old.issuer != binding.issuer
            else { throw .emailIsTaken }
        }
        let earlier = known ?? namesake
        guard earlier != nil || team.count < TeamMember.countMax else { throw .teamIsFull }
        var access = TeamAccess(recoveryDigests: [], lastSeen: now, binding: binding)
        if let old = known?.access, old.binding?.version == binding.version {
            access.signIns = old.signIns.filter { now < $0.expires }
        }
        access.open(signIn, at: now)
        let keptRole = provider.terms?.roleSource == .team ? known?.role : nil
        return TeamMember(
            id: earlier?.id ?? newID, merchant: provider.merchant, created: earlier?.created ?? now,
            email: email, name: name, role: keptRole ?? role, state: .active(access),
            version: (earlier?.version ?? 0) + 1)
    }
}

extension IdentityProvider: StoredRecord {
    public static var kind: RecordKind { .identityProvider }

    public init?(record: MerchantRecord) {
        guard case .identityProvider(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: merchant.stem, owner: MerchantMode(merchant: merchant, isLive: false),
            created: created, version: version, maker: maker)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "identity provider" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) {
        writer.writeMakerPrefix(maker)
        writer.fields(merchant, created, version, terms)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        maker = try reader.readMakerPrefix()
        merchant = try reader.field()
        created = try reader.field()
        version = try reader.field()
        terms = try reader.field()
    }
}

extension ProviderTerms: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        // No issuer is empty, so an empty text is the tag of the options.
        if hasOptions { writer.fields("", emailClaim, roleSource) }
        writer.fields(issuer, clientID, clientSecret)
        writer.fields(scope, roleClaim, groups)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let first: String = try reader.field()
        if first.isEmpty {
            emailClaim = try reader.field()
            roleSource = try reader.field()
        }
        issuer = first.isEmpty ? try reader.field() : first
        clientID = try reader.field()
        clientSecret = try reader.field()
        scope = try reader.field()
        roleClaim = try reader.field()
        groups = try reader.field()
    }
}

extension ProviderTerms.Group: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(name, role) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        name = try reader.field()
        role = try reader.field()
    }
}

extension ProviderBinding: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(issuer, subject, version, begun)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        issuer = try reader.field()
        subject = try reader.field()
        version = try reader.field()
        begun = try reader.field()
    }
}

extension ProviderSignIn: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(binding, email, name)
        writer.fields(role, signIn)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        binding = try reader.field()
        email = try reader.field()
        name = try reader.field()
        role = try reader.field()
        signIn = try reader.field()
    }
}
