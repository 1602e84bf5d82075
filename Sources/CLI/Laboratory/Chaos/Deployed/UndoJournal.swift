import Admin
import CommandKit
import ConfigText
import Glibc

/// Runs an operator's commands, and keeps each undo on disk from before its fault until it has
/// succeeded. So the undos outlive the harness, and a restart of its machine.
final class UndoJournal: Sendable {
    struct Entry: Codable, Sendable {
        /// Rises with the time of the fault's first beginning.
        let number: Int
        /// Such as `kill of eu-1`.
        let what: String
        let undo: [String]
        /// The commands' working directory.
        let folder: String
        let timeoutMilliseconds: Int64
    }

    private let path: String
    /// Shows that a process still looks after the entries.
    private let lock: FileLock

    /// Differs between runs. Only letters and digits.
    var name: String { String(path.suffix(6)) }

    /// Not under `/tmp`, which a restart empties.
    private static var parent: String {
        let home =
            environmentValue("HOME")
            ?? getpwuid(geteuid()).map { String(cString: $0.pointee.pw_dir) }
        let state = environmentValue("XDG_STATE_HOME") ?? "\(home ?? "")/.local/state"
        return Files.absolute(state + "/sunny/chaos")
    }

    private static var paths: [String] {
        Files.names(in: parent).map { "\(parent)/\($0)" }.filter { Files.exists($0 + "/pid") }
    }

    /// Nil while another process has it.
    private init?(at path: String) throws(CommandFailure) {
        guard let lock = try FileLock(path + "/lock") else { return nil }
        (self.path, self.lock) = (path, lock)
    }

    static func create() throws(CommandFailure) -> UndoJournal {
        try Files.makeFolder(parent)
        var template = Array("\(parent)/XXXXXX".utf8CString)
        let isMade = mkdtemp(&template) != nil
        let path = String(
            decoding: template.dropLast().map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
        guard isMade, let journal = try UndoJournal(at: path) else {
            throw CommandFailure(
                .unavailable, "cannot create a folder for the undos", at: parent,
                remedy: "free some disk space there, or set $XDG_STATE_HOME to another folder")
        }
        try Files.write("\(getpid())", to: path + "/pid")
        return journal
    }

    /// Held by the one run that injects faults: those of two could cost the quorum.
    static func takeTurn() throws(CommandFailure) -> FileLock {
        try Files.makeFolder(parent)
        guard let lock = try FileLock(parent + "/steps.lock") else {
            throw CommandFailure(
                .tryAgain, "another run with steps is still playing",
                remedy: "wait for it, or end it: sunny chaos abort")
        }
        return lock
    }

    /// Those of this user whose harness has ended.
    static func abandoned() throws(CommandFailure) -> [UndoJournal] {
        var found: [UndoJournal] = []
        for path in paths {
            guard let journal = try UndoJournal(at: path) else { continue }
            // The number may be another process's by now.
            truncate(path + "/pid", 0)
            found.append(journal)
        }
        return found
    }

    /// The processes of this user that play on a deployed cluster now.
    static var harnesses: [pid_t] {
        paths.filter { path in
            do { return try FileLock(path + "/lock") == nil } catch { return false }
        }
        .compactMap { pid_t(String(decoding: Files.read($0 + "/pid") ?? [], as: UTF8.self)) }
        .filter { $0 > 1 }
    }

    private var files: [String] {
        Files.names(in: path).filter { $0.hasSuffix(".json") }.map { "\(path)/\($0)" }
    }

    var isEmpty: Bool { files.isEmpty }

    func removeIfEmpty() {
        if isEmpty { Files.remove(path) }
    }

    // MARK: Commands

    /// Blocks. Returns the reason of a failure, after which the undo is due all the same.
    func begin(_ command: [String], _ entry: Entry) -> String? {
        do { try Files.write(JSON.page(entry), to: "\(path)/\(entry.number).json") } catch {
            return "the undo of \(entry.what) cannot be stored in \(path): \(error.what)"
        }
        for folder in [path, Self.parent] {
            let descriptor = open(folder, O_RDONLY | O_CLOEXEC)
            fsync(descriptor)
            close(descriptor)
        }
        return run(command, entry, in: entry.folder).map { "the command for \(entry.what) \($0)" }
    }

    /// Blocks. Returns the reason of a failure.
    func undo(_ entry: Entry) -> String? {
        // A crashed job's checkout may be gone, and many undos need nothing from it.
        let folder = Files.exists(entry.folder) ? entry.folder : path
        if let failure = run(entry.undo, entry, in: folder) {
            return "the undo of \(entry.what) \(failure)"
        }
        Files.remove("\(path)/\(entry.number).json")
        return nil
    }

    /// Tries every undo, the newest first.
    func undoAll() -> (undone: [String], failures: [String]) {
        let read = files.map { ($0, Files.read($0).flatMap { JSON.decode(Entry.self, $0) }) }
        var failures = read.filter { $0.1 == nil }.map { "\($0.0) is damaged" }
        var undone: [String] = []
        for entry in read.compactMap(\.1).sorted(by: { $0.number > $1.number }) {
            if let failure = undo(entry) {
                failures.append("\(failure) (\(path)/\(entry.number).json)")
            } else {
                undone.append(entry.what)
            }
        }
        removeIfEmpty()
        return (undone, failures)
    }

    /// The command has a session of its own, so Ctrl-C does not cut it short. Its deadline and its
    /// lock are kept by other processes than the harness: after a crash it still ends in time, with
    /// all its children, and its undo waits for that.
    private func run(_ command: [String], _ entry: Entry, in folder: String) -> String? {
        let log = "\(path)/\(entry.number).log"
        let seconds = Double(entry.timeoutMilliseconds) / 1000
        let wrapper = [
            "--chdir", folder, "flock", "--close", "\(path)/\(entry.number).lock", "timeout",
            "--signal=KILL", "\(seconds)",
        ]
        Files.remove(log)
        let begun = ContinuousClock.now
        var status: Int32 = -1
        do {
            let process = try DemoProcess.start(
                "it", wrapper + command, mark: path, log: log, program: "/usr/bin/env")
            while waitpid(process.pid, &status, 0) < 0, errno == EINTR {}
        } catch {
            return "failed: \(error.what)"
        }
        guard status != 0 else { return nil }
        let isLate = ContinuousClock.now - begun >= .milliseconds(entry.timeoutMilliseconds)
        let output = ChildProcess.run("/usr/bin/env", ["tail", "--bytes=300", log])?.output ?? ""
        let words = output.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        return
            (isLate ? "did not end within \(seconds) s" : "failed with code \(status >> 8 & 0xFF)")
            + (words.isEmpty ? "" : ": \(words)")
    }
}
