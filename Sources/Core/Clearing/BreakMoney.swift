public import Connectors
public import Payments
public import Primitives

/// The money that a break is about, in the API's units. From version 20 of the cluster on.
public enum BreakMoney: Hashable, Sendable {
    /// A line has moved it, and the ledger has nothing for it: positive where the gateway gains.
    /// The line is kept where it is a processor's.
    case moved(Money, BookLine?)
    /// The ledger has this item of the break's payment, and no line has moved it: positive for a
    /// capture, negative for a refund.
    case awaited(Money, SettlementItem)
    /// Only for display: a notice's money, which its line will move, or a merchant's own.
    case noted(Money)
    /// A line has moved it on a merchant's own account. The line is kept for its payment.
    case ofMerchant(Money, BookLine)

    /// The money of a line that is booked against suspense; nil where it is no amount here.
    public init?(_ line: BookLine, of source: BookSource, _ currencies: AcquirerCurrencies) {
        let moved = BookAmount(line.net.units + line.fee, line.net.currency)
        guard let money = moved.money(in: currencies) else { return nil }
        var line = line
        if CardNumber.masked(in: line.id) != line.id { line.id = "" }
        if let id = line.attemptID, CardNumber.masked(in: id) != id { line.attemptID = nil }
        self = source.merchant == nil ? .moved(money, line) : .ofMerchant(money, line)
    }

    /// A sum in the API's units; nil for zero, and for an unknown currency.
    public init?(moved amount: BookAmount) {
        guard let currency = Currency(code: amount.currency), amount.units != 0 else { return nil }
        self = .moved(Money(minorUnits: amount.units, currency: currency), nil)
    }

    /// The money of a line in Sunny's format, or of a bank's; nil where it is no amount here.
    ///
    /// - Parameter currencies: nil for a bank, which counts in the API's units.
    public init?(_ line: ClearingLine, _ currencies: AcquirerCurrencies?) {
        let given = BookAmount(line.amount, line.currency)
        let known = currencies.map { given.money(in: $0) } ?? BreakMoney(moved: given)?.amount
        guard let money = known, line.amount != 0 else { return nil }
        // A bank's notification is followed by the same booking in its statement.
        let isEarly = line.item.hasPrefix(PayoutBookings.Channel.notification.rawValue)
        let isBooking = line.kind == .payoutPaid || line.kind == .payoutReturned
        let own = line.settledAmount < 0 || line.kind == .payoutPaid ? money.negated : money
        self = line.settledAmount != 0 || isBooking && !isEarly ? .moved(own, nil) : .noted(own)
    }

    /// The money of a line in a foreign file; nil where it states none.
    public init?(_ content: ForeignLine.Content) {
        let found: BreakMoney? =
            switch content {
            case .bank(let line): BreakMoney(line, nil)
            case .acquirer(let line):
                BreakMoney(moved: BookAmount(line.net.units + line.fee, line.net.currency))
            case .debit(let line): line.bookLine.flatMap { BreakMoney(moved: $0.gross) }
            case .unclear, .ignored: nil
            }
        guard let found else { return nil }
        self = found
    }

    /// The money of an item that waits for its line; nil where the payment has no such item.
    public init?(awaiting item: SettlementItem, of payment: Payment) {
        let amount: Int64
        switch item {
        case .capture(let attempt, let number):
            let own = LedgerEntry.Cause.charge(attempt: attempt, capture: number)
            guard let entry = payment.ledger.first(where: { $0.cause == own }) else { return nil }
            amount = entry.sum(of: .acquirerReceivable)
        case .refund(let number), .returnedRefund(let number):
            guard payment.refunds.indices.contains(number) else { return nil }
            amount = (item == .refund(number: number) ? -1 : 1) * payment.refunds[number].amount
        case .dispute(let number):
            guard payment.disputes.indices.contains(number) else { return nil }
            amount = -payment.disputes[number].amount
        }
        let money = Money(minorUnits: amount, currency: payment.terms.amount.currency)
        self = payment.isPaidToMerchant ? .noted(money) : .awaited(money, item)
    }

    /// The money of a surplus that cannot go back: suspense has it, and no merchant.
    public init(refused surplus: Surplus, of payment: Payment) {
        let isOwn = payment.attempts[surplus.attempt].arrangement?.payee == .gateway
        self = isOwn ? .moved(surplus.amount, nil) : .noted(surplus.amount)
    }

    public var amount: Money {
        switch self {
        case .moved(let money, _), .awaited(let money, _), .noted(let money),
            .ofMerchant(let money, _):
            money
        }
    }

    /// The processor's line, which its payment may take later.
    public var line: BookLine? {
        switch self {
        case .moved(_, let line): line
        case .ofMerchant(_, let line): line
        case .awaited, .noted: nil
        }
    }

    /// The source's movements less the ledger's. Each sum is in one open break only, so that their
    /// total is the whole difference between the two.
    public var difference: Money? {
        switch self {
        case .moved(let money, _): money
        case .awaited(let money, _): money.negated
        case .noted, .ofMerchant: nil
        }
    }
}

extension BreakMoney: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .moved(let money, let line): writer.fields(0, money, line)
        case .awaited(let money, let item): writer.fields(1, money, item)
        case .noted(let money): writer.fields(2, money)
        case .ofMerchant(let money, let line): writer.fields(3, money, line)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .moved(try reader.field(), try reader.field())
        case 1: self = .awaited(try reader.field(), try reader.field())
        case 2: self = .noted(try reader.field())
        case 3: self = .ofMerchant(try reader.field(), try reader.field())
        default: throw .invalid(what: "money of a break", offset: start)
        }
    }
}
