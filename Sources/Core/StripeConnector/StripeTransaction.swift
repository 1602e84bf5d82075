import Connectors
import Payments
import Primitives
import WebWire

/// A balance transaction whose source is expanded.
struct StripeTransaction {
    var line: BookLine
    /// Of a capture: the status of its charge, and the amount that the charge has captured.
    let chargeStatus: String?
    private let captured: BookAmount?
    private let releasesRest: Bool
    /// See `ProcessorBooks.formerBatch`.
    private let isFormer: Bool

    /// Before the version of March 2025, a partial capture is a charge of the whole hold, and a
    /// refund of the rest with this category. Other software at the account may still capture so.
    static let restCategory = "partial_capture_reversal"

    /// The types that version 19 knows, beside the adjustments of disputes.
    private static let formerTypes: Set<String?> = [
        "charge", "payment", "refund", "payment_refund", "refund_failure", "payment_failure_refund",
        "stripe_fee", "stripe_fx_fee", "tax_fee", "payout", "payout_cancel", "payout_failure",
        "reserved_funds", "reserve_hold", "reserve_release", "reserve_transaction",
        "payment_network_reserve_hold", "payment_network_reserve_release",
        "payout_minimum_balance_hold", "payout_minimum_balance_release",
    ]

    init(_ transaction: JSONValue, isFormer: Bool = false) throws(BooksFault) {
        self.isFormer = isFormer
        guard let net = transaction.amount("net"), let fee = transaction.amount("fee"),
            var gross = transaction.amount("amount"), gross.units - fee.units == net.units
        else { throw .unreadable("the amounts of a balance transaction do not add up") }
        let source = transaction["source"]
        releasesRest = !isFormer && transaction["reporting_category"].text == Self.restCategory
        let type = transaction["type"].text
        let isKnown =
            !isFormer || Self.formerTypes.contains(type)
            || type == "adjustment" && source["object"] == "dispute"
        let kind =
            releasesRest || !isKnown ? .other : Self.kind(of: transaction, amount: gross.units)
        let original = source.amount(kind == .capture ? "amount_captured" : "amount")
        if let original, original.currency != gross.currency {
            gross = BookAmount(original.units * gross.units.signum(), original.currency)
        }
        chargeStatus = kind == .capture ? source["status"].text : nil
        captured = kind == .capture ? original : nil
        line = BookLine(
            kind, reference: source.reference, id: source.objectID ?? transaction.objectID ?? "",
            gross: gross, net: net, fee: fee.units, attemptID: source["payment_intent"].objectID,
            merchant: source.merchant, at: transaction.time("created"))
    }

    private static func kind(of transaction: JSONValue, amount: Int64) -> BookLine.Kind {
        switch transaction["type"].text {
        case "payment_refund" where amount > 0: .refundReturned
        // Without an amount it is the fee for an answer, or the return of that fee.
        case "adjustment" where transaction["source"]["object"] == "dispute":
            amount == 0 ? .fee : amount < 0 ? .chargeback : .chargebackReversed
        case "adjustment": StripeTypes.kind(transaction["reporting_category"].text)
        case let type: StripeTypes.kind(type)
        }
    }

    /// The intent that has to be read for our reference. A charge has a copy of the intent's
    /// metadata, and our own refunds have theirs.
    var unnamedIntent: String? {
        if isFormer {
            return line.kind == .chargeback || line.kind == .chargebackReversed
                ? line.attemptID : nil
        }
        return line.reference == nil && line.kind != .capture && line.kind != .fee
            ? line.attemptID : nil
    }

    /// The lines of a list, in which movements that undo each other are joined.
    static func lines(of all: [StripeTransaction]) -> [BookLine] {
        let all = withoutRests(all)
        // The two lines of a failed debit leave only a cost. Either one alone becomes a break.
        let undone = Set(all.filter { $0.chargeStatus == "failed" }.compactMap(\.line.attemptID))
            .intersection(
                all.filter { $0.line.kind == .captureReturned }.compactMap(\.line.attemptID))
        return all.map { one in
            let line = one.line
            let isUndone = line.attemptID.map(undone.contains) == true
            guard one.chargeStatus == "failed" || isUndone && line.kind == .captureReturned else {
                return line
            }
            return BookLine(
                isUndone ? .fee : .other, id: line.id, net: line.net, fee: line.fee, at: line.at)
        }
    }

    /// Takes the rest of a hold off its capture. Either one alone becomes a break.
    private static func withoutRests(_ given: [StripeTransaction]) -> [StripeTransaction] {
        var rests: [String: Int] = [:]
        for (place, one) in given.enumerated() where one.releasesRest {
            if let intent = one.line.attemptID { rests[intent] = place }
        }
        guard !rests.isEmpty else { return given }
        var (all, joined) = (given, Set<Int>())
        for (place, one) in given.enumerated() {
            guard let captured = one.captured, let intent = one.line.attemptID,
                let rest = rests.removeValue(forKey: intent),
                given[rest].line.net.currency == one.line.net.currency
            else { continue }
            all[place].line.gross = captured
            all[place].line.net.units += given[rest].line.net.units
            all[place].line.fee += given[rest].line.fee
            joined.insert(rest)
        }
        return all.indices.filter { !joined.contains($0) }.map { all[$0] }
    }
}
