public import Primitives

/// The place of a statement or a batch in its series: it begins where the one before has ended, by
/// its balance or its number. From version 21 of the cluster on.
public struct FileStep: Hashable, Sendable {
    private let series: String
    private let from: String
    private let to: String

    /// Those of one file, whose row is written with each portion. Any more look like a gap.
    public static let countMax = 100

    /// Keeps only digests, as the texts are accounts and balances.
    public init(series: String, from: String, to: String) {
        let digests = [series, "\(series) \(from)", "\(series) \(to)"].map {
            String(ForeignDigest.of($0).prefix(12))
        }
        (self.series, self.from, self.to) = (digests[0], digests[1], digests[2])
    }

    /// Nil unless the batch ends with a number. One of eight digits may be a date.
    public init?(batch: String) {
        let words = batch.split(separator: " ")
        guard let number = words.last.flatMap({ UInt32($0) }), number < 10_000_000 else {
            return nil
        }
        let series = words.dropLast().joined(separator: " ")
        self.init(series: series, from: "\(Int64(number) - 1)", to: "\(number)")
    }

    /// The first day from `start` on with a file whose predecessor is missing.
    public static func gap(in files: [(day: CivilDay, steps: [FileStep])], from start: CivilDay)
        -> CivilDay?
    {
        var ends = Set(files.flatMap { $0.steps }.filter { $0.from != $0.to }.map { $0.to })
        // An empty batch has no row with its number, and may be any predecessor.
        let blanks = Set(files.filter { $0.steps.isEmpty }.map { $0.day })
        var (begun, before) = (Set<String>(), start)
        for day in Set(files.map { $0.day }).sorted() {
            let steps = files.filter { $0.day == day }.flatMap { $0.steps }
            for step in steps where ends.insert(step.from).inserted {
                let isFirst = begun.insert(step.series).inserted
                if day >= start, !isFirst, blanks.isDisjoint(with: [before, day]) { return day }
            }
            begun.formUnion(steps.map { $0.series })
            before = day
        }
        return nil
    }
}

extension FileStep: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(series, from, to) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        (series, from, to) = (try reader.field(), try reader.field(), try reader.field())
    }

    /// Without steps, it is the Boolean of earlier versions.
    static func write(_ steps: [FileStep], closesDay: Bool, to writer: inout ByteWriter) {
        if steps.isEmpty { writer.fields(closesDay) } else { writer.fields(2, closesDay, steps) }
    }

    static func read(from reader: inout ByteReader) throws(DecodingError) -> (Bool, [FileStep]) {
        let tag = try reader.readByte()
        guard tag <= 2 else { throw .invalid(what: "end of a day", offset: reader.offset - 1) }
        return tag == 2 ? (try reader.field(), try reader.field()) : (tag == 1, [])
    }
}
