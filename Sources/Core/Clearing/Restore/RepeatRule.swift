import Primitives

// May a charge repeat one that a restore has lost? Each lost charge gives the verdict of its
// `ChargeClues.Likeness`, and the strongest verdict holds. A dash sends the charge.
//
//   claimant  named     card      amount     part       merchant   nameless  records awaited
//   --------  --------  --------  ---------  ---------  ---------  --------  ---------------
//   request   same      same      - (1)      -          -          -         - (1)
//   key       same (2)  -         -          -          -          -         -
//   deferral  same      twin      twin (3)   - (4)      -          - (4)     wait, if old
//   expiry    -         twin      twin (3)   part       -          wait      wait (5)
//   invoice   same (6)  claim (7) unclaimed  unclaimed  unclaimed  wait      wait (8)
//   session   unclaimed unclaimed unclaimed  - (9)      - (9)      -         wait, if any fits
//   paid      twin      twin      twin       -          -          twin      watch
//
// A claimant of the age `new` has only the column "named", unless it is paid.
//
//   1  Its payer waits, and a guess refuses no money. It is compared again once it is paid.
//   2  A shop may use a key again when that has expired. A device never uses a number again, and
//      its refusal is final, so it goes on only if the lost hold has been released.
//   3  Unless a device made it after the opening, and the charge is a processor's: that one would
//      have the sale's id.
//   4  It is compared again once it is paid. One that expires is not, and its shop charges anew.
//   5  Before any break is opened, as the records may name the payment.
//   6  Held while that charge has no money.
//   7  Held if another card with these digits has claimed it. An invoice ignores other claimed
//      charges, those without money, and those from before it could be paid.
//   8  The lost entries may have changed its card and its amount. Only an old invoice waits, or is
//      held by a charge that does not name it. One that bills a debt or old pending items is
//      asked again as the old invoice, without clues, with which the original may have done so.
//      A request to pay it is then refused, until its merchant has confirmed the restore.
//   9  Unclaimed if the session itself may be lost, so that its amount is unknown.
//
// If the adoption began below cluster version 21, nothing tells the fate of an old deferral. It
// fails, and so does a device's sale from before the opening that has a twin.

/// Decides whether a charge may repeat a lost one.
public struct RepeatRule: Hashable, Sendable {
    public enum Claimant: Hashable, Sendable, CaseIterable {
        /// A confirmation, or the upload of a device's sale.
        case request
        /// A new payment whose id follows from its shop's key or its device's number.
        case key
        /// A deferred payment whose turn has come.
        case deferral
        /// A deferred payment whose time is over. `send` lets it expire.
        case expiry
        case invoice
        /// An unpaid Checkout session.
        case session
        /// A payment that has its money, and may be one half of a double.
        case paid
    }

    /// The claimant's beginning, compared with the opening of the restored cluster.
    public enum Age: Hashable, Sendable, CaseIterable {
        /// The original may have sent it by itself.
        case old
        /// A device has stored it before the opening, and uploaded it since.
        case offline
        /// Begun while a lost idempotency key would have lasted.
        case recent
        case new
    }

    public enum History: Hashable, Sendable, CaseIterable {
        /// Never restored.
        case whole
        /// Restored with the archive's later log, which may be empty.
        case replayed
        /// Adopted below cluster version 21, which holds no orders.
        case cut
    }

    private let claimant: Claimant
    public let age: Age
    /// Whether a counterpart's records of the window of doubt have yet to come.
    private let awaitsRecords: Bool
    private let history: History

    public init(for claimant: Claimant, age: Age, awaitsRecords: Bool, history: History = .replayed)
    {
        (self.claimant, self.age) = (claimant, age)
        (self.awaitsRecords, self.history) = (awaitsRecords, history)
    }

    /// The first of equally strong verdicts wins.
    public func verdict(on own: ChargeClues, among lost: [ChargeClues]) -> RepeatVerdict {
        lost.reduce(verdictWithoutCharges) { strongest, charge in
            let next = verdict(on: own, beside: charge)
            return next.strength > strongest.strength ? next : strongest
        }
    }

