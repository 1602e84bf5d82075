import Admin
package import ArgumentParser
import CProcess
package import ConfigText
package import Environment
import Glibc
package import Logging

/// Options of `node` and `acquirer` for a parent process: it gets their addresses, and they end
/// with it.
package struct SupervisionOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp("The file to which the bound addresses are written, as JSON."),
        completion: .file())
    var portsFile: String?

    @Option(
        help: ArgumentHelp(
            "End once this file is no longer locked.", visibility: .hidden))
    package var supervisorLock: String?

    @Option(help: "The log format: text or json.")
    package var log = LogFormat.text

    @Option(help: "The lowest log level to write.")
    package var logLevel = LogLevel.info

    package init() {}

    package func logger(_ name: String) -> Logger {
        var logger = LineLog.logger(name, log)
        logger.logLevel = Logger.Level(rawValue: logLevel.rawValue) ?? .info
        return logger
    }

    /// Writes the bound addresses to the file.
    package func tell(_ addresses: [String: SocketAddress]) {
        guard let portsFile else { return }
        do throws(CommandFailure) {
            try Files.write(JSON.text(addresses.mapValues { "\($0)" }), to: portsFile)
        } catch {
            Console.complain("\(error)")
        }
    }

    /// Waits for the supervisor's end on a thread of its own. A killed supervisor cannot announce
    /// it, but the system releases its lock.
    package func followSupervisor(_ logger: Logger) {
        guard let supervisorLock else { return }
        let descriptor = open(supervisorLock, O_RDWR | O_CLOEXEC)
        guard descriptor >= 0 else { return }
        startThread {
            guard sunny_lock_file(descriptor, 0, 1) == 0 else { return }
            logger.info("demo ended; stopping")
            kill(getpid(), SIGTERM)
            // A process that has not ended by then is killed.
            sleep(40)
            endProcess(1)
        }
    }
}

/// Runs `body` on a thread that is never joined.
package func startThread(_ body: @escaping @Sendable () -> Void) {
    final class Box: Sendable {
        let body: @Sendable () -> Void
        init(_ body: @escaping @Sendable () -> Void) { self.body = body }
    }
    var thread = pthread_t()
    let box = Unmanaged.passRetained(Box(body))
    let code = pthread_create(
        &thread, nil,
        { box in
            Unmanaged<Box>.fromOpaque(box!).takeRetainedValue().body()
            return nil
        }, box.toOpaque())
    if code == 0 { pthread_detach(thread) } else { box.release() }
}

/// Keeps card numbers and keys out of this process's freed memory and out of core files, and its
/// files to their owner.
package func hardenProcess() throws(CommandFailure) {
    umask(0o077)
    sunny_wipe_freed_memory()
    let code = sunny_forbid_memory_dumps()
    guard code == 0 else {
        throw CommandFailure(
            .unavailable, "core dumps cannot be turned off: \(String(cString: strerror(code)))",
            remedy: "allow prctl(PR_SET_DUMPABLE): card numbers are in this process's memory")
    }
}
