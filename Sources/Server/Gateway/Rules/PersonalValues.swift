import Payments
import Primitives
package import Records
import Risk

/// The texts of a row by which lists and counts know a person.
package struct PersonalValues {
    private let owner: MerchantMode
    private var customer: CustomerID?
    /// Only those that an erasure removes.
    private var texts = FreeTexts()
    private var instruments: [Instrument] = []
    private var payers: [Payer] = []

    /// Nil for a row without any. Earlier states and copies count too.
    package init?(_ row: GatewayAggregate) {
        switch row {
        case .payment(let recorded):
            let payment = recorded.payment
            owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
            add(payment)
            for event in recorded.events { add(event) }
        case .eventCopy(let copy):
            owner = copy.record.owner
            for record in [copy.record, copy.before] { if let record { add(record) } }
        case .idempotency(let key, _):
            guard case .completed(.record(let record)) = key.state else { return nil }
            owner = record.owner
            add(record)
        default:
            guard let record = row.record else { return nil }
            owner = record.owner
            add(record)
        }
    }

    private mutating func add(_ record: MerchantRecord) {
        // An item of a list leads to no other one.
        guard record.kind.policy.step != .mentions else { return }
        texts = texts.with(record.texts.subtracting(record.erased.texts))
        switch record {
        case .customer(let found): customer = found.id
        case .method(let method):
            instruments.append(method.instrument)
            texts = texts.with("ip_address", [method.mandate?.mandate.ipAddress], identifies: true)
        default: break
        }
    }

    private mutating func add(_ payment: Payment) {
        add(payment.terms)
        add(payment.method, nil)
        for attempt in payment.attempts { add(attempt.method, attempt.presence) }
        add(payment.deferral?.method, payment.deferral?.presence)
        for refund in payment.refunds { texts = texts.with(refund.metadata) }
        for dispute in payment.disputes { texts = texts.with(dispute.evidence + dispute.metadata) }
    }

    private mutating func add(_ event: PaymentEvent) {
        switch event {
        case .created(let facts):
            add(facts.terms)
            add(facts.method, nil)
        case .updated(let terms, let method):
            add(terms)
            add(method, nil)
        case .actionRequired(let challenge): add(challenge.method, challenge.presence)
        case .deferral(.begun(let deferral)): add(deferral.method, deferral.presence)
        default: break
        }
    }

    private mutating func add(_ terms: PaymentTerms) {
        texts = texts.with(terms.texts.subtracting(terms.erased.texts))
    }

    private mutating func add(_ method: PaymentMethodSnapshot?, _ presence: ConfirmationContext?) {
        texts = texts.with(method?.billing.texts)
        if let method { instruments.append(method.instrument) }
        if let payer = presence?.screening?.payer { payers.append(payer) }
    }

    package var all: [PersonalValue] {
        let ids =
            [customer?.description] + payers.flatMap { [$0.address, $0.device] }
            + instruments.map(\.fingerprint)
        return texts.with("id", ids, identifies: true).entries.map {
            PersonalValue(text: $0.text, identifies: $0.identifies && !Self.isLabel($0))
        }
    }

    /// A merchant's note such as `reseller` or `tier-2` is about many customers. A member's number
    /// or an e-mail address is not.
    private static func isLabel(_ entry: FreeTexts.Entry) -> Bool {
        (entry.field == "description" || entry.field.hasPrefix("metadata["))
            && !entry.text.contains("@") && entry.text.count(where: \.isNumber) < 4
    }

    var trails: [Trail] {
        let emails = texts.entries.filter { $0.identifies && $0.name.hasSuffix("email") }
        var trails = [Trail(of: owner, customer: customer)]
        trails += Set(emails.map(\.text)).sorted().map { Trail(of: owner, email: $0) }
        trails += instruments.map { Trail(of: owner, instrument: $0) }
        return trails + payers.map { Trail(of: owner, payer: $0) }
    }
}

/// A value that an erasure removes from a person's rows.
package struct PersonalValue: Hashable, Sendable {
    package let text: String
    let identifies: Bool

    package static func id(_ text: String) -> Self { Self(text: text, identifies: true) }

    /// A city or an article in a list of strings is about many payers, and one payer's erasure must
    /// not take it out of the merchant's rules.
    package func namesPerson(in list: ValueList.ItemType) -> Bool {
        switch list {
        case .country: false
        case .string, .exactString: identifies
        case .email, .address, .customer, .card, .debitAccount: true
        }
    }
}
