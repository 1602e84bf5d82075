import CPKCS11
import Glibc
public import Primitives
import Synchronization
public import Vault

// After any failure the module's process is replaced: SoftHSM2, for one, never recovers from a lost
// token without a new initialization.
//
//   no process ── a call ──▶ started, logged in ── error, crash, timeout ──▶ no process

/// A vault in an HSM, by PKCS#11. Calls block, one at a time.
public final class HardwareKeyVault: KeyVault {
    private struct State {
        var process: ModuleProcess?
        var hasKey = false
        /// Processes that were started, and not waited for.
        var children: [pid_t] = []
        /// The digest of the last wrong PIN, and the count of wrong ones with it.
        var rejected: (digest: [UInt8], count: Int)?
        var callTimeout = HardwareKeyVault.setupTimeout
    }

    public let options: HSMOptions
    private let state = Mutex(State())

    /// Also of every login, in which an HSM on a network connects and checks certificates.
    private static let setupTimeout = Duration.seconds(20)

    /// Logs in.
    ///
    /// - Parameter createsToken: whether to initialize a free token where none has the label.
    public init(_ options: HSMOptions, createsToken: Bool = false) throws(VaultError) {
        self.options = options
        try withState { state throws(HSMFailure) in try logIn(&state, createsToken: createsToken) }
    }

    /// Shortens the timeout of calls for a node that serves: with the pauses between its probes, a
    /// hang is noticed within a second.
    public func useServingTimeouts() {
        state.withLock { $0.callTimeout = .milliseconds(750) }
    }

    /// Whether the token had the key-encryption key at the login.
    public var hasKey: Bool { state.withLock { $0.hasKey } }

    public var isHardware: Bool { true }

    public func wrap(_ key: Secret<[UInt8]>) throws(VaultError) -> [UInt8] {
        try key.reveal { key throws(VaultError) in try call(.wrap, key)[0] }
    }

    public func unwrap(_ wrapped: [UInt8]) throws(VaultError) -> Secret<[UInt8]> {
        Secret(try call(.unwrap, wrapped)[0])
    }

    public func probe() throws(VaultError) { try call(.probe) }

    /// The time of `unwrap` inside the module's process.
    public func timeUnwrap(_ wrapped: [UInt8]) throws(VaultError) -> Duration {
        .nanoseconds(Int(String(decoding: try call(.timeUnwrap, wrapped)[0], as: UTF8.self)) ?? 0)
    }

    // MARK: The key-encryption key

    public func generateKey() throws(VaultError) { try call(.generateKey) }

    /// The public key for another HSM's `export`, whose result goes to `importKey`.
    public func offerTransport() throws(VaultError) -> [UInt8] { try call(.offerTransport)[0] }

    public func export(to publicKey: [UInt8]) throws(VaultError) -> ExportedKey {
        guard publicKey.count == 65 else { throw .malformed }
        let fields = try call(.exportByTransport, publicKey)
        return ExportedKey(publicKey: fields[0], wrappedKey: fields[1])
    }

    public func importKey(_ key: ExportedKey) throws(VaultError) {
        try call(.importByTransport, key.publicKey, key.wrappedKey)
    }

    public func export(under recoveryKey: Secret<[UInt8]>) throws(VaultError) -> [UInt8] {
        try recoveryKey.reveal { key throws(VaultError) in try call(.exportByRecovery, key)[0] }
    }

    public func importKey(
        _ wrapped: [UInt8], under recoveryKey: Secret<[UInt8]>
    ) throws(VaultError) {
        _ = try recoveryKey.reveal { key throws(VaultError) in
            try call(.importByRecovery, key, wrapped)
        }
    }

    // MARK: The process

    @discardableResult
    private func withState<Value: Sendable>(
        _ body: (inout State) throws(HSMFailure) -> Value
    ) throws(VaultError) -> Value {
        let result = state.withLock { state in
            Result { () throws(HSMFailure) in try body(&state) }
        }
        return try result.mapError(VaultError.hsm).get()
    }

    @discardableResult
    private func call(
        _ request: ModuleRequest, _ fields: [UInt8]...
    ) throws(VaultError) -> [[UInt8]] {
        try withState { state throws(HSMFailure) in
            let process =
                if let running = state.process { running } else {
                    try logIn(&state, createsToken: false)
                }
            do throws(HSMFailure) {
                return try process.call(request, fields, within: state.callTimeout)
            } catch {
                kill(process.pid, SIGKILL)
                state.process = nil
                throw error
            }
        }
    }

    /// A process that fails here is not killed: SoftHSM2 rewrites its token at each login.
    private func logIn(
        _ state: inout State, createsToken: Bool
    ) throws(HSMFailure) -> ModuleProcess {
        state.children.removeAll { waitpid($0, nil, WNOHANG) != 0 }
        let pins = PINGuard(options)
        var pin = try pins.read()
        defer { pin.wipe() }
        let digest = pin.reveal { sha256Digest(of: $0) }
        var wrongPIN: HSMFailure { .wrongPIN(triesLeft: PINGuard.tryCountMax - pins.wrongCount) }
        // A wrong PIN is tried once, until it changes or an operator unlocks.
        if let rejected = state.rejected, rejected == (digest, pins.wrongCount) { throw wrongPIN }
        let process = try ModuleProcess(folder: options.folder)
        state.children.append(process.pid)
        let labels: [[UInt8]]
        do throws(HSMFailure) {
            let fields = [
                Array(modulePath.utf8), Array(options.token.utf8), pin.reveal { $0 },
                Array(options.owner.utf8), createsToken ? [1] : [],
            ]
            labels = try process.call(.open, fields, within: Self.setupTimeout)
        } catch {
            guard case .call("C_Login", let code) = error,
                [CKR_PIN_INCORRECT, CKR_PIN_INVALID, CKR_PIN_LEN_RANGE].contains(code)
            else { throw error }
            pins.noteWrong()
            state.rejected = (digest, pins.wrongCount)
            throw wrongPIN
        }
        pins.reset()
        if let label = labels.first, !label.elementsEqual(options.owner.utf8) {
            throw .foreignToken(owner: String(decoding: label, as: UTF8.self).debugDescription)
        }
        (state.process, state.hasKey) = (process, !labels.isEmpty)
        return process
    }

    /// From the root, as the process may work in another folder.
    private var modulePath: String {
        guard let path = unsafe realpath(options.module, nil) else { return options.module }
        defer { unsafe free(path) }
        return unsafe String(cString: path)
    }
}
