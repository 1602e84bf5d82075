import ArgumentParser
import Glibc
import Synchronization
import Transport

/// Standard output is for data, standard error for talk.
package enum Console {
    /// Whether a person reads standard error.
    package static var isInteractive: Bool { isatty(STDERR_FILENO) == 1 }

    package static func print(_ line: String) { write(line + "\n", to: STDOUT_FILENO) }

    /// Never blocks in a process that has a log; see `StandardError`.
    package static func complain(_ line: String) { tell(line, isUrgent: true) }

    static func tell(_ line: String, isUrgent: Bool) {
        let text = line + "\n"
        if !StandardError.enqueue(text, isUrgent: isUrgent) { write(text, to: STDERR_FILENO) }
    }

    /// Empties the screen, where standard output is one.
    package static func clear() {
        if isatty(STDOUT_FILENO) == 1 { write("\u{1B}[H\u{1B}[J", to: STDOUT_FILENO) }
    }

    /// Prints progress while a person waits.
    package static func progress(_ line: String) {
        if isInteractive { complain(line) }
    }

    /// In one call where the system takes it, so that lines of several threads do not mix.
    package static func write(_ text: String, to descriptor: Int32) {
        write(Array(text.utf8), to: descriptor)
    }

    /// False when the system did not take all of it.
    @discardableResult
    package static func write(_ bytes: [UInt8], to descriptor: Int32) -> Bool {
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count > 0 {
                rest = rest.dropFirst(count)
            } else if errno != EINTR {
                if errno == EPIPE, endsAtBrokenPipe.load(ordering: .relaxed) {
                    signal(SIGPIPE, SIG_DFL)
                    raise(SIGPIPE)
                }
                return false
            }
        }
        return true
    }

    private static let endsAtBrokenPipe = Atomic(false)

    /// Ignores SIGPIPE, but `sunny … | head` still ends when its reader has gone.
    static func replaceBrokenPipeSignal() {
        // The default action is the null pointer.
        if signal(SIGPIPE, SIG_IGN) == nil { endsAtBrokenPipe.store(true, ordering: .relaxed) }
    }
}

/// Rows with their columns below each other.
package struct TextTable {
    private var rows: [[String]]

    package init(_ header: String...) {
        rows = [header]
    }

    package init(row header: [String]) {
        rows = [header]
    }

    package mutating func add(_ row: String...) { rows.append(row) }
    package mutating func add(row: [String]) { rows.append(row) }

    package var text: String {
        let columnCount = rows.map(\.count).max() ?? 0
        let widths = (0..<columnCount).map { column in
            rows.map { $0[column].count }.max() ?? 0
        }
        return rows.map { row in
            let cells = row.enumerated().map { column, cell in
                column == columnCount - 1
                    ? cell : cell + String(repeating: " ", count: widths[column] - cell.count)
            }
            return cells.joined(separator: "  ")
        }.joined(separator: "\n")
    }
}

/// A variable of the environment; nil for an empty one too.
package func environmentValue(_ name: String) -> String? {
    getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
}

/// Counts the bytes of long work, and tells a person who waits once a second.
package struct ByteProgress {
    package private(set) var count = 0
    private var toldAt = ContinuousClock.now

    package init() {}

    package mutating func add(_ more: Int, _ what: @autoclosure () -> String) {
        count += more
        guard ContinuousClock.now - toldAt >= .seconds(1) else { return }
        toldAt = .now
        Console.progress("\(what()): \(Self.text(count))")
    }

    package static func text(_ count: Int) -> String {
        count < 10_000_000 ? "\((count + 999) / 1000) kB" : "\(count / 1_000_000) MB"
    }
}
