/// The members of an object that `expand` may name. The paths are those of Stripe's API.
///
/// Each feature declares its objects beside its routes.
struct ExpandableObject: Sendable {
    /// Evaluated on use, as objects refer to each other.
    private let members: @Sendable () -> [String: ExpandableObject]
    private let leaves: [Substring]

    /// - Parameters:
    ///   - members: Those that this gateway can show whole, or that have such members.
    ///   - leaves: The names of members that are null or absent here, or hold no references. Any
    ///     path below them is accepted, as it changes nothing.
    init(
        members: @autoclosure @escaping @Sendable () -> [String: ExpandableObject] = [:],
        leaves: String = ""
    ) {
        self.members = members
        self.leaves = leaves.split(whereSeparator: \.isWhitespace)
    }

    /// An object of one of several kinds, which has the members of all.
    init(anyOf kinds: [ExpandableObject], leaves: String) {
        self.init(
            members: kinds.reduce([:]) { $0.merging($1.members()) { first, _ in first } },
            leaves: kinds.flatMap(\.leaves).joined(separator: " ") + " " + leaves)
    }

    /// One without members that can be shown whole.
    static let plain = Self()

    static func list(_ element: Self) -> Self { Self(members: ["data": element]) }

    static func searchResult(_ element: Self) -> Self {
        Self(members: ["data": element, "total_count": .plain])
    }

    func canExpand(_ names: ArraySlice<String>) -> Bool {
        guard let name = names.first else { return true }
        if let object = members()[name] { return object.canExpand(names.dropFirst()) }
        return leaves.contains(name[...]) && !names.contains("")
    }
}
