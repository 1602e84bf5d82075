import Payments
public import Primitives

/// A row of the table of records: the facts that all records of a kind share.
public struct RecordSchema: Sendable {
    /// The bytes that name a kind in each binary form; nil where its feature has a form of its
    /// own. A new kind takes the number of its rows for all of them.
    public struct Tags: Sendable {
        /// Shared by the kinds of `MoneyRecord`, and by those of `CheckoutRecord`.
        public let record: UInt8
        /// The query for one record.
        public var query: UInt8?
        public var list: UInt8?
    }

    public let tags: Tags
    /// The feature without which other nodes cannot read it.
    public let feature: ClusterFeature
    /// The events of plain changes; nil where merchants get none, or one that the command chooses.
    let events: (created: EventType?, updated: EventType?, deleted: EventType?)

    init(
        _ tags: Tags, needs feature: ClusterFeature, created: EventType? = nil,
        updated: EventType? = nil, deleted: EventType? = nil
    ) {
        self.tags = tags
        self.feature = feature
        events = (created, updated, deleted)
    }
}

extension RecordKind {
    /// The kind with this tag in one column of the table.
    package init?(tag: UInt8, in column: (RecordSchema.Tags) -> UInt8?) {
        guard let kind = Self.allCases.first(where: { column($0.schema.tags) == tag }) else {
            return nil
        }
        self = kind
    }

    /// - Precondition: the table has a tag for the kind in this column.
    package func tag(in column: (RecordSchema.Tags) -> UInt8?) -> UInt8 {
        guard let tag = column(schema.tags) else {
            preconditionFailure("records of the kind \(rawValue) have no tag in this form")
        }
        return tag
    }
}
