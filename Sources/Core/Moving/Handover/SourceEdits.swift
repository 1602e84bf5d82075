public import Payments
import Primitives
public import Records

/// Follows the fields of a moved customer that have changed only at Stripe: a three-way merge whose
/// base is the last read.
public struct SourceEdits: Sendable {
    private let base: Set<UInt64>
    private let attached: Set<PaymentMethodID>
    /// Those of them that cannot pay here.
    public var unusable: Set<PaymentMethodID> = []
    /// The base of the next merge.
    public private(set) var seen: [UInt64] = []
    /// The fields that have changed on both sides. They keep their values from here.
    public private(set) var conflicts: [String] = []

    /// - Parameters:
    ///   - base: empty for a customer that release 0.4.0 has cut over.
    ///   - attached: the customer's methods here, once this read is stored.
    public init(base: [UInt64] = [], attached: Set<PaymentMethodID> = []) {
        (self.base, self.attached) = (Set(base), attached)
    }

    public mutating func merged(_ here: Customer.Details, _ there: Customer.Details)
        -> Customer.Details
    {
        var next = here
        func address(_ contact: BillingDetails) -> BillingDetails {
            var address = contact
            (address.name, address.email, address.phone) = (nil, nil, nil)
            return address
        }
        let (ours, theirs) = (here.contact, there.contact)
        next.contact = pick("address", address(ours), address(theirs))
        next.contact.name = pick("name", ours.name, theirs.name)
        next.contact.email = pick("email", ours.email, theirs.email)
        next.contact.phone = pick("phone", ours.phone, theirs.phone)
        next.shipping = pick("shipping", here.shipping, there.shipping)
        next.description = pick("description", here.description, there.description)
        next.metadata = merged(here.metadata, there.metadata)
        next.profile = pick("names or locales", here.profile, there.profile)
        let (old, new) = (here.billing, there.billing)
        next.billing.taxExemption = pick("tax_exempt", old.taxExemption, new.taxExemption)
        next.billing.taxIDs = pick("tax_ids", old.taxIDs, new.taxIDs)
        next.billing.footer = pick("footer", old.footer, new.footer)
        next.billing.customFields = pick("custom_fields", old.customFields, new.customFields)
        // Other customers' redemptions change a discount's coupon.
        if pick("discount", old.discount?.id, new.discount?.id) != old.discount?.id {
            if case .amount(let money)? = new.discount?.coupon.reduction,
                money.currency != old.currency ?? money.currency
            {
                conflicts.append("discount")
            } else {
                next.billing.discount = new.discount
            }
        }
        let card = card(here.defaultMethod, there.defaultMethod)
        next.defaultMethod = card.flatMap { attached.contains($0) ? $0 : nil }
        if card != here.defaultMethod { next.billing.chosenSource = new.chosenSource }
        let sources = old.sources + new.sources.filter { !old.sources.contains($0) }
        next.billing.sources = Array(
            sources.filter(attached.contains).prefix(CustomerBilling.sourceCountMax))
        return next
    }

    /// `PromiseCheck` follows the terms.
    public mutating func merged(_ here: Subscription, _ there: Subscription) -> Subscription {
        var next = here
        next.description = pick("description", of: here.id, here.description, there.description)
        next.metadata = merged(of: here.id, here.metadata, there.metadata)
        next.defaultMethod = card(of: here.id, here.defaultMethod, there.defaultMethod)
        return next
    }

    /// Key by key.
    private mutating func merged(of id: SubscriptionID? = nil, _ here: Metadata, _ there: Metadata)
        -> Metadata
    {
        var next: Metadata = []
        let added = there.filter { entry in !here.contains { $0.key == entry.key } }
        for key in (here + added).map(\.key).sorted() {
            let (name, base) = ("metadata[\(key)]", base)
            let presence = Self.digest("key", id, key)
            func isUnchanged(_ value: String?) -> Bool {
                value.map { base.contains(Self.digest(name, id, $0)) } ?? !base.contains(presence)
            }
            var value = here.first { $0.key == key }?.value
            let theirs = there.first { $0.key == key }?.value
            if let theirs { seen += [presence, Self.digest(name, id, theirs)] }
            if value != theirs, !base.isEmpty, !isUnchanged(theirs) {
                if isUnchanged(value) { value = theirs } else { conflicts.append("metadata") }
            }
            if let value { next.append(MetadataEntry(key: key, value: value)) }
        }
        if next.isWithinLimits { return next }
        conflicts.append("metadata")
        return here
    }

    private mutating func card(
        of id: SubscriptionID? = nil, _ here: PaymentMethodID?, _ there: PaymentMethodID?
    ) -> PaymentMethodID? {
        let name = "default_payment_method"
        let (ours, theirs) = (Self.digest(name, id, here), Self.digest(name, id, there))
        // Stripe's default is also nil where it is of a kind that stays, so a good card remains.
        if there.map({ !attached.contains($0) || unusable.contains($0) }) ?? (id == nil),
            here != there
        {
            if there != nil, !base.contains(theirs) { conflicts.append(name) }
            if base.contains(ours) { seen.append(ours) }
            return here
        }
        // A subscription without a card of its own has its customer's.
        let isLost = here.map { !attached.contains($0) } ?? (id == nil)
        if base.contains(theirs) || ours == theirs || base.contains(ours) || isLost {
            seen.append(theirs)
            // Stripe's default also takes over when another that was chosen here is removed.
            let chosenHere = Self.digest("chosen here", id, true)
            guard base.contains(theirs), !isLost || here == nil && !base.contains(chosenHere)
            else { return there }
            if here != nil, here != there { seen.append(chosenHere) }
            return here
        }
        // It stays unseen, and so takes over once the card from here is removed.
        if id == nil { conflicts.append(name) }
        return here
    }

    private mutating func pick<Value: BinaryField>(
        _ name: String, of id: SubscriptionID? = nil, _ here: Value, _ there: Value
    ) -> Value {
        let (ours, theirs) = (Self.digest(name, id, here), Self.digest(name, id, there))
        seen.append(theirs)
        guard ours != theirs, !base.contains(theirs) else { return here }
        guard !base.contains(ours) else { return there }
        // Without a base the side is unknown, and only amounts are worth a finding.
        if !base.isEmpty || name == "tax_exempt" || name == "discount" { conflicts.append(name) }
        return here
    }

    private static func digest(_ name: String, _ id: SubscriptionID?, _ value: some BinaryField)
        -> UInt64
    {
        var writer = ByteWriter()
        writer.fields(name, id, value)
        return writer.changeDigest
    }
}

extension ByteWriter {
    /// FNV-1a. Only the merchant's own changes could make two values collide.
    var changeDigest: UInt64 {
        bytes.reduce(14_695_981_039_346_656_037) { ($0 ^ UInt64($1)) &* 1_099_511_628_211 }
    }
}
