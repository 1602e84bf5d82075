public import Primitives

// The data keys of one jurisdiction, wrapped by its key-encryption key.
//
//   staged ── every node has it, and backups have a copy to recover it from ──▶
//   active ── a newer one is active, and no node counts data ──▶
//   retired ── its backups have expired, and no node counts data ──▶ destroyed (removed)
//
// Every version opens; the newest active one seals. Each node keeps the keyring in a file, outside
// journal and state, so that no copy of those has a destroyed key. Nodes merge each other's
// keyrings: every step leads one way, so they agree without consensus.
//
// The key-encryption key is replaced node by node: a node that sees a keyring which supersedes its
// own fetches that key, and wraps its own keyring again. Keyrings under different keys do not
// merge, so that no data key takes a step meanwhile.

/// The wrapped keys of a jurisdiction.
public struct Keyring: Hashable, Sendable {
    public enum Stage: Hashable, Comparable, Sendable {
        case staged
        case active
        case retired(at: Timestamp)
    }

    public struct Version: Hashable, Sendable {
        /// Counts from 1.
        public let number: UInt32
        public internal(set) var wrappedKey: [UInt8]
        public internal(set) var created: Timestamp
        public internal(set) var stage: Stage
    }

    /// Identifies the key-encryption key: a key of zeros, wrapped.
    public private(set) var check: [UInt8]
    /// The version of the key-encryption key, from 1.
    public private(set) var wrappingVersion = 1
    /// The beginning of its use, unless it is the first.
    public private(set) var rewrappedAt: Timestamp?
    /// Identifies the first version, also once it is destroyed or wrapped by another vault.
    public let lineage: UInt64
    /// It never changes: fingerprints have to stay comparable.
    public private(set) var wrappedFingerprintKey: [UInt8]
    public private(set) var created: Timestamp
    /// By rising number.
    public internal(set) var versions: [Version]

    /// Monthly keys for ten years of backups. Data of an unknown version is tried with each.
    public static let versionCountMax = 128
    /// AES key wrap of 32 bytes.
    public static let wrappedByteCount = 40

    public init(
        check: [UInt8], lineage: UInt64, wrappedFingerprintKey: [UInt8], wrappedKey: [UInt8],
        created: Timestamp
    ) {
        self.check = check
        self.lineage = lineage
        self.wrappedFingerprintKey = wrappedFingerprintKey
        self.created = created
        versions = [Version(number: 1, wrappedKey: wrappedKey, created: created, stage: .active)]
    }

    public var wrappingCreated: Timestamp { rewrappedAt ?? created }
    public var oldest: Version { versions[0] }
    public var newest: Version { versions[versions.count - 1] }
    /// The version for new data.
    public var sealing: Version { versions.last { $0.stage == .active }! }
    /// Whether a version is staged, or an older one is not retired yet.
    public var isRotating: Bool { versions.count { $0.stage <= .active } > 1 }

    /// The versions that present data may be sealed under. A backup must not need a staged one.
    public var versionsInUse: ClosedRange<UInt32> {
        versions.first { $0.stage <= .active }!.number...sealing.number
    }

    /// Without a staged version, which may still lose to another node's.
    public var withoutStaged: Keyring {
        var next = self
        next.versions.removeAll { $0.stage == .staged }
        return next
    }

    /// Whether a copy of this keyring makes one of the other unnecessary: it has each of the
    /// other's keys or has destroyed it, and has none that the other has destroyed.
    public func replaces(_ other: Keyring) -> Bool {
        guard oldest.number >= other.oldest.number, newest.number >= other.newest.number else {
            return false
        }
        guard isKin(of: other) else {
            // A move to HSMs keeps the wrapping version, and is complete once a key has rotated.
            let isMoved = lineage == other.lineage && wrappingVersion == other.wrappingVersion
            return supersedes(other) || isMoved && newest.number > other.newest.number
        }
        return other.versions.allSatisfy { old in
            old.number < oldest.number || versions.contains { $0.wrappedKey == old.wrappedKey }
        }
    }

    /// For restored data: its retired versions are in use again, until it is resealed.
    public func reviving(from number: UInt32) -> Keyring {
        var next = self
        for place in versions.indices where versions[place].number >= number {
            next.versions[place].stage = min(versions[place].stage, .active)
        }
        return next
    }

    /// Whether the two have their keys from one origin, under one key-encryption key.
    public func isKin(of other: Keyring) -> Bool {
        check == other.check && lineage == other.lineage
    }

    /// Whether the other's key-encryption key has to give way to this one's. Of two rotations that
    /// began at the same time, the lesser key stays.
    public func supersedes(_ other: Keyring) -> Bool {
        guard lineage == other.lineage, wrappingVersion > 1 else { return false }
        return wrappingVersion == other.wrappingVersion
            ? check.lexicographicallyPrecedes(other.check) : wrappingVersion > other.wrappingVersion
    }

