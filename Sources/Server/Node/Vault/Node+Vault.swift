import Cluster
import Environment
public import Gateway
public import Keyring
public import Primitives
public import Vault

/// The keys of a jurisdiction, as one node sees them.
public struct VaultStatus: Sendable {
    public let node: String
    public let jurisdiction: String
    public let isHardware: Bool
    public let custody: KeyCustody
    /// Nil while the vault is available.
    public let failure: VaultError?
    public let keyring: Keyring
    public let policy: KeyPolicy
    /// A node that did not answer lately has no report.
    public let nodes: [(name: String, report: KeyReport?)]
    public let now: Timestamp
}

/// Reasons why an operator's request to the vault is not begun.
public enum VaultRefusal: Error, Sendable {
    /// With the first node that runs an older release.
    case tooOld(heldBackBy: String?)
    case unavailable(VaultError)
    /// This node has another key-encryption key, as during a move to HSMs.
    case otherVault(node: String)
    case keyringIsFull
    /// No shares of a new key-encryption key were made at this node.
    case noNextKey
    /// This node has the software vault.
    case noHSM(node: String)
    case otherJurisdiction(String)
    case noLeader
}

extension Node {
    /// The time for which a request waits for an erasure.
    private static let erasurePatience = Duration.seconds(10)

    func startVault() async {
        await vault.start()
        await rotation.start()
        await cluster.answer(for: ClusterNode.digestGroup, by: digests)
        await cluster.answerVaultGuests { [weak self] ask, guest in
            await self?.enroll(ask, of: guest) ?? .overloaded
        }
    }

    public func vaultStatus() async -> VaultStatus {
        await rotation.survey()
        return await knownVaultStatus()
    }

    /// The same without asking any peer.
    package func knownVaultStatus() async -> VaultStatus {
        VaultStatus(
            node: rotation.name, jurisdiction: rotation.jurisdiction, isHardware: vault.isHardware,
            custody: await rotation.custody, failure: await vault.failure,
            keyring: vault.keys.keyring, policy: rotation.policy,
            nodes: await rotation.nodes, now: cluster.time.timestamp)
    }

    /// Begins a rotation unless one runs, and returns its version.
    public func rotateKeys() async throws(VaultRefusal) -> UInt32 {
        try require(.keyRotation)
        let status = await vaultStatus()
        let keyring = status.keyring
        if keyring.isRotating { return keyring.newest.number }
        if let failure = status.failure { throw .unavailable(failure) }
        if let other = status.nodes.first(where: { $0.report?.keyring.isKin(of: keyring) == false })
        {
            throw .otherVault(node: other.name)
        }
        guard let next = keyring.staging([], at: status.now) else { throw .keyringIsFull }
        await rotation.want(next.newest.number)
        return next.newest.number
    }

    /// Orders a new HSM key on each node of the jurisdiction, and returns the round of that.
    ///
    /// - Parameter onlyOnce: for a migration, which an earlier order has done.
    public func replaceHSMKeys(onlyOnce: Bool) async throws(VaultRefusal) -> Int {
        _ = try await statusForReplacement()
        return await rotation.wantHSMKeys(onlyOnce: onlyOnce)
    }

    /// Begins to use the key-encryption key whose shares were made at this node, unless the
    /// rotation to one runs. Returns the key's version and check.
    public func replaceEncryptionKey() async throws(VaultRefusal) -> (Int, [UInt8]) {
        let status = try await statusForReplacement()
        if let other = status.nodes.first(where: { $0.report?.custody?.place == .software }) {
            throw .noHSM(node: other.name)
        }
        if let next = await rotation.wantNextEncryptionKey() { return (next.version, next.check) }
        let keyring = status.keyring
        let isUnfinished = status.nodes.contains {
            $0.report?.keyring.check != keyring.check || $0.report?.custody?.hasOldKeys != false
        }
        guard keyring.wrappingVersion > 1, isUnfinished else { throw .noNextKey }
        return (keyring.wrappingVersion, keyring.check)
    }

    private func statusForReplacement() async throws(VaultRefusal) -> VaultStatus {
        try require(.residentKeys)
        let status = await vaultStatus()
        guard status.custody.place != .software else { throw .noHSM(node: status.node) }
        if let failure = status.failure { throw .unavailable(failure) }
        return status
    }

    /// Erases a person, or goes on with it. The result names only links that need the card for a
    /// refund.
    public func erase(_ subject: ErasureSubject) async throws(VaultRefusal) -> ErasureState {
        try require(.keyRotation)
        if let other = digests.otherJurisdiction(of: subject.slot) {
            throw .otherJurisdiction(other)
        }
        switch await router.erase(subject, deadline: loop.now + Self.erasurePatience) {
        case nil: throw .noLeader
        case .erased(let cardCount, let rowCount, let links, let files)?:
            return .erased(
                cardCount: cardCount, rowCount: rowCount,
                links: links.filter(linksWithCards.contains), sharedFiles: files)
        case let state?: return state
        }
    }

    private func require(_ feature: ClusterFeature) throws(VaultRefusal) {
        guard cluster.version.supports(feature) else {
            throw .tooOld(heldBackBy: cluster.obstacle(to: feature))
        }
    }
}
