public import NodeTLS

/// Explains why the files of a link's TLS cannot be used.
public enum LinkCertificate {
    public static func explain(
        _ error: CredentialError, _ files: LinkChannels.Files
    ) -> (what: String, remedy: String) {
        let named = CredentialFiles(
            certificate: files.certificate ?? "", key: files.key ?? "",
            authorities: files.authorities ?? "")
        let (what, remedy) = NodeCertificate.explain(error, named)
        return switch error {
        case .file: (what, "name a file that this user can read")
        case .unreadableCertificate, .unreadableAuthorities:
            (what, "name the right file; openssl x509 -inform der, or openssl pkcs12, makes PEM")
        case .unreadableKey: (what, "name the right file; openssl pkey removes a password")
        case .outsideValidity: (what, "get a new one from the acquirer, or correct the clock")
        default: (what, remedy)
        }
    }
}
