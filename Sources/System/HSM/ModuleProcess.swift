import Glibc
import Vault

/// A running `ModuleService`. It ends when its socket is closed.
final class ModuleProcess: Sendable {
    let pid: pid_t
    private let socket: Int32

    /// Starts this program again, as `sunny vault module FOLDER`.
    init(folder: String) throws(HSMFailure) {
        var ends: [Int32] = [0, 0]
        let type = Int32(SOCK_SEQPACKET.rawValue | SOCK_CLOEXEC.rawValue)
        guard unsafe socketpair(AF_UNIX, type, 0, &ends) == 0 else { throw .crashed }
        defer { close(ends[1]) }
        var actions = unsafe posix_spawn_file_actions_t()
        unsafe posix_spawn_file_actions_init(&actions)
        defer { unsafe posix_spawn_file_actions_destroy(&actions) }
        unsafe posix_spawn_file_actions_adddup2(&actions, ends[1], STDIN_FILENO)
        // A module's output must not mix with a command's result or a node's log.
        unsafe posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0)
        unsafe posix_spawn_file_actions_adddup2(&actions, STDOUT_FILENO, STDERR_FILENO)
        let words: [String] = ["sunny", "vault", "module", "--", folder]
        let arguments: [UnsafeMutablePointer<CChar>?] =
            unsafe words.map { unsafe strdup($0) } + [nil]
        defer { for place in words.indices { unsafe free(arguments[place]) } }
        var pid: pid_t = 0
        // It inherits a node's blocked signals, and so serves until the node has drained.
        guard unsafe posix_spawn(&pid, "/proc/self/exe", &actions, nil, arguments, environ) == 0
        else {
            close(ends[0])
            throw .crashed
        }
        self.pid = pid
        socket = ends[0]
    }

    deinit { close(socket) }

    func call(
        _ request: ModuleRequest, _ fields: [[UInt8]], within timeout: Duration
    ) throws(HSMFailure) -> [[UInt8]] {
        guard ModuleMessage(tag: request.rawValue, fields: fields).send(to: socket) else {
            throw .crashed
        }
        var waiting = pollfd(fd: socket, events: Int16(POLLIN), revents: 0)
        var count: Int32 = 0
        repeat {
            count = unsafe poll(&waiting, 1, Int32(timeout / .milliseconds(1)))
        } while count < 0 && errno == EINTR
        guard count > 0 else { throw .timedOut }
        guard let answer = ModuleMessage.receive(from: socket) else { throw .crashed }
        if let failure = answer.failure { throw failure }
        return answer.fields
    }
}
