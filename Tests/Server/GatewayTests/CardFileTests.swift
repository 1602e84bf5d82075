import CardFiles
import CardText
import Gateway
import Payments
import Primitives
import Records
import Testing

/// The keys and approvals of a merchant's card files.
@Suite struct CardFileBookTests {
    static let key = ImportKey(
        fingerprint: "AB", publicKey: [1], lockedSecret: [2],
        expires: Samples.now.advanced(byMilliseconds: 1))
    private static let owner = Maker.member(TeamMemberID(stem: Samples.merchant.stem))
    private static let approvers: [Maker] = [.operator(name: "a"), owner, .operator(name: "b")]
    private let result = ExportResult(cards: 1, mandates: 2, leftOut: 3, digests: [[4]])

    private func side(
        _ edits: [CardFileEdit], from start: CardFileBook.Side = .init(), after time: Int64 = 0
    ) throws -> CardFileBook.Side {
        try edits.reduce(start) {
            try $1.applied(to: $0, at: Samples.now.advanced(byMilliseconds: time))
        }
    }

    private func approved(by makers: [Maker] = approvers) throws -> CardFileBook.Side {
        try side(makers.map { .approve(number: 1, fingerprint: "AB", by: $0) })
    }

    private func spend(_ run: UInt64, to fingerprint: String = "AB") -> CardFileEdit {
        .spend(number: 1, fingerprint: fingerprint, run: run, by: "a")
    }

    @Test("an export needs two different operators and an owner, for one key") func approving()
        throws
    {
        let (first, second) = (Self.approvers[0], Self.approvers[2])
        for makers in [[first, first, Self.owner], [first, second, .operator(name: "c")]] {
            #expect(throws: CardFileRefusal.incomplete) {
                try side([spend(7)], from: approved(by: makers))
            }
        }
        #expect(throws: CardFileRefusal.notAnApprover) { try approved(by: [.key(shown: "sk")]) }
        for edit in [spend(7, to: "CD"), .approve(number: 1, fingerprint: "CD", by: first)] {
            #expect(throws: CardFileRefusal.otherFingerprint) { try side([edit], from: approved()) }
        }
    }

    @Test("an approval serves one run, until that has finished") func spending() throws {
        let spent = try side([spend(7)], from: approved())
        #expect(try side([spend(7)], from: spent, after: 5) == spent)
        #expect(spent.approval?.approvers(of: 7) != nil && spent.approval?.approvers(of: 8) == nil)
        #expect(throws: CardFileRefusal.spent) { try side([spend(8)], from: spent) }
        let finished = try side([.finish(run: 7, result)], from: spent)
        #expect(finished.approval?.approvers(of: 7) == nil)
        #expect(throws: CardFileRefusal.spent) { try side([spend(7)], from: finished) }
        #expect(throws: CardFileRefusal.approvalChanged) {
            try side([.approve(number: 1, fingerprint: "AB", by: Self.owner)], from: finished)
        }
    }

    @Test("a withdrawn or expired approval serves no run, and the next begins empty")
    func ending() throws {
        let week = ExportApproval.lifetimeMilliseconds
        let withdrawn = try side(
            [spend(7), .withdraw(number: 1, by: Self.owner)], from: approved())
        #expect(withdrawn.approval?.approvers(of: 7) == nil)
        for (ended, time) in [(withdrawn, 0), (try approved(), week)] {
            #expect(throws: CardFileRefusal.notApproved) {
                try side([spend(7)], from: ended, after: time)
            }
            let edit = CardFileEdit.approve(number: 2, fingerprint: "CD", by: .operator(name: "c"))
            var approvers = Approvers()
            approvers.operators = ["c"]
            #expect(try side([edit], from: ended, after: time).approval?.state == .open(approvers))
        }
    }

    @Test("a valid key is not replaced, and a revoked one is gone") func keys() throws {
        let other = ImportKey(
            fingerprint: "CD", publicKey: [], lockedSecret: [], expires: Samples.now)
        let keyed = try side([.setKey(Self.key)])
        #expect(throws: CardFileRefusal.keyExists) { try side([.setKey(other)], from: keyed) }
        #expect(try side([.setKey(other)], from: keyed, after: 1).key == other)
        #expect(throws: CardFileRefusal.noKey) {
            try side([.revokeKey(fingerprint: "CD")], from: keyed)
        }
        #expect(try side([.revokeKey(fingerprint: "AB")], from: keyed).key == nil)
    }

    @Test("an edit changes one mode, and no answer has the secret key") func book() throws {
        let merchant = Samples.merchant
        let context = EditContext(
            id: CardFileBook.id(of: merchant), owner: StoredCardSamples.owner, now: Samples.now,
            stored: nil)
        let record = try RecordEdit.cardFiles(merchant, isLive: true, .setKey(Self.key))
            .decide(in: context)
        #expect(try MerchantRecord(encoded: record.encoded) == record)
        let shown = try #require(CardFileBook(record: record.withoutSecrets))
        #expect(shown.test.key == nil && shown.live.key?.lockedSecret == [])
    }

    @Test("the bytes of a side never change") func bytes() throws {
        var side = try side(
            [spend(7), .finish(run: 7, result), .setKey(Self.key)], from: approved())
        let (now, week) = (Samples.now, ExportApproval.lifetimeMilliseconds)
        let parts: [[UInt8]] = [
            [1, 2, 65, 66, 1, 1, 1, 2], Self.key.expires.encoded, [1, 1, 2, 65, 66],
            now.advanced(byMilliseconds: week).encoded, [2, 2, 1, 97, 1, 98, 1],
            Array(Samples.merchant.stem.text.utf8), [7, 1, 97], now.encoded, [1, 1, 2, 3, 1, 1, 4],
        ]
        #expect(side.encoded == parts.flatMap { $0 })
        side = try CardFileBook.Side(encoded: side.encoded)
        #expect(side.key == Self.key && CardFileAsk.tag == [0xCD])
    }
}

