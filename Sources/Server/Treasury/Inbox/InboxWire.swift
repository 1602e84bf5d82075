package import Clearing
package import Connectors
package import Gateway
package import Primitives

/// A request to a shard's register of one source's foreign files.
package enum InboxAsk: Hashable, Sendable {
    /// Asks which of these file versions the shard has not seen.
    case unseen([FileVersion])
    case offer(ForeignFile)
    case portion(InboxPortion)
    /// All files that are refused now.
    case refusals([FileRefusal])
    /// The transfers of a file in Sunny's own format, in the link's units.
    case announce(file: Int, [BookAmount])
    /// The newest files and transfers, and the books.
    case rows(count: Int)
    /// To the first shard, from version 20 on: rows of a file that earlier files had.
    case repeats(label: String, [RowMark])
    /// From version 20 on: asks which of these sales' payments may have equal fees on their day.
    case equalFees([AcquirerLine])
}

package enum InboxAnswer: Hashable, Sendable {
    /// Places in the list that was asked about.
    case places([Int])
    case verdict(FileVerdict)
    case rows([InboxRow])
    case done
}

/// A shard's lines out of a range of one file.
package struct InboxPortion: Hashable, Sendable {
    struct Entry: Hashable, Sendable {
        let place: Int
        var line: ForeignLine
    }

    let label: String
    let version: FileVersion
    let lines: LinePrefix
    /// The range, without its end.
    let start: Int
    let end: Int
    var entries: [Entry]
}

package struct FileRefusal: Hashable, Sendable {
    /// The digest of its name.
    let key: String
    let name: String
    /// Nil while the file is not judged: a break about it stays as it is.
    let reason: String?

    /// Any more refusals would have a common cause.
    static let countMax = 100
}

extension InboxAsk: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .unseen(let versions): writer.fields(0, versions)
        case .offer(let file): writer.fields(1, file)
        // From version 20 on.
        case .portion(let portion) where portion.entries.contains(where: { $0.line.mark != nil }):
            writer.fields(6, portion, portion.entries.map(\.line.mark))
        case .portion(let portion): writer.fields(2, portion)
        case .refusals(let refusals): writer.fields(3, refusals)
        case .announce(let file, let amounts): writer.fields(4, file, amounts)
        case .rows(let count): writer.fields(5, count)
        case .repeats(let label, let marks): writer.fields(7, label, marks)
        case .equalFees(let sales): writer.fields(8, sales)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .unseen(try reader.field())
        case 1: self = .offer(try reader.field())
        case 2: self = .portion(try reader.field())
        case 3: self = .refusals(try reader.field())
        case 4: self = .announce(file: try reader.field(), try reader.field())
        case 5: self = .rows(count: try reader.field())
        case 6:
            var portion: InboxPortion = try reader.field()
            for (place, mark) in zip(portion.entries.indices, try reader.field([RowMark?].self)) {
                portion.entries[place].line.mark = mark
            }
            self = .portion(portion)
        case 7: self = .repeats(label: try reader.field(), try reader.field())
        case 8: self = .equalFees(try reader.field())
        default: throw .invalid(what: "ask about foreign files", offset: start)
        }
    }
}

extension InboxAnswer: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .places(let places): writer.fields(0, places)
        case .verdict(let verdict): writer.fields(1, verdict)
        case .rows(let rows): writer.fields(2, rows)
        case .done: writer.fields(3)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .places(try reader.field())
        case 1: self = .verdict(try reader.field())
        case 2: self = .rows(try reader.field())
        case 3: self = .done
        default: throw .invalid(what: "answer about foreign files", offset: start)
        }
    }
}

extension InboxPortion: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(label, version, lines, start)
        writer.fields(end)
        writer.writeArray(entries) { $0.fields($1.place, $1.line.row, $1.line.content) }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            label: try reader.field(), version: try reader.field(), lines: try reader.field(),
            start: try reader.field(), end: try reader.field(),
            entries: try reader.readArray { (reader) throws(DecodingError) in
                Entry(
                    place: try reader.field(),
                    line: ForeignLine(row: try reader.field(), try reader.field()))
            })
    }
}

extension FileRefusal: BinaryCodable {
    package func encode(to writer: inout ByteWriter) { writer.fields(key, name, reason) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(key: try reader.field(), name: try reader.field(), reason: try reader.field())
    }
}
