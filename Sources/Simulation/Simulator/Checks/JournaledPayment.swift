import Acquirer
import Clearing
import Connectors
import ISO8583
import Links
import Payments
import Primitives
import ProcessorHost
import Processors

/// One payment as its processor's journal has it.
struct JournaledPayment {
    let id: String
    /// Nil for the ISO 8583 host.
    let kind: ProcessorKind?
    /// The name of a processor's link.
    private(set) var link: String?
    /// Whether the processor pays the merchant, and not the gateway.
    private(set) var isPaidToMerchant = false
    /// Those that the processor has done without an order.
    private(set) var acts: [ProcessorAct] = []
    private(set) var lines: [ProcessorLine] = []
    /// The money that the host's issuer still holds.
    private(set) var held: Int64 = 0
    /// The last day for evidence in the host's open cases.
    private(set) var decidedAfter: CivilDay?

    var hasOwnActs: Bool { !acts.isEmpty }
    var isCapturedUnasked: Bool { acts.contains { $0 == .capture($0.amount) } }

    /// In the order of their first lines.
    static func all(at processor: WorldProcessor) -> [JournaledPayment] {
        let lines = processor.lines.filter { $0.kind != .payout }
        var groups = Dictionary(grouping: lines, by: \.payment)
        return lines.map(\.payment).compactMap { id in
            groups.removeValue(forKey: id).map { own in
                JournaledPayment(
                    id: id, kind: processor.kind, link: processor.link.name,
                    isPaidToMerchant: processor.link.payee == .merchant,
                    acts: processor.acts.filter { $0.payment == id }.map(\.act), lines: own)
            }
        }
    }

    /// - Parameters:
    ///   - files: only their lines tell of disputes and of returned refunds.
    ///   - attempts: the gateway's references, by those that the host has assigned.
    static func all(
        atHost rows: [AcquirerTransaction], files: [ClearingLine] = [],
        attempts: [String: String] = [:]
    ) -> [JournaledPayment] {
        let told = Dictionary(grouping: files) { attempts[$0.reference] ?? $0.reference }
        let approved = Dictionary(grouping: rows.filter { $0.approval != nil }) {
            attempts[$0.key.reference] ?? $0.key.reference
        }
        return approved.sorted { $0.key < $1.key }.map { id, rows in
            var moves = rows.flatMap { row -> [(ProcessorLine.Kind, Int64)] in
                row.kind == .refund
                    ? [(.refund, row.amount)]
                    : [(.hold, row.amount), (.capture, row.approval?.capturedAmount ?? 0)]
            }
            var cases: [String: ClearingLine] = [:]
            for line in told[id] ?? [] {
                if line.kind == .refundReturned { moves.append((.refundFailed, line.amount)) }
                if line.kind == .dispute { moves.append((.dispute, line.amount)) }
                if line.kind == .dispute || line.kind == .inquiry { cases[line.item] = line }
                if line.kind == .disputeClosed || line.kind == .chargeback,
                    cases.removeValue(forKey: line.item)?.kind == .dispute
                {
                    moves.append(
                        (line.kind == .chargeback ? .disputeLost : .disputeWon, line.amount))
                }
            }
            let lines = moves.map {
                ProcessorLine(
                    $0, account: "", payment: id, reference: id, amount: $1,
                    currency: rows[0].currencyCode)
            }
            return JournaledPayment(
                id: id, kind: nil, lines: lines, held: rows.reduce(0) { $0 + $1.heldAmount },
                decidedAfter: cases.values.compactMap(\.due).max())
        }
    }

    /// The reference of the gateway's attempt; nil for a sale that has never passed the gateway.
    var attempt: String? { kind == nil ? id : ProcessorReference(lines[0].reference)?.attempt }

    var captured: Int64 { sum(.capture) + sum(.credit) - sum(.captureFailed) }
    var refunded: Int64 { sum(.refund) - sum(.refundFailed) }
    var disputed: Int64 { sum(.dispute) - sum(.disputeWon) }
    var isElsewhere: Bool { count(.elsewhere) > 0 }

    /// The money of its rows in the processor's batches, before fees.
    var batched: Int64 { captured - refunded - disputed - sum(.elsewhere) }

    /// The fees that the processor has kept from its payouts.
    var fees: Int64 {
        guard kind != nil, kind != .pix, kind != .sepa else { return 0 }
        return ProcessorTerms.fee(ofCharge: isElsewhere ? 0 : sum(.capture) + sum(.credit))
            + ProcessorTerms.disputeFee * Int64(count(.dispute))
    }

    var story: String {
        let moves = lines.map { "\($0.kind) \($0.amount)\($0.reference.isEmpty ? " unasked" : "")" }
        return "\(kind?.rawValue ?? "host") \(id): " + moves.joined(separator: ", ")
    }

    func sum(_ kind: ProcessorLine.Kind) -> Int64 {
        lines.reduce(0) { $1.kind == kind ? $0 + $1.amount : $0 }
    }

    func count(_ kind: ProcessorLine.Kind) -> Int { lines.count { $0.kind == kind } }
}
