public import Primitives

/// A node's data under other keys than the sealing one.
public struct Residue: Hashable, Sendable {
    public var cards = 0
    public var rows = 0
    /// Entries of logs.
    public var entries = 0

    public init() {}

    public var isZero: Bool { self == Residue() }
}

/// The purpose of a count. Another purpose needs another count.
public struct CountGoal: Hashable, Sendable {
    public let sealing: UInt32
    /// The newest version whose backups had expired when the count began; 0 without one.
    public let expiredThrough: UInt32
}

/// One node's part in a rotation, as it tells its peers.
public struct KeyReport: Hashable, Sendable {
    public struct Count: Hashable, Sendable {
        public let goal: CountGoal
        public let residue: Residue

        public init(goal: CountGoal, residue: Residue) {
            self.goal = goal
            self.residue = residue
        }
    }

    /// On the node's disk, and unwrapped in its memory.
    public let keyring: Keyring
    /// False for a new member that may still have an outdated keyring.
    public let isConfirmed: Bool
    /// Nil while there is nothing to count, or the first count runs.
    public let count: Count?
    /// Sent only with `.residentKeys`.
    public var custody: KeyCustody?

    public init(keyring: Keyring, isConfirmed: Bool, count: Count?, custody: KeyCustody? = nil) {
        self.custody = custody
        self.keyring = keyring
        self.isConfirmed = isConfirmed
        self.count = count
    }

    /// The newest version that the node can do without.
    public var unneededThrough: UInt32 {
        guard isConfirmed else { return .max }
        guard let count, count.residue.isZero else { return 0 }
        return count.goal.expiredThrough
    }
}

extension KeyReport: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(keyring, isConfirmed, count)
        if let custody { writer.fields(custody) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        keyring = try reader.field()
        isConfirmed = try reader.field()
        count = try reader.field()
        if reader.remainingCount > 0 { custody = try reader.field(KeyCustody.self) }
    }
}

extension KeyReport.Count: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeFixed(goal.sealing)
        writer.writeFixed(goal.expiredThrough)
        for count in [residue.cards, residue.rows, residue.entries] {
            writer.fields(UInt64(count))
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        goal = CountGoal(
            sealing: try reader.readFixed(UInt32.self),
            expiredThrough: try reader.readFixed(UInt32.self))
        var residue = Residue()
        residue.cards = try reader.readInteger(Int.self)
        residue.rows = try reader.readInteger(Int.self)
        residue.entries = try reader.readInteger(Int.self)
        self.residue = residue
    }
}