    /// After `rewrapped`, for a rotation of the key-encryption key. It needs `.residentKeys`.
    public func marked(wrappingVersion version: Int, at time: Timestamp) -> Keyring {
        var next = self
        (next.wrappingVersion, next.rewrappedAt) = (version, time)
        return next
    }

    /// With one more version; nil during a rotation, and when the keyring is full.
    public func staging(_ wrappedKey: [UInt8], at now: Timestamp) -> Keyring? {
        guard !isRotating, versions.count < Self.versionCountMax, newest.number < .max else {
            return nil
        }
        var next = self
        next.versions.append(
            Version(number: newest.number + 1, wrappedKey: wrappedKey, created: now, stage: .staged)
        )
        return next
    }

    /// With the steps that a peer has taken.
    ///
    /// - Parameter unneeded: the newest version that this node can do without. Later ones stay,
    ///   whatever the peer has destroyed.
    public func merging(_ other: Keyring, unneededThrough unneeded: UInt32) -> Keyring {
        guard isKin(of: other) else { return self }
        var next = self
        next.created = min(created, other.created)
        for version in other.versions where version.number >= oldest.number {
            if let place = next.versions.firstIndex(where: { $0.number == version.number }) {
                next.versions[place].merge(version)
            } else {
                next.versions.append(version)
            }
        }
        next.versions.sort { $0.number < $1.number }
        next.versions.removeAll { $0.number < other.oldest.number && $0.number <= unneeded }
        return next.isSound ? next : self
    }

    /// The same keys under another key-encryption key.
    public func rewrapped<Failure>(
        by rewrap: ([UInt8]) throws(Failure) -> [UInt8]
    ) throws(Failure) -> Keyring {
        var next = self
        next.check = try rewrap(check)
        next.wrappedFingerprintKey = try rewrap(wrappedFingerprintKey)
        for place in versions.indices {
            next.versions[place].wrappedKey = try rewrap(versions[place].wrappedKey)
        }
        return next
    }

    private var isSound: Bool {
        versions.count <= Self.versionCountMax && versions.first?.number != 0
            && zip(versions, versions.dropFirst()).allSatisfy { $0.number < $1.number }
            && versions.last { $0.stage != .staged }?.stage == .active
    }
}

extension Keyring.Version {
    /// Two nodes may stage different keys under one number. The lesser key stays; the other cannot
    /// have become active, since the maker of the lesser one never had it.
    fileprivate mutating func merge(_ other: Self) {
        if wrappedKey == other.wrappedKey {
            created = min(created, other.created)
            stage = max(stage, other.stage)
        } else if stage == .staged,
            other.stage > .staged || other.wrappedKey.lexicographicallyPrecedes(wrappedKey)
        {
            self = other
        }
    }
}

// MARK: - As bytes

extension Keyring: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeRaw(check)
        writer.writeFixed(lineage)
        writer.writeRaw(wrappedFingerprintKey)
        writer.fields(created)
        // No keyring is without versions, so a count of none announces these two fields.
        if let rewrappedAt { writer.fields(0, wrappingVersion, rewrappedAt) }
        writer.fields(versions)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        check = Array(try reader.readRaw(Self.wrappedByteCount))
        lineage = try reader.readFixed(UInt64.self)
        wrappedFingerprintKey = Array(try reader.readRaw(Self.wrappedByteCount))
        created = try reader.readDate()
        versions = try reader.field()
        if versions.isEmpty {
            wrappingVersion = try reader.readCounter()
            rewrappedAt = try reader.readDate()
            versions = try reader.field()
        }
        guard isSound else { throw .invalid(what: "keyring", offset: start) }
    }
}

extension Keyring.Version: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeFixed(number)
        writer.writeRaw(wrappedKey)
        writer.fields(created)
        switch stage {
        case .staged: writer.fields(0)
        case .active: writer.fields(1)
        case .retired(let time): writer.fields(2, time)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.readFixed(UInt32.self)
        wrappedKey = Array(try reader.readRaw(Keyring.wrappedByteCount))
        created = try reader.readDate()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: stage = .staged
        case 1: stage = .active
        case 2: stage = .retired(at: try reader.readDate())
        default: throw .invalid(what: "stage of a key", offset: start)
        }
    }
}

extension ByteReader {
    /// Of rotations by hand; so far below the bound of a field that the next one fits.
    mutating func readCounter() throws(DecodingError) -> Int {
        let start = offset
        let count: Int = try field()
        guard count < 1 << 30 else { throw .invalid(what: "count of rotations", offset: start) }
        return count
    }

    /// Within some thousand years of 1970, so that no sum overflows.
    mutating func readDate() throws(DecodingError) -> Timestamp {
        let start = offset
        let date: Timestamp = try field()
        guard date.milliseconds.magnitude < 1 << 47 else {
            throw .invalid(what: "date of a key", offset: start)
        }
        return date
    }
}
