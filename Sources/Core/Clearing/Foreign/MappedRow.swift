import Connectors
import Payments
import Primitives

/// The places of a mapping's columns in one file.
struct MappedHeader: Sendable {
    struct Column: Sendable {
        let name: String
        let place: Int
        let sign: Int64
    }

    let names: [String]
    private(set) var columns: [SettlementMapping.Role: [Column]] = [:]
    private(set) var missing: [String] = []
    private(set) var doubled: [String] = []

    init(_ names: [String], _ mapping: SettlementMapping) {
        self.names = names
        func folded(_ name: String) -> String {
            name.lowercased().filter { $0.isLetter || $0.isNumber }
        }
        let (exact, loose) = (names.map(SettlementMapping.compared), names.map(folded))
        for role in SettlementMapping.Role.allCases {
            for given in mapping.columns[role, default: []] {
                let isSubtracted = role.isAmount && given.first == "-"
                let name = String(given.dropFirst(isSubtracted ? 1 : 0))
                let (wanted, similar) = (SettlementMapping.compared(name), folded(name))
                var places = names.indices.filter { exact[$0] == wanted }
                // `Fee %` is no `Fee`, but `gross_amount` is `Gross Amount`.
                if places.isEmpty, !similar.isEmpty {
                    places = names.indices.filter {
                        loose[$0] == similar && !exact[$0].contains("%")
                    }
                }
                guard let place = places.first else {
                    missing.append(name)
                    continue
                }
                if places.count > 1 { doubled.append(name) }
                columns[role, default: []].append(
                    Column(name: name, place: place, sign: isSubtracted ? -1 : 1))
            }
        }
    }
}

/// One row of a file, as a mapping reads it.
struct MappedRow {
    typealias Role = SettlementMapping.Role

    let table: CSVTable
    let header: MappedHeader
    let mapping: SettlementMapping
    /// The field with the word that marks a total, in whichever column it stands.
    var marker: Int?

    private static let debits: Set = ["d", "dr", "db", "dbit", "debit", "-"]
    private static let credits: Set = ["c", "cr", "crdt", "credit", "+"]

    /// The values of the role's columns, with blanks between.
    subscript(role: Role) -> String {
        header.columns[role, default: []].map(text).filter { !$0.isEmpty }.joined(separator: " ")
    }

    private func text(in column: MappedHeader.Column) -> String {
        column.place == marker ? "" : table[column.place]
    }

    /// The same in a copy that a spreadsheet has saved.
    var batch: String {
        header.columns[.batch, default: []].map { Self.number(text(in: $0), width: 1) }
            .filter { !$0.isEmpty }.joined(separator: " ")
    }

    private var hasBatchOrTime: Bool {
        !batch.isEmpty || (try? WrittenTime(self[.date], order: mapping.dateOrder))?.clock != nil
    }

    /// Whether a batch, a time of day or a reference of its own tells it from an equal row of the
    /// next file. A payment's reference does not, as all its refunds have that: see `namedSale`.
    func isExact(_ line: AcquirerLine) -> Bool {
        hasBatchOrTime || !line.kind.isOfPayment && !self[.reference].isEmpty
    }

    /// See `ForeignLine.namedSale`.
    func namedSale(of line: AcquirerLine) -> AcquirerLine? {
        guard !line.kind.isOfPayment, line.day != nil, !hasBatchOrTime else { return nil }
        var sale = AcquirerLine(.sale, gross: line.gross, net: line.net, fee: line.fee)
        (sale.reference, sale.day) = (Self.number(self[.reference], width: 12), line.day)
        return (1...128).contains(sale.reference.utf8.count) ? sale : nil
    }

    /// The digest of a line with the row's other mapped values. Nil without a date and a batch: the
    /// same fee may then be charged in every file.
    func key(of line: AcquirerLine) -> String? {
        let batch = batch
        guard line.day != nil || !batch.isEmpty else { return nil }
        let time = (try? WrittenTime(self[.date], order: mapping.dateOrder))?
            .instant(minutesAhead: mapping.minutesAhead)
        var (writer, line) = (ByteWriter(), line)
        // A row stays the same when the mapping gets the columns of merchant and card.
        if line.kind == .sale { line.detail = "" }
        writer.fields(line, batch, time, SettlementMapping.compared(self[.kind]))
        writer.fields(Self.number(self[.reference], width: 1), self[.caseNumber])
        return ForeignDigest.of(writer.bytes)
    }

