public import ISO8583

/// ISO 9797-1 algorithm 3, from two-key triple DES alone: OpenSSL 3 and HSMs offer no single DES.
///
/// All blocks but the last are chained under the key's left half, which is triple DES with that
/// half twice. The last step of the chain and the output transformation are together one triple DES
/// under the whole key.
public enum RetailMAC {
    public enum Part: Sendable {
        case leftHalfTwice
        case whole
    }

    private static let blockByteCount = 8

    /// The triple DES key of a part of a key of 16 bytes.
    public static func key(_ part: Part, of key: [UInt8]) -> [UInt8] {
        part == .whole ? key : Array(key.prefix(8) + key.prefix(8))
    }

    /// - Parameter encrypt: triple DES in CBC mode, without padding.
    public static func compute<Failure>(
        _ data: [UInt8], _ algorithm: MACAlgorithm,
        encrypt: (Part, _ vector: [UInt8], _ blocks: [UInt8]) throws(Failure) -> [UInt8]
    ) throws(Failure) -> [UInt8] {
        var blocks: [UInt8] = []
        blocks.reserveCapacity(data.count + blockByteCount)
        defer { for index in blocks.indices { blocks[index] = 0 } }
        blocks.append(contentsOf: data)
        if algorithm == .retailPadding2 { blocks.append(0x80) }
        while blocks.isEmpty || blocks.count % blockByteCount != 0 { blocks.append(0) }
        var last = Array(blocks.suffix(blockByteCount))
        defer { for index in last.indices { last[index] = 0 } }
        for index in blocks.indices.suffix(blockByteCount) { blocks[index] = 0 }
        blocks.removeLast(blockByteCount)
        var vector = [UInt8](repeating: 0, count: blockByteCount)
        if !blocks.isEmpty {
            vector = Array(try encrypt(.leftHalfTwice, vector, blocks).suffix(blockByteCount))
        }
        return try encrypt(.whole, vector, last)
    }
}
