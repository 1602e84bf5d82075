import CommandKit
import Glibc

/// Processor time and memory of processes, each with its children: a node has one for its HSM,
/// PostgreSQL one for each task.
struct ProcessUse {
    private let families: [[pid_t]]

    init(_ pids: [pid_t]) {
        var children: [pid_t: [pid_t]] = [:]
        for pid in Files.names(in: "/proc").compactMap({ pid_t($0) }) {
            guard let parent = Self.number("PPid:", of: pid) else { continue }
            children[pid_t(parent), default: []].append(pid)
        }
        families = pids.map { [$0] + (children[$0] ?? []) }
    }

    /// For each process. Its clock is the one of `/proc/PID/stat`, without the rounding to ticks.
    var seconds: [Double] { families.map { $0.map(Self.seconds).reduce(0, +) } }

    /// Resident memory of each process alone, and of its children.
    var residentBytes: [(own: Double, children: Double)] {
        families.map { family in
            let all: [Double] = family.map { Double(Self.number("VmRSS:", of: $0) ?? 0) * 1024 }
            return (all[0], all.dropFirst().reduce(0, +))
        }
    }

    /// Waits for the work that a load has left behind, so that it counts for that load and does not
    /// disturb the next; three seconds at most.
    func waitUntilQuiet() {
        var before: Double = seconds.reduce(0, +)
        for _ in 0..<30 {
            usleep(100_000)
            let now: Double = seconds.reduce(0, +)
            // A tenth of a core.
            if now - before < 0.01 { return }
            before = now
        }
    }

    static func seconds(of pid: pid_t) -> Double {
        var clock: clockid_t = 0
        var time: timespec = timespec()
        guard clock_getcpuclockid(pid, &clock) == 0, clock_gettime(clock, &time) == 0 else {
            return 0
        }
        return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
    }

    /// For each thread of a process, by its id. Empty on a kernel without `CONFIG_SCHED_INFO`.
    static func threadSeconds(of pid: pid_t) -> [String: Double] {
        var seconds: [String: Double] = [:]
        for thread in Files.names(in: "/proc/\(pid)/task") {
            let line: [UInt8] = Files.read("/proc/\(pid)/task/\(thread)/schedstat") ?? []
            let nanoseconds: ArraySlice<UInt8> = line.prefix { $0 != UInt8(ascii: " ") }
            seconds[thread] = Double(String(decoding: nanoseconds, as: UTF8.self)).map { $0 / 1e9 }
        }
        return seconds
    }

    private static func number(_ field: String, of pid: pid_t) -> Int? {
        let text: String = String(decoding: Files.read("/proc/\(pid)/status") ?? [], as: UTF8.self)
        return text.split(separator: "\n").first { $0.hasPrefix(field) }
            .flatMap { Int($0.filter(\.isNumber)) }
    }
}
