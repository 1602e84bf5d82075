import Admin
import Connectors
import Foundation
import Reconciliation
import Testing

/// Compares a payment at a processor, whose captures are in these states, with a batch that is
/// read. A negative amount is the line of a failed capture.
private func differences(
    _ captures: [PaymentRecord.Effect.State], captured: Int64, lines: [Int64]
) throws -> [String] {
    let reference = try #require(ProcessorReference("000000000001000000001AAAAA"))
    var ours = payment(
        captures.isEmpty ? .voided : .captured, captured: captured,
        effects: captures.map { PaymentRecord.Effect(kind: .capture, attempt: 0, state: $0) })
    (ours.id, ours.settledAmount) = ("pi_AAAAA", captured)
    ours.attempts[0].paidTo = "gateway"
    ours.attempts[0].trace.reference = reference.attempt
    let batch = lines.map { amount in
        BookLine(
            amount > 0 ? .capture : .captureReturned, reference: reference, id: "c\(abs(amount))",
            net: BookAmount(amount, "usd"))
    }
    let report = try Spool.run(readThrough: [:]) { spool in
        spool.books.accounts = ["acquirer"]
        try spool.noteBefore(ours.id, version: ours.version)
        try spool.books.add(batch: "1", batch, of: "acquirer", isRead: true)
        try spool.add(ours, json: Array(try JSONEncoder().encode(ours)))
        return try spool.compare()
    }
    #expect(report.inFlight.isEmpty)
    #expect(report.differences.allSatisfy { $0.reason == .breaks })
    #expect(report.differences.isEmpty == report.breaks.isEmpty)
    return report.breaks.map(\.detail)
}

@Test("A capture that was adopted after the refusal of ours is compared")
func comparesAdoptedCapture() throws {
    #expect(try differences([.refused, .acknowledged], captured: 600, lines: [600]) == [])
    #expect(
        try differences([.refused, .acknowledged], captured: 600, lines: [700])
            == ["captured with us 600, with them 700"])
}

@Test("A capture that has failed before it was adopted is no difference")
func skipsFailedCapture() throws {
    #expect(try differences([], captured: 0, lines: [600, -600]) == [])
    #expect(try differences([.acknowledged], captured: 1000, lines: [600, -600, 1000]) == [])
    #expect(try differences([], captured: 0, lines: [600]) == ["captured with us 0, with them 600"])
}
