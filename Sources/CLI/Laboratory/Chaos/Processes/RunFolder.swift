import ArgumentParser
import Chaos
import CommandKit
import ConfigText
import Glibc

/// The folder of one run with real processes, and the guard that outlives the harness.
final class RunFolder {
    let folder: DemoFolder
    private let supervisor: FileLock?
    private let guardian: DemoProcess

    private static let prefix = "sunny-chaos-"
    private static var parent: String {
        Files.absolute(getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp")
    }

    /// The processes of this user that play a scenario now.
    static var harnesses: Set<pid_t> {
        let pids = Files.names(in: parent).filter { $0.hasPrefix(prefix) }.compactMap { name in
            let folder = DemoFolder(path: "\(parent)/\(name)")
            var status = stat()
            // The lock shows that the number is still the harness's.
            guard lstat(folder.path, &status) == 0, status.st_uid == geteuid(),
                let bytes = Files.read(folder.path + "/harness.pid"),
                (try? folder.isSupervised()) == true
            else { return pid_t?.none }
            return pid_t(String(decoding: bytes, as: UTF8.self))
        }
        return Set(pids.filter { $0 > 1 })
    }

    init(for foreign: ForeignCluster?) throws(CommandFailure) {
        var template = Array("\(Self.parent)/\(Self.prefix)XXXXXX".utf8CString)
        guard mkdtemp(&template) != nil else {
            throw CommandFailure(
                .unavailable, "cannot create a folder", at: Self.parent,
                remedy: "free some disk space there, or set $TMPDIR to another folder")
        }
        let bytes = template.dropLast().map { UInt8(truncatingIfNeeded: $0) }
        folder = DemoFolder(path: String(decoding: bytes, as: UTF8.self))
        try Files.makeFolder(folder.logs)
        supervisor = try FileLock(folder.supervisorLock)
        try Files.write("\(getpid())", to: folder.path + "/harness.pid")
        guardian = try DemoProcess.start(
            "guard", ["chaos", "guard", "\(getpid())", folder.path] + (foreign?.arguments ?? []),
            mark: folder.path, log: folder.log(of: "guard"), program: Program.own)
    }

    /// Ends the run's own processes, and removes their files.
    func close(keepsLogs: Bool) {
        Self.clear(folder, keepsLogs: keepsLogs)
        kill(guardian.pid, SIGKILL)
        waitpid(guardian.pid, nil, 0)
    }

    fileprivate static func clear(_ folder: DemoFolder, keepsLogs: Bool) {
        guard Files.exists(folder.path + "/harness.pid") else { return }
        let processes = (try? folder.readDemo())?.processes(in: folder) ?? []
        for process in processes { process.signal(SIGKILL) }
        for process in processes { _ = process.waitForEnd(seconds: 5) }
        for name in Files.names(in: folder.path) where name != "logs" {
            Files.remove("\(folder.path)/\(name)")
        }
        if !keepsLogs { Files.remove(folder.path) }
    }
}

/// The dead man's switch: a process in a session of its own, which ends all faults when the harness
/// can no longer do it.
struct ChaosGuardCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "guard", shouldDisplay: false)

    @Argument var harness: Int32
    @Argument var folder: String
    @OptionGroup var foreign: ForeignClusterOption

    func run() throws {
        while getppid() == harness {
            // After Ctrl-Z its faults would last for ever.
            if DemoProcess.isStopped(harness) {
                kill(harness, SIGINT)
                kill(harness, SIGCONT)
            }
            usleep(100_000)
        }
        defer { RunFolder.clear(DemoFolder(path: folder), keepsLogs: false) }
        guard let dir = foreign.dir else { return }
        let cluster = try ProcessCluster(attachingTo: DemoFolder(path: dir))
        let touched = cluster.machines.filter { foreign.names.contains(cluster.process($0).id) }
        for machine in touched { cluster.process(machine).signal(SIGCONT) }
        if touched.contains(.acquirer) { cluster.tellAcquirer("reset") }
        // A node that was told to stop takes up to half a minute.
        for _ in 0..<350 where Files.exists(cluster.folder.demoFile) {
            let current = try ProcessCluster(attachingTo: cluster.folder)
            touched.forEach(current.start)
            if current.adminAddresses.allSatisfy({
                (try? LocalHTTP.get("/readyz", from: $0, seconds: 1))?.status == 200
            }) {
                return
            }
            usleep(100_000)
        }
    }
}
