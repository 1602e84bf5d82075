import Connectors
import Payments
import PixConnector
import Primitives
import Processors
import Testing

@Suite("The books of a Pix account")
struct BooksTests {
    private func words(_ batch: ProcessorBatch?) -> [String]? {
        batch?.lines.map { "\($0.kind) \($0.net.units)" }
    }

    @Test("each movement is in the batch of its own day, once that has ended")
    func days() async throws {
        let purchase = try Purchase().paid()
        let sandbox = purchase.sandbox
        #expect(try await sandbox.batch(after: nil) == nil)
        // At midnight, which the lists of both days include.
        sandbox.pass(hours: 16)
        let first = try await sandbox.batch(after: nil)
        _ = try Purchase(at: sandbox).paid()
        sandbox.order(.returnRefunds(count: 1))
        for amount: Int64 in [300, 500] { _ = try sandbox.perform(purchase.refund(amount)) }
        sandbox.pass(hours: 1)
        sandbox.pass(hours: 48)
        sandbox.order(.dispute(count: 1))
        sandbox.pass(hours: 24)
        #expect(try await sandbox.batch(after: nil) == first)
        #expect(words(first) == ["capture 2005", "payout -2005"])
        #expect(
            words(try await sandbox.batch(after: "2027-01-15"))
                == ["capture 2005", "refund -500", "payout -1505"])
        #expect(words(try await sandbox.batch(after: "2027-01-16")) == ["payout 0"])
        #expect(
            words(try await sandbox.batch(after: "2027-01-17"))
                == ["chargeback -2005", "payout 2005"])
        #expect(try await sandbox.batch(after: "2027-01-18") == nil)
    }

    @Test("all pages are read, and a list with a gap or an unreadable Pix is no batch")
    func pages() async throws {
        let purchase = try Purchase().paid()
        let sandbox = purchase.sandbox
        for _ in 0..<500 { purchase.act("pay_twice") }
        sandbox.pass(hours: 24)
        #expect(try await sandbox.batch(after: nil)?.lines.count == 1002)
        for (old, new) in [("Itens\":1001", "Itens\":1002"), ("20.05", "20"), ("parametros", "p")] {
            sandbox.distort = { $0.replacing(old, with: new, maxReplacements: 1) }
            await #expect(throws: BooksFault.self) { try await sandbox.batch(after: nil) }
        }
    }

    @Test("a refund from the bank's app has one id in its notice and its line")
    func foreignRefund() async throws {
        let purchase = try Purchase().paid()
        let (sandbox, credit) = (purchase.sandbox, try #require(purchase.lookUp().credits.first))
        #expect(
            !sandbox.act(.refund(2006), on: credit.id) && sandbox.act(.refund(500), on: credit.id))
        #expect(try purchase.notices() == [])
        sandbox.pass(hours: 1)
        let period = BookPeriod(start: Sandbox.start)
        let listing = try await sandbox.connector.listing(of: period) { sandbox.send($0) }
        #expect(listing?.lines.map(\.reference) == [purchase.reference, purchase.reference])
        let refund = try #require(
            ProcessorMovement(
                id: listing?.lines.last?.id ?? "", amount: BookAmount(500, "brl"),
                attemptID: credit.id))
        #expect(try purchase.notices() == [ProcessorNotice(purchase.reference, .refunded(refund))])
    }

    @Test("version 19 gives only a refund from the bank's app no reference")
    func formerLines() async throws {
        let purchase = try Purchase().paid()
        let (sandbox, credit) = (purchase.sandbox, try #require(purchase.lookUp().credits.first))
        #expect(sandbox.act(.refund(500), on: credit.id))
        _ = try sandbox.perform(purchase.refund(300))
        sandbox.pass(hours: 1)
        sandbox.pass(hours: 24)
        let present = try #require(try await sandbox.batch(after: nil)).lines
        let former = try await sandbox.connector.formerBatch(after: nil, since: Sandbox.start) {
            sandbox.send($0)
        }
        #expect(present.count == 4 && former?.lines.map(\.id) == present.map(\.id))
        let changed = zip(present, former?.lines ?? []).filter { $0.0 != $0.1 }.map { $0.1 }
        #expect(changed.map(\.net.units) == [-500] && changed.first?.reference == nil)
    }

    @Test("a period has the refunds of earlier Pix, and a later part only those of its own")
    func periods() async throws {
        let purchase = try Purchase().paid()
        let sandbox = purchase.sandbox
        sandbox.pass(hours: 2)
        _ = try sandbox.perform(purchase.refund(500))
        _ = try Purchase(at: sandbox).paid()
        sandbox.pass(hours: 1)
        let middle = Sandbox.start.advanced(byMilliseconds: 3_600_000)
        var amounts: [[Int64]?] = []
        for period in [
            BookPeriod(start: middle),
            BookPeriod(start: Sandbox.start, cursor: "\(middle.seconds)"),
        ] {
            let listing = try await sandbox.connector.listing(of: period) { sandbox.send($0) }
            amounts.append(listing?.lines.map(\.net.units))
            #expect(listing?.rest == nil)
        }
        #expect(amounts == [[2005, -500], [2005]])
    }

    @Test("times are read with any offset, and never without one")
    func times() {
        for text in ["2027-01-15T05:00:00.358-03:00", "2027-01-15t08:00:00z"] {
            #expect(WebTime.time(rfc3339: text) == Sandbox.start)
        }
        for text in ["", "2027-01-15", "2027-01-15T08:00:00", "2027-02-30T08:00:00Z"] {
            #expect(WebTime.time(rfc3339: text) == nil)
        }
        #expect(WebTime.header(Sandbox.start) == "Fri, 15 Jan 2027 08:00:00 GMT")
    }
}
