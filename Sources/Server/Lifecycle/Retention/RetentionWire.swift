package import Gateway
package import Primitives
package import Records

/// An operator's request to all shards. Each may be repeated.
package enum RetentionAsk: Hashable, Sendable {
    case status
    /// Without days it ends the period.
    case set(jurisdiction: String, DataKind, days: Int?)
    /// Counts what the period would do. A token names one count, and is repeated until its end.
    case preview(jurisdiction: String, DataKind, days: Int, token: String)
    case place(HoldSubject, matter: String, by: String)
    case release(HoldSubject, matter: String)
}

/// A shard's answer, after the request's effect.
package struct RetentionStatus: Hashable, Sendable {
    package let policy: RetentionPolicy
    package let record: SweepRecord
    /// Whether a pass runs, or is due.
    package let isSweeping: Bool
    package let holds: [LegalHold]
    /// Nil while it is counted.
    package let preview: SweepCounts?
}

extension RetentionAsk: ServiceAsk {
    package typealias Answer = RetentionStatus
    /// It travels inside a `ClearingAsk`.
    package static let tag: [UInt8] = [0xF0]

    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .status: writer.fields(0)
        case .set(let name, let kind, let days): writer.fields(1, name, kind, days)
        case .preview(let name, let kind, let days, let token):
            writer.fields(2, name, kind, days)
            writer.fields(token)
        case .place(let subject, let matter, let name): writer.fields(3, subject, matter, name)
        case .release(let subject, let matter): writer.fields(4, subject, matter)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .status
        case 1: self = try .set(jurisdiction: reader.field(), reader.field(), days: reader.field())
        case 2:
            self = try .preview(
                jurisdiction: reader.field(), reader.field(), days: reader.field(),
                token: reader.field())
        case 3: self = try .place(reader.field(), matter: reader.field(), by: reader.field())
        case 4: self = try .release(reader.field(), matter: reader.field())
        default: throw .invalid(what: "ask about retention", offset: start)
        }
    }
}

extension RetentionStatus: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(policy, record, isSweeping, holds)
        writer.fields(preview)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        policy = try reader.field()
        record = try reader.field()
        isSweeping = try reader.field()
        holds = try reader.field()
        preview = try reader.field()
    }
}
