import Payments
import Primitives
import Records
import WebWire

extension Device: APIObject {
    var resource: APIResource { .devices }
    var shownID: String? { id.description }

    func write(to writer: inout JSONWriter, _: Expansion) {
        writeStanding(to: &writer)
        // Left out otherwise, as earlier events have to keep their bytes.
        if let app = maker?.app { writer.member("application", app.description) }
        writer.member("conflict_count", Int64(clamping: conflictCount))
        writer.member("created", created.seconds)
        writer.member("label", registration.label)
        writer.member("last_upload_at", lastUpload?.seconds)
        writer.metadata(registration.metadata)
        writer.member("missing_count", Int64(numbers.missingCount))
        writer.member("public_key", Base64URL.encoded(registration.publicKey))
        writer.member("upload_path", DeviceAddress(self).path)
    }

    /// The members that the device itself may see.
    func writeStanding(to writer: inout JSONWriter) {
        writer.member("id", id.description)
        writer.member("object", "device")
        writer.array("gaps") { writer in
            for gap in numbers.gaps {
                writer.object {
                    $0.member("first", Int64(gap.lowerBound))
                    $0.member("last", Int64(gap.upperBound))
                }
            }
        }
        writer.member("last_number", Int64(numbers.last))
        writer.member("livemode", owner.isLive)
        writer.member("status", isRevoked ? "revoked" : "active")
    }
}

extension DeviceSale: APIObject {
    var resource: APIResource { .devices }
    var shownID: String? { id.description }

    func write(to writer: inout JSONWriter, _: Expansion) {
        writer.member("id", id.description)
        writer.member("object", "device_sale")
        facts.write(to: &writer)
        writer.member("code", refusal?.rawValue)
        writer.array("conflicts") { writer in
            for conflict in conflicts { writer.object { conflict.facts.write(to: &$0) } }
        }
        writer.member("created", received.seconds)
        writer.member("device", facts.device.description)
        writer.member("livemode", owner.isLive)
        writer.member("number", Int64(facts.number))
        writer.member("payment_intent", payment?.description)
        writer.member("status", refusal == nil ? "accepted" : "refused")
    }
}

extension SaleHeader {
    fileprivate func write(to writer: inout JSONWriter) {
        writer.member("amount", amount.minorUnits)
        writer.member("currency", amount.currency.code)
        writer.member("stored_at", storedAt.seconds)
    }
}

/// The answer to one sale of an upload. It never has the issuer's decision, so that a stolen device
/// is of no use for testing cards.
enum SaleResult {
    case recorded(DeviceSale)
    case conflict(with: DeviceSale)
    /// Final, and without a record.
    case rejected(Rejection)
    /// The device keeps the sale.
    case retry(Delay)

    enum Rejection: String {
        case malformed = "sale_malformed"
        case signatureInvalid = "signature_invalid"
        case deviceRevoked = "device_revoked"
        case numberClosed = "number_closed"
    }

    enum Delay: String {
        case unavailable
        case noLink = "no_link"
        case keyUnknown = "intake_key_unknown"
        case notAttempted = "not_attempted"
    }

    func write(to writer: inout JSONWriter, number: UInt64?) {
        let row: (status: String, code: String?, sale: DeviceSale?, payment: PaymentID?) =
            switch self {
            case .recorded(let sale) where sale.refusal == nil:
                ("accepted", nil, sale, sale.payment)
            case .recorded(let sale): ("refused", sale.refusal?.rawValue, sale, nil)
            case .conflict(let sale): ("conflict", "number_reused", sale, nil)
            case .rejected(let reason): ("refused", reason.rawValue, nil, nil)
            case .retry(let reason): ("retry", reason.rawValue, nil, nil)
            }
        writer.member("number", number.map { Int64($0) })
        writer.member("status", row.status)
        writer.member("code", row.code)
        writer.member("sale", row.sale?.id.description)
        writer.member("payment_intent", row.payment?.description)
    }
}
