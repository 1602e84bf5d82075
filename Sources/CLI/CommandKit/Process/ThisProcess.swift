import CProcess

/// Settings of the whole process or of one thread; the header of CProcess has the details.
package enum ThisProcess {
    /// Sets how SQLite allocates. Before any database is opened.
    package static func tuneAllocation() { sunny_tune_allocation() }

    /// Before any database is opened.
    package static func allowPacedWrites() { sunny_allow_paced_writes() }

    /// Spreads the calling thread's writes to SQLite evenly over time.
    package static func paceWritesOfThisThread() { sunny_pace_writes_of_this_thread() }

    /// Has a trap write a report, and call `handler` before the process ends.
    package static func reportTraps(
        to path: String, head: String,
        _ handler: @convention(c) (_ report: Int32, _ isFailedCheck: Int32) -> Void
    ) { sunny_report_traps(path, head, handler) }

    /// Lets the calling thread report the overflow of its stack too.
    package static func addSignalStack() { sunny_add_signal_stack() }

    /// Raises the limit of open files towards `wanted`. It is 0 when the system does not say.
    @discardableResult
    package static func raiseFileLimit(to wanted: UInt) -> (before: UInt, now: UInt) {
        var before: UInt = 0
        let now = sunny_raise_file_limit(wanted, &before)
        return (before, now)
    }
}
