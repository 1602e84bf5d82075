import Primitives
import WebWire

/// The daily payment accounting reports, with only the rows of captures, refunds and failures.
struct AdyenAccounting: Sendable {
    enum RecordType: String {
        case capture = "SentForSettle"
        case refund = "SentForRefund"
        case captureFailed = "CaptureFailed"
        case refundFailed = "RefundFailed"
    }

    /// By account and day.
    private var rows: [String: [CivilDay: [String]]] = [:]

    private static let prefix = "payments_accounting_report_"
    private static let header =
        "Company Account,Merchant Account,Psp Reference,Merchant Reference,Payment Method,"
        + "Booking Date,TimeZone,Record Type,Payment Currency,Captured (PC),"
        + "Modification Merchant Reference,Modification Psp Reference"

    mutating func add(
        _ order: AdyenModification, as type: RecordType, of payment: AdyenPaymentRecord,
        _ turn: ProcessorTurn
    ) {
        var fields: [String] = [payment.pspReference, payment.reference, payment.method]
        let isDebit = type == .refund || type == .captureFailed
        fields += [turn.clock.text(joint: " "), "UTC", type.rawValue]
        fields += [order.amount.currency, (isDebit ? "-" : "") + order.amount.decimal]
        fields += [order.reference ?? "", order.pspReference]
        rows[payment.account, default: [:]][turn.today, default: []].append(
            AdyenBatches.text(payment.account, fields))
    }

    /// Nil for another name, and until the day is over.
    func report(named name: String, of account: String, today: CivilDay) -> WebResponse? {
        let date = name.dropFirst(Self.prefix.count).dropLast(4)
        guard name == "\(Self.prefix)\(date).csv",
            let day = CivilDay(date.split(separator: "_").joined(separator: "-")), day < today
        else { return nil }
        let lines: [String] = rows[account]?[day] ?? []
        let text = ([Self.header] + lines).joined(separator: "\n") + "\n"
        return WebResponse(200, headers: [("Content-Type", "text/csv")], body: Array(text.utf8))
    }
}