/// The effect of a row on the method that it stands for.
@Suite struct RowVerdictTests {
    private typealias Cards = StoredCardSamples
    private let card = FileRow(
        line: 2, customer: "cus_1", kind: .card(Cards.number.expiry, networkID: "n"))
    private let stranger = PaymentMethod.Owner.customer(CustomerID(stem: Samples.merchant.stem))

    private func method(
        _ instrument: Instrument, sealed: [UInt8] = [1],
        of holder: PaymentMethod.Owner = .customer(Cards.customer)
    ) -> PaymentMethod {
        PaymentMethod(
            id: PaymentMethodID(stem: Cards.owner.stem(ofImported: "pm_1")),
            merchant: Samples.merchant, isLive: false, created: Samples.now, instrument: instrument,
            sealedCard: sealed, billing: BillingDetails(), metadata: [], owner: holder)
    }

    private func decide(_ row: FileRow? = nil, _ found: PaymentMethod?, isSame: Bool = false) throws
        -> RowVerdict
    {
        try RowVerdict.decide(
            row ?? card, as: method(.card(Cards.number)), found: found, hasSameNumber: isSame)
    }

    @Test("a card is made or joined once, with the network's transaction id") func twice() throws {
        for found in [nil, Cards.method()] {
            let stored = try decide(nil, found).method
            #expect(stored.sealedCard == [1] && stored.networkTransactionID == "n")
            #expect(
                stored.version == (found == nil ? 1 : 2) && stored.reference == found?.reference)
            #expect(try decide(nil, stored, isSame: true) == .keep(stored))
            #expect(throws: RowRefusal.otherNumber) { try decide(nil, stored) }
        }
        let plain = method(.card(Cards.number))
        #expect(
            try decide(nil, plain, isSame: true)
                == .join(plain.setUp(for: nil, networkTransactionID: "n")))
    }

    @Test("a number joins only a living card of its customer, with its last digits") func refusals()
        throws
    {
        let other = Cards.card("1111").facts(at: "l", payee: .merchant)
        let cases: [(PaymentMethod, RowRefusal)] = [
            (method(.card(other), sealed: []), .otherNumber),
            (Cards.method(of: stranger), .idTaken),
            (Cards.method(of: .detached), .deleted), (Cards.method().erased, .deleted),
            (method(.regional(.alipay), of: stranger), .idTaken),
        ]
        for (found, refusal) in cases { #expect(throws: refusal) { try decide(nil, found) } }
        var named = card
        named.customer = Cards.name.customer
        #expect(try decide(named, Cards.method(of: stranger)).method.owner == stranger)
    }

    @Test("an IBAN joins a copied mandate, which stays, and replicas keep both") func mandates()
        throws
    {
        let account = try IBAN("DE89370400440532013000".utf8).facts(fingerprint: "f")
        let bare = method(.regional(.sepaDebit(account)))
        let row = FileRow(
            line: 2, customer: "cus_1", kind: .debit(reference: "NEW", signed: nil, creditor: "C"))
        #expect(throws: RowRefusal.needsMandateDate) {
            try RowVerdict.decide(row, as: bare, found: nil, hasSameNumber: false)
        }
        var copied = bare.withoutSealedCard
        copied.mandate = MandateState(
            Mandate(reference: "OLD", accepted: Samples.now, isMultiUse: true))
        let joined = try RowVerdict.decide(row, as: bare, found: copied, hasSameNumber: false)
            .method
        #expect(joined.mandate?.mandate.reference == "OLD")
        #expect(joined.mandate?.mandate.formerCreditor == "C" && joined.sealedCard == [1])
        #expect(try PaymentMethod(encoded: joined.encoded) == joined)
        #expect(joined.replacing(copied) == joined)
        #expect(joined.replacing(copied.erased).sealedCard == [])
    }

    @Test("a mandate is not signed in the future, and not taken for its method's other one")
    func signatures() throws {
        let account = try IBAN("DE89370400440532013000".utf8).facts(fingerprint: "f")
        let bare = method(.regional(.sepaDebit(account)))
        func store(_ reference: String, _ signed: CivilDay, on found: PaymentMethod?) throws
            -> RowVerdict
        {
            let kind = FileRow.Kind.debit(reference: reference, signed: signed, creditor: nil)
            let row = FileRow(line: 2, customer: "cus_1", kind: kind)
            return try RowVerdict.decide(row, as: bare, found: found, hasSameNumber: true)
        }
        let tomorrow = CivilDay(Samples.now).advanced(by: 1)
        #expect(throws: RowRefusal.needsMandateDate) {
            try store("A", tomorrow.advanced(by: 1), on: nil)
        }
        let first = try store("A", tomorrow, on: nil).method
        #expect(try store("A", tomorrow, on: first) == .keep(first))
        #expect(throws: RowRefusal.otherMandate) { try store("B", tomorrow, on: first) }
    }

    @Test("imported ids of one time sort together") func order() {
        let ids = ["cus_NffrFeUfNV2Hib", "pm_1NfLiJLkdIwHu7ixUEgbFdYF"]
        let stems = ids.map { Cards.owner.stem(ofImported: $0).text }
        #expect(stems.allSatisfy { $0.dropFirst(3).hasPrefix("Nf") && $0.hasSuffix(Alias.mark) })
        #expect(stems[0] != stems[1])
    }
}
