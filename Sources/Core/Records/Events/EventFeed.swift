public import Payments
public import Primitives

// The events of a merchant in one mode, numbered from 1 in the order of their commits. A line names
// an event and not its object: that is rendered from the object's own history, or from a copy
// beside the feed where the object is no payment.

/// One event in a feed.
public struct EventLine: Hashable, Sendable {
    public enum Subject: Hashable, Sendable {
        /// A payment at a version, or one of its charges or refunds.
        case payment(PaymentID, version: UInt64, part: Int?)
        /// An object whose copy has the event's number.
        case copy
    }

    public let type: EventType
    public let at: Timestamp
    /// The `Request-Id` that caused it; nil where no request did.
    public let requestID: String?
    public let subject: Subject

    /// See `EventID.era`.
    public var era: UInt8 = 0

    public init(type: EventType, at: Timestamp, requestID: String?, subject: Subject) {
        self.type = type
        self.at = at
        self.requestID = requestID
        self.subject = subject
    }
}

/// A part of a feed: the last one grows, full ones never change.
public struct FeedPage: Hashable, Sendable {
    /// Lines of a full page: about 6 KiB.
    public static let lineCountMax = 128

    /// The number of its first event.
    public let first: UInt64
    public private(set) var count = 0
    /// The time of the last event.
    public private(set) var lastAt = Timestamp(milliseconds: 0)
    private var bytes: [UInt8] = []

    /// An empty page.
    public init(first: UInt64 = 1) {
        self.first = first
    }

    /// The number of the next event.
    public var next: UInt64 { first + UInt64(count) }
    public var isFull: Bool { count == Self.lineCountMax }

    public mutating func append(_ line: EventLine) {
        bytes.append(encoding: line)
        count += 1
        lastAt = max(lastAt, line.at)
    }

    /// The page that an event is in, counted from 0.
    public static func index(of number: UInt64) -> UInt64 {
        (max(1, number) - 1) / UInt64(lineCountMax)
    }

    /// The place of a reader in a page, which stays valid while the page grows.
    public struct Cursor: Sendable {
        /// The page's first event, and the one that begins at `offset`.
        fileprivate var first: UInt64 = 0
        fileprivate var number: UInt64 = 0
        fileprivate var offset = 0

        public init() {}
    }

    /// One line; nil unless the page has it. Reading on from the cursor decodes no other.
    public func line(_ number: UInt64, at cursor: inout Cursor) -> EventLine? {
        guard (first..<next).contains(number) else { return nil }
        if cursor.first != first || cursor.number > number || cursor.offset > bytes.count {
            (cursor.first, cursor.number, cursor.offset) = (first, first, 0)
        }
        var reader = ByteReader(bytes[cursor.offset...])
        let start = cursor.offset
        while let line = try? reader.field(EventLine.self) {
            (cursor.number, cursor.offset) = (cursor.number + 1, start + reader.offset)
            if cursor.number > number { return line }
        }
        return nil
    }

    /// All lines, the oldest first.
    public func lines() throws(DecodingError) -> [EventLine] {
        var reader = ByteReader(bytes)
        var lines: [EventLine] = []
        lines.reserveCapacity(count)
        while reader.remainingCount > 0 { lines.append(try reader.field()) }
        return lines
    }
}

/// The id of an event: its merchant, its mode and its number.
public struct EventID: Hashable, Sendable, CustomStringConvertible {
    public let merchant: MerchantID
    public let isLive: Bool
    public let number: UInt64

    /// Changes with each restore, which gives the numbers of lost events to new ones: merchants
    /// drop an event whose id they have seen.
    public let era: UInt8

    /// Era and mode share one digit.
    public static let eraCount: UInt8 = 31

    private static let prefix = "evt_"
    /// Digits of the number: 3.5 million million events.
    private static let digitCount = 7

    public init(merchant: MerchantID, isLive: Bool, number: UInt64, era: UInt8 = 0) {
        self.era = era % Self.eraCount
        self.merchant = merchant
        self.isLive = isLive
        self.number = number
    }

    /// Nil when the text is not the id of an event.
    public init?(_ text: some StringProtocol) {
        let bytes = Array(text.utf8)
        let start = Self.prefix.utf8.count
        let end = start + IdentifierStem.characterCount
        guard bytes.count == end + 1 + Self.digitCount, bytes.starts(with: Self.prefix.utf8),
            let stem = IdentifierStem(utf8: bytes[start..<end])
        else { return nil }
        var number: UInt64 = 0
        for byte in bytes[(end + 1)...] {
            guard let digit = Base62.value(of: byte) else { return nil }
            number = number * 62 + UInt64(digit)
        }
        guard number > 0, let digit = Base62.value(of: bytes[end]) else { return nil }
        (era, isLive) = (UInt8(digit / 2), digit % 2 == 1)
        merchant = MerchantID(stem: stem)
        self.number = number
    }