    /// A whole number without `.0`, and with zeros only up to the width; other texts as they are.
    private static func number(_ text: String, width: Int) -> String {
        let digits = text.utf8.dropLast(text.hasSuffix(".0") ? 2 : 0)
        guard !digits.isEmpty, digits.allSatisfy({ (0x30...0x39).contains($0) }) else {
            return text
        }
        let own = String(decoding: digits.drop { $0 == 0x30 }, as: UTF8.self)
        return String(repeating: "0", count: max(0, width - own.utf8.count)) + own
    }

    func fault(_ role: Role, _ text: String) -> ClearingError {
        fault(in: header.columns[role]?.first?.name, text)
    }

    func fault(in column: String? = nil, _ text: String) -> ClearingError {
        ClearingError("line \(table.line)\(column.map { ", \($0)" } ?? ""): \(text)")
    }

    /// - Parameter given: nil where the sign tells sales from refunds.
    func line(of given: AcquirerLine.Kind?) throws(ClearingError) -> AcquirerLine {
        guard let (currency, netCurrency) = try currencies() else {
            throw fault(.currency, "the currency is missing; ask for the file again")
        }
        let sign = try side(.side) ?? (mapping.isSigned ? 1 : given?.direction ?? 1)
        let gross = try sum(.gross, in: currency).map { $0 * sign }
        let net = try sum(.net, in: netCurrency).map { $0 * sign }
        let feeSign = try side(.feeSide) ?? -1
        let fees = try sum(.fees, in: netCurrency).map { $0 * -feeSign }
        let kind = given ?? (gross ?? net ?? 0 < 0 ? .refund : .sale)
        var line =
            kind.isNotice
            ? try notice(kind, gross, fees, net, currency, netCurrency)
            : try movement(kind, gross, fees, net, currency, netCurrency)
        guard BookLine(.other, gross: line.gross, net: line.net, fee: line.fee).isWithinBounds
        else {
            throw fault(.gross, "the amounts are too large; check units")
        }
        line.day = try day(.date)
        if line.kind.isOfPayment || line.kind == .other { try addNames(to: &line) }
        return line
    }

    private func movement(
        _ kind: AcquirerLine.Kind, _ givenGross: Int64?, _ fees: Int64?, _ givenNet: Int64?,
        _ currency: Currency, _ netCurrency: Currency
    ) throws(ClearingError) -> AcquirerLine {
        let isConverted = currency != netCurrency && givenGross != nil
        guard givenGross != nil || givenNet != nil || fees != nil && kind == .fee,
            !isConverted || givenNet != nil
        else {
            throw fault(isConverted ? .net : .gross, "the amount is missing; check the mapping")
        }
        let net = givenNet ?? (givenGross ?? 0) - (fees ?? 0)
        let gross = givenGross ?? net + (fees ?? 0)
        let fee = isConverted ? fees ?? 0 : gross - net
        guard fee == fees ?? fee else {
            throw fault(
                .net,
                "the gross amount less the fees is not the net amount; list every column of fees "
                    + "with its sign, or none")
        }
        // A check of a card has fees, and no amount.
        let kind = kind.isOfPayment && gross == 0 ? .fee : kind
        guard !kind.isOfPayment || gross.signum() == kind.direction else {
            throw fault(
                .gross,
                "a \(kind.rawValue) is \(gross < 0 ? "negative" : "positive"); set signed: false "
                    + "for amounts without signs, or write a minus before a column of debits")
        }
        let grossCurrency = givenGross == nil ? netCurrency : currency
        return AcquirerLine(
            kind, gross: BookAmount(gross, grossCurrency.code),
            net: BookAmount(net, netCurrency.code), fee: fee)
    }

    private func notice(
        _ kind: AcquirerLine.Kind, _ gross: Int64?, _ fees: Int64?, _ net: Int64?,
        _ currency: Currency, _ netCurrency: Currency
    ) throws(ClearingError) -> AcquirerLine {
        let fee = fees ?? 0
        guard net ?? -fee == -fee else {
            throw fault(
                .net,
                "a \(kind.rawValue) moves no money but its fees; list this kind under "
                    + "funds_withdrawn, funds_reinstated or chargeback")
        }
        return AcquirerLine(
            kind, gross: BookAmount(abs(gross ?? 0), currency.code),
            net: BookAmount(-fee, netCurrency.code), fee: fee)
    }

