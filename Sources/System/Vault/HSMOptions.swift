/// The way to a node's HSM.
public struct HSMOptions: Hashable, Sendable {
    public enum PINSource: Hashable, Sendable {
        case file(String)
        case variable(String)
    }

    /// Debian's library of SoftHSM2.
    public static let softHSM = "/usr/lib/softhsm/libsofthsm2.so"
    /// The name of SoftHSM2's configuration in the folder, for a token of the node's own.
    public static let softHSMConfiguration = "softhsm2.conf"

    public var module = softHSM
    /// The token's label.
    public var token = "sunny"
    public var pin: PINSource
    /// Holds the keyring and the count of wrong PINs.
    public let folder: String
    /// The label of the key-encryption key.
    public let owner: String

    public init(folder: String, cluster: String, jurisdiction: String) {
        self.folder = folder
        pin = .file(folder + "/pin")
        owner = "\(cluster)/\(jurisdiction)"
    }

    /// The files of a SoftHSM2 token of the node's own.
    public var tokenFolder: String { folder + "/tokens" }
}
