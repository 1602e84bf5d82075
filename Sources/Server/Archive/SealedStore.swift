package import Environment
package import Primitives

/// The reason why a backup cannot be written, read or adopted.
package struct ArchiveError: Error, Hashable, Sendable, CustomStringConvertible {
    package let description: String

    /// Whether the object is another cluster's, or so old that its key is destroyed.
    let isForeign: Bool
    /// Whether the object is cut, changed or missing.
    package let isDamage: Bool

    package init(_ description: String, isForeign: Bool = false, isDamage: Bool = false) {
        self.description = description
        self.isForeign = isForeign
        self.isDamage = isDamage
    }
}

/// The objects of one cluster, encrypted and bound to their names. Every call blocks.
///
///     "SNYB"; cluster version u16; lineage u64; key version u32; salt u64; number u64; sealed
package struct SealedStore: Sendable {
    private let objects: any ObjectStore
    private let cluster: String
    package let sealer: any Sealer
    private let random: any RandomSource

    private static let magic = Array("SNYB".utf8)
    private static let headerByteCount = 34

    package init(
        objects: any ObjectStore, cluster: String, sealer: any Sealer, random: any RandomSource
    ) {
        self.objects = objects
        self.cluster = cluster
        self.sealer = sealer
        self.random = random
    }

    package func list(_ folder: String) throws -> [String] {
        try objects.list("\(cluster)/\(folder)")
    }

    package func remove(_ name: String) throws { try objects.remove("\(cluster)/\(name)") }

    package func put(_ bytes: [UInt8], as name: String, version: ClusterVersion) throws {
        let (path, keyVersion) = ("\(cluster)/\(name)", sealer.sealingVersion)
        let (salt, number) = (random.next(), random.next())
        guard let key = sealer.key(for: .archive(salt: salt), version: keyVersion) else {
            throw ArchiveError("the sealing key \(keyVersion) is missing")
        }
        var header = ByteWriter()
        header.writeRaw(Self.magic)
        header.writeFixed(version.rawValue)
        header.writeFixed(sealer.fingerprint)
        header.writeFixed(keyVersion)
        header.writeFixed(salt)
        header.writeFixed(number)
        try objects.put(
            header.bytes + key.seal(bytes, number: number, beside: header.bytes + path.utf8),
            as: path)
    }

    /// Nil without such an object.
    func get(_ name: String) throws -> [UInt8]? {
        let path = "\(cluster)/\(name)"
        guard let bytes = try objects.get(path) else { return nil }
        let damage = ArchiveError("\(path) is cut or changed", isDamage: true)
        guard bytes.count >= Self.headerByteCount + Seal.byteCount, bytes.starts(with: Self.magic)
        else { throw damage }
        var header = ByteReader(Array(bytes[Self.magic.count..<Self.headerByteCount]))
        let version = ClusterVersion(rawValue: try header.readFixed(UInt16.self))
        guard version <= SupportedVersions.current.newest else {
            throw ArchiveError("\(path) is of version \(version), and needs a newer release")
        }
        guard try header.readFixed(UInt64.self) == sealer.fingerprint else {
            throw ArchiveError(
                "\(path) is of another cluster: this vault does not have its keys", isForeign: true)
        }
        let keyVersion = try header.readFixed(UInt32.self)
        guard
            let key = sealer.key(
                for: .archive(salt: try header.readFixed(UInt64.self)), version: keyVersion)
        else {
            throw ArchiveError(
                "\(path) needs key \(keyVersion), which the keyring does not have",
                isForeign: sealer.versions.allSatisfy { $0 > keyVersion })
        }
        guard
            let opened = key.open(
                bytes.dropFirst(Self.headerByteCount), number: try header.readFixed(UInt64.self),
                beside: bytes.prefix(Self.headerByteCount) + Array(path.utf8))
        else { throw damage }
        return opened
    }

    /// Whether an operator has called this destination new. The mark is at the destination, so that
    /// only the nodes that share it find it. Its name is enough, and so outlasts its key.
    package func isDeclaredNew() throws -> Bool { try !list("declared").isEmpty }

    package func declareNew(version: ClusterVersion) throws {
        try put([], as: "declared/new", version: version)
    }

    package func require(_ name: String) throws -> [UInt8] {
        guard let bytes = try get(name) else {
            throw ArchiveError("\(cluster)/\(name) is missing", isDamage: true)
        }
        return bytes
    }
}
