import CPKCS11
import Primitives
import Vault

// Releases before cluster version 11 made the key-encryption key an extractable object of the
// token. Such a vault works as it is, until `sunny vault migrate`; none is made any more.

/// A key-encryption key that is an object of the token.
struct TokenKey: KeyEncryptionKey {
    let client: ModuleClient
    let timeout: Duration

    func wrap(_ key: Secret<[UInt8]>) throws(VaultError) -> [UInt8] {
        try key.reveal { key throws(VaultError) in try client.call(.wrap, [key], within: timeout)[0]
        }
    }

    func unwrap(_ wrapped: [UInt8]) throws(VaultError) -> Secret<[UInt8]> {
        Secret(try client.call(.unwrap, [wrapped], within: timeout)[0])
    }

    func export(to publicKey: [UInt8]) throws(VaultError) -> ExportedKey {
        guard publicKey.count == 65 else { throw .malformed }
        let fields = try client.call(.export, [publicKey], within: timeout)
        return ExportedKey(publicKey: fields[0], wrappedKey: fields[1])
    }
}

/// The side of `TokenKey` in the module's process.
final class TokenKeyService {
    private let session: Session
    private let label: String
    private var key: Session.Handle?
    /// Made once for all probes: HSMs on a network count, log or replicate each new key.
    private var probeKey: Session.Handle?

    /// Marks these keys of all clusters.
    private static var id: Template.Attributes.Element { (CKA_ID, .bytes(Array("sunny".utf8))) }

    init(_ session: Session, label: String) {
        self.session = session
        self.label = label
    }

    func wrap(_ value: [UInt8]) throws(HSMFailure) -> [UInt8] {
        let outer = try ownKey()
        let inner = try session.create(Template.secretKey(isExtractable: true), value: value)
        defer { session.destroy(inner) }
        return try session.wrap(inner, under: outer)
    }

    func unwrap(_ wrapped: [UInt8]) throws(HSMFailure) -> [UInt8] {
        let inner = try session.unwrap(
            wrapped, under: ownKey(),
            as: Template.secretKey(isSensitive: false, isExtractable: true))
        defer { session.destroy(inner) }
        return try session.value(CKA_VALUE, of: inner)
    }

    /// The token's public key, and the wrapped key.
    func export(to publicKey: [UInt8]) throws(HSMFailure) -> [[UInt8]] {
        let inner = try ownKey()
        let pair = try session.generatePair()
        defer { session.destroy(pair.privateKey) }
        let outer = try session.agree(
            pair.privateKey, with: publicKey, as: Template.secretKey(uses: [CKA_WRAP, CKA_UNWRAP]))
        defer { session.destroy(outer) }
        return [pair.publicKey, try session.wrap(inner, under: outer)]
    }

    /// A wrap reaches the device, where a module may answer an attribute from its cache.
    func probe() throws(HSMFailure) {
        let outer = try ownKey()
        let inner =
            if let probeKey { probeKey } else {
                try session.create(
                    Template.secretKey(isExtractable: true),
                    value: [UInt8](repeating: 0, count: 32))
            }
        probeKey = inner
        _ = try session.wrap(inner, under: outer)
    }

    func destroy() throws(HSMFailure) {
        key = nil
        try session.destroyAll([Self.id, (CKA_LABEL, .bytes(Array(label.utf8)))])
    }

    private func ownKey() throws(HSMFailure) -> Session.Handle {
        if let key { return key }
        var failure = HSMFailure.noKey
        for handle in try session.find([Self.id]) {
            let found = String(decoding: try session.value(CKA_LABEL, of: handle), as: UTF8.self)
            if found == label {
                key = handle
                return handle
            }
            failure = .foreignToken(owner: found.debugDescription)
        }
        throw failure
    }
}
