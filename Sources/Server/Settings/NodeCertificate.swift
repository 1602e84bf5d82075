import Cluster
public import ConfigText
import Environment
public import NodeTLS
public import Primitives
import Topology

/// Reads the certificate that a node's file names, and checks it as its peers will.
public enum NodeCertificate {
    /// The channels of a node; nil for one that is alone. Blocks.
    ///
    /// - Throws: `CommandFailure` of `badConfiguration` when a file is missing, the certificate is
    ///   not valid now, or is another node's. A node whose file lists no peer needs no handshake
    ///   to serve, so its certificate may have expired.
    public static func channels(
        of file: NodeFile, wallTime: @escaping @Sendable () -> Timestamp
    ) throws(CommandFailure) -> TLSChannels? {
        guard let credentials = file.credentials else { return nil }
        let own = file.plan.own.profile
        let expected = NodeIdentity(cluster: file.clusterName, region: own.region, name: own.name)
        return try channels(
            credentials, of: expected!, mayBeExpired: file.plan.others.isEmpty, wallTime)
    }

    /// The same for an edge.
    package static func channels(
        of file: EdgeFile, wallTime: @escaping @Sendable () -> Timestamp
    ) throws(CommandFailure) -> TLSChannels {
        try channels(file.credentials, of: file.identity, wallTime)
    }

    private static func channels(
        _ credentials: NodeFile.Credentials, of expected: NodeIdentity, mayBeExpired: Bool = false,
        _ wallTime: @escaping @Sendable () -> Timestamp
    ) throws(CommandFailure) -> TLSChannels {
        let channels: TLSChannels
        do {
            channels = try TLSChannels(
                files: credentials.files, mayBeExpired: mayBeExpired, wallTime: wallTime)
        } catch {
            throw failure(error, credentials, isOfEdge: expected.isEdge)
        }
        guard channels.identity == expected else {
            throw failure(.otherIdentity(expected: expected, found: channels.identity), credentials)
        }
        return channels
    }

    /// The failure, with its remedy.
    static func failure(
        _ error: CredentialError, _ credentials: NodeFile.Credentials, isOfEdge: Bool = false
    ) -> CommandFailure {
        let (what, remedy) = explain(error, credentials.files, isOfEdge: isOfEdge)
        return CommandFailure(
            .badConfiguration, "cluster.tls: \(what)", at: credentials.place, remedy: remedy)
    }

    /// Describes an error and its remedy.
    public static func explain(
        _ error: CredentialError, _ files: CredentialFiles, isOfEdge: Bool = false
    ) -> (what: String, remedy: String) {
        let issueAnother =
            isOfEdge
            ? "issue another with sunny edge issue"
            : "issue another, with sunny cluster renew if sunny cluster init made this one"
        switch error {
        case .file(let path, let operation, let reason):
            return (
                "\(path): \(operation): \(reason)",
                isOfEdge
                    ? "sunny edge issue makes an edge's certificate; copy its tls folder here"
                    : "sunny cluster init makes a cluster's certificates; copy this node's here"
            )
        case .keyExposed(let path):
            return ("\(path) can be read by others than its owner", "chmod 600 \(path)")
        case .fileTooLong(let path, let maximum):
            return ("\(path) is longer than \(maximum) bytes", "name the right file")
        case .unreadableCertificate:
            return ("\(files.certificate) has no certificate in PEM", "name the right file")
        case .unreadableKey:
            return ("\(files.key) has no unencrypted key in PEM", "name the right file")
        case .unreadableAuthorities:
            return ("\(files.authorities) has no certificate in PEM", "name the right file")
        case .keyDoesNotMatch:
            return ("key and certificate do not belong together", "copy both of them again")
        case .noIdentity:
            return ("the certificate does not name exactly one node", issueAnother)
        case .outsideValidity(let notBefore, let notAfter):
            return (
                "the certificate is valid from \(CivilText.text(notBefore)) until "
                    + "\(CivilText.text(notAfter)), and not now",
                "\(issueAnother); or correct this machine's clock"
            )
        case .untrusted(let reason):
            return (
                "the certificate does not lead to \(files.authorities): \(reason)",
                "use the authority that signed it"
            )
        case .otherIdentity(let expected, let found):
            return ("the certificate is that of \(found), not of \(expected)", "copy the right one")
        case .cannotIssue(let what):
            return (
                "the authority may not sign this certificate: \(what)",
                "request another certificate"
            )
        case .library(let reason):
            return ("OpenSSL: \(reason)", "check its configuration (openssl version -a)")
        }
    }
}

/// Moments for people.
public enum CivilText {
    /// `2026-11-28 11:40:38 UTC`.
    public static func text(_ moment: Timestamp) -> String {
        let civil = CivilTime(moment)
        func padded(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
        return "\(civil.year)-\(padded(civil.month))-\(padded(civil.day)) "
            + "\(padded(civil.hour)):\(padded(civil.minute)):\(padded(civil.second)) UTC"
    }
}
