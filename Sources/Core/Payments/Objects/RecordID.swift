public import Primitives

/// The name of a record within its shard.
public struct RecordID: Hashable, Sendable {
    public let kind: RecordKind
    public let stem: IdentifierStem

    public init(_ kind: RecordKind, _ stem: IdentifierStem) {
        self.kind = kind
        self.stem = stem
    }
}
