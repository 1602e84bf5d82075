import Connectors
import Payments
import Primitives

/// One entry of a report. Its amounts are in major units.
struct AdyenReportRow {
    enum Column: String, CaseIterable {
        case account = "Merchant Account"
        case pspReference = "Psp Reference"
        case reference = "Merchant Reference"
        case created = "Creation Date"
        case zone = "TimeZone"
        case type = "Type"
        case modification = "Modification Reference"
        case modificationReference = "Modification Merchant Reference"
        case grossCurrency = "Gross Currency"
        case grossDebit = "Gross Debit (GC)"
        case grossCredit = "Gross Credit (GC)"
        case netCurrency = "Net Currency"
        case netDebit = "Net Debit (NC)"
        case netCredit = "Net Credit (NC)"
        case commission = "Commission (NC)"
        case markup = "Markup (NC)"
        case schemeFees = "Scheme Fees (NC)"
        case interchange = "Interchange (NC)"
        case batch = "Batch Number"

        static let fees = [commission, markup, schemeFees, interchange]

        var isRequired: Bool { self != .zone && !Self.fees.contains(self) }
    }

    /// The columns of one kind of report.
    struct Layout {
        let title: String
        let columns: [Column]
        let otherNames: [Column: String]

        static let settlement = Layout(
            title: "settlement details", columns: Column.allCases, otherNames: [:])
        static let accounting = Layout(
            title: "payment accounting",
            columns: [
                .pspReference, .reference, .created, .zone, .type, .modification,
                .modificationReference, .grossCurrency, .grossCredit,
            ],
            otherNames: [
                .created: "Booking Date", .type: "Record Type",
                .modification: "Modification Psp Reference", .grossCurrency: "Payment Currency",
                .grossCredit: "Captured (PC)",
            ])

        func name(of column: Column) -> String { otherNames[column] ?? column.rawValue }
    }

    let layout: Layout
    let line: Int
    let fields: [String]
    let places: [Column: Int]

    private static let kindsOfPayments: [String: BookLine.Kind] = [
        "settled": .capture, "settledreversed": .captureReturned, "refunded": .refund,
        "refundedreversed": .refundReturned, "chargeback": .chargeback,
        "chargebackreversed": .chargebackReversed, "secondchargeback": .secondChargeback,
        "capturefailed": .captureReturned, "refundfailed": .refundReturned,
    ]

    /// Every row moves money, so any other type is a break. Among them are a payout that has come
    /// back, money that was paid in or corrected by hand, payouts to others, and RefundNotCleared,
    /// after which the refund may still be paid.
    private static let kindsOfAccounts: [String: BookLine.Kind] = [
        "fee": .fee, "invoicededuction": .fee, "paymentcost": .fee, "misccosts": .fee,
        "depositcorrection": .reserve, "reserveadjustment": .reserve, "merchantpayout": .payout,
        "balancetransfer": .carried, "authorisationschemefee": .fee, "settlecost": .fee,
    ]

    /// The types that version 19 does not know.
    private static let laterTypes: Set = [
        "capturefailed", "refundfailed", "authorisationschemefee", "settlecost",
    ]

    /// The zones whose abbreviations have one meaning, with their hours ahead of UTC.
    private static let zones: [String: Int64] = ["UTC": 0, "GMT": 0, "CET": 1, "CEST": 2]

    subscript(column: Column) -> String {
        places[column].flatMap { $0 < fields.count ? fields[$0] : nil } ?? ""
    }

    func fault(_ column: Column, _ expected: String) -> BooksFault {
        .unreadable("line \(line), \(layout.name(of: column)): expected \(expected)")
    }

    private var created: WrittenTime? { try? WrittenTime(self[.created]) }

    private var at: Timestamp? {
        Self.zones[self[.zone]].flatMap {
            created?.clock == nil ? nil : created?.instant(minutesAhead: $0 * 60)
        }
    }

    /// In the account's time zone.
    func day() throws(BooksFault) -> CivilDay {
        guard let day = created?.day else {
            throw fault(.created, "a time such as 2026-12-24 18:00:00")
        }
        return day
    }

