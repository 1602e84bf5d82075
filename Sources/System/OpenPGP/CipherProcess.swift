public import Environment
import Glibc
public import Primitives
import Synchronization

/// OpenPGP by librnp, in a child process for each call or file: the library logs to standard error,
/// frees plaintext without wiping it, and could crash on a file.
public struct ProcessCipher: FileCipher {
    public init() {}

    public func makeKey(
        name: String, passphrase: SensitiveBytes, expires: Timestamp
    ) throws(CipherFault) -> MadeKey {
        let fields = [
            Array(name.utf8), bytes(passphrase),
            Array("\(expires.seconds)".utf8),
        ]
        let made = try CipherProcess(CipherPacket(.makeKey, fields)).receive()
        return MadeKey(fingerprint: made.text(0), publicKey: made[1], lockedSecret: made[2])
    }

    public func fingerprint(ofReceiver publicKey: [UInt8]) throws(CipherFault) -> String {
        try CipherProcess(CipherPacket(.fingerprint, [publicKey])).receive().text(0)
    }

    public func decrypting(
        lockedSecret: [UInt8], passphrase: SensitiveBytes
    ) throws(CipherFault) -> any CipherStream {
        try CipherProcess(CipherPacket(.decrypt, [lockedSecret, bytes(passphrase)]))
    }

    public func encrypting(to publicKey: [UInt8]) throws(CipherFault) -> any CipherStream {
        try CipherProcess(CipherPacket(.encrypt, [publicKey]))
    }

    private func bytes(_ secret: SensitiveBytes) -> [UInt8] {
        unsafe secret.read { unsafe Array($0) }
    }
}

/// A running `CipherService`.
private final class CipherProcess: CipherStream {
    private struct State {
        var pending: ArraySlice<UInt8> = []
        var hasAllInput = false
        var isWaiting = false
        var end: Result<CipherStep, CipherFault>?
    }

    private let pid: pid_t
    private let socket: Int32
    private let state = Mutex(State())

    /// The search for four primes of 2048 bits takes seconds, with a long tail on a busy machine.
    private static let silenceSecondsMax = 120

    /// Starts this program again, as `sunny vault cipher`.
    init(_ job: CipherPacket) throws(CipherFault) {
        guard job[0].count <= CipherPacket.keyByteCountMax else { throw .badKey(.unreadable) }
        var ends: [Int32] = [0, 0]
        let type = Int32(SOCK_SEQPACKET.rawValue | SOCK_CLOEXEC.rawValue)
        guard unsafe socketpair(AF_UNIX, type, 0, &ends) == 0 else { throw .crashed }
        defer { close(ends[1]) }
        var timeout = timeval(tv_sec: Self.silenceSecondsMax, tv_usec: 0)
        let size = socklen_t(MemoryLayout<timeval>.size)
        unsafe setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &timeout, size)
        var actions = unsafe posix_spawn_file_actions_t()
        unsafe posix_spawn_file_actions_init(&actions)
        defer { unsafe posix_spawn_file_actions_destroy(&actions) }
        unsafe posix_spawn_file_actions_adddup2(&actions, ends[1], STDIN_FILENO)
        unsafe posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0)
        unsafe posix_spawn_file_actions_adddup2(&actions, STDOUT_FILENO, STDERR_FILENO)
        let words: [String] = ["sunny", "vault", "cipher"]
        let arguments: [UnsafeMutablePointer<CChar>?] =
            unsafe words.map { unsafe strdup($0) } + [nil]
        defer { for place in words.indices { unsafe free(arguments[place]) } }
        var pid: pid_t = 0
        // The job is sent first, so that it needs no living child.
        guard job.send(to: ends[0]),
            unsafe posix_spawn(&pid, "/proc/self/exe", &actions, nil, arguments, environ) == 0
        else {
            close(ends[0])
            throw .crashed
        }
        self.pid = pid
        socket = ends[0]
    }

    deinit {
        kill(pid, SIGKILL)
        close(socket)
        while waitpid(pid, nil, 0) < 0, errno == EINTR {}
    }

    func receive() throws(CipherFault) -> CipherPacket {
        guard let packet = CipherPacket.receive(from: socket) else { throw .crashed }
        guard packet.tag == .fault else { return packet }
        throw CipherPacket.faults.dropFirst(Int(packet[0].first ?? 255)).first ?? .crashed
    }

    func next(_ input: [UInt8]?) throws(CipherFault) -> CipherStep {
        try state.withLock { state -> Result<CipherStep, CipherFault> in
            if let end = state.end { return end }
            if let input {
                state.pending = (Array(state.pending) + input)[...]
                if input.isEmpty { state.hasAllInput = true }
            }
            let result = Result { () throws(CipherFault) in try step(&state) }
            if (try? result.get()) ?? .ended == .ended { state.end = result }
            return result
        }.get()
    }

    private func step(_ state: inout State) throws(CipherFault) -> CipherStep {
        while true {
            if state.isWaiting {
                guard !state.pending.isEmpty || state.hasAllInput else { return .wantsInput }
                let piece = Array(state.pending.prefix(CipherPacket.pieceByteCountMax))
                guard CipherPacket(.input, [piece]).send(to: socket) else { throw .crashed }
                state.pending = state.pending.dropFirst(piece.count)
                // An empty slice would keep an export's clear text from being freed, and so wiped.
                if state.pending.isEmpty { state.pending = [] }
                state.isWaiting = false
            }
            let packet = try receive()
            switch packet.tag {
            case .wantsInput: state.isWaiting = true
            case .output: return .output(packet[0])
            case .ended: return .ended
            case .makeKey, .fingerprint, .decrypt, .encrypt, .input, .fault: throw .crashed
            }
        }
    }
}
