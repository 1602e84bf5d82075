import CPKCS11
import Glibc
import Primitives
import Synchronization
public import Vault

// After any failure the module's process is replaced: SoftHSM2, for one, never recovers from a lost
// token without a new initialization.
//
//   no process ── a call ──▶ started, logged in ── error, crash, timeout ──▶ no process

/// A session with a token, in a process of its own. Calls block, one at a time.
public final class ModuleClient: Sendable {
    private struct State {
        var process: ModuleProcess?
        /// Processes that were started, and not waited for.
        var children: [pid_t] = []
        /// The digest of the last wrong PIN, and the count of wrong ones with it.
        var rejected: (digest: [UInt8], count: Int)?

        /// A killed process takes a moment to end, and may outlast its successor's login.
        mutating func reap() {
            children.removeAll { [process] in $0 != process?.pid && waitpid($0, nil, WNOHANG) != 0 }
        }
    }

    public let options: HSMOptions
    private let state = Mutex(State())

    /// An HSM on a network connects and checks certificates, and some modules list all their keys.
    static let loginTimeout = Duration.seconds(60)

    /// Logs in.
    ///
    /// - Parameter createsToken: whether to initialize a free token where none has the label.
    public init(_ options: HSMOptions, createsToken: Bool = false) throws(VaultError) {
        self.options = options
        _ = try withState { state throws(HSMFailure) in
            try logIn(&state, createsToken: createsToken)
        }
    }

    /// - Parameter timeout: by default that of the options.
    @discardableResult
    func call(
        _ request: ModuleRequest, _ fields: [[UInt8]] = [], within timeout: Duration? = nil
    ) throws(VaultError) -> [[UInt8]] {
        try withState { state throws(HSMFailure) in
            defer { if state.children.count > 1 { state.reap() } }
            let process =
                if let running = state.process { running } else {
                    try logIn(&state, createsToken: false)
                }
            do throws(HSMFailure) {
                return try process.call(request, fields, within: timeout ?? options.timeout)
            } catch {
                // One that answers closes its session: HSMs have few of them.
                if error == .timedOut { kill(process.pid, SIGKILL) }
                state.process = nil
                throw error
            }
        }
    }

    private func withState<Value: Sendable>(
        _ body: (inout State) throws(HSMFailure) -> Value
    ) throws(VaultError) -> Value {
        let result = state.withLock { state in
            Result { () throws(HSMFailure) in try body(&state) }
        }
        return try result.mapError(VaultError.hsm).get()
    }

    /// A process that fails here is not killed: SoftHSM2 rewrites its token at each login.
    private func logIn(
        _ state: inout State, createsToken: Bool
    ) throws(HSMFailure) -> ModuleProcess {
        state.reap()
        let pins = PINGuard(options)
        var pin = try pins.read()
        defer { pin.wipe() }
        let digest = pin.reveal { sha256Digest(of: $0) }
        var wrongPIN: HSMFailure { .wrongPIN(triesLeft: PINGuard.tryCountMax - pins.wrongCount) }
        // A wrong PIN is tried once, until it changes or an operator unlocks.
        if let rejected = state.rejected, rejected == (digest, pins.wrongCount) { throw wrongPIN }
        if pins.wasRejected { throw wrongPIN }
        let process = try ModuleProcess(folder: options.folder)
        state.children.append(process.pid)
        do throws(HSMFailure) {
            let fields = [
                Array(modulePath.utf8), Array(options.token.utf8), pin.reveal { $0 },
                Array(options.owner.utf8), createsToken ? [1] : [],
            ]
            _ = try process.call(.open, fields, within: Self.loginTimeout)
        } catch {
            guard case .call("C_Login", let code) = error,
                [CKR_PIN_INCORRECT, CKR_PIN_INVALID, CKR_PIN_LEN_RANGE].contains(code)
            else { throw error }
            pins.noteWrong()
            state.rejected = (digest, pins.wrongCount)
            throw wrongPIN
        }
        pins.reset()
        state.process = process
        return process
    }

    /// From the root, as the process may work in another folder.
    private var modulePath: String {
        guard let path = unsafe realpath(options.module, nil) else { return options.module }
        defer { unsafe free(path) }
        return unsafe String(cString: path)
    }
}
