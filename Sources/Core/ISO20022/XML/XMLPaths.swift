/// Follows a document's events along the paths that a reader knows, and passes over all others.
public struct XMLPaths<Field: Sendable>: Sendable {
    public enum Step {
        case opened(Field)
        case closed(Field, text: String)
        /// The start of an element that is on no path.
        case unknown(name: String)
    }

    private struct Node: Sendable {
        var field: Field?
        var children: [(name: String, node: Int)] = []
    }

    private var nodes = [Node()]
    private var stack = [0]
    /// The depth inside an unknown element.
    private var skipped = 0
    private var namespace: String?
    /// Of the last start.
    public private(set) var currency: String?
    public private(set) var line = 1

    /// - Parameter paths: from the message's element on. `A/B|C/D` is both `A/B/D` and `A/C/D`.
    public init(_ paths: [(String, Field)]) {
        for (path, field) in paths {
            var ends = [0]
            for part in path.split(separator: "/") {
                ends = ends.flatMap { end in
                    part.split(separator: "|").map { node(String($0), under: end) }
                }
            }
            for end in ends { nodes[end].field = field }
        }
    }

    /// Whether the message's element is closed.
    public var isOutside: Bool { stack.count == 1 && skipped == 0 }

    public mutating func step(_ event: XMLEvent) -> Step? {
        switch event {
        case .start(let name, let space, let currency, let line):
            guard skipped == 0 else {
                skipped += 1
                return nil
            }
            (self.currency, self.line) = (currency, line)
            if stack.count == 1 { namespace = space }
            // Some writers give the prefix to the outer elements alone.
            guard space == namespace || space.isEmpty,
                let next = nodes[stack[stack.count - 1]].children.first(where: { $0.name == name })
            else {
                skipped = 1
                return .unknown(name: name)
            }
            stack.append(next.node)
            return nodes[next.node].field.map { .opened($0) }
        case .end(let text):
            guard skipped == 0, stack.count > 1 else {
                skipped = max(0, skipped - 1)
                return nil
            }
            return nodes[stack.removeLast()].field.map { .closed($0, text: text) }
        }
    }

    private mutating func node(_ name: String, under parent: Int) -> Int {
        if let known = nodes[parent].children.first(where: { $0.name == name }) {
            return known.node
        }
        nodes.append(Node())
        nodes[parent].children.append((name, nodes.count - 1))
        return nodes.count - 1
    }
}
