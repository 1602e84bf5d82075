import CommandKit
import ConfigText
import Ingress
import Logging
import Primitives
import Renewal
import Settings

/// The certificates that listeners show; nil for one without TLS.
struct ListenerCertificates: Sendable {
    let https: IngressCertificate?
    let monitoring: IngressCertificate?
    /// The token that monitoring asks of its callers.
    let monitoringToken: [UInt8]?

    init(_ listen: ListenPart, _ part: MonitoringPart?) throws(CommandFailure) {
        https = try Self.readCertificate(listen)
        monitoring = try Self.readCertificate(monitoring: part)
        monitoringToken = try part?.tokenFile.map(Files.token).map { Array($0.utf8) }
    }

    /// By the names that metrics and log use.
    var lives: [String: CertificateLife] {
        ["https": https, "monitoring": monitoring].compactMapValues { certificate in
            guard let (begin, end) = certificate?.validity else { return nil }
            return CertificateLife(
                serial: "", begin: Timestamp(milliseconds: begin * 1000),
                end: Timestamp(milliseconds: end * 1000))
        }
    }

    func reload(_ logger: Logger) {
        for case (let use, let certificate?) in [("merchants", https), ("monitoring", monitoring)] {
            do throws(IngressCertificate.Failure) {
                try certificate.reload()
                logger.info("certificate for \(use) reloaded")
            } catch {
                logger.error(
                    "new certificate for \(use) rejected; the old one stays in use",
                    metadata: ["reason": "\(error)"])
            }
        }
    }

    private static func readCertificate(
        _ listen: ListenPart
    ) throws(CommandFailure) -> IngressCertificate? {
        guard let https = listen.https else { return nil }
        do throws(IngressCertificate.Failure) {
            return try IngressCertificate(
                certificate: https.certificate, key: https.key, allowsTLS12: https.allowsTLS12)
        } catch {
            throw CommandFailure(
                .badConfiguration, "merchants cannot connect by TLS: \(error)",
                remedy: "check listen.certificate and listen.key")
        }
    }

    private static func readCertificate(
        monitoring part: MonitoringPart?
    ) throws(CommandFailure) -> IngressCertificate? {
        guard let part, let certificate = part.certificate, let key = part.key else { return nil }
        do throws(IngressCertificate.Failure) {
            return try IngressCertificate(
                certificate: certificate, key: key, clientAuthorities: part.clientAuthorities)
        } catch {
            throw CommandFailure(
                .badConfiguration, "\(error)", remedy: "check the files under monitoring")
        }
    }
}
