public import Payments
public import Primitives

/// The input of an edit's decision.
public struct EditContext: Sendable {
    /// The id that the edit names, or a new one for a creation.
    public let id: RecordID
    public let owner: MerchantMode
    public let now: Timestamp
    public let maker: Maker?
    private let stored: MerchantRecord?

    /// - Parameter stored: the shard's record with that id, of any owner.
    public init(
        id: RecordID, owner: MerchantMode, now: Timestamp, stored: MerchantRecord?,
        maker: Maker? = nil
    ) {
        self.maker = maker
        self.id = id
        self.owner = owner
        self.now = now
        self.stored = stored
    }

    /// The newest version of the record. A deleted one counts as missing, and so does that of
    /// another merchant or mode.
    func record<Record: StoredRecord>() throws(Refusal) -> Record {
        guard let stored, stored.owner == owner, !stored.isDeleted,
            let record = Record(record: stored)
        else {
            throw id.kind == .method
                ? .noSuchPaymentMethod(PaymentMethodID(stem: id.stem)) : .object(.noSuchRecord(id))
        }
        return record
    }
}
