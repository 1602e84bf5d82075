import Gateway
package import Lake
import Payments
package import Primitives
import Records

/// Rows and erasures on their way from shards to the lake.
package struct ChangeRows: Sendable {
    /// The version of the rows' values and bytes. A lake of another one has to be rebuilt.
    static let format: UInt8 = 1

    /// A table's tag is its place here.
    private static let order: [LakeTable] = [
        .charges, .balanceTransactions, .refunds, .disputes, .earlyFraudWarnings, .payouts,
        .subscriptions, .invoices,
    ]
    private static let erasureTag = 127

    package private(set) var tables = order.map { LakeRows($0) }
    /// The charges that lose their payer.
    package private(set) var erased: [(id: String, created: Timestamp)] = []

    package init() {}

    package var count: Int { tables.reduce(0) { $0 + $1.count } }

    /// The rows that a line takes back and adds; nil when the object's history lacks its states.
    static func encoded(_ line: ChangeLine, of aggregate: GatewayAggregate?) -> [UInt8]? {
        var writer = ByteWriter(capacity: 384)
        if line.before == line.after, case .payment(let recorded)? = aggregate {
            for attempt in recorded.payment.attempts {
                writer.fields(
                    erasureTag, recorded.payment.chargeID(attempt),
                    attempt.created)
            }
            return writer.takeBytes()
        }
        guard let old = rows(of: aggregate, at: line.before),
            let new = rows(of: aggregate, at: line.after)
        else { return nil }
        // A balance transaction never changes.
        for row in old where row.table != .balanceTransactions && !new.contains(row) {
            write(row, line.after, sign: -1, to: &writer)
        }
        let known = Set(old.map(\.id))
        for row in new
        where !known.contains(row.id) || row.table != .balanceTransactions && !old.contains(row) {
            write(row, line.after, sign: 1, to: &writer)
        }
        return writer.takeBytes()
    }

    private static func rows(of aggregate: GatewayAggregate?, at version: UInt64) -> [ObjectRows
        .Row]?
    {
        guard version > 0 else { return [] }
        return switch aggregate {
        case .payment(let recorded)?: recorded.state(at: version).map { ObjectRows($0).rows }
        case .record(.money(.payout(let payout)))?:
            ObjectRows(payout, at: PayoutStage(version: version)).rows
        case .record(.money(.adjustment(let adjustment)))?: ObjectRows(adjustment).rows
        case .record(.subscription(let one))?:
            ObjectRows(one, at: BillingStage(version: version)).rows
        case .record(.invoice(let one))?: ObjectRows(one, at: BillingStage(version: version)).rows
        default: nil
        }
    }

    private static func write(
        _ row: ObjectRows.Row, _ version: UInt64, sign: Int64, to writer: inout ByteWriter
    ) {
        writer.fields(order.firstIndex(of: row.table)!, row.id, Int64(clamping: version), sign)
        writer.writeArray(row.values) { writer, value in
            switch value {
            case .null: writer.fields(0)
            case .flag(let flag): writer.fields(1, flag)
            case .number(let number): writer.fields(2, number)
            case .text(let text): writer.fields(3, text)
            case .time(let time): writer.fields(4, time)
            }
        }
    }

    /// Adds the rows of a batch. After an error some of them may be here.
    package mutating func add(_ bytes: [UInt8]) throws {
        var (reader, row) = (ByteReader(bytes), [LakeValue]())
        while reader.remainingCount > 0 {
            let tag: Int = try reader.field()
            guard tag != Self.erasureTag else {
                erased.append((try reader.field(), try reader.field()))
                continue
            }
            guard tag < tables.count else {
                throw DecodingError.invalid(what: "table", offset: reader.offset)
            }
            row.removeAll(keepingCapacity: true)
            row.append(.text(try reader.field()))
            row.append(.number(try reader.field()))
            row.append(.number(try reader.field()))
            for _ in 0..<(try reader.field(Int.self)) { row.append(try Self.value(&reader)) }
            try tables[tag].append(row)
        }
    }

    private static func value(_ reader: inout ByteReader) throws(DecodingError) -> LakeValue {
        switch try reader.readByte() {
        case 0: .null
        case 1: .flag(try reader.field())
        case 2: .number(try reader.field())
        case 3: .text(try reader.field())
        case 4: .time(try reader.field())
        default: throw .invalid(what: "value of a row", offset: reader.offset)
        }
    }
}
