import Archive
package import Environment
package import Keyring
import Vault

/// The copies of a jurisdiction's wrapped keyring at `backup.keyring.destination`. Every call
/// blocks.
///
///     CLUSTER/JURISDICTION.DIGEST.keyring     as a node's file `keyring`
///
/// A copy is named after its keys, and removed only once its successor is stored. So nodes need no
/// lock: the late write of an outdated node overwrites no key.
package struct KeyringDestination: Sendable {
    private let objects: any ObjectStore
    private let cluster: String
    private let jurisdiction: String

    package init(_ objects: any ObjectStore, cluster: String, jurisdiction: String) {
        (self.objects, self.cluster, self.jurisdiction) = (objects, cluster, jurisdiction)
    }

    private func name(of keyring: Keyring) -> String {
        "\(cluster)/\(jurisdiction).\(keyring.digest).keyring"
    }

    /// The undamaged copies, sorted by their newest keys.
    package func copies() throws -> [Keyring] {
        let names = try objects.list(cluster).filter { $0.hasSuffix(".keyring") }
        let own = names.filter {
            $0.split(separator: ".").dropLast(2).joined(separator: ".") == jurisdiction
        }
        guard names.isEmpty || !own.isEmpty else {
            throw ArchiveError(
                "backup.keyring.destination has another jurisdiction's keyring: "
                    + "name one within \(jurisdiction)")
        }
        let found: [Keyring] = try own.compactMap {
            try objects.get("\(cluster)/\($0)").flatMap { Keyring(fileBytes: $0) }
        }
        return found.sorted {
            ($0.newest.number, $0.newest.created) < ($1.newest.number, $1.newest.created)
        }
    }

    /// Stores a keyring, and removes the copies that it replaces. Returns false for an outdated
    /// one, which would bring destroyed keys back.
    package func store(_ keyring: Keyring) throws -> Bool {
        let found = try copies()
        let others = found.filter { $0.digest != keyring.digest }
        if others.count == found.count {
            guard !others.contains(where: { $0.replaces(keyring) }) else { return false }
            try objects.put(keyring.fileBytes, as: name(of: keyring))
        }
        for old in others where keyring.replaces(old) { try objects.remove(name(of: old)) }
        return true
    }
}
