import Billing
import Payments
import Primitives
import Records
import WebWire

/// Gives a customer back to Stripe, with the changes that were made here. The markers go last.
public struct Returning {
    private typealias Pair = (here: Subscription, there: SourceSide.Subscription)

    private let sides: BothSides
    private let pairs: [Pair]

    public init(_ sides: BothSides) {
        self.sides = sides
        pairs = sides.handover.promises.compactMap { promise in
            guard let here = sides.here[promise.subscription], let there = sides.there(here.id)
            else { return nil }
            return (here, there)
        }
    }

    /// The subscriptions that would go back.
    public var count: Int { pairs.count }

    /// Freezes the customer here. It has to share an entry with the check of `obstacle`.
    public var beginning: HandoverChange {
        var change = HandoverChange(sides)
        change.enter(.returning(sides.handover.promises))
        change.place(isAtSource: true)
        return change
    }

    /// The reason for the customer to stay here.
    public var obstacle: Stay? {
        guard let details = sides.customer.details else {
            // Its deletion goes back as the end of its subscriptions.
            let endedCount = pairs.count { $0.here.status.ended != nil }
            return endedCount == max(1, sides.handover.promises.count) ? nil : Stay(.deletedHere)
        }
        guard let theirs = sides.source.details, pairs.count == sides.handover.promises.count else {
            return sides.source.obstacle ?? Stay(.unreadable)
        }
        if let doubt = sides.source.balanceDoubt { return doubt }
        let billing = details.billing
        for id in billing.subscriptions where sides.here[id]?.custody == .own {
            // Stripe's side lacks one that it has ended, so only its id tells that it was imported.
            return id.stem.text.hasSuffix(Alias.mark) || sides.there(id) != nil
                ? Stay(.periodEnded) : Stay(.changedHere, "subscriptions")
        }
        for (promise, (here, there)) in zip(sides.handover.promises, pairs) {
            if let reason = reason(against: here, there, promise) {
                return Stay(reason, there.foreign)
            }
        }
        let (other, source) = (theirs.billing, sides.source)
        let differences = [
            ("invoices", !billing.invoices.isEmpty),
            ("invoice_items", !billing.pendingItems.isEmpty),
            ("payment_methods", sides.hasOtherCards),
            ("discount", lasting(billing.discount) != lasting(other.discount)),
            ("tax_exempt", billing.taxExemption != other.taxExemption),
            (
                "currency",
                billing.balance != 0 && source.currency ?? billing.currency != billing.currency
            ),
        ]
        return differences.first { $0.1 }.map { Stay(.changedHere, $0.0) }
    }

    private func lasting(_ discount: Discount?) -> DiscountID? {
        discount?.end.map { $0 <= sides.now } == true ? nil : discount?.id
    }

    private func reason(
        against here: Subscription, _ there: SourceSide.Subscription, _ promise: Handover.Promise
    ) -> StayReason? {
        guard !there.hasEnded, sides.now < promise.until else { return .periodEnded }
        guard !sides.isSoon(promise.until) else { return .renewsSoon }
        guard here.invoices.isEmpty else { return .changedHere }
        guard here.status.ended == nil else { return nil }
        let terms = here.terms(from: promise.until)
        let isSame = terms == promise.terms || terms == there.copy?.terms(from: promise.until)
        return isSame && here.cancellation?.at ?? promise.until == promise.until
            ? nil : .changedHere
    }

