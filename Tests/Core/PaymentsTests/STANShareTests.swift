import Payments
import Primitives
import Testing

@Suite struct STANShareTests {
    private static let now = Timestamp(milliseconds: 1_767_571_200_000)

    /// The STANs of one leader's messages; `rows` are those of its log.
    private func send(_ count: Int, _ share: STANShare, _ rows: inout [TerminalUse]) throws
        -> [UInt32]
    {
        var traces = TraceAllocator(
            shard: 0, next: 0,
            terminals: TerminalBook(share, foundingCount: 3, stanMax: ["a": 600], rows: rows))
        traces.terminals.setTime(Self.now)
        let identity = AcquirerIdentity(merchantNumber: "7", category: "5999", terminals: ["T"])
        let sent = (0..<count).compactMap { _ in
            traces.allocate(link: "a", at: Self.now, as: identity).assigned
        }
        rows = try traces.terminals.changedRows.map { try TerminalUse(encoded: $0.encoded) }
        for row in rows { traces.terminals.committed(row) }
        #expect(traces.terminals.changedRows.isEmpty)
        #expect(sent.allSatisfy { share.contains($0.stan) })
        return sent.filter { $0.notBefore == nil }.map(\.stan)
    }

    private func descend(_ share: STANShare, _ given: [TerminalUse], depth: Int, count: Int) throws
        -> [UInt32]
    {
        var rows = given
        let own = try send(count, share, &rows) + send(depth == 0 ? 30 : 1, share, &rows)
        guard depth > 0, let halves = share.halves else { return own }
        return try own
            + [halves.parent, halves.child].flatMap {
                try descend($0, rows, depth: depth - 1, count: count)
            }
    }

    @Test("a family sends each STAN of its founder exactly once", arguments: 1...4)
    func family(count: Int) throws {
        let sent = try descend(STANShare(shard: 1, of: 3), [], depth: 3, count: count)
        #expect(sent.sorted() == Array(stride(from: 2, through: 600, by: 3)))
    }
}
