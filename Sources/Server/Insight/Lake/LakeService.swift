import Cluster
package import Environment
package import Gateway
import Payments
package import Primitives
import StateStore
import Topology

/// Answers an exporter for one gateway's life, during which the shard's slots stay the same.
///
/// A first export scans the objects while they change. Lines of objects that the scan has not
/// reached are skipped, and each page of the scan shows its objects as of the log's end. So every
/// change is exported once: by its line, or by the scan.
package actor LakeService: AnsweringService {
    private typealias Gap = ChangeReply.Gap
    private typealias Batch = ChangeReply.Batch

    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let shard: ShardGateway
    private var replica: Replica<GatewayMachine> { shard.replica }
    /// The moment through which the lake is complete; the gateway's start until an exporter tells.
    private var completeAt: MonotonicInstant

    /// Lines of one answer: a busy shard has them in about two seconds.
    private static let lineCountMax: UInt64 = 4096
    /// An answer ends after this many bytes, which leaves the largest payment room in a frame.
    private static let byteCountMax = 1 << 20

    package init(_ shard: ShardGateway) {
        (self.shard, loop, completeAt) = (shard, shard.loop, shard.loop.now)
    }

    var lag: Duration { loop.now - completeAt }

    package func answer(_ ask: ChangeAsk, deadline: MonotonicInstant) async -> ChangeReply? {
        guard await shard.confirmLeadership(), let held = shard.slots,
            held.contains(ask.slots.first), await !shard.isClosed,
            let slots = SlotRange(first: ask.slots.first, last: min(ask.slots.last, held.last))
        else { return nil }
        let result: Result<Batch, Gap>
        do throws(Gap) {
            var batch = try await start(ask)
            if !ask.isProbe { try await fill(&batch, slots) }
            result = .success(batch)
            // The rows of an object have about a quarter of a kilobyte.
            await shard.budget.spend(
                WorkBudget.steps(forRows: batch.rows.count / 256), for: WorkParty("lake"),
                until: shard.halfway(to: deadline))
        } catch {
            result = .failure(error)
        }
        return shard.hasEnded ? nil : ChangeReply(slots: slots, result: result)
    }

    private func head() async -> ChangePage? {
        guard case .changes(let page)? = await replica.fetch(ChangeLog.head(in: replica.group))
        else { return nil }
        return page
    }

    /// An empty batch at the asked position.
    private func start(_ ask: ChangeAsk) async throws(Gap) -> Batch {
        guard ask.position != nil || !ask.isProbe else { throw .notBegun }
        if ask.position == nil, await head() == nil {
            guard await shard.keepChanges() else { throw .unavailable }
        }
        let (now, restoredAt) = (shard.clock.nextStamp(), await shard.openedAt)
        guard let head = await head() else { throw .otherHistory }
        let position =
            ask.position
            ?? ChangePosition(since: head.since, restoredAt: restoredAt, next: head.next)
        guard position.since == head.since, position.restoredAt == restoredAt,
            position.next <= head.next
        else { throw .otherHistory }
        if let through = ask.storedThrough, through >= head.since {
            let age = Duration.milliseconds(now.milliseconds - min(through, now).milliseconds)
            completeAt = max(completeAt, loop.now + (.zero - age))
        }
        if ask.isProbe { _ = try await lines(at: position.next, head) }
        return Batch(position: position, behindCount: head.next - position.next, at: now)
    }

    private func fill(_ batch: inout Batch, _ slots: SlotRange) async throws(Gap) {
        // The page is read before the log's end, so that all of its later changes have lines.
        let mayScan = batch.position.isScanning && batch.behindCount < Self.lineCountMax
        let page = mayScan ? try await scan(after: batch.position.scanned, slots) : nil
        let skipped = try await follow(&batch, slots)
        guard var (objects, end) = page, batch.behindCount == 0 else { return }
        let changed = skipped.filter { $0.key <= end }.sorted { $0.key < $1.key }.map {
            ChangeLine($0.key, before: 0, after: $0.value)
        }
        for (line, rows) in zip(changed, try await rows(of: changed)) {
            objects[line.object] = rows
        }
        for (object, rows) in objects.sorted(by: { $0.key < $1.key }) {
            batch.rows += rows
            guard batch.rows.count >= Self.byteCountMax else { continue }
            end = object
            break
        }
        batch.position.scanned = end
    }

    /// Adds the rows of lines, and returns the last versions of the objects that wait for the scan.
    private func follow(_ batch: inout Batch, _ slots: SlotRange) async throws(Gap) -> [ExportPlace:
        UInt64]
    {
        guard let head = await head(), batch.position.next <= head.next else { throw .unavailable }
        defer { batch.behindCount = head.next - batch.position.next }
        let end = min(head.next, batch.position.next + Self.lineCountMax)
        var skipped: [ExportPlace: UInt64] = [:]
        while batch.position.next < end {
            let first = batch.position.next - batch.position.next % ChangePage.lineCountMax
            var wanted: [ChangeLine] = []
            for line in try await lines(at: batch.position.next, head)
            where line.object.lies(in: slots) {
                if line.object <= batch.position.scanned {
                    wanted.append(line)
                } else {
                    skipped[line.object] = line.after
                }
            }
            for (line, rows) in zip(wanted, try await rows(of: wanted)) {
                guard batch.rows.count < Self.byteCountMax else {
                    batch.position.next = min(head.next, first + UInt64(line.offset))
                    return skipped
                }
                batch.rows += rows
            }
            batch.position.next = min(head.next, first + ChangePage.lineCountMax)
        }
        return skipped
    }

    /// The lines from a number to the end of its page.
    private func lines(at number: UInt64, _ head: ChangePage) async throws(Gap) -> [ChangeLine] {
        var page = head
        if number / ChangePage.lineCountMax < head.next / ChangePage.lineCountMax {
            let key = ChangeLog.page(with: number, in: replica.group)
            guard case .changes(let full)? = await replica.fetch(key) else { throw .expired }
            page = full
        }
        return page.lines.filter { $0.offset >= number % ChangePage.lineCountMax }
    }

    /// The rows of each line, which the reading thread makes.
    private func rows(of lines: [ChangeLine]) async throws(Gap) -> [[UInt8]] {
        guard !lines.isEmpty else { return [] }
        let keys = lines.map { $0.object.key(in: replica.group) }
        let made = await replica.read(keys) { found in
            // Retention may have removed an object, which then adds no rows.
            zip(lines, keys).compactMap {
                found[$1] == nil ? [] : ChangeRows.encoded($0, of: found[$1])
            }
        }
        guard let made else { throw .unavailable }
        guard made.count == lines.count else { throw .expired }
        return made
    }

    /// The present rows of the next objects, and the position after them.
    private func scan(after place: ExportPlace, _ slots: SlotRange) async throws(Gap)
        -> ([ExportPlace: [UInt8]], ExportPlace)
    {
        let version = replica.host.clusterVersion
        let next: ExportPlace.Kind =
            switch place.kind {
            case .payment: .payout
            case .payout: version.supports(.breakActions) ? .adjustment : .end
            case .adjustment: version.supports(.billing) ? .subscription : .end
            case .subscription: .invoice
            case .invoice, .end: .end
            }
        let page = await replica.page(place.rowKind, after: place.stem?.text) { aggregates, last in
            var objects: [ExportPlace: [UInt8]] = [:]
            for aggregate in aggregates {
                guard let line = ChangeLine(aggregate), line.object.lies(in: slots) else {
                    continue
                }
                objects[line.object] = ChangeRows.encoded(line, of: aggregate)
            }
            let end = last.map { ExportPlace(kind: place.kind, stem: IdentifierStem($0)) }
            return (objects, end ?? ExportPlace(kind: next))
        }
        guard let page else { throw .unavailable }
        return page
    }
}

