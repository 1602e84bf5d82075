// Collections that grow in small steps. An array or a dictionary moves all its elements at once,
// which at some hundred thousand transactions would stall every answer for a second.

struct ChunkedArray<Element: Sendable>: RandomAccessCollection, Sendable {
    private static var chunkLength: Int { 4096 }

    private var chunks: [[Element]] = []
    private(set) var endIndex: Int = 0

    var startIndex: Int { 0 }

    subscript(index: Int) -> Element {
        get { chunks[index / Self.chunkLength][index % Self.chunkLength] }
        set { chunks[index / Self.chunkLength][index % Self.chunkLength] = newValue }
    }

    mutating func append(_ element: Element) {
        if endIndex.isMultiple(of: Self.chunkLength) { chunks.append([]) }
        chunks[chunks.count - 1].append(element)
        endIndex += 1
    }
}

struct PartitionedTable<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    private var parts: [[Key: Value]] = Array(repeating: [:], count: 256)

    private func part(of key: Key) -> Int { Int(key.hashValue.magnitude % UInt(parts.count)) }

    subscript(key: Key) -> Value? {
        get { parts[part(of: key)][key] }
        set { parts[part(of: key)][key] = newValue }
    }
}

/// Ids under the hashes of their keys, which the caller compares. Near hashes lie together in
/// memory, so that consecutive references and trace numbers stay in the processor's cache.
struct HashChains: Sendable {
    private struct Line {
        let id: Int64
        /// The number of the line before it in its chain, counted from 1; 0 for none.
        let previous: Int
    }

    /// About as many chains as a host has records.
    private static let pageCount = 1024
    private static let pageLength = 1024

    /// The number of each chain's last line, in pages that are made on use.
    private var heads = [[Int]](repeating: [], count: HashChains.pageCount)
    private var lines = ChunkedArray<Line>()

    private static func place(of hash: UInt) -> (page: Int, offset: Int) {
        (Int(hash / UInt(pageLength) % UInt(pageCount)), Int(hash % UInt(pageLength)))
    }

    mutating func add(_ id: Int64, under hash: UInt) {
        let (page, offset) = Self.place(of: hash)
        if heads[page].isEmpty { heads[page] = Array(repeating: 0, count: Self.pageLength) }
        lines.append(Line(id: id, previous: heads[page][offset]))
        heads[page][offset] = lines.count
    }

    /// The ids that fit, each once and in the order of their last addition.
    func ids(under hash: UInt, where fits: (Int64) -> Bool) -> [Int64] {
        let (page, offset) = Self.place(of: hash)
        var (ids, number) = ([Int64](), heads[page].isEmpty ? 0 : heads[page][offset])
        while number > 0 {
            let line = lines[number - 1]
            if fits(line.id), !ids.contains(line.id) { ids.append(line.id) }
            number = line.previous
        }
        ids.reverse()
        return ids
    }
}
