import Admin
import CommandKit
import Glibc
import Primitives
import Renewal
import Telemetry
import Transport

/// The metrics that members and edges have alike.
enum ProcessMetrics {
    /// Blocks.
    static func text(started: Timestamp, certificates lives: [String: CertificateLife]) -> String {
        let (found, build) = (MetricRegistry(), VersionReport())
        var (limit, time) = (rlimit(), timespec())
        getrlimit(numericCast(RLIMIT_NOFILE.rawValue), &limit)
        clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
        found.report(
            "process_resident_memory_bytes", "Resident memory.",
            Self.residentPageCount * Int(getpagesize()))
        found.report(
            "process_open_fds", "Open file descriptors.",
            Files.names(in: "/proc/self/fd").count)
        found.report("process_max_fds", "The limit of open file descriptors.", limit.rlim_cur)
        found.report(
            "sunny_log_lines_dropped_total", "Log lines dropped while standard error was not read.",
            StandardError.droppedCount)
        found.gauge(
            "sunny_build_info", "The release and commit of the program.", labels: "version",
            "commit"
        ).set(
            1, build.version, build.commit)
        found.report(
            "sunny_certificate_not_before_seconds",
            "When each certificate in use became valid, in Unix time.",
            by: "certificate", lives.mapValues { Int($0.begin.seconds) })
        found.report(
            "sunny_certificate_not_after_seconds",
            "When each certificate in use expires, in Unix time.",
            by: "certificate", lives.mapValues { Int($0.end.seconds) })
        return found.exposition()
            + NodeMetricsText.seconds(
                "process_cpu_seconds_total", "User and system CPU time.",
                nanoseconds: Int64(time.tv_sec * 1_000_000_000 + time.tv_nsec))
            + NodeMetricsText.seconds(
                "process_start_time_seconds", "The start of the process.",
                nanoseconds: started.milliseconds * 1_000_000)
    }

    private static var residentPageCount: Int {
        let descriptor = open("/proc/self/statm", O_RDONLY | O_CLOEXEC)
        defer { close(descriptor) }
        var bytes = [UInt8](repeating: 0, count: 128)
        guard read(descriptor, &bytes, bytes.count) > 0 else { return 0 }
        return String(decoding: bytes, as: UTF8.self).split(separator: " ").dropFirst().first
            .flatMap { Int($0) } ?? 0
    }
}
