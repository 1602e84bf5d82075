/// The algorithm of a message authentication code, by its name in a dialect file.
public enum MACAlgorithm: String, Hashable, Sendable, CaseIterable {
    /// The retail MAC of ANSI X9.19: ISO 9797-1 algorithm 3 with DES, padded with zeros.
    case retail
    /// The same with padding method 2: the byte 0x80, and then zeros.
    case retailPadding2 = "retail_padding_2"
    /// RFC 4493.
    case aesCMAC = "aes_cmac"

    /// The length of the whole MAC, of which a message may carry the first bytes only.
    public var byteCount: Int { self == .aesCMAC ? 16 : 8 }

    /// The lengths of its keys.
    public var keyByteCounts: [Int] { self == .aesCMAC ? [16, 24, 32] : [16] }
}
