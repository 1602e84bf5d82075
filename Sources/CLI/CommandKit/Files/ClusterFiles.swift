package import ConfigText
import Environment
import Node
package import NodeTLS
package import Primitives
package import Settings
import Transport
import Vault

/// Makes the files of a cluster's nodes, common ones and each node's own.
package enum ClusterFiles {
    /// The cluster's authority in `folder`, which is made there if it is not.
    package static func authority(
        of cluster: String, in folder: String
    ) throws(CommandFailure) -> ClusterAuthority {
        do throws(CredentialError) {
            if Files.exists(folder + "/authority.key") {
                return try ClusterAuthority(folder: folder)
            }
            let authority = try ClusterAuthority.make(cluster: cluster, now: CivilClock.now)
            try authority.write(to: folder)
            return authority
        } catch {
            throw failure(error, folder)
        }
    }

    /// Puts a new certificate with a new key into a node's folder.
    package static func issue(
        to name: String, region: String, by authority: ClusterAuthority, for validity: Duration,
        into folder: String
    ) throws(CommandFailure) {
        let identity = NodeIdentity(cluster: authority.cluster, region: region, name: name)
        try issue(to: identity, by: authority, for: validity, into: folder)
    }

    /// - Parameter identity: nil for names that no certificate can have.
    static func issue(
        to identity: NodeIdentity?, by authority: ClusterAuthority, for validity: Duration,
        into folder: String
    ) throws(CommandFailure) {
        guard let identity else { throw failure(.cannotIssue(what: "name"), folder) }
        try Files.makeFolder(folder)
        do throws(CredentialError) {
            try authority.issue(to: identity, validity: validity, now: CivilClock.now)
                .write(to: CredentialFiles(folder: folder))
        } catch {
            throw failure(error, folder)
        }
    }

    /// Makes the key that cards are sealed under, unless it is there.
    package static func makeVaultKey(at path: String) throws(CommandFailure) {
        do throws(VaultError) {
            _ = try SoftwareKeyVault(
                environment: .development, keyFile: path)
        } catch {
            throw CommandFailure(
                .badConfiguration, "\(error)", at: path, remedy: "check the file and its owner")
        }
    }

    /// Lets a member begin with an empty data folder, once.
    package static func allowFirstStart(in dataDirectory: String) throws(CommandFailure) {
        try Files.makeFolder(dataDirectory)
        try Files.write("", to: NodeSeat.markPath(in: dataDirectory))
    }

    /// Checks the text of a new node's file like the node itself, before anything is written: an
    /// error is about the given options.
    package static func check(_ text: String, at path: String) throws(CommandFailure) -> NodeFile {
        do {
            return try NodeFile(path: path, text: text)
        } catch {
            throw CommandFailure(
                .usage, "the node's file would be wrong: \(error.what)", remedy: error.remedy)
        }
    }

    /// A number of a cluster that no other has: 63 random bits, never 0.
    package static func newClusterID() -> ClusterID {
        ClusterID(SystemRandom().next() >> 1 | 1)
    }

    private static func failure(_ error: CredentialError, _ folder: String) -> CommandFailure {
        let (what, remedy) = NodeCertificate.explain(error, CredentialFiles(folder: folder))
        return CommandFailure(.badConfiguration, what, at: folder, remedy: remedy)
    }
}
