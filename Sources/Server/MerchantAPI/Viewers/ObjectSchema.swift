import Records

/// A kind of object of the API: the permission that reads it, the members that a browser sees, and
/// those that `expand` may name. The paths are those of Stripe's API.
///
/// Each feature declares its objects beside its routes.
struct ObjectSchema: Sendable {
    /// A viewer has to read all of them. Empty for a part of another object.
    private(set) var resources: [APIResource]
    /// A member that is added to an object stays hidden from browsers until it is named here.
    let publicMembers: Set<String>
    /// Evaluated on use, as objects refer to each other.
    private let members: @Sendable () -> [String: ObjectSchema]
    private let leaves: [Substring]
    /// In versions before this change it is always nested, and needs no permission of its own.
    private var nestedBefore: APIChange?
    private var isOptional = false

    /// - Parameters:
    ///   - members: Those that this gateway can show whole, or that have such members.
    ///   - leaves: The names of members that are null or absent here, or hold no references. Any
    ///     path below them is accepted, as it changes nothing.
    init(
        _ resources: [APIResource],
        members: @autoclosure @escaping @Sendable () -> [String: ObjectSchema] = [:],
        leaves: String = "", publicMembers: String = ""
    ) {
        self.resources = resources
        self.members = members
        self.leaves = leaves.split(whereSeparator: \.isWhitespace)
        self.publicMembers = Set(
            publicMembers.split(whereSeparator: \.isWhitespace).map(String.init))
    }

    /// An object of one of several kinds, which has the members of all.
    init(anyOf kinds: [ObjectSchema], leaves: String) {
        self.init(
            kinds.flatMap(\.resources),
            members: kinds.reduce([:]) { $0.merging($1.members()) { first, _ in first } },
            leaves: kinds.flatMap(\.leaves).joined(separator: " ") + " " + leaves)
    }

    /// One of its route's own resource, without members that can be shown whole.
    static let plain = Self([])

    static func list(_ element: Self) -> Self {
        var list = Self(element.resources, members: ["data": element])
        list.nestedBefore = element.nestedBefore
        return list
    }

    static func searchResult(_ element: Self) -> Self {
        Self(element.resources, members: ["data": element, "total_count": .plain])
    }

    /// For a member that Stripe always shows whole: it needs no permission of its own.
    var alwaysNested: Self {
        var part = self
        part.resources = []
        return part
    }

    /// For a member that was once a leaf: a path through it that the viewer may not read, or that
    /// cannot be expanded, is not refused. The member then stays a reference.
    var ifReadable: Self {
        var part = self
        part.isOptional = true
        return part
    }

    /// The part of a path before its first member that is only expanded `ifReadable`.
    func requiredPart(of names: ArraySlice<String>) -> ArraySlice<String> {
        guard let name = names.first, let member = members()[name] else { return names }
        return names.prefix(
            member.isOptional ? 0 : 1 + member.requiredPart(of: names.dropFirst()).count)
    }

    func nested(before change: APIChange) -> Self {
        var part = self
        part.nestedBefore = change
        return part
    }

    /// The resources of the objects along a path; nil where it cannot be expanded.
    func resources(along names: ArraySlice<String>, in version: APIVersion) -> [APIResource]? {
        guard let name = names.first else { return [] }
        guard let member = members()[name] else {
            return leaves.contains(name[...]) && !names.contains("") ? [] : nil
        }
        let isNested = member.nestedBefore.map { version.precedes($0) } ?? false
        let own = isNested ? [] : member.resources
        return member.resources(along: names.dropFirst(), in: version).map { own + $0 }
    }
}