    public var verdictWithoutCharges: RepeatVerdict {
        switch claimant {
        case .request, .key, .session: .send
        case .deferral where age == .old && history == .cut: .fail
        case .deferral: age == .old && awaitsRecords ? .wait : .send
        case .expiry: age != .new && history == .replayed && awaitsRecords ? .wait : .send
        case .invoice: awaitsRecords && age == .old ? .wait : .send
        case .paid: age != .new || awaitsRecords ? .watch : .send
        }
    }

    private func verdict(on own: ChargeClues, beside lost: ChargeClues) -> RepeatVerdict {
        let likeness = own.likeness(to: lost)
        guard age != .new || likeness == .named || claimant == .paid else { return .send }
        switch (claimant, likeness) {
        case (.request, .named), (.request, .card), (.deferral, .named): return .same(lost)
        case (.key, .named): return isRetry(own, of: lost) ? .same(lost) : .send
        case (.deferral, .card) where history == .cut, (.deferral, .amount) where history == .cut:
            return age == .offline ? .fail : .send
        case (.expiry, _) where history == .cut || awaitsRecords: return .send
        case (.deferral, .card), (.expiry, .card): return .hold(.twin, lost)
        case (.deferral, .amount), (.expiry, .amount):
            let wouldBeNamed = own.source == .device && age == .recent && lost.source == .processor
            return wouldBeNamed ? .send : .hold(.twin, lost)
        case (.expiry, .part): return .hold(.part, lost)
        case (.expiry, .nameless): return .wait
        case (.invoice, _): return verdict(onInvoice: own, beside: lost, likeness)
        case (.session, .named), (.session, .card), (.session, .amount),
            (.session, .part) where own.amount == nil,
            (.session, .merchant) where own.amount == nil:
            return awaitsRecords ? .wait : .hold(.unclaimed, lost)
        case (.paid, .named), (.paid, .card), (.paid, .amount), (.paid, .nameless):
            return .hold(.twin, lost)
        default: return .send
        }
    }

    private func isRetry(_ own: ChargeClues, of earlier: ChargeClues) -> Bool {
        if own.source == .device { return earlier.funds != .released }
        guard history != .whole else { return false }
        if age != .new, earlier.source == .host || earlier.source == .processor { return true }
        guard let now = own.time, let made = earlier.time else { return true }
        // A key lasts longer than a day, so only a restore can have taken it from this payment.
        return now < made.advanced(byMilliseconds: CivilDay.milliseconds)
    }

    private func verdict(
        onInvoice own: ChargeClues, beside lost: ChargeClues, _ likeness: ChargeClues.Likeness
    ) -> RepeatVerdict {
        if likeness == .named { return lost.funds == .received ? .same(lost) : .hold(.twin, lost) }
        if lost.owner == nil { return age == .old ? .wait : .send }
        // An earlier restore has adopted it. A day covers a host's time zone.
        if let start = own.time, let made = lost.time,
            made < start.advanced(byMilliseconds: -CivilDay.milliseconds)
        {
            return .send
        }
        switch (likeness, lost.funds) {
        case (.unrelated, _): return .send
        case (.card, .received): return .claim(lost)
        case (.card, .claimedByOtherCard) where age == .old: return .hold(.twin, lost)
        case (_, .received) where age == .old: return .hold(.unclaimed, lost)
        default: return .send
        }
    }
}

/// The answer of `RepeatRule`, with the lost charge that has decided it.
public enum RepeatVerdict: Hashable, Sendable {
    public enum Reason: Hashable, Sendable {
        /// The lost charge may be this one.
        case twin
        /// The lost charge may be a capture of this hold.
        case part
        /// No order explains the lost charge so far. An invoice may still claim it.
        case unclaimed
    }

    case send
    /// It has to be compared with the lost charges, also with those that are adopted later.
    case watch
    /// Records, or the merchant of a line, may still decide it.
    case wait
    /// A person has to decide.
    case hold(Reason, ChargeClues)
    /// It ends unsent.
    case fail
    /// It takes the lost charge as its own, which a break has checked.
    case claim(ChargeClues)
    /// It is the lost charge.
    case same(ChargeClues)

    fileprivate var strength: Int {
        switch self {
        case .send: 0
        case .watch: 1
        case .hold(.part, _), .hold(.unclaimed, _): 2
        case .wait: 3
        case .hold(.twin, _): 4
        case .fail: 5
        case .claim: 6
        case .same: 7
        }
    }
}
