package import Environment
package import Payments
package import Primitives
import Vault

/// Card verification codes between their arrival and their one message: in memory only, encrypted,
/// and for one term.
package actor VerificationCodes: LoopActor {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let random: any RandomSource
    private var secrets: EphemeralCardSecrets

    init(loop: any NodeLoop, random: any RandomSource) {
        self.loop = loop
        self.random = random
        secrets = EphemeralCardSecrets(random: random)
    }

    /// Keeps a copy of a code, encrypted.
    func keep(_ code: SensitiveBytes, of method: PaymentMethodID) {
        // Ignores a wiped code.
        guard !code.isWiped else { return }
        var digits = code.read { Secret(Array($0)) }
        defer { digits.wipe() }
        // A full store loses the code, not the payment, which goes on with the code as
        // "unavailable".
        try? secrets.put(method.stem.text, code: digits, now: loop.now)
    }

    package func code(of method: PaymentMethodID) -> Secret<[UInt8]>? {
        secrets.peek(method.stem.text, now: loop.now)
    }

    /// Wipes a code that was sent, or may have been.
    package func drop(of method: PaymentMethodID) { secrets.remove(method.stem.text) }

    /// Wipes codes that were not used in time.
    func expire() { secrets.expire(loop.now) }

    /// Drops all codes, and their key.
    func end() { secrets = EphemeralCardSecrets(random: random) }
}