    var step: HandoverStep {
        let marker = sides.marker
        let ended = pairs.first {
            $0.there.hasEnded && marker.ends($0.there.json) && $0.here.status.ended == nil
        }
        if let ended { return staying(Stay(.periodEnded, ended.there.foreign)) }
        guard pairs.count == sides.handover.promises.count else {
            return staying(Stay(.unreadable))
        }
        if let doubt = sides.source.balanceDoubt, sides.customer.details != nil {
            return staying(doubt)
        }
        let writes: [SourceWrite]
        if let write = customerWrite, sides.sent[write] != .accepted {
            writes = [write]
        } else if let step = HandoverStep.balancing(sides) {
            guard case .write(let posts) = step else { return step }
            writes = posts
        } else {
            writes = pairs.compactMap(write)
        }
        if let refused = writes.first(where: { sides.sent[$0] == .rejected }) {
            return staying(Stay(.refusedByStripe, refused.object))
        }
        guard writes.isEmpty else { return .write(writes) }
        var change = HandoverChange(sides)
        for (var subscription, _) in pairs {
            // No mirror may revive one that was canceled here.
            subscription.custody = subscription.status.ended == nil ? .source : .own
            change.move.handed.append(subscription)
        }
        change.rest(with: [], isAtSource: true)
        return .commit(change)
    }

    /// The check of the promises then finds the subscriptions that have gone back already.
    private func staying(_ stay: Stay) -> HandoverStep {
        var change = HandoverChange(sides)
        change.rest(with: sides.handover.promises, isAtSource: false)
        change.findings = [sides.finding(stay)]
        return .commit(change)
    }

    private func write(_ pair: Pair) -> SourceWrite? {
        let (here, there) = pair
        guard !there.hasEnded else { return nil }
        guard here.status.ended == nil else { return SourceWrite(.cancel, there.foreign) }
        let isRevived = here.cancellation != nil && there.json["cancel_at_period_end"] != true
        guard sides.marker.isOn(there.json) || isRevived else { return nil }
        var form: SourceWrite.Form = [
            ("cancel_at_period_end", "\(here.cancellation != nil)"), (Marker.parameter, ""),
        ]
        if let copy = there.copy {
            form += SourceWrite.form(from: copy.metadata, to: here.metadata)
            form += SourceWrite.form("description", from: copy.description, to: here.description)
            form += card("default_payment_method", from: copy.defaultMethod, to: here.defaultMethod)
        }
        if here.cancellation != nil {
            form.append(("cancellation_details[feedback]", here.cancellationDetails.feedback))
            form.append(("cancellation_details[comment]", here.cancellationDetails.comment))
        }
        return SourceWrite(.unmark, there.foreign, form)
    }

    private var customerWrite: SourceWrite? {
        guard let new = sides.customer.details, let old = sides.source.details else { return nil }
        var form = SourceWrite.form(from: old.metadata, to: new.metadata)
        form += SourceWrite.form("description", from: old.description, to: new.description)
        form += SourceWrite.form("name", from: old.contact.name, to: new.contact.name)
        form += SourceWrite.form("email", from: old.contact.email, to: new.contact.email)
        form += SourceWrite.form("phone", from: old.contact.phone, to: new.contact.phone)
        form += SourceWrite.form(
            "invoice_settings[footer]", from: old.billing.footer, to: new.billing.footer)
        form += card(
            "invoice_settings[default_payment_method]", from: old.defaultMethod,
            to: new.defaultMethod)
        let address = Self.form("address", of: new.contact)
        if address.map(\.1) != Self.form("address", of: old.contact).map(\.1) { form += address }
        if let shipping = new.shipping, shipping != old.shipping {
            form += [("shipping[name]", shipping.name ?? ""), ("shipping[phone]", shipping.phone)]
            form += Self.form("shipping[address]", of: shipping)
        } else if new.shipping != old.shipping {
            form.append(("shipping", ""))
        }
        return form.isEmpty ? nil : SourceWrite(.customer, sides.source.foreign, form)
    }

    private func card(_ name: String, from old: PaymentMethodID?, to new: PaymentMethodID?)
        -> SourceWrite.Form
    {
        old == new ? [] : [(name, new.flatMap { sides.source.cards[$0] } ?? "")]
    }

    private static func form(_ name: String, of address: BillingDetails) -> SourceWrite.Form {
        let parts = [
            ("line1", address.line1), ("line2", address.line2), ("city", address.city),
            ("state", address.state), ("postal_code", address.postalCode),
            ("country", address.country),
        ]
        return parts.map { ("\(name)[\($0.0)]", $0.1 ?? "") }
    }
}
