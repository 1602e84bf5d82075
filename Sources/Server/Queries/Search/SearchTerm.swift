package import Gateway
package import Payments
import Primitives
package import Records

/// A field and its value in lower case, as a hash of 24 bits. An object that equals a condition
/// has the condition's term.
package struct SearchTerm: Hashable, Sendable {
    /// The lowest eight bits are 0: `SearchIndex.Block` uses them.
    let bits: UInt32

    /// A charge shares its payment's terms, except the status, whose values mean something else.
    package init(_ field: SearchQuery.Field, _ value: String, ofCharge: Bool = false) {
        var hash = TextHash()
        if case .metadata(let key) = field { hash.add(key) }
        hash.add(UInt8(SearchQuery.Field.plain.firstIndex(of: field) ?? 0xFF))
        if ofCharge, field == .status { hash.add(0xFF) }
        hash.add(value.lowercased())
        bits = UInt32(hash.finished >> 32) & ~0xFF
    }

    /// The term of a list filter.
    package init(_ filter: ListFilter) { self.init(.metadata(filter.name), filter.value) }

    /// The term that marks a session's payment.
    init(_ session: SessionID) { self.init(ListFilter(name: "session", value: session.stem.text)) }

    /// Marks a payment that is refunded, in full or in part.
    fileprivate static let refund = SearchTerm(.refunded, "")
    /// Marks a payment with a charge more than `lateSeconds` after its creation.
    fileprivate static let lateCharge = SearchTerm(.created, "")
    /// Few payments wait a day for their charge, and a day of payments is quick to scan.
    fileprivate static let lateSeconds: Int64 = 86_400

    /// One for each word of a field that is compared by words; otherwise one for the value.
    fileprivate static func all(
        _ field: SearchQuery.Field, _ value: String, ofCharge: Bool
    ) -> [SearchTerm] {
        let words =
            field == .text
            ? SearchPhrase.words(of: value) : field.hasWords ? SearchQuery.words(of: value) : []
        return (words.isEmpty ? [value] : words.map(String.init))
            .map { SearchTerm(field, $0, ofCharge: ofCharge) }
    }

    /// Lists are sorted by `created`, so that field needs no terms.
    fileprivate static let fields = SearchQuery.Field.plain.filter { $0 != .created }

    /// The terms of a payment and of its charges.
    package static func all(of payment: Payment) -> [SearchTerm] {
        var terms = all(payment.terms.metadata) { payment.searchValue($0) }
        for charge in payment.attempts where charge.isCharge {
            terms += all([], ofCharge: true) { payment.searchValue($0, of: charge) }
            if charge.created.seconds - payment.created.seconds > lateSeconds {
                terms.append(lateCharge)
            }
        }
        if payment.amountRefunded > 0 { terms.append(refund) }
        if let session = payment.terms.details.session { terms.append(SearchTerm(session)) }
        return terms
    }

    package static func all(of customer: Customer) -> [SearchTerm] {
        all(customer.details?.metadata ?? []) { customer.searchValue($0) }
    }

    static func all(of object: ListedObject) -> [SearchTerm] {
        let ofFields: [SearchTerm] =
            switch object {
            case .payment(let payment, _): all(of: payment)
            case .customer(let customer): all(of: customer)
            case .checkout(let record): record.filters.map { SearchTerm($0) }
            case .catalog(let record):
                record.catalogFilters.map { SearchTerm($0) }
                    + all(record.metadata) { record.searchValue($0) }
            case .billing(let record):
                record.billingFilters.map { SearchTerm($0) }
                    + all([.subscription, .invoice].contains(record.kind) ? record.metadata : []) {
                        record.searchValue($0)
                    }
            case .transaction(let transaction): transaction.filters.map { SearchTerm($0) }
            }
        let texts = object.searchTexts + object.searchReferences
        return ofFields + texts.flatMap { all(.text, $0, ofCharge: false) }
    }

    private static func all(
        _ metadata: Metadata, ofCharge: Bool = false, _ value: (SearchQuery.Field) -> String?
    ) -> [SearchTerm] {
        metadata.map { SearchTerm(.metadata($0.key), $0.value) }
            + fields.flatMap { field in
                value(field).map { all(field, $0, ofCharge: ofCharge) } ?? []
            }
    }
}

