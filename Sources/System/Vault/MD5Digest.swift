import Crypto

/// MD5 (RFC 1321) of `message`: 16 bytes. Only a checksum, for protocols that demand this one.
public func md5Digest(of message: [UInt8]) -> [UInt8] {
    Array(Insecure.MD5.hash(data: message))
}
