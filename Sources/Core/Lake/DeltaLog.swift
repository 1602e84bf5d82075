import Primitives
import WebWire

/// The files of a table's `_delta_log` for a state: reader version 1, without partitions.
public struct DeltaLog {
    private let state: LakeState
    private let table: LakeTable
    private let own: LakeState.Table

    /// A reader opens a checkpoint, and fewer entries than this.
    private static let checkpointInterval: Int64 = 20

    public init(of table: LakeTable, in state: LakeState) {
        self.state = state
        self.table = table
        own = state.tables[table.index]
    }

    public var folder: String { table.rawValue + "/_delta_log" }
    private var stem: String { "\(folder)/\(Self.padded(own.version, to: 20))" }

    /// Nil if the step left the table as it was.
    public var entry: (name: String, bytes: [UInt8])? {
        guard own.sequence == state.sequence else { return nil }
        let changesData = JSONValue.bool(state.changesData)
        let operation: JSONValue = state.changesData ? "WRITE" : "OPTIMIZE"
        var actions: [JSONValue] = [["commitInfo": ["timestamp": now, "operation": operation]]]
        if own.version == 0 { actions += definition }
        actions += own.removed.map { file -> JSONValue in
            let path = JSONValue.string(file.name)
            return ["remove": ["path": path, "deletionTimestamp": now, "dataChange": changesData]]
        }
        actions += own.files.filter { $0.sequence == state.sequence }.map { add($0, changesData) }
        return (stem + ".json", (actions + [transaction]).flatMap { $0.bytes + [0x0A] })
    }

    /// Whether a stored entry is this step's, whichever release wrote it.
    public func isOwn(entry: [UInt8]) -> Bool {
        entry.split(separator: 0x0A).last.flatMap { JSONValue(parsing: Array($0)) } == transaction
    }

    /// The checkpoint that follows the entry, and then the pointer to it; mostly none.
    public var checkpoint: [(name: String, bytes: [UInt8])] {
        guard own.version > 0, own.version.isMultiple(of: Self.checkpointInterval) else {
            return []
        }
        let actions = definition + [transaction] + own.files.map { add($0, false) }
        let columns = Self.schema.flatMap(\.paths).map { Self.column($0, of: actions) }
        let bytes = ParquetFile.bytes(Self.schema, columns, rowCount: actions.count)
        let last: JSONValue = ["version": JSONValue(own.version), "size": JSONValue(actions.count)]
        return [(stem + ".checkpoint.parquet", bytes), (folder + "/_last_checkpoint", last.bytes)]
    }

    /// The entries and checkpoints among `names` that precede this state's last checkpoint.
    public func obsolete(among names: [String]) -> [String] {
        let kept = own.version - own.version % Self.checkpointInterval
        return names.filter { Int64($0.prefix(20)).map { $0 < kept } == true }
    }

    private var now: JSONValue { JSONValue(state.written.milliseconds) }

    private var transaction: JSONValue {
        ["txn": ["appId": "sunny-\(state.id)", "version": JSONValue(own.sequence)]]
    }

    private var definition: [JSONValue] {
        let fields = table.columns.map { column -> JSONValue in
            let (name, type) = (JSONValue.string(column.name), JSONValue(column.kind.rawValue))
            return ["name": name, "type": type, "nullable": true, "metadata": [:]]
        }
        let (digits, index) = (Self.padded(state.id, to: 20), Self.padded(table.index, to: 4))
        let metadata: JSONValue = [
            "id": "\(digits.prefix(8))-\(index)-4000-8000-\(digits.suffix(12))",
            "name": .string(table.rawValue), "format": ["provider": "parquet", "options": [:]],
            "schemaString": Self.quoted(["type": "struct", "fields": .array(fields)]),
            "partitionColumns": [], "configuration": [:],
        ]
        return [
            ["protocol": ["minReaderVersion": 1, "minWriterVersion": 2]], ["metaData": metadata],
        ]
    }

    private func add(_ file: LakeFile, _ changesData: JSONValue) -> JSONValue {
        let statistics: JSONValue = [
            "numRecords": JSONValue(file.rowCount),
            "minValues": ["created": Self.text(file.times.lowerBound)],
            "maxValues": ["created": Self.text(file.times.upperBound)], "nullCount": [:],
        ]
        let add: JSONValue = [
            "path": .string(file.name), "partitionValues": [:], "size": JSONValue(file.byteCount),
            "modificationTime": now, "dataChange": changesData, "stats": Self.quoted(statistics),
        ]
        return ["add": add]
    }

    private static let schema: [ParquetField] = [
        .group("txn", .leaf("appId", .text), .leaf("version", .int64)),
        .group(
            "add", .leaf("path", .text), .map("partitionValues"), .leaf("size", .int64),
            .leaf("modificationTime", .int64), .leaf("dataChange", .flag), .leaf("stats", .text)),
        .group(
            "remove", .leaf("path", .text), .leaf("deletionTimestamp", .int64),
            .leaf("dataChange", .flag)),
        .group(
            "metaData", .leaf("id", .text), .leaf("name", .text),
            .group("format", .leaf("provider", .text), .map("options")),
            .leaf("schemaString", .text), .list("partitionColumns"), .map("configuration")),
        .group("protocol", .leaf("minReaderVersion", .int32), .leaf("minWriterVersion", .int32)),
    ]

    private static func column(_ path: [ParquetField], of actions: [JSONValue]) -> ParquetColumn {
        var column = ParquetColumn(path.last?.type ?? .text, repeats: false)
        for var value in actions {
            var undefined = 0
            for field in path {
                value = value[field.name]
                if value == .null, field.repetition != .required { undefined += 1 }
            }
            switch value {
            case .string(let text): column.append(.text(text))
            case .bool(let flag): column.append(.flag(flag))
            case .number: column.append(LakeValue(value.integer))
            case .null, .array, .object: column.appendNull(levels: undefined)
            }
        }
        return column
    }

    private static func quoted(_ value: JSONValue) -> JSONValue {
        .string(String(decoding: value.bytes, as: UTF8.self))
    }

    private static func text(_ time: Timestamp) -> JSONValue {
        let civil = CivilTime(time)
        let day = [civil.year, civil.month, civil.day].map { padded($0, to: 2) }
        let clock = [civil.hour, civil.minute, civil.second].map { padded($0, to: 2) }
        let fraction = padded(time.milliseconds % 1000, to: 3)
        return "\(day.joined(separator: "-"))T\(clock.joined(separator: ":")).\(fraction)Z"
    }

    private static func padded(_ number: some BinaryInteger, to count: Int) -> String {
        String(repeating: "0", count: max(0, count - String(number).count)) + String(number)
    }
}
