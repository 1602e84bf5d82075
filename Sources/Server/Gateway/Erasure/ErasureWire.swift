public import Payments
public import Primitives

/// The person to erase: a customer, or the holder of a card or a session without one.
public enum ErasureSubject: Hashable, Sendable, CustomStringConvertible {
    case customer(CustomerID)
    case method(PaymentMethodID)
    case session(SessionID, isLive: Bool)

    public init?(_ text: String) {
        for isLive in [false, true] {
            guard let id = SessionID(text, isLive: isLive) else { continue }
            self = .session(id, isLive: isLive)
            return
        }
        guard
            let found = CustomerID(text).map(Self.customer)
                ?? PaymentMethodID(text).map(Self.method)
        else { return nil }
        self = found
    }

    public var slot: Slot {
        switch self {
        case .customer(let id): id.stem.slot
        case .method(let id): id.stem.slot
        case .session(let id, _): id.stem.slot
        }
    }

    public var description: String {
        switch self {
        case .customer(let id): "\(id)"
        case .method(let id): "\(id)"
        case .session(let id, let isLive): id.text(isLive: isLive)
        }
    }
}

/// How far an erasure is. Asking again continues it, at any leader.
public enum ErasureState: Hashable, Sendable {
    case searching
    case unknown
    /// The card belongs to this customer.
    case attached(CustomerID)
    /// These objects need the card: some of them, by id.
    case waiting([String])
    /// - Parameters:
    ///   - links: those of payments that could still be refunded.
    ///   - sharedFiles: evidence that stays, as an open dispute of another person has it too. From
    ///     version 8 of the cluster on.
    case erased(cardCount: Int, rowCount: Int, links: [String], sharedFiles: [String])
}

extension ErasureState: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .searching: writer.write(UInt8(0))
        case .unknown: writer.write(UInt8(1))
        case .attached(let customer):
            writer.write(UInt8(2))
            writer.write(customer)
        case .waiting(let ids):
            writer.write(UInt8(3))
            writer.writeArray(ids) { $0.write($1) }
        case .erased(let cardCount, let rowCount, let links, let files):
            writer.write(UInt8(files.isEmpty ? 4 : 5))
            writer.writeVarint(UInt64(cardCount))
            writer.writeVarint(UInt64(rowCount))
            writer.writeArray(links) { $0.write($1) }
            if !files.isEmpty { writer.writeArray(files) { $0.write($1) } }
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        func text(_ reader: inout ByteReader) throws(DecodingError) -> String {
            try reader.readString()
        }
        let tag = try reader.readByte()
        switch tag {
        case 0: self = .searching
        case 1: self = .unknown
        case 2: self = .attached(try reader.read())
        case 3: self = .waiting(try reader.readArray(text))
        case 4, 5:
            self = .erased(
                cardCount: try reader.readInteger(Int.self),
                rowCount: try reader.readInteger(Int.self), links: try reader.readArray(text),
                sharedFiles: tag == 4 ? [] : try reader.readArray(text))
        default: throw .invalid(what: "state of an erasure", offset: 0)
        }
    }
}
