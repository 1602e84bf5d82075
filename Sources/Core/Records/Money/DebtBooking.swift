public import Payments
public import Primitives

/// An operator's word that a merchant has repaid a part of its debt, or that the gateway bears it.
public struct DebtBooking: Hashable, Sendable {
    public let owner: MerchantMode
    public let amount: Money
    public let isRepaid: Bool
    /// Names the booking, so that a repeated request books nothing. Only the audit log keeps it.
    public let note: String

    public init(owner: MerchantMode, amount: Money, isRepaid: Bool, note: String) {
        (self.owner, self.amount, self.isRepaid, self.note) = (owner, amount, isRepaid, note)
    }

    /// The reason against it, with its remedy.
    public func refusal(in books: LedgerBalances) -> String? {
        func text(_ units: Int64) -> String {
            Money(minorUnits: units, currency: amount.currency).formatted
        }
        guard (1...Int64(Adjustment.amountMax)).contains(amount.minorUnits) else {
            return "the amount must be from 1 to \(Adjustment.amountMax) minor units"
        }
        let mode = owner.isLive ? "live" : "test"
        guard books.debt > 0 else {
            return "the merchant owes no \(amount.currency.code) in \(mode) mode"
        }
        guard amount.minorUnits <= books.debt else {
            return "the merchant owes \(text(books.debt)) in \(mode) mode"
                + ": book at most that" + (isRepaid ? ", and transfer any excess back" : "")
        }
        // A refund that fails or a dispute that is won would pay the gateway's money out.
        let open = max(0, books[.merchantPending] + books.pending(.merchantPending))
        let certain = max(0, books.debt - open + books[.disputeHold])
        guard !isRepaid, amount.minorUnits > certain else { return nil }
        return "only \(text(certain)) can be written off now: wait until its disputes are decided "
            + "and its refunds are settled"
    }

    public func adjustment(_ stem: IdentifierStem, bank: String, at now: Timestamp) -> Adjustment {
        Adjustment(
            stem: stem, owner: owner, created: now, link: bank, subjects: [Adjustment.debtSubject],
            amount: amount, from: isRepaid ? .bank : .losses, to: .merchantAvailable)
    }
}

extension DebtBooking: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(owner, amount, isRepaid, note) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            owner: try reader.field(), amount: try reader.field(), isRepaid: try reader.field(),
            note: try reader.field())
    }
}
