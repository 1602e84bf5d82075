import Environment
import Primitives
import Vault

/// A software vault that can be unplugged: SoftHSM2 does not run bit for bit.
// Proof: a world and all its loops run on one thread.
final class SimulatedHSM: KeyVault, @unchecked Sendable {
    let software: SoftwareKeyVault
    var isUnplugged = false

    /// Each jurisdiction has its own key.
    init(jurisdiction: String) throws {
        software = try SoftwareKeyVault(
            environment: .development, masterKey: Secret(sha256Digest(of: Array(jurisdiction.utf8)))
        )
    }

    var probeInterval: Duration? { .milliseconds(200) }

    func probe() throws(VaultError) {
        if isUnplugged { throw .hsm(.noToken(label: "sunny")) }
    }

    func key(for check: [UInt8]) throws(VaultError) -> any KeyEncryptionKey {
        try probe()
        return try software.key(for: check)
    }
}

/// The vault's thread, which no fault of the disk delays.
struct SimulatedVaultWorker: BlockingWorker {
    let loop: any NodeLoop

    func submit<Output: Sendable>(
        _ work: @escaping @Sendable () -> Output,
        then completion: @escaping @Sendable (Output) -> Void
    ) {
        let output = work()
        loop.schedule(after: .milliseconds(1)) { completion(output) }
    }
}
