import Payments
import Primitives
import Records

/// Which references of an answer are to be shown as whole objects.
struct Expansion: Sendable {
    /// By member name. Nothing depends on their order.
    private var children: [String: Expansion] = [:]
    /// The objects that were fetched to be shown whole.
    var objects = ExpandedObjects()

    static let none = Expansion()

    /// The deepest path that the API has; without a bound, a payment could hold itself.
    static let depthMax = 4
    /// More than every expandable member of every object.
    private static let pathCountMax = 100

    /// The expansion below a member; nil when the member stays a reference.
    subscript(_ name: String) -> Expansion? {
        guard !isEmpty, var child = children[name] else { return nil }
        child.objects = objects
        return child
    }

    var isEmpty: Bool { children.isEmpty }

    /// Whether a member of this name is expanded at any depth.
    func reaches(_ name: String) -> Bool {
        children.contains { $0.key == name || $0.value.reaches(name) }
    }

    // MARK: Reading

    /// Reads `expand` and checks every path against the members of `root`. Refuses a viewer who
    /// may not read the answer or one of its expansions, before any command runs.
    static func read(
        _ parameters: inout Parameters, root: ObjectSchema, for viewer: Viewer
    ) throws(APIError) -> Expansion {
        try viewer.require(root.resources, for: "This answer")
        let paths = try parameters.takeArray("expand")
        guard !paths.isEmpty else { return Expansion() }
        var (expansion, reached) = (Expansion(), [APIResource]())
        guard paths.count <= pathCountMax else {
            throw .invalid(
                "You cannot expand more than \(pathCountMax) properties.", param: "expand")
        }
        for path in paths {
            var names = path.split(separator: ".", omittingEmptySubsequences: false).map(
                String.init)
            guard names.count <= depthMax else {
                throw .invalid(
                    "You cannot expand more than \(depthMax) levels of a property. Property: "
                        + APIError.shown(path), param: "expand")
            }
            if root.resources(along: names[...], in: viewer.version)?.allSatisfy(viewer.sees)
                != true,
                !names.contains("")
            {
                names = Array(root.requiredPart(of: names[...]))
            }
            guard let resources = root.resources(along: names[...], in: viewer.version),
                !names.contains("charges") || viewer.version.precedes(.latestCharge)
            else {
                throw .invalid(
                    "This property cannot be expanded (\(APIError.shown(path))).", param: "expand")
            }
            expansion.insert(names[...])
            reached += resources
        }
        try viewer.require(reached, for: "This expansion", param: "expand")
        return expansion
    }

    private mutating func insert(_ names: ArraySlice<String>) {
        guard let name = names.first else { return }
        children[name, default: Expansion()].insert(names.dropFirst())
    }
}

/// Objects of which the expanded ones keep only the id, or a part.
struct ExpandedObjects: Sendable {
    var payments: [PaymentID: Payment] = [:]
    var records: [IdentifierStem: MerchantRecord] = [:]
    /// For a customer's `tax`.
    var taxedCountries: [Country] = []
    /// It is boxed, as every request carries an expansion, and nearly none an account.
    @Boxed var account: ShownAccount?
}
