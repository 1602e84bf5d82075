public import Connectors
public import Payments
public import Primitives

/// An operator's decision about the money of a break. It is committed with the break, and then
/// entered in the shard of its adjustment, whose stem lets that happen only once.
public struct BreakBooking: Hashable, Sendable {
    /// The change that is committed together with the adjustment.
    public enum Step: Hashable, Sendable {
        case none
        /// Settles an awaited item without its line.
        case settle(PaymentID, SettlementItem)
        case book(PaymentID, BookLine?)
        /// Takes back the adjustment with this stem, as its line has come after all.
        case undo(IdentifierStem)
        /// Pays by hand what may be a late win, and leaves its dispute lost. From version 26 on.
        case credit(PaymentID)
    }

    public let action: BreakAction
    public let adjustment: Adjustment
    public let step: Step
    /// Whether the adjustment's shard has not answered yet.
    public var isDue = true
    public var isUndone = false

    /// The facts about a break that it does not have itself.
    public struct Context: Sendable {
        let isLive: Bool
        let account: LedgerAccount
        let merchant: MerchantID?
        let now: Timestamp
        /// Whether `charge` can win the lost dispute of the break's payment.
        public var winsLate = false

        /// - Parameters:
        ///   - account: the one that has the money of the source's broken lines.
        ///   - merchant: of the break's subject.
        public init(isLive: Bool, account: LedgerAccount, merchant: MerchantID?, now: Timestamp) {
            (self.isLive, self.account, self.merchant, self.now) = (isLive, account, merchant, now)
        }
    }

    /// - Parameter given: the operator's amount, for a break that lacks its own.
    public init(
        _ action: BreakAction, on found: ClearingBreak, given: Money?, in context: Context,
        random: some RandomSource
    ) throws(ClearingError) {
        guard ![.fail, .adopt, .refund].contains(action.command),
            found.commands.contains(action.command)
        else {
            throw found.refusal
        }
        // Where no win fits, the operator may still give the merchant a sum.
        let isByHand =
            given != nil && found.isLateWin && found.isOfLine && action.command == .charge
        let stated = found.money?.difference
        guard given == nil || found.lacksAmount || isByHand && (stated == nil || stated == given)
        else {
            throw ClearingError("it has its own amount")
        }
        let won = given == nil ? Self.payment(wonBy: action, on: found, in: context) : nil
        guard won != nil || isByHand || found.wonWithoutMoney == nil else {
            throw ClearingError("a win needs cluster version 26, the payment, and its merchant")
        }
        guard let amount = stated ?? given ?? found.wonWithoutMoney else {
            throw ClearingError("it states no amount: name the amount and the currency")
        }
        guard (1...Adjustment.amountMax).contains(amount.minorUnits.magnitude) else {
            throw ClearingError("\(amount.minorUnits) is no amount that can be booked")
        }
        var (merchant, step, line) = (MerchantID.operators, Step.none, BookLine?.none)
        if case .moved(_, let own)? = found.money { line = own }
        if case .awaited(_, let item)? = found.money, let payment = PaymentID(found.subject) {
            guard let own = context.merchant else { throw ClearingError("its payment is gone") }
            (merchant, step) = (own, .settle(payment, item))
        }
        var subjects = [found.subject] + [line?.reference?.attempt].compactMap { $0 }
        // Reconciliation names an announced transfer by its file.
        if found.subject == ClearingBreak.transferSubject {
            subjects += found.id.split(separator: ":transfer-").dropLast().map(String.init)
        }
        var (slot, to) = (merchant.stem.slot, LedgerAccount.losses)
        switch action {
        case .book(let payment):
            (slot, step, to) = (payment.stem.slot, .book(payment, line), .processorClearing)
            subjects.append("\(payment)")
        case .charge(let named, _):
            if let won {
                (slot, step) = (won.stem.slot, .book(won, found.money?.line))
                to = found.wonWithoutMoney == nil ? .acquirerReceivable : context.account
                break
            }
            guard let chosen = named ?? context.merchant else {
                throw ClearingError("it is about no payment here: name the merchant")
            }
            guard step == .none || chosen == merchant else {
                throw ClearingError("the payment is another merchant's")
            }
            (merchant, slot, to) = (chosen, chosen.stem.slot, .merchantAvailable)
            if step == .none, found.mayBeLateWin, context.winsLate, amount.minorUnits > 0,
                let payment = PaymentID(found.subject)
            {
                step = .credit(payment)
            }
        case .elsewhere: to = .bank
        case .writeOff, .fail, .adopt, .refund: break
        }
        var adjustment = Adjustment(
            stem: IdentifierStem(slot: slot, random: random),
            owner: MerchantMode(merchant: merchant, isLive: context.isLive), created: context.now,
            link: found.source, subjects: subjects, amount: amount, from: context.account, to: to)
        if merchant == context.merchant { adjustment.payment = PaymentID(found.subject) }
        (self.action, self.adjustment, self.step) = (action, adjustment, step)
    }

