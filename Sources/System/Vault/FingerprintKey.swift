package import Primitives

/// Makes digests that show equality and hide the value.
package struct FingerprintKey: Sendable {
    private let key: LockedKey

    package init(_ key: LockedKey) {
        self.key = key
    }

    package func fingerprint(_ value: Secret<[UInt8]>, domain: FingerprintDomain) -> KeyedDigest {
        var prefix = ByteWriter()
        prefix.fields("sunny fingerprint 1", domain.purpose.rawValue, domain.scope)
        return value.reveal { KeyedDigest(bytes: key.authenticationCode(of: prefix.bytes, $0))! }
    }
}

/// An HMAC-SHA256: 32 bytes that reveal nothing about the value without the key.
public struct KeyedDigest: Hashable, Sendable {
    public static let byteCount = 32

    public let bytes: [UInt8]

    /// nil unless there are 32 bytes.
    public init?(bytes: [UInt8]) {
        guard bytes.count == Self.byteCount else { return nil }
        self.bytes = bytes
    }
}

/// The purpose of a fingerprint. Fingerprints of different domains are unrelated,
/// even of the same value.
public struct FingerprintDomain: Hashable, Sendable {
    enum Purpose: UInt8, Sendable {
        case cardNumber = 1
        case idempotentRequest = 2
        case cardFileKey = 3
    }

    let purpose: Purpose
    let scope: String

    /// Card numbers, seen as equal only within `scope`, a merchant id or one name for all.
    public static func cardNumber(scope: String) -> FingerprintDomain {
        FingerprintDomain(purpose: .cardNumber, scope: scope)
    }

    /// The canonical parameters of a request under an idempotency key, within a merchant.
    public static func idempotentRequest(scope: String) -> FingerprintDomain {
        FingerprintDomain(purpose: .idempotentRequest, scope: scope)
    }

    /// The passphrase of the key for card files, within a merchant and mode.
    public static func cardFileKey(scope: String) -> FingerprintDomain {
        FingerprintDomain(purpose: .cardFileKey, scope: scope)
    }
}
