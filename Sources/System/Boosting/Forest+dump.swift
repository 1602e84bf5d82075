import Risk

extension Forest {
    /// Reads libxgboost's text dumps with statistics, one for each tree. They print nine digits,
    /// which give each `Float` back exactly:
    ///
    ///     0:[f3<2.5] yes=1,no=2,missing=1,gain=7.5,cover=90
    ///         1:leaf=-0.199,cover=80
    init?(dumps: [String]) {
        var (roots, nodes) = ([UInt16](), [Node]())
        for dump in dumps {
            var lines: [Substring: [Substring]] = [:]
            for line in dump.split(separator: "\n") {
                let words = line.split { "\t :[]<=,".contains($0) }
                lines[words.first ?? ""] = words
            }
            roots.append(UInt16(clamping: nodes.count))
            nodes.append(Node(value: 0))
            guard Self.place("0", at: nodes.count - 1, lines, &nodes) != nil else { return nil }
        }
        self.init(baseMargin: 0, roots: roots, nodes: nodes)
    }

    /// Writes a node and those below it, and returns the weight of the examples that reach it.
    private static func place(
        _ id: Substring, at place: Int, _ lines: [Substring: [Substring]], _ nodes: inout [Node]
    ) -> Double? {
        guard let words = lines[id], nodes.count <= nodeCountMax else { return nil }
        if words.count == 5, words[1] == "leaf", let value = Float(words[2]) {
            nodes[place].value = value
            return Double(words[4]).map { max($0, 1e-9) }
        }
        guard words.count == 13, let threshold = Float(words[2]),
            let feature = UInt8(words[1].dropFirst()).flatMap({ Feature(rawValue: $0) })
        else { return nil }
        let left = nodes.count
        nodes += [Node(value: 0), Node(value: 0)]
        guard let yes = Self.place(words[4], at: left, lines, &nodes),
            let no = Self.place(words[6], at: left + 1, lines, &nodes)
        else { return nil }
        let sum = Double(nodes[left].value) * yes + Double(nodes[left + 1].value) * no
        nodes[place] = Node(
            threshold: threshold, value: Float(sum / (yes + no)), left: UInt16(left),
            feature: feature, missingGoesLeft: words[8] == words[4])
        return yes + no
    }
}