    /// Nil also where the operator gives the money to another merchant.
    private static func payment(
        wonBy action: BreakAction, on found: ClearingBreak, in context: Context
    ) -> PaymentID? {
        guard case .charge(let named, _) = action, context.winsLate, found.isLateWin,
            !found.lacksAmount, named == nil || context.merchant == nil || named == context.merchant
        else { return nil }
        return PaymentID(found.subject)
    }

    /// Whether it wins a lost dispute.
    public var isWin: Bool {
        if case (.charge, .book) = (action, step) { true } else { false }
    }

    private init(action: BreakAction, adjustment: Adjustment, step: Step) {
        (self.action, self.adjustment, self.step) = (action, adjustment, step)
    }

    /// Its opposite; nil unless it has left the difference with a merchant or the gateway.
    ///
    /// - Parameter account: the one that has the money which has come now.
    public func opposite(from account: LedgerAccount, at now: Timestamp, random: some RandomSource)
        -> BreakBooking?
    {
        guard !isUndone, action.command == .charge || action == .writeOff else { return nil }
        let own = adjustment
        var back = Adjustment(
            stem: IdentifierStem(slot: own.stem.slot, random: random), owner: own.owner,
            created: now, link: own.link, subjects: own.subjects, amount: own.amount.negated,
            from: account, to: own.to)
        (back.payment, back.undone) = (own.payment, own.stem)
        return BreakBooking(action: action, adjustment: back, step: .undo(own.stem))
    }

    /// The effect, in a sentence.
    public func text(of entered: Adjustment) -> String {
        let money = entered.credited
        let (sum, gains) = ("\(abs(money.minorUnits)) \(money.currency.code)", money.minorUnits > 0)
        return switch action {
        case .book(let payment): "\(sum) are booked to \(payment)"
        case .charge where isWin: "the dispute of \(sum) is won"
        case .charge: "\(entered.owner.merchant) is \(gains ? "credited" : "charged") \(sum)"
        case .elsewhere: "\(sum) are settled by another acquirer"
        case .writeOff, .fail, .adopt, .refund: "the gateway \(gains ? "keeps" : "loses") \(sum)"
        }
    }
}

extension ClearingBreak {
    /// The answer to an action that it does not have.
    public var refusal: ClearingError {
        ClearingError("it ends by " + commands.map(\.rawValue).joined(separator: ", "))
    }
}

extension BreakBooking: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(action, adjustment, isDue, isUndone)
        switch step {
        case .none: writer.fields(0)
        case .settle(let payment, let item): writer.fields(1, payment, item)
        case .book(let payment, let line): writer.fields(2, payment, line)
        case .undo(let stem): writer.fields(3, stem)
        case .credit(let payment): writer.fields(4, payment)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        action = try reader.field()
        adjustment = try reader.field()
        isDue = try reader.field()
        isUndone = try reader.field()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: step = .none
        case 1: step = .settle(try reader.field(), try reader.field())
        case 2: step = .book(try reader.field(), try reader.field())
        case 3: step = .undo(try reader.field())
        case 4: step = .credit(try reader.field())
        default: throw .invalid(what: "step of a booking", offset: start)
        }
    }
}
