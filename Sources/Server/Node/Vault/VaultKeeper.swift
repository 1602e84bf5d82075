import Cluster
import Environment
import Keyring
import Primitives
import StateStore
import Vault

// Keeps a node's keys in step with its vault and its disk.
//
//   available ── a probe fails ──▶ unavailable: the keys of cards are wiped, leaderships move
//       ▲                              │
//       └──── all keys unwrap again ───┘

/// The node's use of its vault.
actor VaultKeeper: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let environment: NodeEnvironment
    private let cluster: ClusterNode
    nonisolated let keys: KeyCache
    nonisolated let copier: KeyringCopier
    /// Nil while the vault is available.
    private(set) var failure: VaultError?
    private var isStored: Bool
    /// The sealing version that the state store names.
    private(set) var notedVersion: UInt32?
    private(set) var awaitsFirstCopy = false
    private var isStopped = false

    /// Each attempt starts a process and logs in, so the pause doubles, up to that of two probes.
    private static let retryPauseMin = Duration.milliseconds(500)
    private static let versionFact = "key_version"

    /// Refuses a keyring of another time than the stored state.
    init(_ cluster: ClusterNode, _ environment: NodeEnvironment) throws(NodeStartError) {
        let keyring = environment.vault.keys.keyring
        let fact: [UInt8]?
        do {
            fact = try environment.store.fact(Self.versionFact)
        } catch {
            throw .store("\(error)")
        }
        let version = fact.flatMap { UInt32(String(decoding: $0, as: UTF8.self)) }
        if let version, !keyring.versions.contains(where: { $0.number == version }) {
            throw .missingKey(version, isDestroyed: version < keyring.oldest.number)
        }
        self.cluster = cluster
        self.environment = environment
        loop = environment.loop
        keys = environment.vault.keys
        copier = KeyringCopier(environment)
        isStored = environment.vault.isStored
        notedVersion = version
    }

    nonisolated var isHardware: Bool { environment.vault.vault.isHardware }
    nonisolated var firstProtectedKeys: ProtectedKeys? { environment.vault.protectedKeys }
    nonisolated func tell(_ notice: VaultNotice) { environment.onNotice(.vault(notice)) }

    /// Holds a node's first start until its key can be recovered; false if the task is cancelled.
    func awaitFirstCopy() async -> Bool {
        guard notedVersion == nil else { return true }
        while await !copier.keepFirstKey() {
            awaitsFirstCopy = true
            // The API listens already. `KeyRotation.start` permits sealing again.
            cluster.updateKeys { $0.maySeal = false }
            if Task.isCancelled { return false }
            await loop.sleep(for: .milliseconds(50))
        }
        awaitsFirstCopy = false
        return true
    }

    func start() {
        guard let interval = environment.vault.vault.probeInterval else { return }
        loop.spawn {
            var pause = Self.retryPauseMin
            while !self.isStopped {
                await loop.sleep(for: failure == nil ? interval : pause)
                let longer = failure == nil ? .zero : min(pause * 2, interval * 2)
                pause = max(Self.retryPauseMin, longer)
                if failure == nil { await probe() } else { await reopen() }
            }
        }
    }

    func stop() { isStopped = true }

    /// Calls the vault on its thread.
    func use<Value: Sendable>(
        _ body: @escaping @Sendable (any KeyVault) throws(VaultError) -> Value
    ) async -> Result<Value, VaultError> {
        await environment.vaultWorker.run(on: loop) { [vault = environment.vault.vault] in
            Result { () throws(VaultError) in try body(vault) }
        }
    }

    /// The keyring, and its key for the owner of a public key.
    func export(to publicKey: [UInt8]) async -> Enrollment {
        let keyring = keys.keyring
        let result = await use { vault throws(VaultError) in
            try vault.key(for: keyring.check).export(to: publicKey)
        }
        return switch result {
        case .success(let key): .granted(key, keyring)
        case .failure(let error): .refused("\(error)")
        }
    }

    private func probe() async {
        let result = await use { vault throws(VaultError) in try vault.probe() }
        if case .failure(let error) = result { set(failure: error) }
    }

    private func reopen() async {
        switch await unwrap(keys.keyring) {
        case .failure(let error): set(failure: error)
        case .success(let unwrapped) where unwrapped.keyring == keys.keyring:
            keys.replace(by: unwrapped)
            set(failure: nil)
        case .success: break
        }
    }

    private func unwrap(_ keyring: Keyring) async -> Result<UnwrappedKeys, VaultError> {
        await use { [random = environment.random] vault throws(VaultError) in
            try UnwrappedKeys(keyring, by: vault, random: random)
        }
    }

    private func set(failure new: VaultError?) {
        if new != nil { keys.dropCardKeys() }
        guard new != failure else { return }
        failure = new
        environment.onNotice(.vault(new.map(VaultNotice.unavailable) ?? .available))
        cluster.updateKeys { $0.isVaultAvailable = new == nil }
    }

    // MARK: The keyring

    /// Unwraps a keyring, stores it, and then uses it; false when one of these fails. One call at a
    /// time.
    func adopt(_ keyring: Keyring) async -> Bool {
        let old = keys.keyring
        guard keyring != old || !isStored else { return true }
        guard failure == nil, case .success(let unwrapped) = await unwrap(keyring) else {
            return false
        }
        let written = await environment.writeWorker.run(on: loop) {
            [file = environment.vault.file] in
            Result { () throws(FileError) in try file.write(keyring) }
        }
        if case .failure(let error) = written {
            environment.onNotice(.vault(.keyringNotStored(reason: "\(error)")))
            if error.operation.hasSuffix("sync") { environment.halt.halt("keyring: \(error)") }
            return false
        }
        isStored = true
        keys.replace(by: unwrapped)
        set(failure: failure)
        for notice in Self.steps(from: old, to: keyring) { environment.onNotice(.vault(notice)) }
        return true
    }

    /// Names the sealing version in the state store; false when its disk is full.
    func noteVersion() async -> Bool {
        let version = keys.sealingVersion
        guard version != notedVersion else { return true }
        let result = await environment.writeWorker.run(on: loop) { [store = environment.store] in
            Result { () throws(StateStoreError) in
                try store.setFact(Self.versionFact, Array("\(version)".utf8))
            }
        }
        switch result {
        case .success: notedVersion = version
        case .failure(.full): break
        case .failure(let error): environment.halt.halt("state store: \(error)")
        }
        return version == notedVersion
    }

    private static func steps(from old: Keyring, to new: Keyring) -> [VaultNotice] {
        let destroyed = old.versions.map(\.number).filter { $0 < new.oldest.number }
        let replaced: [VaultNotice] =
            new.check == old.check ? [] : [.encryptionKeyReplaced(version: new.wrappingVersion)]
        return replaced + destroyed.map(VaultNotice.keyDestroyed)
            + new.versions.compactMap { version in
                switch (old.versions.first { $0.number == version.number }?.stage, version.stage) {
                case (.staged?, .staged), (.active?, .active), (.retired?, .retired): nil
                case (_, .staged): .keyStaged(version.number)
                case (_, .active): .keyActivated(version.number)
                case (_, .retired): .keyRetired(version.number)
                }
            }
    }
}
