public import Primitives

// A shard's data is sealed on every disk: the entries of its log by the leader that proposes them,
// the rows of its state by each node for itself. It is unreadable in transit, on every disk and
// in snapshots. Consensus, journal and state store carry sealed bytes like any others, and the
// journal's chain covers them.

/// The use of a key. No two uses share one.
public enum SealingUse: Hashable, Sendable {
    /// The entries of one leadership of a group, by one life of a node, which it has drawn a number
    /// for that its entries carry; never 0.
    ///
    /// The term alone would not do. A node whose whole disk was put back to an earlier day leads
    /// its next term again, and must not seal the same index twice under one key.
    case entries(GroupID, term: Term, keyID: UInt32)
    /// The rows of a group's state, written by one life of a node.
    case rows(GroupID, life: UInt64)
    /// One object of a backup, which draws its salt and its number.
    case archive(salt: UInt64)
}

/// Makes the keys that the shards of a jurisdiction are sealed under. In a node, over its vault.
public protocol Sealer: Sendable {
    /// Differs between sealers that cannot open each other's data, and reveals nothing else of
    /// their keys; never 0.
    var fingerprint: UInt64 { get }

    /// The version of the key for new data. It only rises, and only on the loop.
    var sealingVersion: UInt32 { get }
    /// The versions that open, the newest first. Sealed data does not name its version: its reader
    /// tries each, once for a use.
    var versions: [UInt32] { get }

    /// The same from every sealer of the same fingerprint; nil for an unknown version.
    func key(for use: SealingUse, version: UInt32) -> (any SealingKey)?
}

/// Seals and opens the data of one use.
public protocol SealingKey: Sendable {
    /// Seals the payload: without the key it can neither be read nor changed nor swapped with
    /// another. Longer by `Seal.byteCount`.
    ///
    /// - Parameter number: may be used for one payload only that leaves the process.
    /// - Parameter beside: plain data that must be the same for opening.
    func seal(_ payload: [UInt8], number: UInt64, beside: [UInt8]) -> [UInt8]

    /// Opens a payload; nil unless it was sealed under this key and number, with the same `beside`.
    func open(_ sealed: ArraySlice<UInt8>, number: UInt64, beside: [UInt8]) -> [UInt8]?
}

public enum Seal {
    /// The overhead of a sealed payload.
    public static let byteCount = 16
}