/// The terms that a query's matches have: all of them if `needsAll`, otherwise at least one.
package struct SearchFilter: Hashable, Sendable {
    let terms: [SearchTerm]
    let needsAll: Bool
    /// An object with one of these may match without the others.
    private(set) var alternatives: [SearchTerm] = []

    /// Nil when an object without any of the query's terms may match.
    ///
    /// - Parameter related: by the value of a `text` condition, the terms of the payments that have
    ///   it in their customer or session. A condition whose value is missing excludes nothing.
    package init?(
        _ query: SearchQuery, _ kind: SearchPage.Kind, related: [String: [SearchTerm]] = [:]
    ) {
        let groups: [[SearchTerm]] = query.conditions.compactMap { condition in
            if condition == Self.isRefunded { return [.refund] }
            guard [.equal, .same].contains(condition.comparison), !condition.isNegated,
                condition.field != .created, let value = condition.value,
                condition.field != .text || related[value] != nil
            else { return nil }
            return SearchTerm.all(condition.field, value, ofCharge: kind == .charges)
        }
        needsAll = query.needsAll
        guard needsAll ? !groups.isEmpty : groups.count == query.conditions.count else {
            return nil
        }
        // The last words of names are the rarer ones.
        let wordCount = needsAll ? Self.wordCountMax : 1
        terms = groups.flatMap { $0.suffix(wordCount) }
        alternatives = query.texts.flatMap { related[$0] ?? [] }
    }

    /// A filter for objects that contain the text themselves.
    init(text: String) {
        self.init(all: SearchTerm.all(.text, text, ofCharge: false).suffix(Self.wordCountMax))
    }

    private init(all terms: [SearchTerm]) { (self.terms, needsAll) = (terms, true) }

    /// A filter for payments created long before `seconds`: only a late charge can match there.
    static func ofCharges(from seconds: Int64) -> (before: Int64, filter: SearchFilter) {
        (max(seconds, 0) - SearchTerm.lateSeconds, SearchFilter(all: [.lateCharge]))
    }

    /// Nil without any filter.
    package init?(_ filters: [ListFilter]) {
        guard !filters.isEmpty else { return nil }
        (terms, needsAll) = (filters.map { SearchTerm($0) }, true)
    }

    /// For objects with at least one of the filters; nil without any.
    init?(anyOf filters: [ListFilter]) {
        guard !filters.isEmpty else { return nil }
        (terms, needsAll) = (filters.map { SearchTerm($0) }, false)
    }

    private static let isRefunded = SearchQuery.Condition(.refunded, .equal, nil, isNegated: true)
    /// Words per condition. More would exclude few blocks, and each costs a look-up in every block.
    private static let wordCountMax = 3
}

/// A parameter of a list with its value. An object is listed if it has all that were asked for.
package struct ListFilter: Hashable, Sendable {
    let name: String
    let value: String

    /// The filters for the parameters that were given.
    package static func all(_ pairs: KeyValuePairs<String, String?>) -> [ListFilter] {
        pairs.compactMap { name, value in value.map { ListFilter(name: name, value: $0) } }
    }
}

/// FNV-1a. `Hasher` differs between processes, and simulations would not repeat.
private struct TextHash {
    private var state: UInt64 = 0xCBF2_9CE4_8422_2325

    mutating func add(_ byte: UInt8) { state = (state ^ UInt64(byte)) &* 0x100_0000_01B3 }

    /// Hashes the NFC form, since equal strings can differ in bytes: "é" has two spellings.
    mutating func add(_ text: String) { text._withNFCCodeUnits { add($0) } }

    /// Mixes the state, since FNV's last bytes barely affect the upper bits.
    var finished: UInt64 { (state ^ state >> 32) &* 0x9E37_79B9_7F4A_7C15 }
}
