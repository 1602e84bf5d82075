public import Primitives

// All rule packs of a cluster. Each name in each jurisdiction has an entry:
//
//     install ─▶ shadow ─ promote ─▶ in force ─ the next one ─▶ previous
//                  │ roll back           ▲──────── roll back ───────┘
//
// An entry remembers its newest version through every rollback, so that a feed or an old file
// cannot bring back a pack that was replaced or taken back.

/// A pack whose signature a node has checked.
public struct SignedRules: Sendable {
    public let pack: RulePack
    public let signer: String

    public init(_ pack: RulePack, signer: String) { (self.pack, self.signer) = (pack, signer) }
}

public struct LawBook: Sendable {
    public struct Entry: Sendable {
        public let jurisdiction: String
        public let name: String
        public fileprivate(set) var inForce: SignedRules?
        public fileprivate(set) var shadow: SignedRules?
        public fileprivate(set) var previous: SignedRules?
        fileprivate var newest: (version: Int, until: Int64) = (0, 0)

        /// In force or in the shadow.
        public var active: [RulePack] { [inForce, shadow].compactMap { $0?.pack } }
    }

    /// A pack of another kind that a feed has installed.
    public struct Delivery: Hashable, Sendable {
        let kind: String
        let date: CivilDay
        let id: PackID

        public init(kind: String, date: CivilDay, id: PackID) {
            (self.kind, self.date, self.id) = (kind, date, id)
        }
    }

    public enum Change: Sendable {
        /// - Parameter isForced: takes an older version.
        case install(SignedRules, isForced: Bool = false)
        case promote(PackID)
        case rollBack(PackID)
        case delivered(Delivery)
    }

    /// By jurisdiction and name.
    public private(set) var entries: [Entry] = []
    /// Those of the latest date of each kind.
    private var deliveries: [Delivery] = []

    /// In one jurisdiction, whose payments meet them all.
    private static let activeCountMax = 16
    /// The book is written whole at each change.
    private static let entryCountMax = 256

    public init() {}

    public var active: [RulePack] { entries.flatMap(\.active) }

    /// Nil where the jurisdiction has no pack, not even in the shadow.
    public func statutes(in jurisdiction: String) -> Statutes? {
        let own = entries.filter { $0.jurisdiction == jurisdiction && !$0.active.isEmpty }
        return own.isEmpty ? nil : Statutes(own.compactMap { $0.inForce?.pack })
    }

    /// The statutes if all shadows were promoted; nil without one.
    public func shadowStatutes(in jurisdiction: String) -> Statutes? {
        let own = entries.filter { $0.jurisdiction == jurisdiction }
        return own.contains { $0.shadow != nil } ? Statutes(own.compactMap(\.active.last)) : nil
    }

    /// Whether a feed has installed this pack, or a later one, before.
    public func hasPassed(_ new: Delivery) -> Bool {
        deliveries.contains { $0 == new || $0.kind == new.kind && $0.date > new.date }
    }

    /// The book after a change; nil where that has been made already.
    ///
    /// - Parameter links: the names of the links of each mode that has any.
    public func applying(_ change: Change, at now: Timestamp, links: [[String]]) throws(LawError)
        -> LawBook?
    {
        var book = self
        switch change {
        case .install(let signed, let isForced):
            guard !active.contains(where: { $0.text == signed.pack.text }) else { return nil }
            try book.install(signed, isForced: isForced, at: now)
            try book.shadowStatutes(in: signed.pack.text.jurisdiction)?
                .checkPassage(from: now, links: links)
        case .promote(let id):
            guard !entries.contains(where: { $0.inForce?.pack.id == id }) else { return nil }
            let jurisdiction = try book.promote(id, at: now)
            try book.statutes(in: jurisdiction)?.checkPassage(from: now, links: links)
        case .rollBack(let id):
            if let place = entries.firstIndex(where: { $0.shadow?.pack.id == id }) {
                book.entries[place].shadow = nil
            } else if let place = entries.firstIndex(where: { $0.inForce?.pack.id == id }) {
                book.entries[place].inForce = book.entries[place].previous.take()
            } else {
                return nil
            }
        case .delivered(let new):
            guard !hasPassed(new) else { return nil }
            let kept = deliveries.filter { $0.kind != new.kind || $0.date == new.date }
            book.deliveries = kept.suffix(Self.entryCountMax) + [new]
        }
        return book
    }

