import ConfigText
import Payments
import Primitives
package import Settings
import Transport
import Vault

/// A new account for tests, and its keys.
package struct MerchantKeys: Codable, Sendable {
    package let merchant: String
    package let apiKey: String
    package let publishableKey: String

    package static func make() -> MerchantKeys {
        let random = SystemRandom()
        let slot = Slot(Int(random.next() % UInt64(Slot.count)))!
        let merchant = MerchantID(stem: IdentifierStem(slot: slot, random: random))
        return MerchantKeys(
            merchant: "\(merchant)", apiKey: "sk_test_" + Base62.random(32, from: random),
            publishableKey: "pk_test_" + Base62.random(32, from: random))
    }

    /// As a configuration file has it.
    package func section(name: String) -> NodeFileTemplate.Merchant {
        NodeFileTemplate.Merchant(
            id: merchant, name: name,
            keyDigest: Hexadecimal.text(sha256Digest(of: Array(apiKey.utf8))),
            publishableKey: publishableKey)
    }
}
