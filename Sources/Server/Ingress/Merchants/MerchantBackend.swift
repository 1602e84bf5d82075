package import MerchantAPI
package import NIOCore
package import Primitives
package import Telemetry

/// The way from a connection's thread to the merchants' API. Each call replies once, later, and on
/// `thread`.
package protocol MerchantEntrance: Sendable {
    /// Whether some merchant's cards have to stay elsewhere.
    var hasForeignMerchants: Bool { get }

    func respond(
        to request: APIRequest, on thread: any EventLoop,
        reply: @escaping @Sendable (APIResponse) -> Void)

    /// Replies with the answer to a head whose body must not be read, and with nil for any other.
    func check(
        _ head: APIRequest, isUpload: Bool, on thread: any EventLoop,
        reply: @escaping @Sendable (APIResponse?) -> Void)
}

/// The merchants' API as a listener sees it.
public final class MerchantBackend: Sendable {
    let now: @Sendable () -> MonotonicInstant
    let duration: MetricRegistry.Histogram
    let refusals: MetricRegistry.Counter
    let drops: MetricRegistry.Counter
    let uploads = UploadSlots()
    let entrance: any MerchantEntrance

    /// - Parameters:
    ///   - now: The boot-time clock of the node's loop, from any thread.
    ///   - metrics: Gets those whose names begin with `sunny_http_`.
    package init(
        entrance: any MerchantEntrance, now: @escaping @Sendable () -> MonotonicInstant,
        metrics: MetricRegistry
    ) {
        self.now = now
        self.entrance = entrance
        duration = metrics.histogram(
            "sunny_http_request_seconds", "The time from a request's headers to its answer.",
            labels: "status_class")
        refusals = metrics.counter(
            "sunny_http_refused_total", "Requests rejected before they reach the API.",
            labels: "status")
        drops = metrics.counter(
            "sunny_http_connections_dropped_total",
            "API connections that the node closed.", labels: "reason")
    }

    package convenience init(
        _ destination: MerchantDestination, now: @escaping @Sendable () -> MonotonicInstant,
        metrics: MetricRegistry
    ) {
        self.init(entrance: LoopEntrance(destination), now: now, metrics: metrics)
    }

    /// Counts a refusal, and returns its answer.
    func refuse(_ refusal: RequestRefusal) -> APIResponse {
        let answer = refusal.answer
        refusals.add(1, "\(answer.status)")
        return answer
    }
}
