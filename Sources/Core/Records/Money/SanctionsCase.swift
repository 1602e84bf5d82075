public import Payments
public import Primitives

// A merchant's names that resemble those of a sanctions list.
//
//     screening ─▶ open ─ clear ─▶ cleared
//                   │               ▲   │
//                confirm ─▶ confirmed ◀─┘
//
// Only an operator ends a hold: another name or another list does not. A decision covers one name
// and the entries that it matched, so a further entry or a changed name is a new hit.

/// One name of a merchant, and the entries of a list that it resembles.
public struct SanctionsHit: Hashable, Sendable {
    public enum Role: String, Sendable, BinaryCodable {
        case merchant
        case accountHolder = "account_holder"
    }

    public struct Match: Hashable, Sendable {
        public let entry: Int
        public let name: String
        public let programs: String
        public let score: Int

        public init(entry: Int, name: String, programs: String, score: Int) {
            (self.entry, self.name, self.programs, self.score) = (entry, name, programs, score)
        }
    }

    public struct Decision: Hashable, Sendable {
        /// False where the merchant is the listed party.
        public let clears: Bool
        public let operatorName: String
        public let note: String
        public let at: Timestamp

        public init(clears: Bool, operatorName: String, note: String, at: Timestamp) {
            (self.clears, self.operatorName, self.note, self.at) = (clears, operatorName, note, at)
        }
    }

    /// Counts from 1 for each merchant.
    public let number: Int
    public let role: Role
    public let name: String
    public let list: PackID
    public let found: Timestamp
    /// Empty for a name in a script that cannot be compared.
    public let entries: [Int]
    /// The closest of them, as the list had them then.
    public let matches: [Match]
    public fileprivate(set) var decision: Decision?

    public var holdsPayouts: Bool { decision?.clears != true }
}

/// The hits of a merchant, for both modes. A merchant that never had one has no row.
public struct SanctionsCase: Hashable, Sendable {
    public let merchant: MerchantID
    public private(set) var version: UInt64 = 0
    /// By rising number.
    public private(set) var hits: [SanctionsHit] = []

    /// These three keep a row below about 300 kB, and a usual one has 300 bytes. Further entries
    /// make a further hit.
    public static let hitCountMax = 64
    private static let entryCountMax = 200
    private static let matchCountMax = 5

    public init(of merchant: MerchantID) { self.merchant = merchant }

    public var holdsPayouts: Bool { hits.contains { $0.holdsPayouts } }
    public var undecidedCount: Int { hits.count { $0.decision == nil } }

    /// The next version with a hit for a name; the same one where earlier hits cover all matches.
    ///
    /// - Parameter matches: the best first; empty for a name that cannot be compared.
    public func noting(
        _ name: String, as role: SanctionsHit.Role, _ matches: [SanctionsHit.Match], list: PackID,
        at now: Timestamp
    ) -> SanctionsCase {
        let earlier = hits.filter { $0.name == name }
        let new = matches.filter { match in !earlier.contains { $0.entries.contains(match.entry) } }
        guard earlier.isEmpty || !new.isEmpty else { return self }
        var next = self
        if hits.count >= Self.hitCountMax {
            // Without a cleared one payouts are held, and the name is screened before they go.
            guard let oldest = hits.firstIndex(where: { !$0.holdsPayouts }) else { return self }
            next.hits.remove(at: oldest)
        }
        next.version += 1
        next.hits.append(
            SanctionsHit(
                number: (hits.last?.number ?? 0) + 1, role: role, name: name, list: list,
                found: now, entries: new.prefix(Self.entryCountMax).map { $0.entry },
                matches: Array(new.prefix(Self.matchCountMax))))
        return next
    }

    /// The next version; the same one for an unknown hit, or a decision that it has already.
    public func deciding(_ number: Int, _ decision: SanctionsHit.Decision) -> SanctionsCase {
        guard let place = hits.firstIndex(where: { $0.number == number }),
            hits[place].decision?.clears != decision.clears
        else { return self }
        var next = self
        next.version += 1
        next.hits[place].decision = decision
        return next
    }
}

extension SanctionsHit.Match: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(entry, name, programs, score) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        entry = try reader.field()
        name = try reader.field()
        programs = try reader.field()
        score = try reader.field()
    }
}

extension SanctionsHit.Decision: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(clears, operatorName, note, at)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        clears = try reader.field()
        operatorName = try reader.field()
        note = try reader.field()
        at = try reader.field()
    }
}

extension SanctionsHit: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(number, role, name, list)
        writer.fields(found, entries, matches, decision)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.field()
        role = try reader.field()
        name = try reader.field()
        list = try reader.field()
        found = try reader.field()
        entries = try reader.field()
        matches = try reader.field()
        decision = try reader.field()
    }
}

extension SanctionsCase: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(merchant, version, hits) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        merchant = try reader.field()
        version = try reader.field()
        hits = try reader.field()
    }
}

extension SanctionsCase: StoredRecord {
    public static var kind: RecordKind { .sanctionsCase }

    public init?(record: MerchantRecord) {
        guard case .money(.sanctions(let found)) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: merchant.stem, owner: MerchantMode(merchant: merchant, isLive: false),
            created: Timestamp(milliseconds: 0), version: version, isOpen: holdsPayouts)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "sanctions hits" }
    public var texts: FreeTexts { [:] }
}
