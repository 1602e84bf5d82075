public import Payments
import Primitives

/// A behaviour that operators switch for some merchants. Each is on until a rule says otherwise.
public enum FeatureFlag: String, CaseIterable, Sendable {
    case compression, deferral, devices, fallbacks
    case reportedCards = "reported_cards"

    /// One line for operators.
    public var help: String {
        switch self {
        case .compression: "Long answers of the API are compressed for callers that accept gzip."
        case .deferral: "Payments are deferred while all links are down, by the offline terms."
        case .devices: "Offline devices can be registered. Registered ones upload without it too."
        case .fallbacks: "An attempt goes to another acquirer: if not sent, or by the policy."
        case .reportedCards:
            "A card that another merchant has reported as fraud is screened, and not blocked."
        }
    }

    /// A merchant's place in the flag's rollout, 0 to 99. It never changes, so that raising a
    /// percentage only adds merchants; each flag has another order.
    public func bucket(of merchant: MerchantID) -> Int {
        // FNV-1a, whose low bits are too regular without the generator's mixing.
        var hash: UInt64 = 0xcbf2_9ce4_8422_2325
        for byte in rawValue.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
        merchant.stem.withBytes { bytes in
            for byte in bytes { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
        }
        var mixer = SeededRandom(seed: hash)
        return Int(mixer.next() % 100)
    }
}
