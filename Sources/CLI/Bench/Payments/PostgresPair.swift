import CommandKit
import ConfigText
import Glibc

/// PostgreSQL with one synchronous standby, under pgbench's TPC-B. It listens on sockets in its own
/// folder only: they need no password, and are the fastest way in.
final class PostgresPair {
    private let programs: String
    private let folder: String
    private let cleanup: BenchCleanup
    /// PostgreSQL refuses to run as root.
    private let user: (uid: uid_t, gid: gid_t)?
    private var servers: [BenchProcess] = []
    private(set) var version: String = ""

    /// The folder of the newest release in Debian's layout, or the one on PATH.
    static var programs: String? {
        let root: String = "/usr/lib/postgresql"
        let debian: [String] = Files.names(in: root).compactMap { Int($0) }.sorted(by: >)
            .map { "\(root)/\($0)/bin" }
        let onPath: [String] = [BenchProcess.find("postgres")].compactMap { path in
            path.map { String(Files.absolute($0).dropLast("/postgres".count)) }
        }
        return (debian + onPath).first { folder in
            ["postgres", "initdb", "pgbench", "pg_basebackup", "psql"].allSatisfy {
                Files.exists("\(folder)/\($0)")
            }
        }
    }

    var pids: [pid_t] { servers.map(\.pid) }

    init(
        _ programs: String, scale: Int, clientCountMax: Int, in folder: String,
        _ cleanup: BenchCleanup
    ) throws {
        self.programs = programs
        self.folder = folder
        self.cleanup = cleanup
        user =
            geteuid() != 0
            ? nil
            : (getpwnam("postgres") ?? getpwnam("nobody"))
                .map { ($0.pointee.pw_uid, $0.pointee.pw_gid) }
        try cleanup.uninterrupted { try Files.makeFolder(folder) }
        if let user { _ = chown(folder, user.uid, user.gid) }
        try run("initdb", ["-D", folder + "/primary", "-U", "bench", "--no-sync", "--no-locale"])
        // The tables fit into memory, and no checkpoint falls into a run or makes it write whole
        // pages again: the standby is there before the tables are.
        let options: [String] = [
            "listen_addresses=", "unix_socket_directories=\(folder)", "max_wal_size=16GB",
            "checkpoint_timeout=1d", "shared_buffers=\(128 + 18 * scale)MB",
            "max_connections=\(clientCountMax + 10)",
        ].flatMap { ["-c", $0] }
        try serve("primary", ["-p", "5432", "-c", "synchronous_standby_names=*"] + options)
        version = try waitFor("show server_version") { !$0.isEmpty }
        try run("pg_basebackup", client + ["-D", folder + "/standby", "-R", "-c", "fast", "-N"])
        try serve("standby", ["-p", "5433"] + options)
        _ = try waitFor("select sync_state from pg_stat_replication") { $0 == "sync" }
        try run("pgbench", client + ["-i", "-q", "-s", "\(scale)", "postgres"])
        _ = try waitFor("select replay_lsn = sent_lsn from pg_stat_replication") { $0 == "t" }
    }

    deinit {
        for server in servers { server.kill(by: SIGQUIT) }
        // Gigabytes, whose writing would disturb later loads. The log stays.
        Files.remove(folder)
    }

    /// Transactions a second, after the seconds in which pgbench connects and prepares its
    /// statements, client by client: they would spoil a short run.
    func transactions(clientCount: Int, seconds: Double) throws -> Double {
        let start: Int = (clientCount + 31) / 32
        let time: Int = start + Int(seconds.rounded(.up))
        let offset: Int = Files.read(log)?.count ?? 0
        try run(
            "pgbench",
            client + ["-n", "-M", "prepared", "-c", "\(clientCount)", "-T", "\(time)", "-P", "1"]
                + ["postgres"])
        // Lines such as `progress: 2.0 s, 1232.9 tps, lat …`.
        let all: [(end: Double, rate: Double)] =
            String(decoding: Files.read(log)?.dropFirst(offset) ?? [], as: UTF8.self)
            .split(separator: "\n").compactMap { line in
                let words: [Substring] = line.split(separator: " ")
                guard words.count > 3, words[0] == "progress:", let end = Double(words[1]),
                    let rate = Double(words[3])
                else { return nil }
                return (end, rate)
            }
        // pgbench may end just before its last line.
        guard let last = all.last else { throw failure("pgbench") }
        let rates: [Double] = all.filter { $0.end > Double(start) + 0.5 }.map(\.rate)
        return rates.isEmpty ? last.rate : rates.reduce(0, +) / Double(rates.count)
    }

    /// The port only names a socket's file.
    private var client: [String] { ["-h", folder, "-p", "5432", "-U", "bench"] }
    private var log: String { folder + ".log" }

    private func serve(_ name: String, _ options: [String]) throws {
        // An immediate shutdown, which ends its children and frees its shared memory.
        servers.append(try start("postgres", ["-D", "\(folder)/\(name)"] + options, end: SIGQUIT))
    }

    private func start(_ name: String, _ arguments: [String], end: Int32) throws -> BenchProcess {
        try cleanup.uninterrupted {
            let process: BenchProcess = try BenchProcess.tied(
                "\(programs)/\(name)", arguments, as: user, end: end, log: log)
            cleanup.add { process.kill(by: end) }
            return process
        }
    }

    @discardableResult
    private func run(_ name: String, _ arguments: [String]) throws -> String {
        guard let output = try start(name, arguments, end: SIGKILL).finish() else {
            throw failure(name)
        }
        return output
    }

    /// Repeats a query until its answer is right, for a minute.
    private func waitFor(_ query: String, _ isRight: (String) -> Bool) throws -> String {
        for _ in 0..<600 where servers.allSatisfy(\.isRunning) {
            let output: String? = try? run("psql", client + ["-XAtc", query, "postgres"])
            let answer: String = String((output ?? "").prefix { !$0.isWhitespace })
            if isRight(answer) { return answer }
            usleep(100_000)
        }
        throw failure("postgres")
    }

    private func failure(_ name: String) -> CommandFailure {
        let lines: [Substring] = String(decoding: Files.read(log) ?? [], as: UTF8.self)
            .split(separator: "\n")
        return CommandFailure(
            .unavailable, "\(name) failed: \(lines.last ?? "")",
            remedy: "name a --dir with a short path that every user may enter")
    }
}
