import Payments

/// Which references of an answer are to be shown as whole objects.
struct Expansion: Sendable {
    /// By member name. Nothing depends on their order.
    private var children: [String: Expansion] = [:]
    private var methods: [PaymentMethodID: PaymentMethod] = [:]
    private var customers: [CustomerID: Customer] = [:]

    static let none = Expansion()

    /// The deepest path that the API has; without a bound, a payment could hold itself.
    private static let depthMax = 4
    /// More than every expandable member of every object.
    private static let pathCountMax = 100

    /// The expansion below a member; nil when the member stays a reference.
    subscript(_ name: String) -> Expansion? { children[name] }

    // MARK: Payment methods

    /// Whether payment methods are to be shown whole: payments keep only a part of them.
    var showsMethods: Bool {
        children.contains { $0.key == "payment_method" || $0.value.showsMethods }
    }

    /// Whether customers are to be shown whole.
    var showsCustomers: Bool {
        children.contains { $0.key == "customer" || $0.value.showsCustomers }
    }

    /// A method that is to be shown whole, if it was brought.
    func method(_ id: PaymentMethodID) -> PaymentMethod? { methods[id] }
    func customer(_ id: CustomerID) -> Customer? { customers[id] }

    /// The same expansion, with the objects that it shows.
    func bringing(
        _ methods: [PaymentMethodID: PaymentMethod], _ customers: [CustomerID: Customer]
    ) -> Expansion {
        var brought = self
        brought.methods = methods
        brought.customers = customers
        brought.children = children.mapValues { $0.bringing(methods, customers) }
        return brought
    }

    // MARK: Reading

    /// Reads `expand` and checks every path against the members of `root`.
    static func read(
        _ parameters: inout Parameters, root: ExpandableObject
    ) throws(APIError) -> Expansion {
        var expansion = Expansion()
        let paths = try parameters.takeArray("expand")
        guard paths.count <= pathCountMax else {
            throw .invalid(
                "You cannot expand more than \(pathCountMax) properties.", param: "expand")
        }
        for path in paths {
            let names = path.split(separator: ".", omittingEmptySubsequences: false).map(
                String.init)
            guard names.count <= depthMax else {
                throw .invalid(
                    "You cannot expand more than \(depthMax) levels of a property. Property: "
                        + APIError.shown(path), param: "expand")
            }
            guard root.canExpand(names[...]) else {
                throw .invalid(
                    "This property cannot be expanded (\(APIError.shown(path))).", param: "expand")
            }
            expansion.insert(names[...])
        }
        return expansion
    }

    private mutating func insert(_ names: ArraySlice<String>) {
        guard let name = names.first else { return }
        children[name, default: Expansion()].insert(names.dropFirst())
    }
}

/// An object of the API, as far as its expandable members go.
enum ExpandableObject: Sendable {
    case paymentIntent, paymentMethod, charge, refund, balanceTransaction
    /// The source of a balance transaction.
    case balanceSource
    indirect case list(ExpandableObject)
    case customer, payout
    case session, paymentLink, lineItem, price
    /// Or a fraud warning, or a review.
    case dispute
    case outcome
    /// One without members that can be shown whole.
    case plain

    private enum Member {
        case object(ExpandableObject)
        /// A reference that is always null here: it can be expanded, to null.
        case absent
    }

    fileprivate func canExpand(_ names: ArraySlice<String>) -> Bool {
        guard let name = names.first, let member = member(name) else { return false }
        let rest = names.dropFirst()
        return switch member {
        case .absent: rest.isEmpty
        case .object(let object): rest.isEmpty || object.canExpand(rest)
        }
    }

    private func member(_ name: String) -> Member? {
        switch self {
        case .paymentIntent:
            switch name {
            case "latest_charge": .object(.charge)
            case "payment_method": .object(.paymentMethod)
            case "customer": .object(.customer)
            case "review": .object(.dispute)
            case "application", "invoice", "on_behalf_of": .absent
            default: nil
            }
        case .paymentMethod:
            name == "customer" ? .object(.customer) : nil
        case .charge:
            switch name {
            case "payment_intent": .object(.paymentIntent)
            case "balance_transaction": .object(.balanceTransaction)
            case "refunds": .object(.list(.refund))
            case "review": .object(.dispute)
            case "outcome": .object(.outcome)
            case "customer": .object(.customer)
            case "application", "application_fee", "failure_balance_transaction",
                "invoice", "on_behalf_of", "source_transfer", "transfer":
                .absent
            default: nil
            }
        case .refund:
            switch name {
            case "charge": .object(.charge)
            case "payment_intent": .object(.paymentIntent)
            case "balance_transaction", "failure_balance_transaction": .object(.balanceTransaction)
            case "source_transfer_reversal", "transfer_reversal":
                .absent
            default: nil
            }
        case .balanceTransaction:
            name == "source" ? .object(.balanceSource) : nil
        case .balanceSource:
            ExpandableObject.charge.member(name) ?? ExpandableObject.refund.member(name)
                ?? ExpandableObject.payout.member(name)
        case .list(let element): name == "data" ? .object(element) : nil
        case .payout:
            switch name {
            case "balance_transaction", "failure_balance_transaction": .object(.balanceTransaction)
            case "destination": .object(.plain)
            case "original_payout", "reversed_by": .absent
            default: nil
            }
        case .dispute:
            switch name {
            case "charge": .object(.charge)
            case "payment_intent": .object(.paymentIntent)
            default: nil
            }
        case .customer:
            switch name {
            case "sources": .object(.plain)
            case "default_source", "test_clock": .absent
            default: nil
            }
        case .session:
            switch name {
            case "customer": .object(.customer)
            case "line_items": .object(.list(.lineItem))
            case "payment_intent": .object(.paymentIntent)
            case "payment_link": .object(.paymentLink)
            case "setup_intent": .object(.plain)
            case "invoice", "subscription": .absent
            default: nil
            }
        case .paymentLink: name == "line_items" ? .object(.list(.lineItem)) : nil
        case .lineItem: name == "price" ? .object(.price) : nil
        case .price: name == "product" ? .object(.plain) : nil
        case .outcome: name == "rule" ? .object(.plain) : nil
        case .plain: nil
        }
    }
}
