import Payments
import Primitives
import Records
import Testing

/// The table of records.
@Suite struct RecordKindTests {
    private let stem = Samples.customer.id.stem

    @Test("no two kinds of rows have the same number")
    func uniqueNumbers() {
        let numbers =
            RecordKind.allCases.map(\.rawValue) + RowKind.allCases.map(\.rawValue)
            + RowKind.reservedForModels
        #expect(Set(numbers).count == numbers.count)
    }

    @Test("the numbers of released rows stay as they are")
    func releasedNumbers() {
        let records: [RecordKind: UInt8] = [
            .method: 2, .account: 9, .customer: 10, .endpoint: 11, .auditLine: 18, .setupIntent: 19,
            .payout: 29, .plan: 30, .file: 31, .session: 36, .paymentLink: 37, .teamMember: 40,
            .ruleBook: 51,
        ]
        let rows: [RowKind: UInt8] = [
            .payment: 1, .idempotency: 3, .books: 4, .shard: 5, .mintedIdempotency: 6, .attempt: 7,
            .due: 8, .feed: 12, .feedPage: 13, .eventCopy: 14, .delivery: 15, .refundPlace: 16,
            .customerPayment: 17, .setupDue: 20, .transaction: 21, .share: 22, .purse: 23,
            .cursor: 24, .progress: 25, .clearingBreak: 26, .piece: 27, .submission: 28,
            .fileDue: 32, .disputePlace: 33, .warningPlace: 34, .backup: 35, .sessionDue: 38,
            .totals: 41, .auditPlace: 42, .profile: 50, .reviewPlace: 52, .models: 55,
        ]
        for (kind, number) in records { #expect(kind.rawValue == number) }
        for (kind, number) in rows { #expect(kind.rawValue == number) }
    }

    @Test(
        "a tag names one kind, or the family of money or checkout", arguments: RecordKind.allCases)
    func uniqueTags(_ kind: RecordKind) {
        let families: [Set<RecordKind>] = [
            [.payout, .plan, .file, .balance, .branding, .reportRun, .sanctionsCase, .adjustment],
            [.session, .paymentLink],
        ]
        func sharing(_ column: (RecordSchema.Tags) -> UInt8?) -> Set<RecordKind> {
            guard let tag = column(kind.schema.tags) else { return [kind] }
            return Set(RecordKind.allCases.filter { column($0.schema.tags) == tag })
        }
        #expect(sharing { $0.record } == families.first { $0.contains(kind) } ?? [kind])
        #expect(sharing { $0.query } == [kind])
        #expect(sharing { $0.list } == [kind])
    }

    @Test("the refusal for a missing record has a tag of its own")
    func missing() throws {
        for kind in RecordKind.allCases where kind.missingTag != nil {
            let refusal = ObjectRefusal.noSuchRecord(RecordID(kind, stem))
            #expect(try ObjectRefusal(encoded: refusal.encoded) == refusal)
        }
    }

    @Test("an edit finds no deleted record, and none of another merchant or mode")
    func edits() throws {
        let customer = Samples.customer
        let (id, owner) = (RecordID(.customer, stem), customer.header.owner)
        func delete(_ stored: Customer?, by owner: MerchantMode) throws(Refusal) -> MerchantRecord {
            try RecordEdit.deleteCustomer(customer.id).decide(
                in: EditContext(
                    id: id, owner: owner, now: Samples.at, stored: stored.map { .customer($0) }))
        }
        #expect(try delete(customer, by: owner).event == .customerDeleted)
        for (stored, asker) in [
            (nil, owner), (customer.with(nil), owner),
            (customer, MerchantMode(merchant: owner.merchant, isLive: !owner.isLive)),
            (customer, MerchantMode(merchant: .operators, isLive: owner.isLive)),
        ] {
            #expect(throws: Refusal.object(.noSuchRecord(id))) { try delete(stored, by: asker) }
        }
    }
}
