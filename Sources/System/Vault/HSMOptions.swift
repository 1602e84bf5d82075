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
    /// The label of an HSM key that an operator has made; nil for keys that the node makes.
    public var key: String?
    /// A request to a cloud's HSM has a price, and a smart card answers a few in a second.
    public var probeInterval = Duration.seconds(1)
    /// Of a call while the node serves.
    public var timeout = Duration.seconds(2)
    /// Holds the keyring, the protected keys and the count of wrong PINs.
    public let folder: String
    /// The cluster and the jurisdiction.
    public let owner: String
    /// The node's name.
    public let node: String

    public init(folder: String, cluster: String, jurisdiction: String, node: String) {
        self.node = node
        self.folder = folder
        pin = .file(folder + "/pin")
        owner = "\(cluster)/\(jurisdiction)"
    }

    public static let keyLabelRule = "a label of 1 to 128 bytes, and not that of a node's own key"

    /// Whether an operator's key may have this label: those of nodes' own keys are destroyed.
    public static func isKeyLabel(_ label: String) -> Bool {
        let end = label.split(separator: "-").last ?? ""
        let isOwn = label.hasPrefix("sunny-") && end.count == 12 && end.allSatisfy(\.isHexDigit)
        return (1...128).contains(label.utf8.count) && !isOwn
    }

    /// The files of a SoftHSM2 token of the node's own.
    public var tokenFolder: String { folder + "/tokens" }
}
