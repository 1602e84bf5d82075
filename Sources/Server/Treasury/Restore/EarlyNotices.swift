import Clearing
import Cluster
import Gateway
import Payments
import Primitives

/// Applies a host's disputes, fraud warnings and returned refunds that a restored shard has read
/// before their lost payments were adopted. A merchant who never sees a dispute loses it.
///
///     the line ─▶ a break, and a row with the line ─▶ the adoption ─▶ one entry: events, break
struct EarlyNotices {
    let treasury: Treasury
    private var shard: ShardGateway { treasury.shard }
    private var replica: Replica<GatewayMachine> { treasury.replica }

    private static let list = "/early"
    private static let kinds: [ClearingLine.Kind] = [
        .inquiry, .dispute, .disputeClosed, .chargeback, .fraudWarning, .refundReturned,
    ]

    /// The fact that keeps such a line beside its break; none for any other line.
    func keeping(_ line: ClearingLine, of found: ClearingBreak) -> [ShardEvent] {
        guard shard.window[found.source] != nil, shard.host.clusterVersion.supports(.adoptionFacts),
            Self.kinds.contains(line.kind), found.kind == .missingWithUs || found.kind == .state,
            !CardNumber.appears(in: line.reference), !CardNumber.appears(in: line.item)
        else { return [] }
        var kept = line
        if !kept.detail.isToken || CardNumber.appears(in: kept.detail) { kept.detail = "" }
        return [.stored([.inbox(.mark(source: Self.list, key: found.id, label: kept.text))])]
    }

    /// In the order of the files, so that a case opens before it closes.
    func apply() async {
        guard !shard.window.all.isEmpty else { return }
        let open = await replica.openBreaks().filter { $0.isOfLine && $0.line == nil }
            .map { found in (found.id.split(separator: ":").compactMap { Int($0) }, found) }
            .sorted { $0.0.lexicographicallyPrecedes($1.0) }
        for (_, found) in open where !shard.hasEnded {
            if let line = await line(of: found) { await apply(line, of: found) }
        }
    }

    private func line(of found: ClearingBreak) async -> ClearingLine? {
        let row = await replica.inboxRow(InboxRow.id(found.id, of: Self.list))
        guard case .mark(_, _, let text)? = row else { return nil }
        return try? ClearingLine(text: text)
    }

    private func apply(_ line: ClearingLine, of given: ClearingBreak) async {
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        guard var found = await replica.clearingBreak(given.id), found == given,
            let place = await LostMoney(treasury: treasury).place(
                of: .host(line), at: found.source),
            case (let actor, var clearing)? = try? await treasury.hold(place.payment)
        else { return }
        if (try? clearing.take(line, attempt: place.number)) != nil,
            await !isDecided(line, since: found.since)
        {
            found.explain("its payment has taken it")
            let facts = await Bookkeeper(treasury: treasury).facts(of: [(actor, clearing)])
            _ = await shard.proposeCertainly(facts + [.stored([.break(found)])])
        }
        await actor.release()
    }

    /// Whether an operator has booked the case's chargeback. Its notice would take the money again.
    private func isDecided(_ notice: ClearingLine, since time: Timestamp) async -> Bool {
        for ended in await replica.allBreaks(areOpen: false, since: time)
        where ended.booking != nil && ended.line == nil {
            guard let other = await line(of: ended) else { continue }
            if other.reference == notice.reference, other.item == notice.item { return true }
        }
        return false
    }
}
