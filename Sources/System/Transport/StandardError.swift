import Glibc
import Synchronization

/// Standard error of a process that serves, whose reader may stall at any time.
///
///     any thread ─▶ a bounded queue ─▶ the thread "log" ─▶ a copy of descriptor 2
///
/// Libraries and the report of a trap write to descriptor 2 themselves. It leads to `/dev/null`
/// while it is full, so that a process which traps still ends.
public enum StandardError {
    /// Some five thousand lines: more than a restart of journald holds up.
    public static let queuedByteCountMax = 1 << 20
    /// A reader that takes nothing for so long has stalled. It also bounds the wait of a halt.
    private static let patienceMilliseconds: Int32 = 2000
    /// A pipe that is ready takes so much without blocking.
    private static let pieceByteCount = 4096

    private static let queue = Mutex<[[UInt8]]>([])
    private static let hasLines = ThreadSemaphore()
    private static let unwrittenByteCount = Atomic(0)
    private static let dropped = Atomic(0)
    private static let isQueueing = Atomic(false)
    private static let isStalled = Atomic(false)

    /// The lines that have found the queue full.
    public static var droppedCount: Int { dropped.load(ordering: .relaxed) }

    /// Starts the queue, once. Without it, callers write themselves.
    public static func startQueue() {
        guard !isQueueing.exchange(true, ordering: .relaxed) else { return }
        let copy = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 3)
        guard (try? SystemThread(name: "log") { drain(to: copy) }) != nil else {
            close(copy)
            return isQueueing.store(false, ordering: .relaxed)
        }
        atexit { StandardError.flush() }
    }

    /// Queues a text, or drops and counts it. Never blocks. False in a process without the queue.
    ///
    /// - Parameter isUrgent: true for the reason of an end, which has room beyond the bound.
    public static func enqueue(_ text: String, isUrgent: Bool) -> Bool {
        guard isQueueing.load(ordering: .relaxed) else { return false }
        let (bytes, limit) = (Array(text.utf8), queuedByteCountMax * (isUrgent ? 2 : 1))
        queue.withLock { lines in
            guard unwrittenByteCount.load(ordering: .relaxed) + bytes.count <= limit else {
                dropped.add(1, ordering: .relaxed)
                return
            }
            unwrittenByteCount.add(bytes.count, ordering: .relaxed)
            lines.append(bytes)
            if lines.count == 1 { hasLines.signal() }
        }
        return true
    }

    /// Waits for the queued lines before the process ends, unless their reader has stalled. It
    /// takes no lock, so a signal's handler may call it.
    public static func flush() {
        var rest = patienceMilliseconds
        while rest > 0, unwrittenByteCount.load(ordering: .relaxed) > 0,
            !isStalled.load(ordering: .relaxed)
        {
            usleep(1000)
            rest -= 1
        }
    }

    private static func drain(to descriptor: Int32) {
        while true {
            awaitRoom(in: descriptor)
            hasLines.wait()
            for line in queue.withLock({ exchange(&$0, with: []) }) {
                for start in stride(from: 0, to: line.count, by: pieceByteCount) {
                    awaitRoom(in: descriptor)
                    write(line[start...].prefix(pieceByteCount), to: descriptor)
                }
                unwrittenByteCount.subtract(line.count, ordering: .relaxed)
            }
        }
    }

    private static func awaitRoom(in descriptor: Int32) {
        var wanted = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        // Each of these calls borrows its argument only until it returns.
        guard unsafe poll(&wanted, 1, 0) == 0 else { return }
        let void = unsafe open("/dev/null", O_WRONLY | O_CLOEXEC)
        dup2(void, STDERR_FILENO)
        close(void)
        let isLasting = unsafe poll(&wanted, 1, patienceMilliseconds) == 0
        isStalled.store(isLasting, ordering: .relaxed)
        unsafe poll(&wanted, 1, -1)
        isStalled.store(false, ordering: .relaxed)
        dup2(descriptor, STDERR_FILENO)
    }

    /// Blocks. Bytes that cannot be written are given up.
    static func write(_ bytes: ArraySlice<UInt8>, to descriptor: Int32) {
        var rest = bytes
        while !rest.isEmpty {
            // The bytes are lent for the call.
            let count = unsafe rest.withUnsafeBytes { bytes in
                unsafe Glibc.write(descriptor, bytes.baseAddress, bytes.count)
            }
            if count > 0 {
                rest = rest.dropFirst(count)
            } else if count == 0 || errno != EINTR {
                return
            }
        }
    }
}
