import AdminPages
import Environment
import Glibc
import NodeTLS
import Settings
import Transport

/// Where an operator's certificate and key are.
struct OperatorFolder {
    static let remedy =
        "name the folder of your certificate: --operator DIR, or $SUNNY_OPERATOR; "
        + "sunny cluster operator create makes one"

    let path: String

    var files: CredentialFiles {
        CredentialFiles(
            certificate: path + "/operator.crt", key: path + "/operator.key",
            authorities: path + "/authority.crt")
    }
}

extension AdminOption {
    /// The folder that was named, in the command or by the environment, or that the demo made.
    private var credentials: OperatorFolder? {
        if let operatorFolder { return OperatorFolder(path: operatorFolder) }
        if let path = getenv("SUNNY_OPERATOR") {
            return OperatorFolder(path: String(cString: path))
        }
        guard let dir else { return nil }
        let folder = OperatorFolder(path: DemoFolder(path: dir).operatorFolder)
        return Files.exists(folder.files.key) ? folder : nil
    }

    var operatorFolderPath: String? { credentials?.path }

    /// The authority beside the operator's certificate.
    var operatorAuthority: String? { credentials?.files.authorities }

    /// The headers that say whose a request is; none without a certificate.
    func signature(
        of target: String
    ) throws(CommandFailure) -> [(name: String, value: String)] {
        guard let folder = credentials else { return [] }
        let page = try page()
        do throws(CredentialError) {
            return try OperatorProof.headers(
                for: target, cluster: page.cluster, node: page.node,
                credentials: NodeCredentials(folder.files), now: CivilClock.now,
                random: SystemRandom())
        } catch {
            let (what, remedy) = NodeCertificate.explain(error, folder.files)
            throw CommandFailure(.badConfiguration, what, at: folder.path, remedy: remedy)
        }
    }
}
