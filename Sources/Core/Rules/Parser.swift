/// Reads the grammar at the head of `Rule.swift`, and checks the types.
struct Parser<Words: Vocabulary> {
    private typealias Node = Condition.Node
    private typealias Field = Condition.Field

    private let text: [Unicode.Scalar]
    private let vocabulary: Words
    private let tokens: [Token]
    private var place = 0
    private var comparisonCount = 0

    init(_ text: String, _ vocabulary: Words) throws(RuleError) {
        guard text.utf8.count <= RuleLimits.byteCountMax else {
            throw RuleError(
                column: 1, message: "a rule has at most \(RuleLimits.byteCountMax) bytes")
        }
        self.text = Array(text.unicodeScalars)
        self.vocabulary = vocabulary
        tokens = try Token.split(self.text)
    }

    /// The text from the next token on, without blanks at its end.
    var rest: String {
        var rest = text[(next.column - 1)...]
        while rest.last?.properties.isWhitespace == true { rest.removeLast() }
        return String(rest)
    }

    mutating func action() throws(RuleError) -> Rule.Action {
        let action: Rule.Action
        if take("allow") {
            action = .allow
        } else if take("block") {
            action = .block
        } else if take("review") {
            action = .review
        } else if take("request"), take("3ds") || (take("3d") && take("secure")) {
            action = .challenge
        } else {
            throw error("expected Allow, Block, Review or Request 3D Secure")
        }
        try expect("if")
        return action
    }

    mutating func wholeCondition() throws(RuleError) -> Condition {
        let root = try any(depth: 0)
        guard next.kind == .end else { throw error("expected and, or, or the end of the rule") }
        return Condition(root: root)
    }

    // MARK: Conditions

    private mutating func any(depth: Int) throws(RuleError) -> Node {
        var nodes = [try all(depth: depth)]
        while take("or") || take("||") { nodes.append(try all(depth: depth)) }
        return nodes.count == 1 ? nodes[0] : .any(nodes)
    }

    private mutating func all(depth: Int) throws(RuleError) -> Node {
        var nodes = [try single(depth: depth)]
        while take("and") || take("&&") { nodes.append(try single(depth: depth)) }
        return nodes.count == 1 ? nodes[0] : .all(nodes)
    }

    private mutating func single(depth: Int) throws(RuleError) -> Node {
        guard depth <= RuleLimits.depthMax else {
            throw error("a rule is nested at most \(RuleLimits.depthMax) levels deep")
        }
        if take("not") || take("!") { return .not(try single(depth: depth + 1)) }
        if take("(") {
            let node = try any(depth: depth + 1)
            try expect(")")
            return node
        }
        comparisonCount += 1
        guard comparisonCount <= RuleLimits.comparisonCountMax else {
            throw error("a rule has at most \(RuleLimits.comparisonCountMax) comparisons")
        }
        guard take("is_missing") else { return try comparison() }
        try expect("(")
        let field = try field()
        try expect(")")
        return .missing(field)
    }

    private mutating func comparison() throws(RuleError) -> Node {
        let (field, sign) = (try field(), next)
        if field.kind == .address { return try ranges(field) }
        let relations: [(String, Condition.Relation)] = [
            ("=", .equal), ("!=", .unequal), ("<", .less), ("<=", .atMost), (">", .greater),
            (">=", .atLeast),
        ]
        let relation = relations.first { take($0.0) }?.1
        if field.kind == .flag {
            guard relation == nil else {
                throw error("this attribute is true or false: write it alone, or after not", sign)
            }
            return .compare(field, .equal, .flag(true))
        }
        if let relation {
            guard !relation.isOrder || field.isNumber || field.kind == nil else {
                throw error("texts are compared with =, !=, in, includes or like", sign)
            }
            return try comparison(field, relation)
        }
        if take("in") { return try list(field) }
        guard take("includes") || take("like") else {
            throw error("expected =, !=, <, <=, >, >=, in, includes or like")
        }
        guard !field.isNumber else { throw error("only texts can be searched", sign) }
        let pattern = try pattern(of: field)
        guard sign.kind == .word("like") else { return .like(field, parts: [[], pattern, []]) }
        let parts = pattern.split(separator: UInt8(ascii: "%"), omittingEmptySubsequences: false)
        return .like(field, parts: parts.map { Array($0) })
    }

    private mutating func comparison(
        _ left: Field, _ relation: Condition.Relation
    ) throws(RuleError) -> Node {
        let start = next
        switch start.kind {
        case .attribute, .metadata:
            let right = try field()
            let isTyped = left.kind != nil && right.kind != nil
            guard right.kind != .flag, right.kind != .address,
                !isTyped || left.isNumber == right.isNumber,
                !relation.isOrder || right.isNumber || right.kind == nil
            else { throw error("the two sides are of different types", start) }
            return .compareFields(left, relation, right)
        case .word, .value, .list, .sign, .end:
            let value = try value(for: left)
            guard value.isNumber || !relation.isOrder else {
                throw error("expected a number", start)
            }
            return .compare(left, relation, value)
        }
    }

