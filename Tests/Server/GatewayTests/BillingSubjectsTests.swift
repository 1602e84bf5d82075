import Deliveries
import Payments
import Primitives
import Records
import Testing

/// The order in which an endpoint gets billing's events.
@Suite struct BillingSubjectsTests {
    private var progress = DeliveryProgress(
        endpoint: EndpointID(stem: Samples.payment(1).stem), next: 1)
    private var subjects = BillingSubjects()
    private let draft = BillingSamples.draft(1)

    /// Events 1 and 3 are about one customer's billing, and 2 is about a payment.
    init() {
        for _ in 1...3 { progress.take(isWanted: true, at: Samples.now) }
        subjects.note(1, .invoiceCreated, about: .invoice(draft))
        subjects.note(3, .subscriptionUpdated, about: .subscription(BillingSamples.subscription))
    }

    private var sendable: [UInt64] { subjects.sendable(progress.waiting).map(\.number) }

    @Test("a first delivery waits for the answer to the one before it")
    mutating func order() {
        let before = sendable
        progress.succeeded(1)
        let after = sendable
        #expect(before == [1, 2] && after == [2, 3])
    }

    @Test("a retry holds up no event, only its draft")
    mutating func retry() {
        progress.failed(1, at: Samples.now, chance: 0)
        let (found, subjects, waiting) = (sendable, subjects, progress.waiting)
        #expect(found == [1, 2, 3])
        #expect(subjects.creation(of: draft.id, among: waiting)?.number == 1)
        #expect(subjects.creation(of: BillingSamples.draft(2).id, among: waiting) == nil)
    }
}
