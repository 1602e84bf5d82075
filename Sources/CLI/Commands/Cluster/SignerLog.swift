import Environment
import Logging
import NodeTLS
import Renewal
import Settings
import Signing
import Synchronization
import Telemetry
import Transport

/// Logs and counts the signer's certificates and rejections: each certificate, and the rest
/// throttled.
final class SignerLog: Sendable {
    private let logger: Logger
    private let loop: UVLoop
    /// By node; peers without a certificate share one key for each reason, and these are few.
    private let throttle = Mutex(LogThrottle<String>(interval: .seconds(10)))
    private let issued: MetricRegistry.Counter
    private let refused: MetricRegistry.Counter
    private let dropped: MetricRegistry.Counter

    init(_ logger: Logger, _ loop: UVLoop, _ metrics: MetricRegistry) {
        self.logger = logger
        self.loop = loop
        issued = metrics.counter(
            "sunny_signer_certificates_total", "Certificates that the signer issued.",
            labels: "node")
        refused = metrics.counter(
            "sunny_signer_refusals_total", "Requests that the signer refused.",
            labels: "reason")
        dropped = metrics.counter(
            "sunny_signer_unheard_total", "Connections that brought no request.",
            labels: "reason")
    }

    func tell(_ notice: SignerService.Notice) {
        switch notice {
        case .issued(let certificate):
            issued.add(1, certificate.identity.name)
            logger.info(
                "certificate issued",
                metadata: [
                    "to": "\(certificate.identity)", "serial": "\(certificate.serial)",
                    "valid_until": "\(CivilText.text(certificate.validUntil))",
                ])
        case .refused(let identity, let refusal):
            refused.add(1, refusal.label)
            warn(
                "certificate request rejected", identity.uri,
                ["node": "\(identity)", "reason": "\(refusal)"])
        case .failed(let identity, let error):
            refused.add(1, SignerRefusal.failed.label)
            warn(
                "certificate request failed", identity.uri,
                ["node": "\(identity)", "reason": "\(error)"])
        case .dropped(let reason):
            dropped.add(1, reason.label)
            warn("connection without a request", reason.label, ["reason": "\(reason)"])
        }
    }

    private func warn(_ message: String, _ key: String, _ metadata: Logger.Metadata) {
        let heldBack = throttle.withLock { $0.admit("\(message) \(key)", at: loop.now) }
        guard let heldBack else { return }
        var metadata = metadata
        metadata["not_logged"] = "\(heldBack)"
        logger.warning("\(message)", metadata: metadata)
    }
}
