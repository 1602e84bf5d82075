public import Payments
public import Primitives

/// The credentials of all links: one record of `MerchantID.operators`, so that it is sealed,
/// resealed and backed up as every row. From version 9 of the cluster on.
public struct CredentialBook: Hashable, Sendable {
    /// One account at a processor.
    public struct Entry: Hashable, Sendable {
        public let link: String
        /// Nil for the link's own.
        public let merchant: MerchantID?
        /// The time at which the first credential of this account was set.
        public let since: Timestamp
        public fileprivate(set) var fields: CredentialFields
        /// The notice secret before the last roll.
        public fileprivate(set) var earlier: EarlierSecret?
        public fileprivate(set) var changed: Timestamp
        public fileprivate(set) var operatorName: String

        /// The secrets that may have signed a notification, the newest first.
        public func noticeSecrets(at now: Timestamp) -> [Secret<String>] {
            var secrets = fields.noticeSecret.map { [$0.secret] } ?? []
            if let earlier, now < earlier.expires { secrets.append(earlier.text.secret) }
            return secrets
        }
    }

    public struct EarlierSecret: Hashable, Sendable {
        let text: SecretText
        public let expires: Timestamp
    }

    /// It outlives its entry, so that a removal does not let another account in.
    public struct Account: Hashable, Sendable {
        public let link: String
        public let merchant: MerchantID?
        public let memory: AccountMemory
    }

    /// Reasons to reject a change.
    public enum Fault: Error, Hashable, Sendable {
        case keyMissing, notSet, full
    }

    public let created: Timestamp
    /// 0 before the first change.
    public private(set) var version: UInt64 = 0
    /// In the order in which they were first set.
    public private(set) var entries: [Entry] = []
    /// The last changed comes last.
    public private(set) var accounts: [Account] = []

    /// Each change commits the whole book, and every node keeps a copy: some 2,000 credentials.
    public static let byteCountMax = 512 << 10
    /// Enough for 2,000 accounts, and apart from the entries' room, which may be full already.
    private static let accountByteCountMax = 256 << 10
    public static let id = RecordID(.credentialBook, MerchantID.operators.stem)

    public init(created: Timestamp) { self.created = created }

    public func entry(of link: String, merchant: MerchantID?) -> Entry? {
        entries.first { $0.link == link && $0.merchant == merchant }
    }

    public func memory(of link: String, merchant: MerchantID?) -> AccountMemory {
        accounts.first { $0.link == link && $0.merchant == merchant }?.memory ?? AccountMemory()
    }

    /// The next version; the same one where the change is made already.
    public func applying(
        _ change: CredentialChange, at now: Timestamp
    ) throws(Fault) -> CredentialBook {
        let place = entries.firstIndex { $0.link == change.link && $0.merchant == change.merchant }
        let old = place.map { entries[$0] }
        var new = try change.entry(after: old, at: now)
        let before = memory(of: change.link, merchant: change.merchant)
        var after = before
        if new?.fields.key != old?.fields.key { after.keyAccount = nil }
        if let told = change.memory, new?.fields.key == change.judgedKey { after = told }
        guard new != old || after != before else { return self }
        if new != old {
            new?.changed = now
            new?.operatorName = change.operatorName
        }
        var next = self
        next.version += 1
        let range = place.map { $0..<$0 + 1 } ?? entries.count..<entries.count
        next.entries.replaceSubrange(range, with: new.map { [$0] } ?? [])
        next.accounts = []
        guard next.encoded.count <= Self.byteCountMax else { throw .full }
        next.accounts = accounts
        if after != before {
            next.store(Account(link: change.link, merchant: change.merchant, memory: after))
        }
        return next
    }

    /// Makes room by forgetting the oldest accounts, first those without a credential.
    private mutating func store(_ account: Account) {
        accounts.removeAll { $0.link == account.link && $0.merchant == account.merchant }
        accounts.append(account)
        while accounts.reduce(0, { $0 + $1.encoded.count }) > Self.accountByteCountMax {
            let unused = accounts.firstIndex { entry(of: $0.link, merchant: $0.merchant) == nil }
            accounts.remove(at: unused ?? 0)
        }
    }

    /// Only the version, for the outcome of a command.
    public var withoutSecrets: CredentialBook {
        var shown = self
        (shown.entries, shown.accounts) = ([], [])
        return shown
    }
}

extension CredentialChange {
    /// The entry with the new secrets, and still with the time and the operator of the old one.
    fileprivate func entry(
        after old: CredentialBook.Entry?, at now: Timestamp
    ) throws(CredentialBook.Fault) -> CredentialBook.Entry? {
        switch action {
        case .set(let fields):
            guard fields.apiKey != nil else { throw .keyMissing }
            return CredentialBook.Entry(
                link: link, merchant: merchant, since: old?.since ?? now, fields: fields,
                earlier: nil,
                changed: old?.changed ?? now, operatorName: old?.operatorName ?? operatorName)
        case .roll(let fields, let seconds):
            guard var entry = old else { throw .notSet }
            let before = entry.fields.noticeSecret
            entry.fields = fields.filled(from: entry.fields)
            if let before, before != entry.fields.noticeSecret {
                entry.earlier = CredentialBook.EarlierSecret(
                    text: before, expires: now.advanced(byMilliseconds: Int64(seconds) * 1000))
            }
            return entry
        case .remove: return nil
        }
    }
}

extension CredentialBook.EarlierSecret: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(text, expires) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        text = try reader.field()
        expires = try reader.field()
    }
}

extension CredentialBook.Entry: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(link, merchant, since, fields)
        writer.fields(earlier, changed, operatorName)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        link = try reader.field()
        merchant = try reader.field()
        since = try reader.field()
        fields = try reader.field()
        earlier = try reader.field()
        changed = try reader.field()
        operatorName = try reader.field()
    }
}

extension CredentialBook.Account: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(link, merchant, memory) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        link = try reader.field()
        merchant = try reader.field()
        memory = try reader.field()
    }
}

extension CredentialBook: BinaryCodable {
    /// Precedes the accounts, in the place of the version. No book reaches it.
    private static let accountsMark: UInt64 = 1 << 62

    public func encode(to writer: inout ByteWriter) {
        writer.fields(created)
        if !accounts.isEmpty { writer.fields(Self.accountsMark, accounts) }
        writer.fields(version, entries)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        created = try reader.field()
        version = try reader.field()
        if version == Self.accountsMark {
            accounts = try reader.field()
            version = try reader.field()
        }
        entries = try reader.field()
    }
}

extension CredentialBook: StoredRecord {
    public static var kind: RecordKind { .credentialBook }

    public init?(record: MerchantRecord) {
        guard case .credentials(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: Self.id.stem, owner: MerchantMode(merchant: .operators, isLive: false),
            created: created, version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "credentials of links" }
    public var texts: FreeTexts { [:] }
}