    private mutating func list(_ field: Field) throws(RuleError) -> Node {
        if case .list(let alias) = next.kind {
            guard vocabulary.hasRecords else {
                throw error("named lists are not supported: write the values, as in ('a', 'b')")
            }
            guard !field.isNumber else { throw error("only texts can be looked up in a list") }
            place += 1
            return .listed(field, alias: alias)
        }
        try expect("(")
        let first = try value(for: field)
        var values: Set = [first]
        while take(",") {
            let (start, value) = (next, try value(for: field))
            guard value.isNumber == first.isNumber else {
                throw error("a list has either numbers or texts", start)
            }
            values.insert(value)
        }
        try expect(")")
        return .among(field, values, areNumbers: first.isNumber)
    }

    private mutating func ranges(_ field: Field) throws(RuleError) -> Node {
        if take("=") { return .within(field, prefixes: [try range()]) }
        if take("!=") { return .not(.within(field, prefixes: [try range()])) }
        guard take("in") else { throw error("addresses are compared with =, != or in") }
        try expect("(")
        var prefixes = [try range()]
        while take(",") { prefixes.append(try range()) }
        try expect(")")
        return .within(field, prefixes: prefixes)
    }

    private mutating func range() throws(RuleError) -> String {
        guard case .value(.text(let text)) = next.kind,
            let prefix = vocabulary.prefix(ofRange: text)
        else { throw error("expected an address or a range in quotes, as in '192.0.2.0/24'") }
        place += 1
        return prefix
    }

    // MARK: Fields and values

    private mutating func field() throws(RuleError) -> Field {
        let field: Field
        switch next.kind {
        case .attribute(let name):
            guard let attribute = vocabulary.attribute(named: name) else {
                let hint = nearestName(to: name).map { "; did you mean :\($0):?" } ?? ""
                throw error("unknown attribute" + hint)
            }
            field = .attribute(attribute)
        case .metadata(let key)
        where vocabulary.hasRecords && key.hasPrefix("customer:") && key != "customer:":
            field = .customerMetadata(String(key.dropFirst("customer:".count)))
        case .metadata(let key):
            guard !key.isEmpty, !key.hasPrefix("customer:"), !key.hasPrefix("destination:") else {
                throw error("expected a key of the payment's own metadata")
            }
            field = .metadata(key)
        case .word, .value, .list, .sign, .end:
            throw error("expected an attribute, as in :risk_level:, or metadata, as in ::order::")
        }
        place += 1
        return field
    }

    private mutating func value(for field: Field) throws(RuleError) -> RuleValue {
        guard case .value(let written) = next.kind,
            field.kind == nil || field.isNumber == written.isNumber
        else { throw error(field.isNumber ? "expected a number" : "expected a text in quotes") }
        let value = field.ignoresCase ? written.folded : written
        if case .word(let words)? = field.kind, !words.contains(where: { .text($0) == value }) {
            throw error("expected one of " + words.map { "'\($0)'" }.joined(separator: ", "))
        }
        place += 1
        return value
    }

    private mutating func pattern(of field: Field) throws(RuleError) -> [UInt8] {
        guard case .value(.text(let text)) = next.kind,
            (1...RuleLimits.patternByteCountMax).contains(text.utf8.count)
        else { throw error("expected a text of 1 to \(RuleLimits.patternByteCountMax) bytes") }
        place += 1
        return Array((field.ignoresCase ? text.lowercased() : text).utf8)
    }

    /// The name that at most three edits lead to.
    private func nearestName(to name: String) -> String? {
        let wanted = Array(name.lowercased().utf8.prefix(64))
        let distances = vocabulary.names.map { known in
            var row = Array(0...wanted.count)
            for letter in known.utf8 {
                var diagonal = row[0]
                row[0] += 1
                for place in wanted.indices {
                    let changed = diagonal + (wanted[place] == letter ? 0 : 1)
                    diagonal = row[place + 1]
                    row[place + 1] = min(changed, diagonal + 1, row[place] + 1)
                }
            }
            return (row[wanted.count], known)
        }
        return distances.filter { $0.0 <= 3 }.min { $0 < $1 }?.1
    }

    // MARK: Tokens

    /// `end` is never taken, so there is always one.
    private var next: Token { tokens[place] }

    private mutating func take(_ text: String) -> Bool {
        guard next.kind == .word(text) || next.kind == .sign(text) else { return false }
        place += 1
        return true
    }

    private mutating func expect(_ text: String) throws(RuleError) {
        guard take(text) else { throw error("expected \(text)") }
    }

    private func error(_ message: String, _ token: Token? = nil) -> RuleError {
        RuleError(column: (token ?? next).column, message: message)
    }
}
