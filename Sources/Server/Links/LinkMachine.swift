public import Cluster
public import Primitives
public import Resilience

/// The meaning of a link shard's log: each entry is a `LinkChange`. Payments are not in it, and
/// cost no further commit.
public typealias LinkMachine = DocumentMachine<LinkRegister>

extension LinkRegister: GroupDocument {
    public static var id: String { "links" }

    public mutating func apply(
        encoded change: [UInt8]
    ) throws(Primitives.DecodingError) -> Bool {
        apply(try LinkChange(encoded: change))
    }
}
