public import Environment
import Glibc

/// Ends the real process.
///
/// It writes one line to standard error, behind the log's, and leaves by `_exit`, which runs no
/// exit handler and joins no thread: each of those might still send an acknowledgement or write a
/// file in a process that has just found out that it must not be trusted. The journal has
/// everything that matters, and the next start recovers from it.
public struct ProcessHalt: NodeHalt {
    /// The exit status: `EX_SOFTWARE` of `sysexits.h`.
    public static let exitStatus: Int32 = 70

    private let finalStatus: Int32

    /// - Parameter finalStatus: the exit status of `haltForGood`.
    public init(finalStatus: Int32 = exitStatus) {
        self.finalStatus = finalStatus
    }

    /// Does not return.
    public func halt(_ reason: String) { end(reason, Self.exitStatus) }

    /// Does not return.
    public func haltForGood(_ reason: String) { end(reason, finalStatus) }

    private func end(_ reason: String, _ status: Int32) {
        let oneLine = String(reason.map { $0.isNewline ? " " : $0 })
        let text = "sunny: halted: \(oneLine)\n"
        if !StandardError.enqueue(text, isUrgent: true) {
            StandardError.write(Array(text.utf8)[...], to: STDERR_FILENO)
        }
        StandardError.flush()
        _exit(status)
    }
}
