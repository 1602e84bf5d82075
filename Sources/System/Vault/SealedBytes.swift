import Primitives

/// The owner of sealed bytes. It is authenticated and not stored: bytes that are moved to another
/// payment method, merchant or jurisdiction do not open there.
public struct SealingContext: Hashable, Sendable {
    public let merchantID: String
    public let paymentMethodID: String
    /// The jurisdiction in which the card data has to stay, as the cluster's configuration names
    /// it.
    public let jurisdiction: String
    /// The version of the content, so that old bytes are not taken for a newer format.
    public let version: UInt32

    public init(
        merchantID: String, paymentMethodID: String, jurisdiction: String, version: UInt32
    ) {
        self.merchantID = merchantID
        self.paymentMethodID = paymentMethodID
        self.jurisdiction = jurisdiction
        self.version = version
    }

    /// One reading only: every text has its length in front.
    func write(to writer: inout ByteWriter) {
        writer.fields(merchantID, paymentMethodID, jurisdiction)
        writer.writeFixed(version)
    }
}

/// Encrypted bytes, safe to store and to replicate inside their jurisdiction.
public struct SealedBytes: Hashable, Sendable {
    /// A sealed card is some hundred bytes; this bounds the allocation for opening one.
    public static let plaintextByteCountMax = 64 * 1024

    public let bytes: [UInt8]

    public init(bytes: [UInt8]) {
        self.bytes = bytes
    }
}
