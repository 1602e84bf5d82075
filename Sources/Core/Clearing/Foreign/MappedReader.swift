import Connectors
import Payments
import Primitives

/// Reads an acquirer's settlement CSV by a mapping.
public struct MappedReader: ForeignReader {
    private typealias RowKind = SettlementMapping.RowKind

    private struct Announced {
        let batch: String
        let currency: String
        var sum: Int128
    }

    private let mapping: SettlementMapping
    private var table = CSVTable()
    private var header: MappedHeader?
    /// The line above the header that came nearest to one.
    private var nearest: (line: Int, missing: [String])?
    private var known: [String: RowKind?] = [:]
    /// Net amounts by currency: of the file, and at its last total.
    private var sums: [String: Int128] = [:]
    private var sumsAtTotal: [String: Int128] = [:]
    private var endsWithTotal = false
    private var transfers: [Announced] = []
    private var batches: Set<String> = []
    public private(set) var facts = ForeignFacts(format: "CSV by a mapping", closesDay: true)

    /// A year of daily batches in two currencies.
    private static let transferCountMax = 1000

    public init(_ mapping: SettlementMapping) { self.mapping = mapping }

    public mutating func feed(_ bytes: [UInt8]) throws(ClearingError) -> [ForeignLine] {
        var lines: [ForeignLine] = []
        table.append(bytes)
        while try table.next() {
            guard let header else {
                try findHeader()
                continue
            }
            guard table.firstFilled() != nil else { continue }
            lines.append(try read(MappedRow(table: table, header: header, mapping: mapping)))
        }
        if bytes.isEmpty { try end() }
        return lines
    }

    private mutating func findHeader() throws(ClearingError) {
        guard table.line <= CSVTable.preambleCountMax else { throw noHeader }
        for delimiter in CSVTable.delimiters {
            let found = MappedHeader(table.names(by: delimiter), mapping)
            if !found.columns.isEmpty, found.missing.count < nearest?.missing.count ?? .max {
                nearest = (table.line, found.missing)
            }
            guard found.missing.isEmpty else { continue }
            if let name = found.doubled.first {
                throw ClearingError(
                    "line \(table.line): two columns are called \(name); have one renamed")
            }
            table.takeHeader(delimiter: delimiter)
            header = found
            return
        }
    }

    private var noHeader: ClearingError {
        let what = nearest.map {
            "line \($0.line): the header lacks \($0.missing.joined(separator: ", "))"
        }
        return ClearingError(
            (what ?? "no line has the columns of the mapping")
                + "; sunny settlement inspect FILE shows the file's columns")
    }

    private mutating func kind(of value: String) -> RowKind? {
        if let found = known[value] { return found }
        let found = mapping.kind(of: value)
        if known.count < 256, value.utf8.count < 256 { known[value] = .some(found) }
        return found
    }

    private mutating func read(_ row: MappedRow) throws(ClearingError) -> ForeignLine {
        let value = row[.kind]
        var found = kind(of: value)
        // Totals and footers have their own columns.
        if found == nil, let first = table.firstFilled().flatMap({ kind(of: table[$0]) }),
            first == .total || first == .ignored
        {
            found = first
        }
        switch found {
        case .ignored: return ForeignLine(row: table.line, .ignored("its kind is ignored"))
        case .total:
            var total = row
            total.marker = kind(of: value) == nil ? table.firstFilled() : nil
            try check(total: total)
            return ForeignLine(row: table.line, .ignored("a total"))
        case .line(let kind):
            try check(shapeOf: row)
            return try note(row.line(of: kind), row)
        case nil:
            try check(shapeOf: row)
            guard row.header.columns[.kind] != nil || row[.reference].isEmpty else {
                return try note(row.line(of: nil), row)
            }
            let first = table.firstFilled().map { table[$0] } ?? ""
            let shown = ForeignText.shown(value.isEmpty ? first : value, countMax: 40)
            throw row.fault(
                "the kind \"\(shown)\" is unknown; list it under kinds, if need be as total, "
                    + "ignored or other")
        }
    }

