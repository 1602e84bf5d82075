import Clearing
import Cluster
import Gateway
import Payments
import Primitives

/// Tells the readers of a source's files which lines are this shard's.
///
/// Two nodes may read one file for two shards, one before an adoption and one after it. Each would
/// leave a line to the other's shard. So a restored shard that has disowned a line never claims it.
struct LineClaims {
    let treasury: Treasury
    let source: String
    private var shard: ShardGateway { treasury.shard }

    /// Whether the source's files may still bring lost payments.
    var mayAdopt: Bool {
        guard let doubt = shard.window[source] else { return false }
        return doubt.isOpen || doubt.mayExplain(CivilDay(shard.clock.now(isLive: doubt.isLive)))
    }

    /// For each line the start of its attempt; nil where it is not this shard's.
    func find(_ lines: [ClearingLine]) async -> [Timestamp?] {
        await treasury.prefetch(lines, at: source)
        var times: [Timestamp?] = []
        for line in lines { times.append(await find(line)) }
        return times
    }

    private func find(_ line: ClearingLine) async -> Timestamp? {
        var begun = await treasury.attempt(of: line, at: source)?.created
        guard let doubt = shard.window[source], doubt.kind != .books else { return begun }
        // The shard that would adopt a line has it, unless another has its payment.
        if begun == nil, await LostMoney(treasury: treasury).merchant(of: line, at: source) != nil {
            begun = Timestamp(milliseconds: 0)
        }
        guard let begun, begun < doubt.end else { return begun }
        return await isDisowned(line) ? nil : begun
    }

    /// False where one has become this shard's meanwhile, or nothing was committed.
    func disown(_ lines: [ClearingLine]) async -> Bool {
        guard mayAdopt else { return true }
        await treasury.enterLane()
        defer { treasury.leaveLane() }
        var rows: [MoneyRow] = []
        for line in lines where await !isDisowned(line) {
            guard await find(line) == nil else { return false }
            rows.append(.inbox(mark(of: line)))
        }
        return rows.isEmpty ? true : await treasury.store(rows)
    }

    private func isDisowned(_ line: ClearingLine) async -> Bool {
        await treasury.replica.inboxRow(mark(of: line).id) != nil
    }

    private func mark(of line: ClearingLine) -> InboxRow {
        var hasher = StableHasher()
        hasher.add(CardNumber.masked(in: line.text))
        let key = "disowned:" + String(hasher.value, radix: 36)
        return .mark(source: source, key: key, label: "")
    }
}
