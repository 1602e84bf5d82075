/// The Markdown pages of the repository, with their headings and links.
struct Manual {
    private struct Link {
        let line: Int
        let text: String
        /// From the repository's root; nil when it leads out of the repository.
        let path: String?
        let anchor: String?
    }

    private var anchors: [String: Set<String>] = [:]
    private var links: [String: [Link]] = [:]

    init(_ files: [SourceFile]) {
        for file in files where file.has(".md") {
            var (own, found, isFenced) = (Set<String>(), [Link](), false)
            for (index, line) in file.lines.enumerated() {
                if line.drop(while: { $0 == " " }).hasPrefix("```") { isFenced.toggle() }
                guard !isFenced else { continue }
                if line.hasPrefix("#") { own.insert(Self.anchor(of: line, beside: own)) }
                found += Self.links(in: line, number: index + 1, of: file.path)
            }
            (anchors[file.path], links[file.path]) = (own, found)
        }
    }

    /// Relative links to a file or a heading that does not exist.
    func brokenLinks(exists: (String) -> Bool) -> [String] {
        var found: [String] = []
        for (page, links) in links.sorted(by: { $0.key < $1.key }) {
            for link in links {
                if let path = link.path, exists(path), has(link.anchor, in: path) { continue }
                found.append("\(page):\(link.line): no \(link.text)")
            }
        }
        return found
    }

    /// Paths in messages, comments and scripts that name no page or heading of `docs`.
    func brokenPaths(in file: SourceFile) -> [String] {
        guard file.text.mentions("docs/") else { return [] }
        let pattern = #/(docs/[\w./-]+?\.md)(?:[#]([\w-]+))?/#
        var found: [String] = []
        for (index, line) in file.lines.enumerated() where String(line).mentions("docs/") {
            for word in line.split(separator: " ") where !String(word).mentions("://") {
                for match in word.matches(of: pattern) {
                    let path = String(match.1)
                    if anchors[path] != nil, has(match.2.map { String($0) }, in: path) { continue }
                    found.append("\(file.path):\(index + 1): no \(match.0)")
                }
            }
        }
        return found
    }

    /// Pages of `docs` that a reader cannot reach from its README through READMEs alone.
    func unlistedPages() -> [String] {
        var (reached, indexes) = (Set(["docs/README.md"]), ["docs/README.md"])
        while let index = indexes.popLast() {
            for path in (links[index] ?? []).compactMap(\.path) {
                let page = self.page(at: path)
                if reached.insert(page).inserted, page.hasSuffix("/README.md") {
                    indexes.append(page)
                }
            }
        }
        return links.keys.filter { $0.hasPrefix("docs/") && !reached.contains($0) }.sorted()
    }

    /// Counts as `wc -w` does.
    static func wordCount(ofGuidesIn files: [SourceFile]) -> Int {
        let parts = ["start", "integrate", "operate", "connect", "comply"]
        let guides = files.filter { file in
            file.has(".md") && parts.contains { file.path.hasPrefix("docs/\($0)/") }
        }
        return guides.reduce(0) { $0 + $1.text.split(whereSeparator: \.isWhitespace).count }
    }

    /// A link to a folder shows its README.
    private func page(at path: String) -> String {
        anchors[path + "/README.md"] == nil ? path : path + "/README.md"
    }

    private func has(_ anchor: String?, in path: String) -> Bool {
        guard let anchor else { return true }
        return anchors[page(at: path)]?.contains(anchor) ?? false
    }

    /// GitHub's anchor of a heading. A repeated one gets a number.
    private static func anchor(of heading: Substring, beside earlier: Set<String>) -> String {
        let title = String(heading.drop { $0 == "#" || $0 == " " })
            .replacing(/\]\([^)]*\)/, with: "").lowercased()
        let kept = title.filter { $0.isLetter || $0.isNumber || " -_".contains($0) }
        let plain = String(kept.map { $0 == " " ? "-" : $0 })
        var (anchor, count) = (plain, 0)
        while earlier.contains(anchor) {
            count += 1
            anchor = "\(plain)-\(count)"
        }
        return anchor
    }

    private static func links(in line: Substring, number: Int, of page: String) -> [Link] {
        guard String(line).mentions("](") else { return [] }
        return line.matches(of: /\]\(([^)\s]+)[^)]*\)/).compactMap { match -> Link? in
            let text = String(match.1)
            guard !text.mentions("://"), !text.hasPrefix("mailto:") else { return nil }
            let parts = text.split(separator: "#", maxSplits: 1, omittingEmptySubsequences: false)
            return Link(
                line: number, text: text,
                path: parts[0].isEmpty ? page : resolve(parts[0], from: page),
                anchor: parts.count == 2 ? String(parts[1]) : nil)
        }
    }

    private static func resolve(_ target: Substring, from page: String) -> String? {
        var parts = target.hasPrefix("/") ? [] : Array(page.split(separator: "/").dropLast())
        for part in target.split(separator: "/") where part != "." {
            guard part == ".." else {
                parts.append(part)
                continue
            }
            guard parts.popLast() != nil else { return nil }
        }
        return parts.joined(separator: "/")
    }
}
