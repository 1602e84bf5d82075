import Admin
import CProcess
import Journal
import PeerWire
import Primitives
import StateStore

/// A program's version, its build, and the versions of its formats.
package struct VersionReport: Encodable, CustomStringConvertible {
    /// The number in the file `VERSION`; `unknown` for a build without `make`.
    package let version: String
    /// The commit and its date; `unknown` for a build without them.
    package let commit = String(cString: sunny_build_commit())
    let date = String(cString: sunny_build_date())
    let swift = String(cString: sunny_build_swift())
    /// The versions of a cluster that the program supports.
    let clusterVersions = "\(SupportedVersions.current)"
    let journalFormat = Int(JournalFormat.version)
    let stateSchema = StateStoreSchema.versionSupported
    let peerFrame = Int(PeerFrame.version)

    package init() { version = String(cString: sunny_build_release()) }

    package var description: String {
        """
        sunny \(version)
        commit          \(commit) of \(date)
        swift           \(swift)
        cluster         versions \(clusterVersions)
        journal format  \(journalFormat)
        state schema    \(stateSchema)
        peer frames     \(peerFrame)
        """
    }
}