    /// - Parameter isFormer: see `ProcessorBooks.formerBatch`.
    func bookLine(isFormer: Bool) throws(BooksFault) -> BookLine {
        let type = self[.type].lowercased()
        let net = try amount(.netCurrency, debit: .netDebit, credit: .netCredit)
        // That of a payout reads "TX123456789XT batch 4, Shop".
        let id = String(self[.modification].prefix { $0 != " " })
        if isFormer, Self.laterTypes.contains(type) {
            return BookLine(.other, id: id, net: net, at: at)
        }
        guard let kind = Self.kindsOfPayments[type] else {
            let kind = Self.kindsOfAccounts[type] ?? .other
            return BookLine(
                kind, reference: kind == .other && !isFormer ? reference(of: kind) : nil, id: id,
                net: net,
                at: at)
        }
        let gross = try amount(.grossCurrency, debit: .grossDebit, credit: .grossCredit)
        // Adyen's rate is rounded, so a converted line tells its fees only by their columns.
        var fee = gross.units - net.units
        if gross.currency != net.currency {
            fee = 0
            for column in Column.fees { fee += try units(column, of: .netCurrency) }
        }
        return BookLine(
            kind, reference: reference(of: kind), id: id, gross: gross, net: net, fee: fee,
            attemptID: ProcessorFacts(id: self[.pspReference])?.id, at: at)
    }

    /// Nil unless a row of the accounting report sends our capture or refund, or fails it.
    func order() throws(BooksFault) -> BookLine? {
        let kinds: [String: BookLine.Kind] = [
            "sentforsettle": .capture, "sentforrefund": .refund,
            "capturefailed": .captureReturned, "refundfailed": .refundReturned,
        ]
        guard let kind = kinds[self[.type].lowercased()], let own = reference(of: kind) else {
            return nil
        }
        if self[.grossCredit].isEmpty, kind == .capture || kind == .refund {
            throw fault(.grossCredit, "an amount")
        }
        let isDebit = kind == .refund || kind == .captureReturned
        let size = abs(try units(.grossCredit, of: .grossCurrency))
        return BookLine(
            kind, reference: own, id: self[.modification],
            net: BookAmount(isDebit ? -size : size, self[.grossCurrency]),
            attemptID: ProcessorFacts(id: self[.pspReference])?.id, at: at)
    }

    /// A chargeback is the attempt's, whichever capture Adyen names with it.
    private func reference(of kind: BookLine.Kind) -> ProcessorReference? {
        guard let attempt = ProcessorReference(self[.reference]) else { return nil }
        guard [.capture, .captureReturned, .refund, .refundReturned].contains(kind),
            let own = ProcessorReference(self[.modificationReference]), own.isOfAttempt(of: attempt)
        else { return attempt }
        return own
    }

    private func amount(_ currency: Column, debit: Column, credit: Column) throws(BooksFault)
        -> BookAmount
    {
        guard !self[debit].isEmpty || !self[credit].isEmpty else {
            throw fault(credit, "an amount here or in \(debit.rawValue)")
        }
        return BookAmount(
            try units(credit, of: currency) - units(debit, of: currency), self[currency])
    }

    /// Reads `12`, `12.5`, `12,50` or `1,234.50` without rounding. `1,234` may be a thousand, and
    /// is refused where the currency has fewer than three decimal places.
    private func units(_ column: Column, of currency: Column) throws(BooksFault) -> Int64 {
        guard let known = Currency(code: self[currency].lowercased()) else {
            throw fault(currency, "a currency of ISO 4217")
        }
        let count = AdyenConnector.currencies.exponents[known] ?? known.exponent
        let isNegative = self[column].first == "-"
        let text = self[column].dropFirst(isNegative ? 1 : 0)
        let mark = text.lastIndex { $0 == "." || $0 == "," } ?? text.endIndex
        let fraction = text[mark...].dropFirst()
        let groups = text[..<mark].split(omittingEmptySubsequences: false) {
            $0.isWhitespace || ".,".contains($0) && $0 != text[mark...].first
        }
        let whole = groups.joined()
        // Twelve digits and three decimal places leave room for sums.
        guard whole.count <= 12, groups.dropFirst().allSatisfy({ $0.count == 3 }),
            (whole + fraction).utf8.allSatisfy({ 0x30...0x39 ~= $0 }),
            fraction.dropFirst(count).allSatisfy({ $0 == "0" }), fraction.count != 3 || count == 3
        else {
            throw fault(column, "an amount with up to \(count) decimal places, and no other sign")
        }
        let digits = whole + (fraction + "000").prefix(count)
        return digits.utf8.reduce(0) { $0 * 10 + Int64($1 & 15) } * (isNegative ? -1 : 1)
    }
}
