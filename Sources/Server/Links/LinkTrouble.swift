/// Why a link or one of its accounts fails, although the processor can be reached.
public enum LinkTrouble: UInt8, Hashable, Sendable, CaseIterable {
    case noCredential = 0
    /// The key is wrong, revoked, of the other mode, or lacks a permission.
    case keyRefused
    /// The processor keeps answering 429.
    case rateLimited
    /// The host's certificate leads to no trusted authority. This and the later cases are those of
    /// ISO 8583 links, and are reported from version 11 of the cluster on.
    case unknownAuthority
    /// The host's certificate is for another name.
    case wrongServerName
    case hostCertificateExpired
    /// The host does not accept the link's certificate, or misses one.
    case certificateRefused
    case tlsFailed
    case macUnavailable
    /// The host's last message had a wrong MAC, or none.
    case wrongMAC
    /// The sender of a message has another dialect file than the link's owner.
    case otherDialect

    /// The word in logs, metrics and `sunny links`.
    public var name: String {
        switch self {
        case .noCredential: "no_credential"
        case .keyRefused: "key_refused"
        case .rateLimited: "rate_limited"
        case .unknownAuthority: "unknown_authority"
        case .wrongServerName: "wrong_server_name"
        case .hostCertificateExpired: "host_certificate_expired"
        case .certificateRefused: "certificate_refused"
        case .tlsFailed: "tls_failed"
        case .macUnavailable: "mac_unavailable"
        case .wrongMAC: "wrong_mac"
        case .otherDialect: "other_dialect"
        }
    }

    public var remedy: String {
        switch self {
        case .noCredential, .keyRefused: "sunny links credentials set"
        case .rateLimited: "lower requests_per_second, or ask the processor for a higher limit"
        case .unknownAuthority: "put the acquirer's authority into the file of tls.authorities"
        case .wrongServerName: "check the address, and set tls.server_name to the host's name"
        case .hostCertificateExpired: "check this machine's clock, then tell the acquirer"
        case .certificateRefused:
            "put a valid certificate that the acquirer knows into the file of tls.certificate"
        case .tlsFailed: "check that this port speaks TLS 1.2 or later, with ECDHE"
        case .macUnavailable: "check the HSM and the key with sunny links mac-key show"
        case .wrongMAC:
            "compare the check value of sunny links mac-key show with the acquirer's, and the "
                + "dialect's mac with its specification"
        case .otherDialect: "give all nodes the same file, and restart those that had another"
        }
    }
}
