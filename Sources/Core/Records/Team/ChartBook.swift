public import Payments
public import Primitives

/// The charts that a merchant's team has saved, for both modes. Needs version 15.
public struct ChartBook: Hashable, Sendable {
    public let merchant: MerchantID
    public let version: UInt64
    public let charts: [SavedChart]

    /// They fit one page, and one row.
    public static let countMax = 50
}

/// A name for the parameters of a chart.
public struct SavedChart: Hashable, Sendable {
    public let name: String
    /// As `name=value`. The shard does not read them.
    public let choices: [String]

    public init(name: String, choices: [String]) { (self.name, self.choices) = (name, choices) }

    /// Replaces the chart of this name, or without choices removes it. A full book stays as it is.
    func decide(in context: EditContext) -> ChartBook {
        let stored: ChartBook? = try? context.record()
        var charts = (stored?.charts ?? []).filter { !$0.name.utf8.elementsEqual(name.utf8) }
        if !choices.isEmpty { charts.append(self) }
        if let stored, charts.count > ChartBook.countMax { return stored }
        return ChartBook(
            merchant: context.owner.merchant, version: (stored?.version ?? 0) + 1, charts: charts)
    }
}

extension ChartBook: StoredRecord {
    public static var kind: RecordKind { .chartBook }

    public init?(record: MerchantRecord) {
        guard case .charts(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: merchant.stem, owner: MerchantMode(merchant: merchant, isLive: false),
            created: Timestamp(milliseconds: 0), version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "saved charts" }
    public var texts: FreeTexts {
        FreeTexts().with("name", charts.map { $0.name }).with(
            "filter", charts.flatMap { $0.choices })
    }

    public func encode(to writer: inout ByteWriter) { writer.fields(merchant, version, charts) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        merchant = try reader.field()
        version = try reader.field()
        charts = try reader.field()
    }
}

extension SavedChart: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(name, choices) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        name = try reader.field()
        choices = try reader.field()
    }
}
