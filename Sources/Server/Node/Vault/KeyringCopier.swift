import Environment
import Keyring
import Primitives
import Vault

// Makes sure that a staged key can be recovered before it seals anything:
//
//   all nodes have it ─▶ a node copies it to the keyring's destination ─┬▶ `KeptKeyring` ─▶ active
//                        or an operator runs sunny backup keyring ──────┘

/// The state of the keyring's copy, as one node sees it.
package struct KeyringCopyStatus: Sendable {
    /// Whether each rotation needs an operator: backups are on, and the keyring has no destination.
    package var isManual = false
    /// Whether a staged key waits for its copy.
    package var isAwaited = false
    /// The last error of the keyring's destination, until that works again.
    package var failure: String?
}

/// Copies the keyring in the background, so that a destination that hangs delays no other step.
actor KeyringCopier: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let environment: NodeEnvironment
    private var last: (keyring: Keyring, isKept: Bool, until: MonotonicInstant)?
    private var failure: String?
    /// The result of the last write: the keyring that the destination has.
    private var written = Result<Keyring?, any Error>.success(nil)
    /// Whether a write has stored its keyring, or found a copy that replaces it.
    private var hasWritten = false
    /// Nil unless a write is in flight.
    private var writeDeadline: MonotonicInstant?
    private(set) var isBusy = false

    /// Far longer than the few small requests of a write.
    private static let patience = Duration.seconds(20)
    /// Shorter than the pause of rounds at rest, so that each of them retries.
    private static let retryPause = Duration.seconds(5)
    /// A lost copy is written again after this time. A check costs three requests.
    private static let checkPause = Duration.seconds(60)

    init(_ environment: NodeEnvironment) {
        self.environment = environment
        loop = environment.loop
    }

    var status: KeyringCopyStatus {
        guard let parts = environment.keyringCopies else { return KeyringCopyStatus() }
        let keyring = environment.vault.keys.keyring
        let isMissing = last?.keyring == keyring && last?.isKept == false
        return KeyringCopyStatus(
            isManual: parts.destination == nil,
            isAwaited: isMissing && keyring.newest.stage == .staged, failure: failure)
    }

    /// Begins a copy or a check if one is due. Returns whether these keys are known to be
    /// recoverable; always true without backups.
    ///
    /// - Parameter mayWrite: false in a closed copy, whose original may still use the destination.
    func keep(_ keyring: Keyring, mayWrite: Bool) -> Bool {
        guard let parts = environment.keyringCopies else { return true }
        let known = last?.keyring == keyring ? last : nil
        let isDue = known.map { loop.now >= $0.until } ?? true
        if isDue, !isBusy, parts.destination != nil || keyring.newest.stage == .staged {
            isBusy = true
            loop.spawn { await self.copy(keyring, parts, mayWrite: mayWrite) }
        }
        return known?.isKept == true
    }

    /// As `keep`, for an HSM's first key, which is active from its beginning. The copy is enough
    /// without its record, so that a failing archive stops no node. Always true without a
    /// destination: a configuration of release 0.4.0 has none, and must start.
    func keepFirstKey() -> Bool {
        let keyring = environment.vault.keys.keyring
        guard environment.vault.vault.isHardware, keyring.newest.number == 1,
            environment.keyringCopies?.destination != nil
        else { return true }
        return hasWritten || keep(keyring, mayWrite: true)
    }

    /// Returns the destination's error. A write that hangs goes on, and no other begins meanwhile.
    private func store(_ keyring: Keyring, _ parts: NodeEnvironment.KeyringCopies) async -> String?
    {
        guard let destination = parts.destination else { return nil }
        if writeDeadline == nil {
            writeDeadline = loop.now + Self.patience
            loop.spawn {
                self.written = await parts.copyWorker.run(on: loop) {
                    Result<Keyring?, any Error> { try destination.store(keyring) ? keyring : nil }
                }
                if case .success = self.written { self.hasWritten = true }
                self.writeDeadline = nil
            }
        }
        while let writeDeadline {
            guard loop.now < writeDeadline else {
                return "backup.keyring.destination does not answer"
            }
            await loop.sleep(for: .milliseconds(100))
        }
        guard case .failure(let error) = written else { return nil }
        return "\(error)"
    }

    private func copy(_ keyring: Keyring, _ parts: NodeEnvironment.KeyringCopies, mayWrite: Bool)
        async
    {
        let reason = mayWrite ? await store(keyring, parts) : nil
        let isStored = (try? written.get()) == keyring
        // The archive reports its own failures.
        let isKept = await parts.recordWorker.run(on: loop) { () -> Bool in
            if (try? parts.record.has(keyring)) == true { return true }
            return isStored && (try? parts.record.record(keyring)) != nil
        }
        let wasAwaited = status.isAwaited
        if let reason, failure == nil {
            environment.onNotice(.vault(.keyringNotCopied(reason: reason)))
        }
        let pause = isKept && reason == nil ? Self.checkPause : Self.retryPause
        last = (keyring, isKept, loop.now + pause)
        (failure, isBusy) = (reason, false)
        if status.isAwaited, !wasAwaited {
            environment.onNotice(.vault(.keyAwaitsCopy(keyring.newest.number)))
        }
    }
}
