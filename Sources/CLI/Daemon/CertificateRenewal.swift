import Environment
import Logging
import NodeTLS
import Primitives
import Renewal
import Settings
import Signing
import Synchronization
import Telemetry
import Transport

// How a node's certificate is renewed while it runs.

extension NodeProcess {
    /// Renews the certificate at the signer in the file, on schedule. Does nothing without one.
    func renewCertificates() async {
        guard let channels, let credentials = file.credentials, let signer = credentials.signer,
            let worker = certificateWorker
        else { return }
        let log = RenewalLog(logger, loop, credentials.files, metrics)
        await CertificateRenewer(
            channels: channels, signer: signer, loop: loop, network: UVNetwork(loop: loop),
            worker: worker, random: SystemRandom(), onNotice: { log.tell($0) }
        ).run()
    }
}

/// Logs and counts the renewals of a node's certificate; a failure is logged once a minute.
private final class RenewalLog: Sendable {
    private let logger: Logger
    private let loop: UVLoop
    private let files: CredentialFiles
    private let throttle = Mutex(LogThrottle<String>(interval: .seconds(60)))
    private let renewals: MetricRegistry.Counter
    private let failures: MetricRegistry.Counter

    init(
        _ logger: Logger, _ loop: UVLoop, _ files: CredentialFiles, _ metrics: MetricRegistry
    ) {
        self.logger = logger
        self.loop = loop
        self.files = files
        renewals = metrics.counter(
            "sunny_certificate_renewals_total", "Certificates that the signer gave this node.")
        failures = metrics.counter(
            "sunny_certificate_renewal_failures_total",
            "Failed renewals of this node's certificate.", labels: "reason")
        renewals.add(0)
    }

    func tell(_ notice: CertificateRenewer.Notice) {
        switch notice {
        case .renewed(let life):
            renewals.add()
            logger.info(
                "certificate renewed",
                metadata: [
                    "serial": "\(life.serial)", "valid_until": "\(CivilText.text(life.end))",
                ])
        case .failed(let failure, let end):
            failures.add(1, failure.label)
            warn(failure, end)
        case .endsSoon(let end):
            logger.warning(
                "certificate expires soon and has not been renewed",
                metadata: ["valid_until": "\(CivilText.text(end))"])
        case .over(let end):
            logger.error(
                """
                certificate expired, and the signer renews no expired one: issue one with sunny \
                cluster renew, and send SIGHUP
                """,
                metadata: ["valid_until": "\(CivilText.text(end))"])
        }
    }

    private func warn(_ failure: RenewalFailure, _ end: Timestamp) {
        let heldBack = throttle.withLock { $0.admit(failure.label, at: loop.now) }
        guard let heldBack else { return }
        let reason =
            switch failure {
            case .credentials(let error): NodeCertificate.explain(error, files).what
            case .network, .channel, .silent, .unreadable, .refused: "\(failure)"
            }
        logger.warning(
            "certificate renewal failed; the old one stays in use",
            metadata: [
                "reason": "\(reason)", "valid_until": "\(CivilText.text(end))",
                "not_logged": "\(heldBack)",
            ])
    }
}
