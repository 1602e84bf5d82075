public import StateStore

/// The ways in which a machine's rows may be stored smaller and found faster. They change
/// neither a row nor its checksum.
public struct RowRules: Sendable {
    /// Kinds whose payloads are packed before they are sealed. A packed length tells something of
    /// the content, so kinds with lasting secrets stay out.
    let packedKinds: Set<AggregateKind>
    /// Kinds with many rows, whose ids grow with time and which do not expire. A store keeps those
    /// that it began with.
    let bundledKinds: Set<AggregateKind>
    /// Kinds that are mostly looked up in vain.
    let filteredKinds: Set<AggregateKind>
    let isListed: ListingRule

    public init(
        packedKinds: Set<AggregateKind> = [], bundledKinds: Set<AggregateKind> = [],
        filteredKinds: Set<AggregateKind> = [], isListed: @escaping ListingRule = { _, _ in true }
    ) {
        self.packedKinds = packedKinds
        self.bundledKinds = bundledKinds
        self.filteredKinds = filteredKinds
        self.isListed = isListed
    }
}
