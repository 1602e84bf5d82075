public import WebWire

/// Signs and verifies JWTs, off the caller's loop. Callers check the claims.
public protocol TokenSignatures: Sendable {
    /// False also where the token names an algorithm that is not the key's.
    func verifies(_ token: WebToken, with key: WebKey) async -> Bool
    /// The ES256 signature under a private key of 32 bytes; nil if they are no such key.
    func signature(of bytes: [UInt8], secret: [UInt8]) async -> [UInt8]?
    func publicKey(ofSecret secret: [UInt8]) -> WebKey?
    func publicKey(pem: String) -> WebKey?
}

extension TokenSignatures {
    /// Tries at most four keys that fit the token's algorithm and `kid`.
    public func verifies(_ token: WebToken, among keys: [WebKey]) async -> Bool {
        let id = token.header["kid"].text
        let fitting = keys.filter {
            $0.fits(token.algorithm) && (id == nil || $0.id == nil || $0.id == id)
        }
        for key in fitting.prefix(4) where await verifies(token, with: key) { return true }
        return false
    }
}
