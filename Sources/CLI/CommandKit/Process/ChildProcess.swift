import CProcess
import Glibc

/// A program that is run to its end.
package enum ChildProcess {
    /// Its exit code, as a shell has it, and standard output; nil when it cannot be started. It is
    /// started by the calling thread, and so in that thread's network namespace.
    package static func run(_ program: String, _ arguments: [String]) -> (
        code: Int32, output: String
    )? {
        var ends: [Int32] = [0, 0]
        guard sunny_open_pipe(&ends) == 0 else { return nil }
        defer { close(ends[0]) }
        let pid = start(program, arguments, output: ends[1], showsErrors: false)
        close(ends[1])
        guard let pid else { return nil }
        var output: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        while case let count = read(ends[0], &buffer, buffer.count),
            count > 0 || count < 0 && errno == EINTR
        {
            output += buffer[..<max(0, count)]
        }
        return (wait(for: pid), String(decoding: output, as: UTF8.self))
    }

    /// Runs a line of the user's. Its output goes to standard error, and what it starts may live
    /// on.
    package static func shell(_ line: String) -> Int32? {
        start("/bin/sh", ["-c", line], output: STDERR_FILENO, showsErrors: true).map(wait)
    }

    private static func wait(for pid: pid_t) -> Int32 {
        var status: Int32 = 0
        while waitpid(pid, &status, 0) < 0, errno == EINTR {}
        let signal = status & 0x7F
        return signal == 0 ? status >> 8 & 0xFF : Signals.status(of: signal)
    }

    private static func start(
        _ program: String, _ arguments: [String], output: Int32, showsErrors: Bool
    ) -> pid_t? {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO)
        if !showsErrors {
            posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0)
        }
        var pid: pid_t = 0
        let code = withCStrings([program] + arguments) {
            posix_spawn(&pid, program, &actions, nil, $0, environ)
        }
        return code == 0 ? pid : nil
    }
}

/// Lends `texts` as a C array that ends with a null pointer.
package func withCStrings<Result>(
    _ texts: [String], _ body: (UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>) -> Result
) -> Result {
    var pointers: [UnsafeMutablePointer<CChar>?] = texts.map { strdup($0) }
    pointers.append(nil)
    defer { for pointer in pointers { free(pointer) } }
    return pointers.withUnsafeMutableBufferPointer { body($0.baseAddress!) }
}
