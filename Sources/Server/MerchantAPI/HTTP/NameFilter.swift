/// Tells of most names that they are not among a few, without hashing or comparing any text. It is
/// a Bloom filter over the length and the first byte.
package struct NameFilter: Sendable {
    private var bits: (UInt64, UInt64) = (0, 0)

    package init() {}

    package init(_ names: some Sequence<String>) {
        for name in names { insert(name) }
    }

    package mutating func insert(_ name: String) {
        insert(byteCount: name.utf8.count, first: name.utf8.first ?? 0)
    }

    mutating func insert(byteCount: Int, first: UInt8) {
        let place = Self.place(byteCount, first)
        if place < 64 { bits.0 |= 1 &<< place } else { bits.1 |= 1 &<< place }
    }

    /// True for every name that was inserted, and for a few others.
    package func mayContain(_ name: String) -> Bool {
        let place = Self.place(name.utf8.count, name.utf8.first ?? 0)
        return (place < 64 ? bits.0 : bits.1) &>> place & 1 == 1
    }

    private static func place(_ byteCount: Int, _ first: UInt8) -> UInt64 {
        UInt64(truncatingIfNeeded: byteCount &* 27 &+ Int(first)) & 127
    }
}
