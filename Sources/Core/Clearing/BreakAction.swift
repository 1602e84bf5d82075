public import Payments
public import Primitives

/// An operator's way to end a break, by the name of its command.
public enum BreakCommand: String, Hashable, Sendable, CaseIterable {
    case book, charge, elsewhere, fail, resend, `return`, repaid, correct, skip, resolve
    case adopt, refund
    case writeOff = "write-off"
}

/// The actions that decide the money of a break. From version 20 of the cluster on.
public enum BreakAction: Hashable, Sendable {
    /// The line is about this payment.
    case book(PaymentID)
    /// The merchant bears the difference, or gains it. Nil for the merchant of the break's subject.
    /// `isAgain`, from version 26 on, pays a late win although the payment has had a credit.
    case charge(MerchantID?, isAgain: Bool = false)
    /// The gateway does.
    case writeOff
    /// Another acquirer has moved the awaited money.
    case elsewhere
    /// The awaited movement will never be made.
    case fail
    /// The line is of a payment of this merchant that a restore has lost. From version 21 on.
    case adopt(MerchantID)
    /// The payer gets one of two charges back. From version 21 on.
    case refund

    public var command: BreakCommand {
        switch self {
        case .book: .book
        case .charge: .charge
        case .writeOff: .writeOff
        case .elsewhere: .elsewhere
        case .fail: .fail
        case .adopt: .adopt
        case .refund: .refund
        }
    }
}

extension ClearingBreak {
    /// The subject of a break about an acquirer's transfer to the gateway's bank.
    public static let transferSubject = "transfer"

    /// The commands that end it. `resolve` hides any break, and is named only where that leaves no
    /// money unexplained.
    public var commands: [BreakCommand] {
        guard kind != .file else { return [.resolve] }
        guard heldOrder == nil else { return resolution == nil ? [.resend, .fail] : [] }
        // It is the payer's money, which neither a merchant nor the gateway may keep.
        guard !isOfSurplus else { return [.return, .repaid] }
        if detail.hasPrefix(Self.equalRow) {
            return (money?.difference == nil ? [] : [.charge, .writeOff]) + [.resolve]
        }
        var found: [BreakCommand] = []
        if case .awaited(let amount, _)? = money {
            found = [.elsewhere] + (amount.minorUnits > 0 ? [.charge] : []) + [.writeOff]
        } else if money?.difference != nil || lacksAmount {
            found = (isOfLine ? [.book] : []) + [.charge, .writeOff]
        } else if wonWithoutMoney != nil {
            found = [.charge]
        }
        if line != nil, isOfLine, PaymentID(subject) == nil { found.insert(.adopt, at: 0) }
        // An equal amount does not make a line the twin's merchant's: it is adopted first.
        if twin != nil, PaymentID(subject) != nil { found.insert(.refund, at: 0) }
        // The notice of that case would take the money from the merchant again.
        if detail.hasPrefix(PaymentClearing.otherCase) { found.removeAll { $0 == .charge } }
        if mayFail { found.insert(.fail, at: 0) }
        // These breaks name their command where it applies.
        if detail.contains("settlement resend") || orderNumber ?? 0 > 0 { found.append(.resend) }
        if id == Self.id(ofShareIn: subject) { found.append(.correct) }
        let isBookable = money?.difference.map { $0.minorUnits.magnitude <= Adjustment.amountMax }
        return isBookable == true ? found : found + [.resolve]
    }

    /// The fate of its money if it is only resolved; nil for money that has moved and has to be
    /// booked, and where it is about no money.
    public var outlook: String? {
        guard heldOrder == nil else { return nil }
        if kind == .double, money?.difference == nil { return "resolve leaves both as they are" }
        if wonWithoutMoney != nil { return "resolve leaves the dispute lost" }
        let commands = commands
        let endsWait = commands.contains { $0 == .fail || $0 == .resend || $0 == .return }
        if endsWait || orderNumber == 0 || PaymentWait.owns(self) {
            return "resolve only hides it: the money goes on waiting"
        }
        guard money?.difference == nil, !lacksAmount, !commands.contains(.correct),
            !id.hasPrefix(subject + ":evidence-")
        else { return nil }
        if BookSource(source)?.merchant != nil { return "none of the gateway's money has moved" }
        if kind == .file { return "money that no file or batch brings gets breaks of its own" }
        guard money != nil || PaymentID(subject) != nil else { return nil }
        return "if money has moved, a later line books it or gets a break of its own"
    }

    private var heldOrder: HeldOrder? { HeldOrder(breakID: id) }

    private var isOfSurplus: Bool { id.contains(":surplus-") }

    /// Whether it is about a line of the gateway's own account at an acquirer or a bank.
    public var isOfLine: Bool {
        kind != .file && id.hasPrefix(source + ":") && subject != Self.transferSubject
            && BookSource(source)?.merchant == nil && PayoutID(subject) == nil
    }

    /// Whether the source may have moved money that the break does not state, as those from before
    /// version 20 do not. An operator then names the amount.
    public var lacksAmount: Bool {
        guard money == nil, kind != .file, BookSource(source)?.merchant == nil else { return false }
        return id.hasPrefix(source + ":") || subject == Self.transferSubject
            || id == subject + ":bank" && !detail.contains("settlement fail")
    }

    /// The payout that an operator may fail, as the bank has never answered it.
    public var unansweredPayout: PayoutID? {
        id == subject || orderNumber ?? 0 > 0 || heldOrder != nil ? PayoutID(subject) : nil
    }

    private var orderNumber: Int? { PayoutDelivery.parts(ofName: id)?.1 }

    private var mayFail: Bool {
        if case .awaited(_, .refund)? = money { return true }
        return id.hasPrefix(subject + ":unconfirmed")
            || id.hasPrefix(subject + ":undecided-") || unansweredPayout != nil
            || id == subject + ":bank" && detail.contains("settlement fail")
    }

    /// The part of its payment that it waits for; nil once that wait has ended.
    public func wait(in payment: Payment) -> PaymentWait.Subject? {
        if case .refund(_, let number)? = heldOrder {
            return payment.unansweredRefunds.contains(number) ? .refund(number) : nil
        }
        return payment.waits.first { $0.breakID == id }?.subject
    }

    /// The same as an item. Old breaks name it only by their id.
    public func awaitedItem(of payment: Payment) -> SettlementItem? {
        switch wait(in: payment) {
        case .capture(let attempt, let number)?: .capture(attempt: attempt, number: number)
        case .refund(let number)?: .refund(number: number)
        case .transaction(_, let item)?: item
        case .close?, .surplus?, .dispute?, nil: nil
        }
    }
}

extension BreakAction: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .book(let payment): writer.fields(0, payment)
        case .charge(let merchant, let isAgain): writer.fields(isAgain ? 12 : 1, merchant)
        case .writeOff: writer.fields(2)
        case .elsewhere: writer.fields(3)
        case .fail: writer.fields(4)
        case .adopt(let merchant): writer.fields(10, merchant)
        case .refund: writer.fields(11)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .book(try reader.field())
        case 1: self = .charge(try reader.field())
        case 2: self = .writeOff
        case 3: self = .elsewhere
        case 4: self = .fail
        case 10: self = .adopt(try reader.field())
        case 11: self = .refund
        case 12: self = .charge(try reader.field(), isAgain: true)
        default: throw .invalid(what: "action on a break", offset: start)
        }
    }
}
