import Cluster
import Environment
import Keyring
import Primitives
import Vault

// The part of a round of `KeyRotation` that replaces the keys above the keyring. An operator's
// order reaches one node, and the others follow its report, also those that were down:
//
//   a higher round        ─▶ a new HSM key
//   a superseding keyring ─▶ fetch its key ─▶ store that ─▶ store the keyring, wrapped again
//                         ─▶ a new HSM key, without the old key-encryption key

/// Replaces a node's HSM key and its key-encryption key. It runs on its rotation's actor.
final class CustodyKeeper {
    private let vault: VaultKeeper
    private let cluster: ClusterNode
    /// Nil for the software vault.
    private(set) var keys: ProtectedKeys?
    private var trouble: String?
    private var wantedRound = 0
    private var wantedKey: ProtectedKeys.Copy?
    private var retry: (at: MonotonicInstant, pause: Duration)?

    /// A failed step may make and destroy keys, which HSMs count and replicate.
    private static let retryPauses = Duration.seconds(1)...Duration.seconds(300)
    /// The peer calls its HSM.
    private static let fetchTimeout = Duration.seconds(25)

    init(_ vault: VaultKeeper, _ cluster: ClusterNode) {
        self.vault = vault
        self.cluster = cluster
        keys = vault.firstProtectedKeys
    }

    private var keyring: Keyring { vault.keys.keyring }
    var custody: KeyCustody { KeyCustody(keys, keyring, trouble: trouble) }

    func want(round: Int) { (wantedRound, retry) = (max(wantedRound, round), nil) }
    func want(_ key: ProtectedKeys.Copy) { (wantedKey, retry) = (key, nil) }

    /// Returns whether there is nothing more to do.
    ///
    /// - Parameter peers: the other nodes of the jurisdiction, with their answers.
    func runRound(_ peers: [(id: MemberID, report: KeyReport?)]) async -> Bool {
        guard keys != nil, await vault.failure == nil else { return true }
        guard cluster.time.isKnown else { return false }
        if let retry, cluster.loop.now < retry.at { return retry.pause > .seconds(8) }
        let before = keys
        var failure: String?
        do throws(Trouble) {
            try await replaceEncryptionKey(peers)
            let goal = CustodyGoal(keyring, round: wantedRound, peers: peers.map(\.report?.custody))
            try await use { [now = cluster.time.timestamp] vault throws(VaultError) in
                try vault.pursue(goal, at: now)
            }
        } catch {
            failure = error.reason
        }
        try? await refresh()
        if let key = keys?.hsmKey, key != before?.hsmKey {
            vault.tell(.hsmKeyReplaced(label: key.label, mechanism: key.mechanism.rawValue))
        }
        if let failure, failure != trouble { vault.tell(.keyNotReplaced(reason: failure)) }
        defer { trouble = failure }
        let pause = min(
            Self.retryPauses.upperBound, retry.map { $0.pause * 2 } ?? Self.retryPauses.lowerBound)
        retry = failure == nil ? nil : (cluster.loop.now + pause, pause)
        return keys == before && failure == nil && trouble == nil
    }

    /// Reads the protected keys, to which a command may have added one.
    func refresh() async throws(Trouble) {
        guard keys != nil else { return }
        keys = try await use { vault throws(VaultError) in try vault.protectedKeys() }
    }

    struct Trouble: Error {
        let reason: String
    }

    private func use<Value: Sendable>(
        _ body: @escaping @Sendable (any ProtectingVault) throws(VaultError) -> Value
    ) async throws(Trouble) -> Value {
        try await vault.use { vault throws(VaultError) in
            guard let vault = vault as? any ProtectingVault else { throw .noHSM }
            return try body(vault)
        }.mapError { Trouble(reason: "\($0)") }.get()
    }

    // MARK: The key-encryption key

    private func replaceEncryptionKey(
        _ peers: [(id: MemberID, report: KeyReport?)]
    ) async throws(Trouble) {
        var (newest, holders) = (keyring, [MemberID]())
        for (id, report) in peers {
            guard let other = report?.keyring else { continue }
            if other.supersedes(newest) { (newest, holders) = (other, []) }
            if other.isKin(of: newest) { holders.append(id) }
        }
        if !newest.isKin(of: keyring), let time = newest.rewrappedAt {
            let key = try await fetch(newest.check, from: holders)
            try await use {
                [keyring, version = newest.wrappingVersion, now = cluster.time.timestamp]
                vault throws(VaultError) in
                try vault.add(key, version: version, beside: keyring, at: now)
            }
            try await rewrap(under: newest.check, version: newest.wrappingVersion, at: time)
        }
        if let wanted = wantedKey, wanted.version > keyring.wrappingVersion {
            try await rewrap(
                under: wanted.check, version: wanted.version, at: cluster.time.timestamp)
        }
    }

    private func rewrap(
        under check: [UInt8], version: Int, at time: Timestamp
    ) async throws(Trouble) {
        let rewrapped = try await use { [keyring] vault throws(VaultError) in
            try vault.key(for: check).adopt(keyring, of: vault.key(for: keyring.check))
        }
        try await refresh()
        guard await vault.adopt(rewrapped.marked(wrappingVersion: version, at: time)) else {
            throw Trouble(reason: "the keyring was not stored")
        }
    }

    private func fetch(_ check: [UInt8], from holders: [MemberID]) async throws(Trouble) -> ClearKey
    {
        var reason = "no answer"
        for peer in holders {
            let transport = TransportKey()
            let outcome = await cluster.ask(
                peer, of: ClusterNode.vaultGroup,
                KeyRequest(check: check, publicKey: transport.publicKey).encoded,
                deadline: cluster.loop.now + Self.fetchTimeout)
            guard case .answer(let bytes) = outcome else { continue }
            switch try? Enrollment(encoded: bytes) {
            case .granted(let exported, _)?:
                if let key = try? transport.open(exported).matching(check) { return key }
            case .refused(let refusal)?: reason = refusal
            case nil: break
            }
        }
        throw Trouble(reason: "no node gave the new key-encryption key: \(reason)")
    }
}

/// A member's ask for the key of a peer's keyring. The answer is an `Enrollment`.
struct KeyRequest: BinaryCodable {
    let check: [UInt8]
    let publicKey: [UInt8]

    /// Distinguishes it from a `KeyReport`, which begins with a wrapped key.
    private static let mark = "key request 1"

    init(check: [UInt8], publicKey: [UInt8]) {
        self.check = check
        self.publicKey = publicKey
    }

    func encode(to writer: inout ByteWriter) { writer.fields(Self.mark, check, publicKey) }

    init(from reader: inout ByteReader) throws(DecodingError) {
        guard try reader.field(String.self) == Self.mark else {
            throw .invalid(what: "request for a key", offset: 0)
        }
        check = try reader.field()
        publicKey = try reader.field()
    }
}
