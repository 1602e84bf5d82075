import GRDB
public import Primitives
import Synchronization

extension StateStore {
    /// The most rows and payload of one page: some milliseconds of the writer.
    public static let pageRowCountMax = 500
    private static let pageByteCountMax = 1 << 20

    /// Reads a page of a shard's rows of all kinds, and stores those that `rewrite` returns, in one
    /// transaction. The applied index stays.
    ///
    /// - Returns: the key to continue behind; nil at the end.
    public func rewritePage(
        of group: GroupID, after last: AggregateKey?, _ rewrite: ([AggregateRow]) -> [AggregateRow]
    ) throws(StateStoreError) -> AggregateKey? {
        let slots = slots.withLock { $0 }
        return try change("rewrite rows") { database, counts in
            let run = try SQLRun(
                database,
                """
                SELECT \(RowReader.columns), kind FROM aggregate
                WHERE shard = ? AND (kind, id) > (?, ?) ORDER BY kind, id
                """)
            try run.bind(slots[group].number, at: 1)
            try run.bind(last.map { Int64($0.kind.rawValue) } ?? -1, at: 2)
            try run.bind(last?.id ?? "", at: 3)
            var rows: [AggregateRow] = []
            var byteCount = 0
            while rows.count < Self.pageRowCountMax, byteCount < Self.pageByteCountMax,
                try run.next()
            {
                rows.append(try RowReader.row(run, of: group))
                byteCount += rows[rows.count - 1].payload.count
            }
            run.reset()
            counts.statements += 1
            counts.rowsRead += UInt64(rows.count)
            let writer = try BatchWriter(database, slots)
            for row in rewrite(rows) { try writer.write(row, in: slots[group], &counts) }
            return rows.last?.key
        }
    }
}
