import Cluster
import Environment
package import Gateway
package import Law
import Packs
import Primitives
import Telemetry
import Topology
import Vault

// The rule book is stored as one pack. A change reads it, stages the changed book, and installs
// that only if the shelf has not moved meanwhile.

/// Reads and changes the book of rule packs.
package actor RuleBookStore: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    /// Operators and the feeds of several nodes may change the book at the same moment.
    private static let bookAttemptCountMax = 8

    package func law(in jurisdiction: String) async -> InstalledLaw {
        await node.packs.law(in: jurisdiction)
    }

    /// The book with every change that was made before the call.
    package func ruleBook() async throws(PackFailure) -> LawBook { try await storedBook().book }

    /// - Parameter links: the names of the links of each mode that has any.
    package func changeRuleBook(_ change: LawBook.Change, links: [[String]] = [])
        async throws(PackFailure)
    {
        for attempt in 1...Self.bookAttemptCountMax {
            let (base, book) = try await storedBook()
            guard let changed = try await preview(change, of: book, links: links) else { return }
            do { return try await store(changed, after: base) } catch {
                guard case .notStaged = error else { throw error }
            }
            await loop.sleep(for: .milliseconds(attempt * Int(node.random.next() % 200)))
        }
        throw .unavailable
    }

    /// The book after a change, which is not stored; nil where it has been made already.
    package func preview(_ change: LawBook.Change, of book: LawBook, links: [[String]])
        async throws(PackFailure) -> LawBook?
    {
        let now = now
        let result = await node.packs.reader.run(on: loop) {
            Result { () throws(LawError) in try book.applying(change, at: now, links: links) }
        }
        return try result.mapError { PackFailure.refused($0.description) }.get()
    }

    private func storedBook() async throws(PackFailure) -> (id: PackID?, book: LawBook) {
        guard let current = try await PackStore(node).packShelf(.rules).current else {
            return (nil, LawBook())
        }
        var loaded = node.packs.pack(.rules)
        if loaded?.id != current.id { loaded = try? await node.packs.load(current) }
        guard let book = loaded?.content.ruleBook else { throw .unavailable }
        await node.packs.use(loaded, .rules)
        return (current.id, book)
    }

    private func store(_ book: LawBook, after base: PackID?) async throws(PackFailure) {
        let file: PackFile
        do {
            file = try PackFile(
                .rules, date: CivilDay(now), entryCount: book.active.count, content: book.encoded,
                sha256: sha256Digest)
        } catch { throw .unsound(.refused(error)) }
        let id = file.head.id(sha256: sha256Digest)
        let staged = ShelvedPack(file.head, id: id, signer: "", at: now)
        let shelf = try await PackStore(node).packShelf(.rules, after: .stage(staged))
        guard shelf.current?.id == base, shelf.staged?.id == id else { throw .notStaged }
        for (number, piece) in file.pieces.enumerated() {
            try await PackStore(node).storePiece(piece, at: number, of: .rules)
        }
        let change = PackChange.install(id, checked: shelf.version, at: now)
        guard try await PackStore(node).packShelf(.rules, after: change).current?.id == id else {
            throw .notStaged
        }
        await node.packs.loadCurrent(.rules)
        await node.packs.announce(.rules)
    }

    /// The sum over the nodes of a jurisdiction that answer.
    package func shadowTally(in jurisdiction: String) async -> ShadowTally {
        var sum = ShadowTally()
        for member in cluster.topology.nodes where member.jurisdiction == jurisdiction {
            let bytes = await node.packs.bytes(for: .shadow, from: member.id)
            if let tally = try? ShadowTally(encoded: bytes) { sum.add(tally) }
        }
        return sum
    }

    package var jurisdictionsOfNodes: [String] {
        Set(cluster.topology.nodes.map(\.jurisdiction)).sorted()
    }

    func reportRulePacks(_ found: MetricRegistry) {
        var (ends, shadowCount) = ([String: Int](), 0)
        for entry in node.packs.pack(.rules)?.content.ruleBook?.entries ?? [] {
            ends["\(entry.jurisdiction)/\(entry.name)"] = entry.inForce?.pack.period.until
                .map { Int($0.seconds) }
            if entry.shadow != nil { shadowCount += 1 }
        }
        found.report(
            "sunny_rule_pack_until_seconds", "The expiry of each rule pack in force.",
            by: "pack", ends)
        found.report("sunny_rule_packs_in_shadow", "Rule packs that await promotion.", shadowCount)
    }
}
