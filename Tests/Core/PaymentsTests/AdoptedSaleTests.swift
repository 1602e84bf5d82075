import Clearing
import Payments
import Testing

@Suite struct AdoptedSaleTests {
    @Test("a sale with the holds of two restores is captured once, or sent when both have ended")
    func twoHolds() {
        let held = Walk.standing(in: .requiresCapture)
        let closed = held.after(.cancel(reason: .duplicate)).payment
        let capturing = held.after(.capture(amount: nil))
        let paid = capturing.after(.effectAcknowledged(number: 0)).payment

        let waiting = AdoptedSale([closed, held.payment])
        #expect(waiting.paid == nil && waiting.admitsCapture)
        #expect(waiting.mayBePaid(awaitingRecords: false))
        let begun = AdoptedSale([capturing.payment, held.payment])
        #expect(begun.paid == nil && !begun.admitsCapture)
        #expect(AdoptedSale([closed, paid]).paid == paid)
        let ended = AdoptedSale([closed, closed])
        #expect(ended.mayBePaid(awaitingRecords: true) && !ended.mayBePaid(awaitingRecords: false))
        let empty = AdoptedSale([])
        #expect(ended.accounts(for: closed.id) && !empty.accounts(for: closed.id))
        #expect(!empty.admitsCapture && !empty.mayBePaid(awaitingRecords: true))
    }
}
