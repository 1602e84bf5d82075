import Acquirer
import Connectors
import ISO8583
import Links
import Payments
import ProcessorHost
import Processors

/// One payment as its processor's journal has it.
struct JournaledPayment {
    let id: String
    /// Nil for the ISO 8583 host.
    let kind: ProcessorKind?
    /// Whether the processor pays the merchant, and not the gateway.
    let isPaidToMerchant: Bool
    /// Whether the processor has captured it without an order.
    let isCapturedUnasked: Bool
    let lines: [ProcessorLine]

    /// In the order of their first lines.
    static func all(at processor: WorldProcessor) -> [JournaledPayment] {
        let lines = processor.lines.filter { $0.kind != .payout }
        var groups = Dictionary(grouping: lines, by: \.payment)
        return lines.map(\.payment).compactMap { id in
            groups.removeValue(forKey: id).map { own in
                JournaledPayment(
                    id: id, kind: processor.kind,
                    isPaidToMerchant: processor.link.payee == .merchant,
                    isCapturedUnasked: processor.acts.contains {
                        $0.payment == id && $0.act == .capture($0.act.amount)
                    }, lines: own)
            }
        }
    }

    static func all(atHost rows: [AcquirerTransaction]) -> [JournaledPayment] {
        Dictionary(grouping: rows, by: \.key.reference).sorted { $0.key < $1.key }.compactMap {
            id, rows in
            let lines = rows.flatMap { row -> [ProcessorLine] in
                guard let approval = row.approval else { return [] }
                let moves: [(ProcessorLine.Kind, Int64)] =
                    row.kind == .refund
                    ? [(.refund, row.amount)]
                    : [(.hold, row.amount), (.capture, approval.capturedAmount)]
                return moves.map {
                    ProcessorLine(
                        $0, account: "", payment: id, reference: id, amount: $1,
                        currency: row.currencyCode)
                }
            }
            return lines.isEmpty
                ? nil
                : JournaledPayment(
                    id: id, kind: nil, isPaidToMerchant: false, isCapturedUnasked: false,
                    lines: lines)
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
