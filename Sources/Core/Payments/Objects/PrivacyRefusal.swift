public import Primitives

public enum PrivacyRefusal: Hashable, Sendable {
    case noSuchObject(id: String)
    case wrongStatus, jobsExhausted, legalHold
}

extension PrivacyRefusal: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .noSuchObject(let id): writer.fields(0, id)
        case .wrongStatus: writer.fields(1)
        case .jobsExhausted: writer.fields(2)
        case .legalHold: writer.fields(3)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .noSuchObject(id: try reader.field())
        case 1: self = .wrongStatus
        case 2: self = .jobsExhausted
        case 3: self = .legalHold
        default: throw .invalid(what: "refusal of a privacy job", offset: start)
        }
    }
}
