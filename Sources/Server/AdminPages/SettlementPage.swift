import Clearing
import Gateway
package import Node
import Primitives
import Settings

/// `/admin/settlement`: the test clock, and the files of acquirers and banks, over all shards.
package struct SettlementPage: Codable, Sendable {
    package struct Source: Codable, Sendable {
        package let name: String
        package let isBank: Bool
        package let isLive: Bool
        /// Every shard has read the files up to this one.
        package let readThrough: Int
        /// The last day that is closed.
        package let closedDay: String?
        /// Whether that is yesterday.
        package let isCurrent: Bool
    }

    package struct File: Codable, Sendable {
        package let source: String
        package let number: Int
        package let day: String
        package let closesDay: Bool
        package let lines: Int
        package let applied: Int
        package let broken: Int
        package let isRead: Bool
    }

    package struct Break: Codable, Sendable {
        package let id: String
        package let kind: String
        package let source: String
        package let subject: String
        package let ageSeconds: Int64
        package let owner: String
        package let detail: String
        package let resolution: String?
    }

    package private(set) var testTime = ""
    package private(set) var testLeadMilliseconds: Int64 = 0
    /// Whether all shards have that lead, and have done what is due by it.
    package private(set) var isAtRest = true
    package private(set) var sources: [Source] = []
    /// With `files=COUNT`: each source's newest, up to `through=NUMBER`.
    package private(set) var files: [File] = []
    /// The oldest first; refused files always, and others with `breaks=open` or `breaks=all`.
    package private(set) var breaks: [Break] = []

    /// Nil when a shard does not answer; empty in a cluster of an older version.
    package init?(_ node: Node, _ parameters: [String: String]) async {
        let now = await node.now
        testTime = CivilText.text(now)
        do throws(MoneyObstacle) {
            var shards: [ShardStanding] = []
            for case .standing(let shard) in try await node.ask(.standing) { shards.append(shard) }
            let lead = shards.map(\.testLead).max() ?? 0
            (testLeadMilliseconds, testTime) = (
                lead, CivilText.text(now.advanced(byMilliseconds: lead))
            )
            isAtRest = shards.allSatisfy { $0.isAtRest && $0.testLead == lead }
            for source in node.sources { add(source, shards, now) }
            if let count = parameters["files"].flatMap({ UInt16($0) }) {
                let through = parameters["through"].flatMap { Int32($0) } ?? .max
                for source in sources {
                    try await addFiles(of: source, Int(count), through: max(0, Int(through)), node)
                }
            }
            for areOpen in ["open": [true], "all": [true, false]][parameters["breaks"] ?? ""] ?? []
            {
                for case .breaks(let found) in try await node.ask(.breaks(areOpen: areOpen)) {
                    for one in found { add(one, now) }
                }
            }
            breaks.sort { ($1.ageSeconds, $0.id) < ($0.ageSeconds, $1.id) }
        } catch {
            guard case .tooOld = error else { return nil }
        }
    }

    private func time(_ now: Timestamp, isLive: Bool) -> Timestamp {
        now.advanced(byMilliseconds: isLive ? 0 : testLeadMilliseconds)
    }

    private mutating func add(
        _ source: ClearingSource, _ shards: [ShardStanding], _ real: Timestamp
    ) {
        let (name, now) = (source.name, time(real, isLive: source.isLive))
        let cursors = shards.map {
            $0.cursors.first { $0.source == name } ?? ClearingCursor(source: name)
        }
        guard let last = cursors.min(by: { $0.next < $1.next }) else { return }
        sources.append(
            Source(
                name: name, isBank: source.isBank, isLive: source.isLive,
                readThrough: last.next.file - 1, closedDay: last.closing?.day.description,
                isCurrent: last.isCurrent(on: CivilDay(now))))
        guard let obstacle = last.obstacle else { return }
        breaks.append(
            Break(
                id: "\(name):\(last.next.file)", kind: "file", source: name,
                subject: source.folder.file(last.next.file),
                ageSeconds: max(0, now.seconds - obstacle.since.seconds), owner: name,
                detail: obstacle.text, resolution: nil))
    }

    private mutating func add(_ found: ClearingBreak, _ real: Timestamp) {
        let now = time(real, isLive: sources.first { $0.name == found.source }?.isLive ?? true)
        breaks.append(
            Break(
                id: found.id, kind: found.kind.rawValue, source: found.source,
                subject: found.subject, ageSeconds: max(0, now.seconds - found.since.seconds),
                owner: found.owner, detail: found.detail, resolution: found.resolution))
    }

    private mutating func addFiles(of source: Source, _ count: Int, through: Int, _ node: Node)
        async throws(MoneyObstacle)
    {
        var parts: [Int: [FileProgress]] = [:]
        for case .files(let found) in try await node.ask(
            .files(source: source.name, through: through, count: count))
        {
            for part in found { parts[part.file.header.number, default: []].append(part) }
        }
        for (number, parts) in parts.sorted(by: { $0.key < $1.key }).suffix(count) {
            let file = parts[0].file
            files.append(
                File(
                    source: source.name, number: number, day: "\(file.header.day)",
                    closesDay: file.header.cutOver != nil, lines: file.lineCount,
                    applied: parts.reduce(0) { $0 + $1.appliedCount },
                    broken: parts.reduce(0) { $0 + $1.brokenCount },
                    isRead: number <= source.readThrough))
        }
    }
}
