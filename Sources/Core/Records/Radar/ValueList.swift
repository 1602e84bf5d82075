public import Payments
public import Primitives

public enum ValueListKind: ObjectKind {
    public static var prefix: String { "rsl_" }
}

public enum ListItemKind: ObjectKind {
    public static var prefix: String { "rsli_" }
}

public typealias ValueListID = ObjectID<ValueListKind>
public typealias ListItemID = ObjectID<ListItemKind>

/// Values that rules name as `@alias`. From version 15 of the cluster on.
public struct ValueList: Hashable, Sendable {
    public enum ItemType: UInt8, CaseIterable, Sendable {
        case string = 0
        case exactString, country, email, address, customer, card, debitAccount

        /// The word of the public API.
        public var name: String {
            switch self {
            case .string: "string"
            case .exactString: "case_sensitive_string"
            case .country: "country"
            case .email: "email"
            case .address: "ip_address"
            case .customer: "customer_id"
            case .card: "card_fingerprint"
            case .debitAccount: "sepa_debit_fingerprint"
            }
        }
    }

    public let id: ValueListID
    public let owner: MerchantMode
    public let created: Timestamp
    public let itemType: ItemType
    /// 0 before the first change.
    public private(set) var version: UInt64 = 0
    /// Empty once the list is deleted.
    public private(set) var alias = ""
    public private(set) var name = ""
    public private(set) var metadata: Metadata = []

    /// Of a merchant in one mode: they fit one page.
    public static let countMax = 100

    public init(id: ValueListID, owner: MerchantMode, created: Timestamp, itemType: ItemType) {
        self.id = id
        self.owner = owner
        self.created = created
        self.itemType = itemType
    }

    public func applying(_ update: ValueListUpdate) -> ValueList {
        var next = self
        next.version += 1
        (next.alias, next.name) = (update.alias ?? alias, update.name ?? name)
        next.metadata = update.metadata.applied(to: metadata)
        return next
    }

    public var deleted: ValueList {
        var next = ValueList(id: id, owner: owner, created: created, itemType: itemType)
        next.version = version + 1
        return next
    }
}

/// One value of a list.
public struct ListItem: Hashable, Sendable {
    public let id: ListItemID
    public let list: ValueListID
    public let owner: MerchantMode
    public let created: Timestamp
    public private(set) var version: UInt64 = 1
    /// Empty once the item is deleted or erased.
    public private(set) var value: String

    /// Of all lists of a merchant in one mode: the leader keeps them in memory.
    public static let countMax = 50_000
    /// The longest e-mail address fits.
    public static let byteCountMax = 256

    public init(id: ListItemID, of list: ValueList, created: Timestamp, value: String) {
        self.id = id
        self.list = list.id
        owner = list.owner
        self.created = created
        self.value = value
    }

    public var erased: ListItem {
        var copy = self
        copy.value = ""
        return copy
    }

    public var deleted: ListItem {
        var next = erased
        next.version += 1
        return next
    }
}

extension ValueList: StoredRecord {
    public static var kind: RecordKind { .valueList }

    public init?(record: MerchantRecord) {
        guard case .valueList(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: owner, created: created, version: version, metadata: metadata,
            isDeleted: alias.isEmpty)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "value list @\(alias)" }
    public var texts: FreeTexts { (["alias": alias, "name": name] as FreeTexts).with(metadata) }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, owner, created, itemType.rawValue)
        writer.fields(version, alias, name, metadata)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        itemType = try reader.readEnum()
        version = try reader.field()
        alias = try reader.field()
        name = try reader.field()
        metadata = try reader.readMetadata()
    }
}

extension ListItem: StoredRecord {
    public static var kind: RecordKind { .listItem }

    public init?(record: MerchantRecord) {
        guard case .listItem(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: owner, created: created, version: version,
            isDeleted: value.isEmpty, person: DataSubject(customer: nil, objects: [id.stem]))
    }

    public var aging: Aging { .sinceCreation }
    public var label: String { "item \(id) of \(list)" }
    public var texts: FreeTexts { ["value": value] }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, list, owner, created)
        writer.fields(version, value)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        list = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        version = try reader.field()
        value = try reader.field()
    }
}
