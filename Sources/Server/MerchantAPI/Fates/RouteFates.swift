/// The fates of the parameters that one route does not read.
struct RouteFates: Sendable {
    private enum Rule: Sendable {
        case ignore
        case refuse(reason: String, unless: Set<String>)
    }

    /// The rules of a name and of the names below it, without indexes.
    private struct Group: Sendable {
        var rule: Rule?
        private var members: [String: Group] = [:]
        private var memberNames = NameFilter()

        var isEmpty: Bool { members.isEmpty }

        subscript(segment: String) -> Group? {
            memberNames.mayContain(segment) ? members[segment] : nil
        }

        mutating func set(_ rule: Rule, at path: ArraySlice<Substring>) {
            guard let first = path.first.map(String.init) else { return self.rule = rule }
            memberNames.insert(first)
            members[first, default: Group()].set(rule, at: path.dropFirst())
        }
    }

    private var root = Group()

    /// - Parameter template: that of a route, such as `POST /v1/customers/:id`.
    static func of(_ template: String) -> RouteFates { byTemplate[template] ?? RouteFates() }

    var isEmpty: Bool { root.isEmpty }

    /// True for a parameter that is accepted without effect, and false for one without a fate.
    func accepts(_ entry: Parameters.Entry) throws(APIError) -> Bool {
        var (group, last) = (Optional(root), Rule?.none)
        // The error names the widest group that is refused.
        var refusedDepth: Int?
        for (depth, segment) in entry.path.enumerated() where depth == 0 || Int(segment) == nil {
            group = group?[segment]
            guard let found = group else { break }
            guard let rule = found.rule else { continue }
            last = rule
            if case .refuse = rule, refusedDepth == nil { refusedDepth = depth }
        }
        guard case .refuse(let reason, let values)? = last, let refusedDepth else {
            return last != nil
        }
        if group?.rule != nil, entry.secret == nil, values.contains(entry.value.lowercased()) {
            return true
        }
        let refused = Parameters.name(of: Array(entry.path[...refusedDepth]))
        throw .unsupported(APIError.shown(refused), reason: reason)
    }

    private static let byTemplate: [String: RouteFates] = {
        var fates: [String: RouteFates] = [:]
        for fate in ParameterFate.allIgnored + ParameterFate.allRefused {
            let reason = words(fate.reason).joined(separator: " ")
            for scope in fate.scopes {
                let rules = words(scope.names).flatMap { Self.rules($0, fate.kind, reason) }
                for template in templates(scope.routes) {
                    for (path, rule) in rules {
                        fates[template, default: RouteFates()].root.set(rule, at: path[...])
                    }
                }
            }
        }
        return fates
    }()

    private static func templates(_ routes: String) -> [String] {
        var (method, templates) = ("", [String]())
        for word in words(routes) {
            if word.allSatisfy(\.isUppercase) {
                method = word
            } else {
                templates.append("\(method) /v1/\(word)")
            }
        }
        return templates
    }

    private static func rules(
        _ word: String, _ kind: ParameterFate.Kind, _ reason: String
    ) -> [(path: [Substring], rule: Rule)] {
        let halves = word.split(separator: "=", omittingEmptySubsequences: false)
        let values = halves.dropFirst().flatMap {
            $0.split(separator: "|", omittingEmptySubsequences: false).flatMap(forEachMethod)
        }
        let rule = kind == .refused ? Rule.refuse(reason: reason, unless: Set(values)) : .ignore
        return forEachMethod(halves[0]).map { ($0.split { $0 == "[" || $0 == "]" }, rule) }
    }

    /// The placeholder is the only word in capitals.
    private static func forEachMethod(_ text: Substring) -> [String] {
        guard let start = text.firstIndex(where: \.isUppercase) else { return [String(text)] }
        let (before, after) = (text[..<start], text[start...].drop(while: \.isUppercase))
        return words(ParameterFate.missingMethods).map { "\(before)\($0)\(after)" }
    }

    private static func words(_ text: String) -> [String] {
        text.split(whereSeparator: \.isWhitespace).map(String.init)
    }
}
