package import Payments
package import Primitives
package import Records

extension ShardQuery<MerchantRecord?> {
    /// For kinds with a tag `query`. A deleted record is found too.
    package static func record(_ id: RecordID) -> Self { object(.record(id)) { $0.id == id } }

    /// One record of the asker, or none.
    static func object(
        _ message: MerchantQuery, where isWanted: @escaping @Sendable (MerchantRecord) -> Bool
    ) -> Self {
        Self(message) { reply, owner in
            guard case .object(let found) = reply else { return nil }
            if let found, !owner.has(found) || !isWanted(found) { return nil }
            return .some(found)
        }
    }
}

extension ShardQuery {
    /// As `record(_:)`, for a known kind.
    package static func record<Record: StoredRecord>(_: Record.Type, _ stem: IdentifierStem) -> Self
    where Reply == Record? {
        ShardQuery<MerchantRecord?>.record(RecordID(Record.kind, stem))
            .map { $0.flatMap(Record.init(record:)) }
    }

    /// One record of the asker that has the reply's type, or none.
    static func stored<Record: StoredRecord>(_ message: MerchantQuery) -> Self
    where Reply == Record? {
        ShardQuery<MerchantRecord?>.object(message) { Record(record: $0) != nil }
            .map { $0.flatMap(Record.init(record:)) }
    }

    package static func customer(_ id: CustomerID) -> Self where Reply == Customer? {
        record(Customer.self, id.stem)
    }

    package static func setupIntent(_ id: SetupIntentID) -> Self where Reply == SetupIntent? {
        record(SetupIntent.self, id.stem)
    }

    /// The key or token with this SHA-256, of either mode; nil if it is unknown.
    package static func key(_ digest: [UInt8]) -> Self where Reply == AuthenticatedKey? {
        Self(.key(digest)) { reply, _ in
            guard case .key(let found) = reply else { return nil }
            return .some(found)
        }
    }

    package static func event(_ number: UInt64) -> Self where Reply == MerchantEvent? {
        Self(.event(number)) { reply, owner in
            guard case .events(let found, _) = reply, found.count <= 1,
                found.allSatisfy({ owner.has($0) && $0.id.number == number })
            else { return nil }
            return .some(found.first)
        }
    }

    package static func events(_ page: EventPage) -> Self where Reply == Listed<MerchantEvent> {
        events(.events(page), limit: page.limit)
    }

    static func events(_ message: MerchantQuery, limit: Int) -> Self
    where Reply == Listed<MerchantEvent> {
        Self(message) { reply, owner in
            guard case .events(let found, let hasMore) = reply, found.count <= limit,
                found.allSatisfy(owner.has)
            else { return nil }
            return (found, hasMore)
        }
    }
}

extension ShardQuery<Account?> {
    /// Nil for a merchant that only the configuration has.
    package static var account: Self { stored(.account) }
}

extension ShardQuery<Listed<MerchantRecord>?> {
    package static func objects(_ page: ObjectPage) -> Self {
        // Operators list the accounts of a whole shard.
        list(.objects(page), limit: page.limit) { page.kind == .all(.account) || $0.has($1) }
    }

    package static func catalog(_ page: CatalogPage) -> Self {
        list(.catalog(page), limit: page.limit) { $0.has($1) && $1.kind == page.kind.recordKind }
    }

    package static func lists(_ page: ValueListPage) -> Self {
        list(.lists(page), limit: page.limit) { $0.has($1) && $1.kind == page.kind.recordKind }
    }

    static func list(
        _ message: MerchantQuery, limit: Int,
        where maySee: @escaping @Sendable (MerchantMode, MerchantRecord) -> Bool
    ) -> Self {
        Self(message) { reply, owner in
            if case .noSuchObject = reply { return .some(nil) }
            guard case .objects(let found, let hasMore) = reply, found.count <= limit,
                found.allSatisfy({ maySee(owner, $0) })
            else { return nil }
            return (found, hasMore)
        }
    }
}
