public import Keyring
public import Vault

/// The result of trying each mechanism on a token. Keys that are made for it are destroyed.
public struct ModuleCheck: Sendable {
    public let manufacturer: String
    public let model: String
    /// Each mechanism, with the reason why it does not work.
    public private(set) var trials: [(mechanism: HSMMechanism, obstacle: String?)] = []

    /// The one that a new HSM key would use.
    public var chosen: HSMMechanism? { trials.first { $0.obstacle == nil }?.mechanism }

    public init(_ client: ModuleClient) throws(VaultError) {
        let timeout = HardwareKeyVault.setupTimeout
        let texts = try client.call(.describe, within: timeout)
        manufacturer = String(decoding: texts[0], as: UTF8.self)
        model = String(decoding: texts[1], as: UTF8.self)
        let generates = client.options.key == nil
        let label = client.options.key ?? HardwareKeyVault.newLabel(for: "check")
        for mechanism in HSMMechanism.allCases {
            let fields = [Array(label.utf8), Array(mechanism.rawValue.utf8), generates ? [1] : []]
            do throws(VaultError) {
                let obstacle = try client.call(.tryMechanism, fields, within: timeout).first
                trials.append((mechanism, obstacle.map { String(decoding: $0, as: UTF8.self) }))
            } catch {
                guard generates,
                    (try? client.call(.destroyKey, [fields[0]], within: timeout)) == nil
                else { throw error }
                throw .hsm(.undestroyed(label: label, reason: "\(error)"))
            }
        }
    }
}