    private mutating func install(_ signed: SignedRules, isForced: Bool, at now: Timestamp)
        throws(LawError)
    {
        let (pack, text) = (signed.pack, signed.pack.text)
        guard !pack.isExpired(at: now) else { throw LawError("the pack expired on \(text.until)") }
        try pack.test()
        let key = (text.jurisdiction, text.name)
        let place = entries.count { ($0.jurisdiction, $0.name) < key }
        if !entries.contains(where: { ($0.jurisdiction, $0.name) == key }) {
            entries.insert(Entry(jurisdiction: key.0, name: key.1), at: place)
        }
        let newest = entries[place].newest
        let isLater = (text.version, pack.period.end) > newest
        let isRenewal = entries[place].active.contains {
            var renewed = $0.text
            renewed.until = text.until
            return renewed == text
        }
        guard isForced || text.version > newest.version || isLater && isRenewal else {
            throw LawError(
                "version \(text.version) of \(text.name) is not newer than version "
                    + "\(newest.version), which was installed before")
        }
        if isLater { entries[place].newest = (text.version, pack.period.end) }
        entries[place].shadow = signed
        let activeCount = entries.count { $0.jurisdiction == key.0 && !$0.active.isEmpty }
        guard activeCount <= Self.activeCountMax, entries.count <= Self.entryCountMax else {
            throw LawError(
                "a jurisdiction has at most \(Self.activeCountMax) packs, and a cluster "
                    + "\(Self.entryCountMax) names of packs")
        }
    }

    /// Returns the jurisdiction.
    private mutating func promote(_ id: PackID, at now: Timestamp) throws(LawError) -> String {
        guard let place = entries.firstIndex(where: { $0.shadow?.pack.id == id }),
            let new = entries[place].shadow.take()
        else { throw LawError("pack \(id) is not in the shadow") }
        let (text, old) = (new.pack.text, entries[place].inForce)
        guard !new.pack.isExpired(at: now) else {
            throw LawError("the pack expired on \(text.until)")
        }
        if let old, new.pack.period.start > max(now.milliseconds, old.pack.period.start) {
            throw LawError(
                "the pack begins on \(text.from), and no version of \(text.name) would apply "
                    + "until then")
        }
        (entries[place].inForce, entries[place].previous) = (new, old)
        return text.jurisdiction
    }
}

extension SignedRules: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(pack.text, pack.id, signer) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let (text, id) = (try reader.field(RulePackText.self), try reader.field(PackID.self))
        guard let pack = try? RulePack(text, id: id) else {
            throw .invalid(what: "rule pack", offset: reader.offset)
        }
        self.init(pack, signer: try reader.field())
    }
}

extension LawBook.Entry: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(jurisdiction, name, newest.version, newest.until)
        writer.fields(inForce, shadow, previous)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(jurisdiction: try reader.field(), name: try reader.field())
        newest = (try reader.field(), try reader.field())
        inForce = try reader.field()
        shadow = try reader.field()
        previous = try reader.field()
    }
}

extension LawBook.Delivery: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(kind, date, id) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(kind: try reader.field(), date: try reader.field(), id: try reader.field())
    }
}

extension LawBook: BinaryCodable {
    private static let format: UInt8 = 1

    public func encode(to writer: inout ByteWriter) {
        writer.fields(Self.format, entries, deliveries)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        try reader.readVersion(Self.format)
        entries = try reader.field()
        deliveries = try reader.field()
    }
}
