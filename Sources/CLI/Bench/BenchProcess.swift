import CommandKit
import ConfigText
import Glibc
import Synchronization

/// A process of a bench, with pipes to its standard input and from its standard output. It is
/// killed at the end: its files are removed.
final class BenchProcess: Sendable {
    let pid: pid_t
    private let input: Int32
    private let output: Int32
    /// The incomplete last line.
    private let rest = Mutex<[UInt8]>([])
    private let status: Mutex<Int32?> = Mutex(nil)

    /// `POSIX_SPAWN_SETSID`, which glibc shows to GNU sources only.
    private static let newSession: Int32 = 0x80

    /// - Parameters:
    ///   - program: a path; `arguments` begin with the program's name.
    ///   - hasOwnSession: as each node of a demo has. Linux shares the processors between sessions
    ///     first (`sched(7)`, autogroup), so rivals in one session would get less of them.
    init(
        _ program: String, _ arguments: [String], log: String? = nil, hasOwnSession: Bool = false
    ) throws(CommandFailure) {
        guard let toChild = Self.makePipe(), let fromChild = Self.makePipe() else {
            throw Self.failure(program, errno)
        }
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_adddup2(&actions, toChild.read, STDIN_FILENO)
        posix_spawn_file_actions_adddup2(&actions, fromChild.write, STDOUT_FILENO)
        if let log {
            let flags = O_WRONLY | O_CREAT | O_APPEND
            posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, log, flags, 0o600)
        }
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        // The signals that are blocked here are not for the child to inherit.
        var signals = sigset_t()
        sigemptyset(&signals)
        posix_spawnattr_setsigmask(&attributes, &signals)
        posix_spawnattr_setflags(
            &attributes, Int16(POSIX_SPAWN_SETSIGMASK | (hasOwnSession ? Self.newSession : 0)))
        var pid: pid_t = 0
        let code = withCStrings(arguments) { arguments in
            posix_spawn(&pid, program, &actions, &attributes, arguments, environ)
        }
        close(toChild.read)
        close(fromChild.write)
        input = toChild.write
        output = fromChild.read
        self.pid = pid
        guard code == 0 else { throw Self.failure(program, code) }
    }

    /// The path of a program on PATH.
    static func find(_ name: String) -> String? {
        (environmentValue("PATH") ?? "").split(separator: ":")
            .map { "\($0)/\(name)" }.first { access($0, X_OK) == 0 }
    }

    /// Starts another's program so that it ends with the calling thread, also when this process is
    /// killed; that takes util-linux's `setpriv`.
    ///
    /// - Parameters:
    ///   - user: the ids that it runs under, if not ours.
    ///   - end: the signal that ends it then, SIGKILL or SIGQUIT.
    static func tied(
        _ program: String, _ arguments: [String], as user: (uid: uid_t, gid: gid_t)? = nil,
        end: Int32 = SIGKILL, log: String
    ) throws(CommandFailure) -> BenchProcess {
        guard let setpriv = find("setpriv") else {
            guard user == nil else { throw failure("setpriv", ENOENT) }
            return try BenchProcess(program, [program] + arguments, log: log, hasOwnSession: true)
        }
        let ids: [String] =
            user.map { ["--reuid", "\($0.uid)", "--regid", "\($0.gid)", "--clear-groups"] } ?? []
        return try BenchProcess(
            setpriv,
            ["setpriv", "--pdeathsig", end == SIGQUIT ? "QUIT" : "KILL"] + ids + [program]
                + arguments, log: log,
            hasOwnSession: true)
    }

    deinit {
        close(input)
        close(output)
    }

    func writeLine(_ line: [UInt8]) { Console.write(line + [10], to: input) }

    /// The next line of its standard output; nil when it has ended.
    func readLine() -> [UInt8]? {
        rest.withLock { rest in
            var buffer = [UInt8](repeating: 0, count: 4096)
            while true {
                if let end = rest.firstIndex(of: 10) {
                    defer { rest.removeSubrange(...end) }
                    return Array(rest[..<end])
                }
                let count = read(output, &buffer, buffer.count)
                guard count > 0 || errno == EINTR && count < 0 else { return nil }
                rest += buffer[..<max(0, count)]
            }
        }
    }

    /// Its standard output up to its end; nil when it has failed.
    func finish() -> String? {
        var text: [UInt8] = []
        while let line = readLine() { text += line + [10] }
        while isRunning { usleep(1000) }
        return exitStatus == 0 ? String(decoding: text, as: UTF8.self) : nil
    }

    var isRunning: Bool { exitStatus == nil }

    /// As `waitpid` has it; nil while it runs.
    private var exitStatus: Int32? {
        status.withLock { status in
            var found: Int32 = 0
            if status == nil, waitpid(pid, &found, WNOHANG) == pid { status = found }
            return status
        }
    }

    /// Ends it, and waits for that. The number is this process's child until it was waited for.
    func kill(by signal: Int32 = SIGKILL) {
        status.withLock { status in
            guard status == nil, pid > 1 else { return }
            var found: Int32 = 0
            Glibc.kill(pid, signal)
            waitpid(pid, &found, 0)
            status = found
        }
    }

    /// Ends that no other child inherits.
    private static func makePipe() -> (read: Int32, write: Int32)? {
        var ends: [Int32] = [-1, -1]
        guard pipe(&ends) == 0 else { return nil }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        return (ends[0], ends[1])
    }

    private static func failure(_ program: String, _ code: Int32) -> CommandFailure {
        CommandFailure(
            .unavailable, "the program cannot be started: \(String(cString: strerror(code)))",
            at: program,
            remedy: "check this user's resource limits (ulimit -a)")
    }
}
