package import Payments
package import Primitives

/// A reason for which no report is made.
package struct FilingRefusal: Error, Hashable, Sendable {
    package let what: String
    package let remedy: String
}

package struct FilingMerchant: Hashable, Sendable {
    package let id: MerchantID
    package var name: String
    package var profile: MerchantProfile
    /// The merchant category code.
    package var category: String?

    package init(_ id: MerchantID, name: String, _ profile: MerchantProfile) {
        (self.id, self.name, self.profile) = (id, name, profile)
    }
}

/// Some lines of one merchant, the oldest first.
package struct FilingPortion: Hashable, Sendable {
    package var lines: [FilingLine] = []
    /// The cursor of the next portion; nil at the end.
    package var next: String?
    /// The number of the account for payouts.
    package var account: String?
    /// Retention has removed no transaction that is later than this.
    package var removedThrough: Timestamp?

    package init() {}
}

/// The balance transactions of one jurisdiction and period. It holds one portion at a time.
package struct FilingLedger {
    package typealias Source = (MerchantID, _ cursor: String?) throws -> FilingPortion

    let period: FilingPeriod
    let merchants: [FilingMerchant]
    private let source: Source

    package init(_ period: FilingPeriod, _ merchants: [FilingMerchant], _ source: @escaping Source)
    {
        (self.period, self.merchants, self.source) = (period, merchants, source)
    }

    /// Throws if a merchant with payments has no country: it would be missing from every report.
    func merchants(in isWanted: (Country) -> Bool) throws -> [FilingMerchant] {
        let unplaced = try merchants.filter { merchant in
            guard merchant.profile.country == nil else { return false }
            var hasPayments = false
            try read(merchant) { portion in
                hasPayments = portion.lines.contains { $0.kind == .payment }
                return !hasPayments
            }
            return hasPayments
        }
        guard unplaced.isEmpty else {
            throw FilingRefusal(
                what: "merchants with payments have no country: \(Self.list(unplaced))",
                remedy: "set it: sunny merchants update --merchant ID --country CODE")
        }
        return merchants.filter { $0.profile.country.map(isWanted) == true }
    }

    func read(_ merchant: FilingMerchant, while body: (FilingPortion) throws -> Bool) throws {
        var cursor: String?
        repeat {
            let portion = try source(merchant.id, cursor)
            if let removed = portion.removedThrough, removed >= period.days.lowerBound.start {
                throw FilingRefusal(
                    what: "retention has removed transactions of \(merchant.id) "
                        + "through \(CivilDay(removed))",
                    remedy: "report a later period, or restore a backup into another cluster")
            }
            cursor = try body(portion) ? portion.next : nil
        } while cursor != nil
    }

    /// Passes every line of a merchant, and adds it to the class that `body` gives it.
    func classify(
        _ merchant: FilingMerchant, into tie: inout LedgerTie,
        _ body: (FilingLine) throws -> LedgerTie.Class
    ) throws {
        try read(merchant) { portion in
            for line in portion.lines { tie.add(line, as: try body(line)) }
            return true
        }
    }

    static func list(_ merchants: [FilingMerchant]) -> String {
        merchants.prefix(10).map { "\($0.id)" }.joined(separator: ", ")
            + (merchants.count > 10 ? " and \(merchants.count - 10) more" : "")
    }
}

/// The unions of countries that reports are about.
package enum Union {
    package static let eu = countries(
        "AT BE BG CY CZ DE DK EE ES FI FR GR HR HU IE IT LT LU LV MT NL PL PT RO SE SI SK")
    /// With the regions that have codes of their own, and are outside the area of VAT.
    package static let eea = eu.union(countries("IS LI NO AX GF GP MF MQ RE YT"))

    private static func countries(_ codes: String) -> Set<Country> {
        Set(codes.split(separator: " ").compactMap { Country(code: String($0)) })
    }
}

extension FilingMerchant: BinaryCodable {
    package func encode(to writer: inout ByteWriter) { writer.fields(id, name, profile, category) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(try reader.field(), name: try reader.field(), try reader.field())
        category = try reader.field()
    }
}

extension FilingPortion: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(next, account, removedThrough, lines)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        next = try reader.field()
        account = try reader.field()
        removedThrough = try reader.field()
        lines = try reader.field()
    }
}
