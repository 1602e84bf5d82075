import Environment
import Links
import MAC

/// Why there is no session with a host.
struct HostFault: Error, Sendable {
    /// Nil for a fault of the network, which has no remedy here.
    let trouble: LinkTrouble?
    let reason: String
    let remedy: String?

    /// The alerts about a certificate (RFC 8446, 6.2).
    private static let certificateAlerts: [UInt8: String] = [
        42: "bad_certificate", 43: "unsupported_certificate", 44: "certificate_revoked",
        45: "certificate_expired", 46: "certificate_unknown", 48: "unknown_ca", 49: "access_denied",
        // A signature that fails, as by another authority of the same name.
        51: "decrypt_error", 116: "certificate_required",
    ]
    /// OpenSSL's words for a certificate of another name.
    private static let mismatches = ["hostname mismatch", "IP address mismatch"]

    init(_ reason: String, _ trouble: LinkTrouble? = nil, remedy: String? = nil) {
        self.trouble = trouble
        self.reason = reason
        self.remedy = remedy ?? trouble?.remedy
    }

    init(_ failure: MACFailure) {
        switch failure {
        case .overloaded: self.init("too many messages wait for their MACs", .macUnavailable)
        case .unavailable(let reason, let remedy):
            self.init(reason, .macUnavailable, remedy: remedy)
        }
    }

    /// - Parameter name: the one that the host's certificate should have.
    init(_ error: SecureChannelError, name: String) {
        switch error {
        case .untrusted(let reason) where Self.mismatches.contains(reason):
            self.init("the host's certificate is not for \(name)", .wrongServerName)
        case .untrusted(let reason):
            self.init("the host's certificate is not trusted: \(reason)", .unknownAuthority)
        case .outsideValidity:
            self.init(
                "the host's certificate has expired, or is not yet valid", .hostCertificateExpired)
        case .refusedByPeer(let alert):
            if let word = Self.certificateAlerts[alert] {
                self.init("the host refused the link's certificate: \(word)", .certificateRefused)
            } else {
                self.init("the host ended TLS with alert \(alert)", .tlsFailed)
            }
        case .truncated: self.init("the host closed the connection in the handshake", .tlsFailed)
        case .malformed(let reason), .library(let reason):
            self.init("TLS failed: \(reason)", .tlsFailed)
        case .noCertificate, .noIdentity, .otherCluster, .otherNode:
            self.init("the host showed no usable certificate", .tlsFailed)
        }
    }

    /// The same at one of several addresses.
    func at(_ address: SocketAddress) -> HostFault {
        HostFault("\(address): \(reason)", trouble, remedy: remedy)
    }
}
