import Primitives
import WebWire

/// A prompt on a payer's phone, which Paystack calls a transaction.
struct PaystackCharge: Sendable {
    enum State: Equatable {
        case waiting
        case paid(Timestamp)
        case failed(String)
    }

    let id: Int64
    let domain: String
    let reference: String
    let amount: Int64
    let currency: String
    let email: String
    let provider: String
    let metadata: JSONValue
    let createdAt: Timestamp
    /// On the test clock.
    let deadline: Timestamp
    var state = State.waiting
    var refunded: Int64 = 0

    var fee: Int64 { ProcessorTerms.fee(ofCharge: amount) }
    var paidAt: Timestamp? { if case .paid(let time) = state { time } else { nil } }

    var bill: PayerBill {
        let (word, acts): (String, [PayerAct]) =
            switch state {
            case .waiting: ("waiting", [.pay, .decline])
            case .paid: ("paid", [])
            case .failed: ("closed", [.pay])
            }
        return PayerBill(
            reference, method: provider, amount: amount, currency: currency, state: word, acts: acts
        )
    }

    var customer: JSONValue {
        [
            "id": JSONValue(id), "first_name": "", "last_name": "", "email": .string(email),
            "customer_code": "CUS_\(id)", "phone": "", "metadata": .null, "risk_action": "default",
            "international_format_phone": "",
        ]
    }

    /// - Parameter plan: Paystack writes the absent plan as null or as an empty object, by call.
    func json(plan: JSONValue = [:]) -> JSONValue {
        let (status, response) =
            switch state {
            case .waiting: ("ongoing", "The transaction is in progress")
            case .paid: (refunded == amount ? "reversed" : "success", "Approved")
            case .failed(let reason): ("failed", reason)
            }
        let (created, paid) = (createdAt.paystackDate, paidAt?.paystackDate ?? .null)
        let authorization: JSONValue = [
            "authorization_code": "AUTH_\(id)", "bin": "XXXXXX", "last4": "XXXX", "exp_month": "12",
            "exp_year": "9999", "channel": "mobile_money", "card_type": "",
            "bank": .string(provider), "brand": .string(provider), "reusable": false,
            "country_code": "\(currency.prefix(2))", "signature": "", "account_name": .null,
        ]
        return JSONValue.paystackNulls(
            "receipt_number message log fees_split order_id pos_transaction_data source "
                + "fees_breakdown connect"
        ).overlaid(by: [
            "id": JSONValue(id), "domain": .string(domain), "status": .string(status),
            "reference": .string(reference), "amount": JSONValue(amount),
            "requested_amount": JSONValue(amount), "currency": .string(currency),
            "fees": paidAt == nil ? .null : JSONValue(fee), "gateway_response": .string(response),
            "paid_at": paid, "paidAt": paid, "created_at": created, "createdAt": created,
            "transaction_date": created, "channel": "mobile_money", "ip_address": "127.0.0.1",
            "metadata": metadata, "authorization": authorization, "customer": customer,
            "plan": plan, "plan_object": [:], "split": [:], "subaccount": ["currency": .null],
        ])
    }
}

struct PaystackRefund: Sendable {
    enum Status: String { case pending, processed, failed }

    let id: Int64
    let charge: PaystackCharge
    let amount: Int64
    /// Nil for one that was made in the dashboard.
    let note: String?
    let createdAt: Timestamp
    var status = Status.pending
    var settlement: Int64?

    private var common: JSONValue {
        [
            "id": JSONValue(id), "integration": 1, "domain": .string(charge.domain),
            "status": .string(status.rawValue), "amount": JSONValue(amount),
            "currency": .string(charge.currency),
            "merchant_note": .string(note ?? "Refund for transaction \(charge.reference) by staff"),
            "customer_note": "", "refunded_by": "", "createdAt": createdAt.paystackDate,
            "deducted_amount": JSONValue(settlement == nil ? 0 : amount),
        ]
    }

    var created: JSONValue {
        common.overlaid(by: [
            "transaction": charge.json(), "channel": .null, "fully_deducted": false,
            "expected_at": createdAt.paystackDate, "updatedAt": createdAt.paystackDate,
        ])
    }

    /// As in Paystack's examples, a deducted one does not name its settlement.
    var listed: JSONValue {
        common.overlaid(
            by: .paystackNulls("dispute refunded_at bank_reference session_id settlement")
        )
        .overlaid(by: [
            "transaction": JSONValue(charge.id), "transaction_amount": JSONValue(charge.amount),
            "transaction_reference": .string(charge.reference),
            "fully_deducted": settlement == nil ? 0 : 1, "reason": "", "initiated_by": "",
            "customer": charge.customer.overlaid(by: ["metadata": ""]),
            "refund_type": amount == charge.amount ? "Full" : "Partial",
            "refund_channel": "mobile_money", "collect_account_number": false,
        ])
    }

    /// As in Paystack's examples, it has neither the id nor the note, and the amount is text.
    var event: JSONValue {
        [
            "status": .string(status.rawValue), "transaction_reference": .string(charge.reference),
            "refund_reference": .null, "amount": "\(amount)", "currency": .string(charge.currency),
            "integration": 1, "domain": .string(charge.domain),
        ]
    }
}

extension JSONValue {
    /// The members of both objects; the other's where both have one.
    func overlaid(by other: JSONValue) -> JSONValue {
        let added = other.members
        return .object(added + members.filter { own in !added.contains { $0.name == own.name } })
    }

    fileprivate static func paystackNulls(_ names: String) -> JSONValue {
        .object(names.split(separator: " ").map { Member(String($0), .null) })
    }
}

extension Timestamp {
    var paystackDate: JSONValue { "\(WebTime.rfc3339(self).dropLast()).000Z" }
}
