package import Admin
package import ConfigText
import Environment
import Glibc
package import NodeTLS
import Primitives
import Renewal
import Settings
import Transport

/// Where an operator's certificate and key are.
package struct OperatorFolder: Sendable {
    package static let remedy =
        "name the folder of your certificate: --operator DIR, or $SUNNY_OPERATOR; "
        + "sunny cluster operator create makes one"

    package let path: String

    package init(path: String) { self.path = path }

    /// The folder that was named, in the command or by the environment, or that the demo made.
    package static func find(named: String?, demo: String?) -> OperatorFolder? {
        if let named { return OperatorFolder(path: named) }
        let exported = getenv("SUNNY_OPERATOR").map { OperatorFolder(path: String(cString: $0)) }
        guard let own = demo.map({ OperatorFolder(path: DemoFolder(path: $0).operatorFolder) }),
            Files.exists(own.files.key)
        else { return exported }
        // A demo's `env` exports its operator, which every other demo would reject.
        let sourced = environmentValue("SUNNY_DEMO").map { DemoFolder(path: $0).operatorFolder }
        return exported?.path == sourced ? own : exported ?? own
    }

    package var files: CredentialFiles {
        CredentialFiles(
            certificate: path + "/operator.crt", key: path + "/operator.key",
            authorities: path + "/authority.crt")
    }

    /// Makes the folder, with a new certificate and key.
    package func issue(
        to name: String, by authority: ClusterAuthority, for validity: Duration
    ) throws(CommandFailure) {
        try Files.makeFolder(path)
        do throws(CredentialError) {
            try authority.issueOperator(named: name, validity: validity, now: CivilClock.now)
                .write(to: files)
        } catch {
            let (what, remedy) = NodeCertificate.explain(error, files)
            throw CommandFailure(.badConfiguration, what, at: path, remedy: remedy)
        }
    }

    /// The name in the certificate.
    package func name() throws(CommandFailure) -> String {
        guard
            let name = try use({ credentials throws(CredentialError) in
                OperatorSignature.name(in: credentials.certificate)
            })
        else {
            throw CommandFailure(
                .badConfiguration, "the certificate is not that of an operator", at: path,
                remedy: Self.remedy)
        }
        return name
    }

    /// The headers that say whose a request to the node of this page is.
    package func signature(
        of target: String, for page: ClusterPage, _ purpose: OperatorProof.Purpose = .change
    ) throws(CommandFailure) -> [(name: String, value: String)] {
        try use { credentials throws(CredentialError) in
            try OperatorProof.headers(
                for: target, cluster: page.cluster, node: page.node, credentials: credentials,
                now: CivilClock.now, random: SystemRandom(), purpose)
        }
    }

    /// A warning for a certificate in the last third of its life.
    package var warning: String? {
        guard let pem = Files.read(files.certificate),
            let life = CertificateFacts.list(pem: pem).first?.life,
            (life.due..<max(life.due, life.end)).contains(CivilClock.now)
        else { return nil }
        return "your certificate in \(path) expires on \(CivilText.text(life.end)); "
            + "sunny cluster operator create makes a new one"
    }

    /// The key is in memory only meanwhile.
    package func use<Value>(
        _ body: (NodeCredentials) throws(CredentialError) -> Value
    ) throws(CommandFailure) -> Value {
        do throws(CredentialError) {
            return try body(NodeCredentials(files))
        } catch {
            let (what, remedy) = NodeCertificate.explain(error, files)
            throw CommandFailure(.badConfiguration, what, at: path, remedy: remedy)
        }
    }
}

extension AdminOption {
    private var credentials: OperatorFolder? { .find(named: operatorFolder, demo: dir) }

    package var reader: AdminReader { AdminReader(as: credentials) }

    package var operatorFolderPath: String? { credentials?.path }

    /// The authority beside the operator's certificate.
    package var operatorAuthority: String? { credentials?.files.authorities }

    /// The headers that say whose a request is; none without a certificate.
    package func signature(
        of target: String
    ) throws(CommandFailure) -> [(name: String, value: String)] {
        guard let folder = credentials else { return [] }
        // Standard error has only the error then.
        if !OutputOption.isJSONAsked, let warning = folder.warning {
            Console.complain("sunny: warning: \(warning)")
        }
        return try folder.signature(of: target, for: page())
    }
}
