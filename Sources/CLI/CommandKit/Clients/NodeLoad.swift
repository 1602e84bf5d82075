/// The load of a node between two readings of its metrics.
package struct NodeLoad: Encodable, Sendable {
    package let isReady: Bool
    package let shardsLed: Int
    package let requestsPerSecond: Int
    package let errorsPerSecond: Int
    package let p99Milliseconds: Double
    package let inFlight: Int
    package let cpuPercent: Int
    package let memoryBytes: Int
    package let diskFreeBytes: Int

    package init(_ now: Vitals, since before: Vitals, seconds: Double) {
        let growth = now.since(before)
        func rate(_ count: Double) -> Int { Int((count / seconds).rounded(.up)) }
        isReady = now.sum("sunny_ready") > 0
        shardsLed = Int(now.sum("sunny_shards_led"))
        requestsPerSecond = rate(Double(growth.requestCount))
        errorsPerSecond = rate(Double(growth.errorCount))
        p99Milliseconds = growth.p99Milliseconds
        inFlight = Int(now.sum("sunny_api_requests_in_flight"))
        cpuPercent = rate(100 * growth.sum("process_cpu_seconds_total"))
        memoryBytes = Int(now.sum("process_resident_memory_bytes"))
        diskFreeBytes = Int(now.sum("sunny_disk_free_bytes"))
    }

    /// The beginnings of the names of the metrics that it needs.
    package static let metrics = [
        "sunny_http_request_seconds", "sunny_ready", "sunny_shards_led",
        "sunny_api_requests_in_flight", "sunny_disk_free_bytes", "process_",
    ]
}