extension GatewayRouter {
    /// Time for an election and a page of a scan. The exporter's other shards wait meanwhile.
    private static let changesTimeout = Duration.seconds(5)

    /// The changes of the first asked slots, unless they are outside this node's jurisdiction.
    package func changes(_ asked: ChangeAsk, within jurisdiction: String) async -> ChangeReply {
        let shard = shards.shard(of: asked.slots.first)
        let last = min(
            asked.slots.last, shards.slots.range(of: shard.group)?.last ?? asked.slots.last)
        let slots = SlotRange(first: asked.slots.first, last: last) ?? asked.slots
        let none = ChangeReply(slots: slots, result: .failure(.unavailable))
        guard clusterVersion.supports(.lake), let rule = shard.node.topology.rule(of: shard.group)
        else { return none }
        guard rule.jurisdiction ?? jurisdiction == jurisdiction else {
            return ChangeReply(slots: slots, result: .failure(.abroad))
        }
        let deadline = loop.now + Self.changesTimeout
        return await within(deadline, else: nil) { await shard.ask(asked, deadline: deadline) }
            ?? none
    }

    /// The longest time for which the lake is not known to be complete, of the shards led here.
    package func lakeLag() async -> Duration {
        var lag = Duration.zero
        for shard in shards.routed {
            lag = max(
                lag, await shard.serving.server?.services.first(LakeService.self)?.lag ?? .zero)
        }
        return lag
    }
}
