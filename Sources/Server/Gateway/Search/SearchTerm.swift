package import Payments

/// A field and its value in lower case, as a hash of 24 bits. An object that equals a condition
/// has the condition's term.
package struct SearchTerm: Hashable, Sendable {
    /// The lowest eight are 0.
    let bits: UInt32

    /// A charge shares its payment's terms, but for the status, whose words mean something else.
    package init(_ field: SearchQuery.Field, _ value: String, ofCharge: Bool = false) {
        var hash = TextHash()
        if case .metadata(let key) = field { hash.add(key) }
        hash.add(UInt8(SearchQuery.Field.plain.firstIndex(of: field) ?? 0xFF))
        if ofCharge, field == .status { hash.add(0xFF) }
        hash.add(value.lowercased())
        bits = UInt32(hash.finished >> 32) & ~0xFF
    }

    /// Lists are in the order of `created`, which so needs no terms.
    fileprivate static let fields = SearchQuery.Field.plain.filter { $0 != .created }

    /// Those of a payment and of its charges.
    package static func all(of payment: Payment) -> [SearchTerm] {
        var terms = all(payment.terms.metadata) { payment.searchValue($0) }
        for charge in payment.attempts where charge.isCharge {
            terms += all([], ofCharge: true) { payment.searchValue($0, of: charge) }
        }
        return terms
    }

    package static func all(of customer: Customer) -> [SearchTerm] {
        all(customer.details?.metadata ?? []) { customer.searchValue($0) }
    }

    static func all(of aggregate: GatewayAggregate) -> [SearchTerm] {
        switch aggregate {
        case .payment(let recorded): all(of: recorded.payment)
        case .record(.customer(let customer)): all(of: customer)
        default: []
        }
    }

    private static func all(
        _ metadata: Metadata, ofCharge: Bool = false, _ value: (SearchQuery.Field) -> String?
    ) -> [SearchTerm] {
        metadata.map { SearchTerm(.metadata($0.key), $0.value) }
            + fields.compactMap { field in
                value(field).map { SearchTerm(field, $0, ofCharge: ofCharge) }
            }
    }
}

/// The terms of which every match of a query has all, or one.
package struct SearchFilter: Hashable, Sendable {
    let terms: [SearchTerm]
    let needsAll: Bool

    /// Nil when an object without any of the query's terms may match.
    package init?(_ query: SearchQuery, _ kind: SearchPage.Kind) {
        terms = query.conditions.compactMap { condition in
            guard [.equal, .same].contains(condition.comparison), !condition.isNegated,
                condition.field != .created, let value = condition.value
            else { return nil }
            return SearchTerm(condition.field, value, ofCharge: kind == .charges)
        }
        needsAll = query.needsAll
        guard needsAll ? !terms.isEmpty : terms.count == query.conditions.count else { return nil }
    }
}

/// FNV-1a. `Hasher` differs between processes, and simulations would not repeat.
private struct TextHash {
    private var state: UInt64 = 0xCBF2_9CE4_8422_2325

    mutating func add(_ byte: UInt8) { state = (state ^ UInt64(byte)) &* 0x100_0000_01B3 }

    /// In the normal form by which strings are equal: "é" has two spellings.
    mutating func add(_ text: String) { text._withNFCCodeUnits { add($0) } }

    /// The last bytes hardly reach the upper bits by themselves.
    var finished: UInt64 { (state ^ state >> 32) &* 0x9E37_79B9_7F4A_7C15 }
}
