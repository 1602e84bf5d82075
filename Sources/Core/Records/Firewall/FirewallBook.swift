public import Payments
public import Primitives

/// The firewall's policy as one record of `MerchantID.operators`, so that it is sealed and backed
/// up as every row. The shard does not read the content. Needs version 14.
public struct FirewallBook: Hashable, Sendable {
    /// 0 before the first change.
    public let version: UInt64
    public let content: [UInt8]

    public static let id = RecordID(.firewallBook, MerchantID.operators.stem)

    public init(version: UInt64 = 0, content: [UInt8] = []) {
        self.version = version
        self.content = content
    }

    /// Compares and swaps: this content follows the stored book if that has this version.
    func decide(in context: EditContext) -> FirewallBook {
        let stored: FirewallBook? = try? context.record()
        if let stored, stored.version != version || stored.content == content { return stored }
        return FirewallBook(version: (stored?.version ?? 0) + 1, content: content)
    }
}

extension FirewallBook: StoredRecord {
    public static var kind: RecordKind { .firewallBook }

    public init?(record: MerchantRecord) {
        guard case .firewall(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: Self.id.stem, owner: MerchantMode(merchant: .operators, isLive: false),
            created: Timestamp(milliseconds: 0), version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "firewall" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) { writer.fields(version, content) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        version = try reader.field()
        content = try reader.field()
    }
}
