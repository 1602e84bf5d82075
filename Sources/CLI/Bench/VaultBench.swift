import CommandKit
import HSM
import Journal
import Keyring
import Primitives
import Transport
import Vault

/// Sealing and opening a card under keys in locked memory, beside one decryption by the HSM.
struct VaultBench {
    struct Row {
        let name: String
        let perSecond: Double
        let p99Microseconds: Double

        init(_ name: String, _ time: () throws -> Duration) rethrows {
            let times = try (0..<VaultBench.count).map { _ in try time() }.sorted()
            self.name = name
            perSecond = .seconds(times.count) / times.reduce(.zero, +)
            p99Microseconds = times[times.count * 99 / 100] / .microseconds(1)
        }
    }

    private static let count = 10_000

    let directory: String

    func run() throws -> [Row] {
        let options = HSMOptions(
            folder: directory, cluster: "bench", jurisdiction: "world", node: "bench")
        try VaultFiles.prepareSoftHSM(options)
        let vault = try HardwareKeyVault(options, PosixFileSystem(), createsToken: true)
        let keyring = try vault.firstKey(at: CivilClock.now)
            .makeKeyring(random: SystemRandom(), at: CivilClock.now)
        let keys = KeyCache(try UnwrappedKeys(keyring, by: vault, random: SystemRandom()))
        let number = Secret([UInt8](repeating: 0x30, count: 16))
        let context = SealingContext(
            merchantID: "acct_1", paymentMethodID: "pm_1", jurisdiction: "world", version: 1)
        let sealed = try keys.seal(number, for: context)
        let clock = ContinuousClock()
        return try [
            Row("tokenize: seal and fingerprint") {
                try clock.measure {
                    _ = try keys.seal(number, for: context)
                    _ = keys.fingerprint(number, domain: .cardNumber(scope: "acct_1"))
                }
            },
            Row("open") { try clock.measure { _ = try keys.open(sealed, for: context) } },
            Row("a probe: one decryption by the module") {
                try clock.measure { try vault.probe() }
            },
        ]
    }
}
