package import Connectors
package import ISO20022
import Payments
import Primitives

/// SEPA debits and their refunds, as orders in the folder of the gateway's bank. An order that is
/// delivered counts as accepted: the bank's files decide it (`DebitClearing.swift`).
package struct DebitConnector: Connector {
    package static let kind = "sepa"

    /// Both are nil until a link's settings give them.
    package var folder: String?
    package var profile: BankProfile?

    package init() {}

    package var abilities: LinkAbilities {
        var abilities = LinkAbilities()
        (abilities.holdsFirst, abilities.methods) = (true, [.sepaDebit])
        // The folder keeps both, as the bank has no room for them.
        (abilities.takesDerivedKeys, abilities.naming) = (true, .payment(nil))
        return abilities
    }

    package func message(for operation: LinkOperation) -> LinkMessage? {
        switch operation.kind {
        case .authorize:
            guard let mandate = operation.presence.regional?.mandate else { return nil }
            let terms = DebitOrder.Terms(
                reference: mandate.reference, signed: CivilDay(mandate.accepted),
                isRecurrent: mandate.isMultiUse, formerCreditor: mandate.formerCreditor)
            return order(operation, terms)
        case .refund: return order(operation, nil)
        case .reverse: return LinkMessage(DebitMessage.close(operation.attemptReference).encoded)
        case .increment, .verify, .prepare, .lookUp, .resume, .capture, .release: return nil
        }
    }

    private func order(_ operation: LinkOperation, _ mandate: DebitOrder.Terms?) -> LinkMessage? {
        guard let currency = operation.currency, currency.code == "eur" else { return nil }
        let billing = operation.method.billing
        let order = DebitOrder(
            DebitReference(operation.reference, isRefund: mandate == nil),
            amount: Money(minorUnits: operation.amount, currency: currency),
            payer: billing.name ?? "",
            address: billing.city.map { TownAndCountry(town: $0, country: billing.country ?? "") },
            merchant: operation.statementText ?? operation.merchantName, mandate: mandate,
            decided: operation.trace.transmittedAt)
        guard operation.hasDerivedKey else { return LinkMessage(DebitMessage.order(order).encoded) }
        let key = operation.idempotencyKey()
        return LinkMessage(DebitMessage.keyed(order, key: key, operation.reference).encoded)
    }

    package func read(_ answer: LinkMessage, to operation: LinkOperation) -> Reading {
        switch (try? OrderFolder.Fate(encoded: answer.bytes), operation.kind) {
        case (.delivered?, _): .accepted(ProcessorFacts(id: operation.attemptReference.attempt))
        case (.closed?, .reverse): .approved()
        case (.closed?, .refund): .declined(Decline(reason: .generic, responseCode: "erased"))
        case (.closed?, _): .rejected
        case (.repeated?, _): .keyUsed
        case (nil, _): .unknown
        }
    }

    package func name(of message: LinkMessage) -> String {
        switch try? DebitMessage(encoded: message.bytes) {
        case .order(let order)?, .keyed(let order, _, _)?:
            order.id.isRefund ? "pain.001" : "pain.008"
        case .close?, nil: "close"
        }
    }

    package func summary(of answer: LinkMessage) -> AnswerSummary {
        let fate = try? OrderFolder.Fate(encoded: answer.bytes)
        return AnswerSummary(isApproval: fate == .delivered, responseCode: fate?.rawValue)
    }
}

/// A shard's request to the owner of the link.
enum DebitMessage: BinaryCodable {
    case order(DebitOrder)
    /// Rules out the delivery of a debit, unless that has begun.
    case close(ProcessorReference)
    /// A debit with its derived key and its whole reference. From version 21 of the cluster on.
    case keyed(DebitOrder, key: String, ProcessorReference)

    func encode(to writer: inout ByteWriter) {
        switch self {
        case .order(let order): writer.fields(true, order)
        case .close(let reference): writer.fields(false, reference)
        case .keyed(let order, let key, let reference): writer.fields(2, order, key, reference)
        }
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        switch try reader.readByte() {
        case 0: self = .close(try reader.field())
        case 1: self = .order(try reader.field())
        case 2: self = .keyed(try reader.field(), key: try reader.field(), try reader.field())
        default: throw .invalid(what: "debit message", offset: reader.offset - 1)
        }
    }
}