    private func check(shapeOf row: MappedRow) throws(ClearingError) {
        let names = row.header.names
        if table[0] == names[0], table.fields == names {
            throw row.fault("the header again, as in a doubled file; ask for the file again")
        }
        guard table.firstFilled(from: names.count) == nil else {
            throw row.fault("more fields than the header has; a delimiter in a value needs quotes")
        }
        let last = row.header.columns.values.joined().map(\.place).max() ?? 0
        guard !table.isUnterminated || table.fieldCount > last else {
            throw row.fault("the file is cut off; ask for it again")
        }
    }

    private mutating func note(_ line: AcquirerLine, _ row: MappedRow) throws(ClearingError)
        -> ForeignLine
    {
        let (batch, net) = (row.batch, line.net)
        endsWithTotal = false
        sums[net.currency, default: 0] += Int128(net.units)
        if let day = line.day { facts.day = max(day, facts.day ?? day) }
        // The least, which is the same in any order of rows.
        if !batch.isEmpty { facts.id = min(batch, facts.id ?? batch) }
        if batches.count < FileStep.countMax, batches.insert(batch).inserted {
            facts.steps += [FileStep(batch: batch)].compactMap { $0 }
        }
        var (number, share) = (0, Int64(0))
        if mapping.paysEachBatch {
            let place = transfers.lastIndex { $0.batch == batch && $0.currency == net.currency }
            if place == nil {
                transfers.append(Announced(batch: batch, currency: net.currency, sum: 0))
            }
            (number, share) = (place.map { $0 + 1 } ?? transfers.count, net.units)
            transfers[number - 1].sum += Int128(share)
        } else if line.kind == .payout {
            (number, share) = (transfers.count + 1, -(net.units + line.fee))
            transfers.append(Announced(batch: "", currency: net.currency, sum: Int128(share)))
        }
        guard transfers.count <= Self.transferCountMax, batch.utf8.count <= 256 else {
            throw row.fault(
                "more than \(Self.transferCountMax) batches or payouts, or a long name of one; "
                    + "check the column batch")
        }
        let mark = row.key(of: line).map {
            RowMark(
                key: $0, transfer: number, share: BookAmount(share, net.currency),
                isExact: row.isExact(line))
        }
        var found = ForeignLine(row: table.line, .acquirer(line), mark: mark)
        found.namedSale = row.namedSale(of: line)
        return found
    }

    /// A total has the sum of its section or of the file, with either sign.
    private mutating func check(total row: MappedRow) throws(ClearingError) {
        endsWithTotal = true
        let only = sums.count == 1 ? sums.keys.first.flatMap { Currency(code: $0) } : nil
        guard let (amount, named) = try row.total(else: only), let code = (named ?? only)?.code
        else { return }
        let sum = sums[code] ?? 0
        let section = sum - (sumsAtTotal.updateValue(sum, forKey: code) ?? 0)
        guard [sum.magnitude, section.magnitude].contains(UInt128(amount.magnitude)) else {
            throw row.fault(
                "the total is \(amount), and the rows before it add up to \(section), in minor "
                    + "units of \(code); ask for the file again")
        }
    }

    private mutating func end() throws(ClearingError) {
        guard header != nil else { throw noHeader }
        guard endsWithTotal || mapping.kinds[.total] == nil else {
            throw ClearingError("it ends without its total, and may be cut off; ask for it again")
        }
        if mapping.addsUpToZero,
            let rest = sums.filter({ $0.value != 0 }).min(by: { $0.key < $1.key })
        {
            throw ClearingError(
                "its net amounts add up to \(rest.value) minor units of \(rest.key), and not to "
                    + "zero: rows are missing; ask for it again")
        }
        facts.emptyTransfers = transfers.indices.filter { transfers[$0].sum == 0 }.map { $0 + 1 }
        facts.transfers = transfers.filter { $0.sum != 0 }.map {
            BookAmount(Int64(clamping: $0.sum), $0.currency)
        }
    }
}
