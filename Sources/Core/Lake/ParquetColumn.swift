import Primitives

/// The cells of a column, and their chunk in a file: a dictionary page or none, and a data page.
struct ParquetColumn {
    private let type: ParquetType
    /// Whether `values` has each value once.
    private let repeats: Bool
    private var values: [LakeValue] = []
    private var known: [LakeValue: Int32] = [:]
    /// For each row an index into `values`, or, negated, the number of levels that are undefined.
    private var codes: [Int32] = []

    private static let (dataPage, dictionaryPage) = (0, 2)
    private static let (plain, runs, dictionary) = (0, 3, 8)

    init(_ type: ParquetType, repeats: Bool) {
        self.type = type
        self.repeats = repeats
    }

    subscript(row: Int) -> LakeValue { codes[row] < 0 ? .null : values[Int(codes[row])] }

    mutating func append(_ value: LakeValue) {
        switch value {
        case .null: appendNull(levels: 1)
        case .flag, .number, .text: codes.append(code(of: value))
        case .time(let time):
            let times = ParquetType.times
            codes.append(code(of: .time(min(max(time, times.lowerBound), times.upperBound))))
        }
    }

    mutating func appendNull(levels: Int) { codes.append(Int32(-levels)) }

    mutating func clear(_ row: Int) {
        precondition(!repeats, "a dictionary would keep the value")
        values[Int(codes[row])] = .null
        codes[row] = -1
    }

    private mutating func code(of value: LakeValue) -> Int32 {
        if repeats {
            // Most columns have a few values, and comparing is cheaper than hashing.
            if values.count <= 4, let index = values.firstIndex(of: value) { return Int32(index) }
            if let code = known[value] { return code }
            known[value] = Int32(values.count)
        }
        values.append(value)
        return Int32(values.count - 1)
    }

    /// The least and the greatest value. Nil for ids, whose range would exclude no file.
    var bounds: (LakeValue, LakeValue)? {
        func precedes(_ left: LakeValue, _ right: LakeValue) -> Bool {
            switch (left, right) {
            case (.flag(let left), .flag(let right)): !left && right
            case (.number(let left), .number(let right)): left < right
            case (.time(let left), .time(let right)): left < right
            case (.text(let left), .text(let right)):
                left.utf8.lexicographicallyPrecedes(right.utf8)
            default: false
            }
        }
        guard repeats || type == .time, let least = values.min(by: precedes),
            let greatest = values.max(by: precedes)
        else { return nil }
        return (least, greatest)
    }

    /// Writes the pages, and returns their `ColumnChunk` for the footer.
    func writeChunk(_ path: [ParquetField], to writer: inout ByteWriter) -> Thrift {
        let (start, present) = (writer.byteCount, codes.filter { $0 >= 0 })
        let hasDictionary = repeats && type != .flag && !present.isEmpty
        var page = ByteWriter()
        func endPage(_ kind: Int, _ field: UInt8, _ details: Thrift) {
            let size = Thrift.int32(page.byteCount)
            ([1: .int32(kind), 2: size, 3: size, field: details] as Thrift).encode(to: &writer)
            writer.writeRaw(page.takeBytes())
        }
        func addLevels(_ levels: [Int32], upTo largest: Int) {
            let run = PackedRun.bytes(levels, width: PackedRun.width(upTo: largest))
            page.writeFixed(UInt32(run.count))
            page.writeRaw(run)
        }
        if hasDictionary {
            type.encode(values, to: &page)
            endPage(Self.dictionaryPage, 7, [1: .int32(values.count), 2: .int32(Self.plain)])
        }
        let (dataStart, depth) = (writer.byteCount, path.count { $0.repetition != .required })
        if path.contains(where: { $0.repetition == .repeated }) {
            addLevels(codes.map { _ in 0 }, upTo: 1)
        }
        addLevels(codes.map { Int32(depth) + min($0, 0) }, upTo: depth)
        if hasDictionary {
            let width = PackedRun.width(upTo: values.count - 1)
            page.fields(UInt8(width))
            page.writeRaw(PackedRun.bytes(present, width: width))
        } else {
            type.encode(repeats ? present.map { values[Int($0)] } : values, to: &page)
        }
        let used = [Self.runs, Self.plain] + (hasDictionary ? [Self.dictionary] : [])
        let encodings = used.map(Thrift.int32)
        endPage(
            Self.dataPage, 5,
            [1: .int32(codes.count), 2: encodings.last, 3: encodings[0], 4: encodings[0]])
        let size = Thrift.int64(writer.byteCount - start)
        let metadata: Thrift = [
            1: .int32(type.physical), 2: .list(encodings), 3: .list(path.map { .text($0.name) }),
            4: 0, 5: .int64(codes.count), 6: size, 7: size, 9: .int64(dataStart),
            11: hasDictionary ? .int64(start) : nil,
            12: statistics(nullCount: codes.count - present.count),
        ]
        return [2: .int64(0), 3: metadata]
    }

    private func statistics(nullCount: Int) -> Thrift {
        func bytes(_ value: LakeValue) -> Thrift {
            if case .text(let text) = value { return .text(text) }
            var writer = ByteWriter()
            type.encode([value], to: &writer)
            return .binary(writer.bytes)
        }
        let bounds = bounds
        return [3: .int64(nullCount), 5: bounds.map { bytes($0.1) }, 6: bounds.map { bytes($0.0) }]
    }

    /// Appends the cells that `writeChunk` wrote for a column of a table.
    mutating func appendChunk(from reader: inout ByteReader, rowCount: Int) throws(DecodingError) {
        // A header begins with the kind of page, its size twice, and its number of values.
        var header = try Thrift.integers(from: &reader)
        var entries: [Int32]?
        if repeats, header.count > 3, header[0] == Self.dictionaryPage,
            (0...rowCount).contains(header[3])
        {
            entries = try type.decode(header[3], from: &reader).map { code(of: $0) }
            header = try Thrift.integers(from: &reader)
        }
        guard header.count > 3, header[0] == Self.dataPage, header[3] == rowCount else {
            throw .invalid(what: "page", offset: reader.offset)
        }
        _ = try reader.readFixed(UInt32.self)
        let levels = try PackedRun.read(rowCount, width: 1, from: &reader)
        let count = levels.count { $0 == 1 }
        let present: [Int32]
        if let entries {
            let width = min(Int(try reader.readByte()), 32)
            let indices = try PackedRun.read(count, width: width, from: &reader)
            guard indices.allSatisfy({ entries.indices.contains(Int($0)) }) else {
                throw .invalid(what: "index", offset: reader.offset)
            }
            present = indices.map { entries[Int($0)] }
        } else {
            present = try type.decode(count, from: &reader).map { code(of: $0) }
        }
        var next = present.makeIterator()
        codes += levels.map { $0 == 1 ? next.next() ?? -1 : -1 }
    }
}
