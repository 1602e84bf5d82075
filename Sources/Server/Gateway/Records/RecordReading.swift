package import Cluster
package import Payments
package import Primitives
package import Records
import StateStore

// Retrieves and lists records of any kind.

extension Replica where Machine == GatewayMachine {
    /// The record of any owner, also a deleted one.
    package func record(_ id: RecordID) async -> MerchantRecord? {
        await fetch(.record(id, in: group))?.record
    }

    package func stored<Record: StoredRecord>(_ stem: IdentifierStem) async -> Record? {
        await record(RecordID(Record.kind, stem)).flatMap { Record(record: $0) }
    }

    /// For a kind of which each owner has one.
    package func stored<Record: StoredRecord>(of owner: MerchantMode) async -> Record? {
        await fetch(.record(Record.kind, of: owner, in: group))?.record.flatMap {
            Record(record: $0)
        }
    }

    package func methodConfiguration(of owner: MerchantMode) async -> MethodConfiguration {
        await stored(of: owner) ?? MethodConfiguration(owner: owner)
    }

    package func customer(_ id: CustomerID) async -> Customer? { await stored(id.stem) }
    package func endpoint(_ id: EndpointID) async -> WebhookEndpoint? { await stored(id.stem) }
    package func setupIntent(_ id: SetupIntentID) async -> SetupIntent? { await stored(id.stem) }
    package func operatorsBook<Book: StoredRecord>() async -> Book? {
        await stored(MerchantID.operators.stem)
    }
    package func assessmentBook() async -> AssessmentBook? { await stored(AssessmentBook.id.stem) }
    package func credentialBook() async -> CredentialBook? { await stored(CredentialBook.id.stem) }

    package func answer(_ id: RecordID, of owner: MerchantMode) async -> QueryReply {
        let now = host.clusterTime.timestamp
        guard let record = await record(id), record.owner == owner else { return .object(nil) }
        guard case .setupIntent(let intent) = record else { return .object(record.withoutSecrets) }
        return .object(.setupIntent(intent.settled(at: now)))
    }

    package func answer(_ page: ObjectPage, of owner: MerchantMode) async -> QueryReply {
        guard let found = await list(page, of: owner) else { return .noSuchObject }
        let (records, hasMore) = page.trim(found)
        return .objects(records, hasMore: hasMore)
    }

    /// The records of a page, and one more if there are more; nil when the cursor is not in the
    /// list.
    func list(_ page: ObjectPage, of owner: MerchantMode) async -> [MerchantRecord]? {
        let (kind, column) = (page.kind.recordKind, page.kind.column(for: owner))
        var start: ListPosition?
        if let stem = page.cursor?.position {
            let key = AggregateKey.record(RecordID(kind, stem), in: group)
            guard let row = await fetch(key)?.row(key: key), row.owner == column else { return nil }
            start = ListPosition(created: row.created, id: stem.text)
        }
        return await rows(of: page, AggregateKind(kind), owner: column, beyond: start)
            .compactMap { $0.record?.withoutSecrets }
    }
}
