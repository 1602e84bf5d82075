public import Clearing
public import Primitives

/// A row of a shard's register of foreign files. From version 11 of the cluster on.
public enum InboxRow: Hashable, Sendable {
    case arrival(Arrival)
    /// Leads from a digest to the label of a file.
    case mark(source: String, key: String, label: String)
    /// The shard has all lines of this version, which need not be opened again.
    case seen(source: String, FileVersion)
    /// The ids of the breaks about the source's refused files.
    case refused(source: String, [String])
    case books(BookAccount)
    /// In the first shard.
    case transfer(Transfer)
    /// This and the next case need version 20.
    case tally(source: String, key: String, RowTally)
    /// In the first shard: the part of a transfer, with this id, that other files have announced.
    case repeated(transfer: String, Int64)

    package static let transferList = "/transfers"

    package static func list(of source: String) -> String { "\(source)/files" }

    package static func tallies(of source: String) -> String { "\(source)/rows" }

    /// Among the rows of progress, whose other ids have no slash.
    package var id: String {
        switch self {
        case .arrival(let file):
            Self.id(
                file.original == nil ? file.label : "\(file.label):\(file.key)", of: file.source)
        case .mark(let source, let key, _): Self.id(key, of: source)
        case .seen(let source, let version): Self.id("name:\(version.key)", of: source)
        case .refused(let source, _): Self.id("refused", of: source)
        case .books(let account): Self.id("books", of: account.cursor.source)
        case .transfer(let transfer): "/\(transfer.id)"
        case .tally(let source, let key, _): Self.id("row:\(key)", of: source)
        case .repeated(let transfer, _): "/\(transfer):repeated"
        }
    }

    package static func id(_ key: String, of source: String) -> String { "\(source)/\(key)" }

    var columns: (owner: String, created: Int64, isOpen: Bool) {
        switch self {
        case .arrival(let file): (Self.list(of: file.source), file.seen.milliseconds, !file.isDone)
        case .transfer(let one):
            (one.bank == nil ? Self.transferList : "", one.day.number, one.isOpen)
        case .tally(let source, _, let tally): (Self.tallies(of: source), tally.day.number, false)
        case .mark, .seen, .refused, .books, .repeated: ("", 0, false)
        }
    }
}

extension InboxRow: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .arrival(let file): writer.fields(0, file)
        case .mark(let source, let key, let label): writer.fields(1, source, key, label)
        case .seen(let source, let version): writer.fields(2, source, version)
        case .refused(let source, let ids): writer.fields(3, source, ids)
        case .books(let account): writer.fields(4, account)
        case .transfer(let transfer): writer.fields(5, transfer)
        case .tally(let source, let key, let tally): writer.fields(6, source, key, tally)
        case .repeated(let transfer, let units): writer.fields(7, transfer, units)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .arrival(try reader.field())
        case 1:
            self = .mark(
                source: try reader.field(), key: try reader.field(), label: try reader.field())
        case 2: self = .seen(source: try reader.field(), try reader.field())
        case 3: self = .refused(source: try reader.field(), try reader.field())
        case 4: self = .books(try reader.field())
        case 5: self = .transfer(try reader.field())
        case 6:
            self = .tally(source: try reader.field(), key: try reader.field(), try reader.field())
        case 7: self = .repeated(transfer: try reader.field(), try reader.field())
        default: throw .invalid(what: "row about a foreign file", offset: start)
        }
    }
}
