import Environment
import Gateway
import Payments
import Primitives
import Simulator
import Testing

/// Records are a closed set, so this kind is stored as sessions: they name a person, have a timer,
/// and are carried by a restore once they are over. `Tests/Seams` has one with a kind of its own.
struct SessionCharges: ChargingRecords {
    func services(of shard: ShardGateway) -> [any ShardService] { [ChargeService(shard)] }

    /// A setup, as a session with a payment of its own is in that payment's lane.
    func record(
        _ stem: IdentifierStem, of owner: MerchantMode, paying payment: PaymentTerms,
        with card: PaymentMethodID, at due: Timestamp
    ) -> MerchantRecord {
        var terms = CheckoutTerms(.setup(description: nil, [], payment.amount.currency), origin: "")
        terms.customer = payment.details.customer
        (terms.reference, terms.confirmation) = ("\(card)", "\(payment.amount.minorUnits)")
        let session = CheckoutSession(
            id: SessionID(stem: stem), owner: owner, created: due, expires: due, link: nil,
            intent: stem, terms: terms)
        return .checkout(.session(session))
    }

    func payment(of record: MerchantRecord) -> PaymentID? {
        record.metadata.first.flatMap { PaymentID($0.value) }
    }
}

private actor ChargeService: ShardService {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    nonisolated let dueKinds = [RecordKind.session]
    private let shard: ShardGateway

    init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    func perform(due id: RecordID) async {
        guard let session: CheckoutSession = await shard.replica.stored(id.stem),
            let card = PaymentMethodID(session.terms.reference ?? ""),
            let amount = Int64(session.terms.confirmation ?? ""),
            let currency = session.terms.currency
        else { return }
        var details = TermsDetails.none
        details.customer = session.terms.customer
        let terms = PaymentTerms(
            amount: Money(minorUnits: amount, currency: currency), capture: .automatic,
            description: nil, receiptEmail: nil, statementDescriptor: nil,
            statementDescriptorSuffix: nil, metadata: [], details: details)
        let new = NewPayment(
            terms: terms, method: .stored(card), confirm: true,
            presence: ConfirmationContext(isOffSession: true))
        _ = await shard.startPayment(
            new, of: session.owner, with: Charge(stem: id.stem, due: session.expires),
            deadline: loop.now + .seconds(25))
    }
}

private struct Charge: PaymentStarter {
    let stem: IdentifierStem
    let due: Timestamp
    var lane: Lane { .record(RecordID(.setupIntent, stem)) }

    /// The record's next version; nil when it has its payment.
    func naming(_ payment: PaymentID, in shard: ShardGateway) async -> MerchantRecord? {
        let update = MetadataUpdate(
            clearsAll: true, entries: [MetadataEntry(key: "payment", value: "\(payment)")])
        guard let session: CheckoutSession = await shard.replica.stored(stem),
            var next = try? session.expiring(.untried).get().updated(update, nil).get()
        else { return nil }
        next.version = session.version + 1
        return .checkout(.session(next))
    }
}

@Suite struct TimerScenarioTests {
    @Test("a record's timer starts one payment, through kills, a split and a restore")
    func once() throws {
        #expect(try TimerScenario.run(seed: 1, SessionCharges()) == [])
    }

    @Test("the same with further seeds", .tags(.long), arguments: 2...6 as ClosedRange<UInt64>)
    func seeds(seed: UInt64) throws {
        #expect(try TimerScenario.run(seed: seed, SessionCharges()) == [])
    }
}
