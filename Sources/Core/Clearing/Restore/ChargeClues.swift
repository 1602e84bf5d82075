public import Payments
public import Primitives

/// The last four digits of a card or an account.
public struct LastFour: Hashable, Sendable {
    public let text: String

    /// Stands for unknown digits in rows and in the cards of adopted payments.
    public static let blank = "0000"

    /// Nil for a method without a number.
    public init?(_ text: String?) {
        guard let text, !text.isEmpty else { return nil }
        self.text = text
    }

    /// Reads a row or a counterpart's record.
    public init?(recorded text: String?) { self.init(text == Self.blank ? nil : text) }
}

/// The facts by which `RepeatRule` compares a charge with a lost one. Nil is unknown.
public struct ChargeClues: Hashable, Sendable {
    /// The party that has told Sunny of the charge.
    public enum Source: Hashable, Sendable, CaseIterable { case shop, device, host, processor }

    public enum Funds: Hashable, Sendable, CaseIterable {
        case received
        /// No money so far, as with a hold or a pending debit.
        case awaited
        /// An adopted hold has ended without a capture.
        case released
        /// Taken by an invoice of the claimant's card.
        case claimed
        /// Taken by an invoice of another card.
        case claimedByOtherCard
    }

    /// From the strongest evidence to the weakest.
    public enum Likeness: Hashable, Sendable {
        /// The lost charge names the payment.
        case named
        /// The same merchant, amount and digits.
        case card
        /// The same merchant and amount, and one side has no digits.
        case amount
        /// May be the captured part of the hold: a host's line shows only that.
        case part
        /// The same merchant, and another or an unknown amount, or another card.
        case merchant
        /// A line that awaits its merchant, and contradicts no clue.
        case nameless
        case unrelated
    }

    /// The payment that has the charge. A line that awaits its merchant has none.
    public var id: PaymentID?
    /// The payment that a lost charge was made for.
    public var madeFor: PaymentID?
    public var owner: MerchantMode?
    public var currency: Currency?
    /// In minor units.
    public var amount: Int64?
    public var digits: LastFour?
    /// By the clock of the mode. For an invoice, the earliest time at which it can have been paid.
    public var time: Timestamp?
    public var isHold = false
    public var source = Source.shop
    public var funds = Funds.received

    public init(
        id: PaymentID? = nil, owner: MerchantMode? = nil, amount: Money? = nil,
        digits: LastFour? = nil, time: Timestamp? = nil
    ) {
        (self.id, self.owner, self.digits, self.time) = (id, owner, digits, time)
        (currency, self.amount) = (amount?.currency, amount?.minorUnits)
    }

    /// The charge that a payment would make.
    public init(of payment: Payment, paying instrument: Instrument?) {
        self.init(
            id: payment.id, owner: MerchantMode(merchant: payment.merchant, isLive: payment.isLive),
            amount: payment.terms.amount, digits: LastFour(instrument?.lastFour),
            time: payment.created)
        isHold = payment.terms.capture == .manual
    }

    public init(deferred payment: Payment) {
        self.init(of: payment, paying: payment.deferral?.method.instrument)
        if payment.deferral?.presence.offline?.device != nil { source = .device }
    }

    /// The charge that a payment has made, or that a restore has adopted.
    public init(charged payment: Payment, madeFor: PaymentID? = nil) {
        self.init(of: payment, paying: nil)
        let attempt = payment.attempts.last
        self.madeFor = madeFor
        digits = LastFour(recorded: attempt?.method.instrument.lastFour)
        if payment.isAdopted { source = attempt?.arrangement == nil ? .host : .processor }
        if payment.isAdopted, payment.statusName == .canceled, payment.amountCaptured == 0 {
            funds = .released
        } else if payment.amountReceived <= 0 {
            funds = .awaited
        }
    }

    /// Leaves the amount unknown, as a line has it in its counterpart's units.
    public init(_ line: LostLine) {
        self.init()
        source = .processor
        guard case .host(let own) = line else { return }
        (source, currency) = (.host, Currency(code: own.currency))
        digits = LastFour(recorded: own.particulars.lastFour)
    }

    /// The hosts' charges that await their merchants.
    ///
    /// - Parameters:
    ///   - isCut: whether the list may lack open breaks. They count as a charge without clues.
    ///   - hasMode: false for a link of the other mode.
    public static func nameless(
        among breaks: [ClearingBreak], isCut: Bool, hasMode: (String) -> Bool
    ) -> [ChargeClues] {
        guard !isCut else { return [ChargeClues()] }
        return breaks.compactMap { found in
            guard let line = found.line, case .host = line, !line.isRefund, found.resolution == nil,
                PaymentID(found.subject) == nil, hasMode(found.source)
            else { return nil }
            return ChargeClues(line)
        }
    }

    public func likeness(to lost: ChargeClues) -> Likeness {
        func mayEqual<Clue: Equatable>(_ one: Clue?, _ other: Clue?) -> Bool {
            one == nil || other == nil || one == other
        }
        let fitsCard = mayEqual(currency, lost.currency) && mayEqual(digits, lost.digits)
        guard lost.owner != nil else {
            return fitsCard && (isHold || mayEqual(amount, lost.amount)) ? .nameless : .unrelated
        }
        guard mayEqual(owner, lost.owner) else { return .unrelated }
        if id != nil, id == lost.madeFor { return .named }
        guard fitsCard else { return .merchant }
        guard amount != nil, amount == lost.amount else {
            return isHold && lost.source == .host ? .part : .merchant
        }
        return digits != nil && lost.digits != nil ? .card : .amount
    }
}