    private func addNames(to line: inout AcquirerLine) throws(ClearingError) {
        line.reference = Self.number(self[.reference], width: 12)
        let isRounded = line.reference.contains("E+") || line.reference.contains("e+")
        guard line.reference.utf8.count <= 128, !isRounded else {
            throw fault(
                .reference,
                isRounded
                    ? "a spreadsheet has rounded the reference; use the acquirer's own file"
                    : "a reference has up to 128 characters; check the mapping")
        }
        if line.kind == .sale {
            let merchant = Self.number(self[.merchant], width: 1)
            let isName = merchant.isToken && merchant.utf8.count <= 15 && !merchant.contains("-")
            let parts = [isName ? merchant : "", String(self[.card].suffix(4))]
            let detail = "-" + parts.joined(separator: "-")
            if detail != "--", detail.isToken { line.detail = detail }
        }
        guard ![.sale, .refund, .refundReturned, .other].contains(line.kind) else { return }
        // It is stored, and becomes a part of file names.
        let name = self[.caseNumber]
        let fits =
            name.isToken && name.utf8.count <= Dispute.caseNumberByteCountMax
            && ForeignText.starred(name) == name
        line.caseNumber = fits || name.isEmpty ? name : String(ForeignDigest.of(name).prefix(12))
        let reason = self[.reason].lowercased()
        line.detail = Dispute.Reason.allCases.first { $0.name == reason }?.name ?? ""
        line.due = try day(.due)
    }

    /// The net amount of a row of totals, with its currency if it names one; nil without an amount.
    func total(else usual: Currency?) throws(ClearingError) -> (amount: Int64, of: Currency?)? {
        let named = try currencies(orUsual: false)?.net
        guard let currency = named ?? usual else { return nil }
        if let net = try sum(.net, in: currency) { return (net, named) }
        guard let gross = try sum(.gross, in: currency) else { return nil }
        return (gross - (try sum(.fees, in: currency) ?? 0), named)
    }

    /// Either stands in for the other.
    private func currencies(orUsual: Bool = true) throws(ClearingError) -> (
        gross: Currency, net: Currency
    )? {
        let (gross, net) = (try currency(.currency), try currency(.netCurrency))
        return (gross ?? net ?? (orUsual ? mapping.currency : nil)).map { ($0, net ?? $0) }
    }

    private func currency(_ role: Role) throws(ClearingError) -> Currency? {
        let text = self[role].lowercased()
        guard !text.isEmpty else { return nil }
        guard
            let known = Currency(code: text) ?? UInt16(text).flatMap({ Currency(number: Int($0)) })
        else { throw fault(role, "expected a currency of ISO 4217, such as EUR or 978") }
        return known
    }

    /// -1 for a debit, 1 for a credit.
    private func side(_ role: Role) throws(ClearingError) -> Int64? {
        let text = self[role].lowercased()
        guard !text.isEmpty else { return nil }
        guard Self.debits.contains(text) || Self.credits.contains(text) else {
            throw fault(role, "expected D, DR or Debit, or C, CR or Credit")
        }
        return Self.debits.contains(text) ? -1 : 1
    }

    /// In the API's units; nil where all of the role's columns are empty.
    private func sum(_ role: Role, in currency: Currency) throws(ClearingError) -> Int64? {
        let implied =
            switch mapping.units {
            case .major: 0
            case .minor: mapping.currencies.scale(of: currency).exponent(of: currency)
            case .hundredths: 2
            }
        let isWhole = mapping.units != .major
        var sum: Int64?
        for column in header.columns[role, default: []] {
            let text = text(in: column)
            guard !text.isEmpty, text != "-" else { continue }
            let amount: WrittenAmount
            do {
                amount = try WrittenAmount(
                    text, mark: mapping.decimalMark, code: currency.code,
                    exponent: isWhole ? nil : currency.exponent)
            } catch {
                let example = isWhole ? "123450" : "1234\(mapping.decimalMark ?? ".")50"
                throw fault(
                    in: column.name,
                    error == .ambiguous
                        ? "the amount's mark may separate decimals or thousands; set decimal_mark"
                        : "expected an amount such as \(example); check the mapping, or ask for "
                            + "the file again")
            }
            guard !isWhole || amount.placeCount == 0 else {
                throw fault(in: column.name, "the amount has decimal places; set units: major")
            }
            guard let units = amount.units(shiftedBy: currency.apiExponent - implied) else {
                throw fault(
                    in: column.name,
                    "the amount is too large, or finer than the smallest unit of \(currency.code); "
                        + "check units and decimal_mark")
            }
            sum = (sum ?? 0) + units * column.sign
        }
        return sum
    }

    /// The day in UTC; that of the text where it has no time.
    private func day(_ role: Role) throws(ClearingError) -> CivilDay? {
        let text = self[role]
        guard !text.isEmpty else { return nil }
        do {
            let time = try WrittenTime(text, order: mapping.dateOrder)
            guard time.clock != nil else { return time.day }
            return CivilDay(time.instant(minutesAhead: mapping.minutesAhead))
        } catch {
            throw fault(
                role,
                error == .ambiguous
                    ? "the order of day, month and year is unknown; set date_order"
                    : "expected a date such as 2026-12-24 or 2026-12-24 18:00; check date_order")
        }
    }
}
