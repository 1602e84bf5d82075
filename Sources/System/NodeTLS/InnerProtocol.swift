import COpenSSL
package import Environment

/// A TLS channel that offers the post-quantum layer by ALPN (RFC 7301). The handshake authenticates
/// the offer, so that it cannot be removed on the way.
package protocol OuterChannel: SecureChannel {
    /// The exporter of RFC 9266, of an open channel; nil unless both sides have the layer.
    var binding: [UInt8]? { get }
}

enum InnerProtocol {
    /// As ALPN lists it, behind its length.
    static let list: [UInt8] = [13] + Array("sunny-xwing/1".utf8)
    static let exporterLabel = "EXPORTER-Channel-Binding"
}

/// OpenSSL's callback for a dialler's list of protocols.
func selectInnerProtocol(
    _ ssl: OpaquePointer?, _ chosen: UnsafeMutablePointer<UnsafePointer<UInt8>?>?,
    _ chosenCount: UnsafeMutablePointer<UInt8>?, _ offered: UnsafePointer<UInt8>?,
    _ offeredCount: UInt32, _ argument: UnsafeMutableRawPointer?
) -> Int32 {
    // The channel owns the connection, as in `verifyPeer`.
    guard let owner = unsafe copenssl_owner(ssl), let offered = unsafe offered,
        unsafe Unmanaged<TLSChannel>.fromOpaque(owner).takeUnretainedValue().offersInner
    else { return SSL_TLSEXT_ERR_NOACK }
    var rest = unsafe Array(UnsafeBufferPointer(start: offered, count: Int(offeredCount)))[...]
    while let count = rest.first {
        if rest.starts(with: InnerProtocol.list) {
            unsafe chosen?.pointee = unsafe offered + rest.startIndex + 1
            unsafe chosenCount?.pointee = count
            return SSL_TLSEXT_ERR_OK
        }
        rest = rest.dropFirst(Int(count) + 1)
    }
    return SSL_TLSEXT_ERR_NOACK
}