    /// Whether a restore lies between the two. Events are kept for far less than half of the eras.
    public func follows(eraOf other: EventID) -> Bool {
        (1...Self.eraCount / 2).contains((era + Self.eraCount - other.era) % Self.eraCount)
    }

    fileprivate var eraAndMode: UInt8 { era * 2 + (isLive ? 1 : 0) }

    public var description: String {
        var digits: [UInt8] = []
        var rest = number
        for _ in 0..<Self.digitCount {
            digits.append(Base62.alphabet[Int(rest % 62)])
            rest /= 62
        }
        digits.append(Base62.alphabet[Int(eraAndMode)])
        return Self.prefix + merchant.stem.text
            + String(decoding: digits.reversed(), as: UTF8.self)
    }
}

/// An event with the object that it is about.
public struct MerchantEvent: Hashable, Sendable {
    public enum Subject: Hashable, Sendable {
        /// `before` is there for events that show what has changed.
        indirect case payment(Payment, before: Payment?, part: Int?)
        indirect case record(MerchantRecord, before: MerchantRecord?)
    }

    public let id: EventID
    public let type: EventType
    public let at: Timestamp
    public let requestID: String?
    public let subject: Subject

    public init(id: EventID, line: EventLine, subject: Subject) {
        self.id = id
        type = line.type
        at = line.at
        requestID = line.requestID
        self.subject = subject
    }
}

extension EventLine: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(type.rawValue, at, requestID)
        switch subject {
        case .payment(let id, let version, let part):
            writer.fields(era * 2, id, version)
            writer.writeOptional(part) { $0.fields(UInt64($1)) }
        case .copy: writer.fields(era * 2 + 1)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        type = try reader.readEnum()
        at = try reader.field()
        requestID = try reader.field()
        let start = reader.offset
        let tag = try reader.readByte()
        era = tag / 2
        switch era < EventID.eraCount ? tag % 2 : tag {
        case 0:
            subject = .payment(
                try reader.field(), version: try reader.field(),
                part: try reader.field(Bool.self) ? try reader.readIndex() : nil)
        case 1: subject = .copy
        default: throw .invalid(what: "subject of an event", offset: start)
        }
    }
}

extension FeedPage: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(first, UInt64(count), lastAt, bytes)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        first = try reader.field()
        count = try reader.readIndex()
        lastAt = try reader.field()
        bytes = try reader.field()
    }
}

extension MerchantEvent: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id.merchant, id.eraAndMode, id.number, type.rawValue)
        writer.fields(at, requestID)
        switch subject {
        case .payment(let payment, let before, let part):
            writer.fields(0, payment, before)
            writer.writeOptional(part) { $0.fields(UInt64($1)) }
        case .record(let record, let before): writer.fields(1, record, before)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let (merchant, digit) = (try reader.field(MerchantID.self), try reader.readByte())
        guard digit / 2 < EventID.eraCount else {
            throw .invalid(what: "era of an event", offset: reader.offset)
        }
        id = EventID(
            merchant: merchant, isLive: digit % 2 == 1, number: try reader.field(),
            era: digit / 2)
        type = try reader.readEnum()
        at = try reader.field()
        requestID = try reader.field()
        let start = reader.offset
        switch try reader.readByte() {
        case 0:
            subject = .payment(
                try reader.field(), before: try reader.field(),
                part: try reader.field(Bool.self) ? try reader.readIndex() : nil)
        case 1: subject = .record(try reader.field(), before: try reader.field())
        default: throw .invalid(what: "subject of an event", offset: start)
        }
        // Rendering relies on it.
        guard namesItsPart else { throw .invalid(what: "part of an event", offset: start) }
    }

    private var namesItsPart: Bool {
        switch (subject, type.subject) {
        case (.payment(_, _, let part), .payment): part == nil
        case (.payment(let payment, _, let part?), .charge):
            payment.attempts.indices.contains(part)
        case (.payment(let payment, _, let part?), .refund): payment.refunds.indices.contains(part)
        case (.payment(let payment, _, let part?), .dispute):
            payment.disputes.indices.contains(part)
        case (.payment(let payment, _, nil), .fraudWarning): payment.fraudWarning != nil
        case (.payment(let payment, _, nil), .review): payment.review != nil
        case (.record, .record): true
        case (.payment, _), (.record, _): false
        }
    }
}
