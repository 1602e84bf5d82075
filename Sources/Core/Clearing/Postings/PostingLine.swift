public import Payments
public import Primitives

/// The object that a ledger entry belongs to.
public struct PostingSubject: Hashable, Sendable, CustomStringConvertible {
    public enum Kind: UInt8, Sendable {
        case payment, payout, adjustment, reserve, debt
        /// Pushed money that a payment did not take.
        case surplus
    }

    public let kind: Kind
    public let stem: IdentifierStem
    /// Nil for an adjustment that concerns no merchant.
    public let merchant: MerchantID?

    public init(_ kind: Kind, _ stem: IdentifierStem, of merchant: MerchantID) {
        (self.kind, self.stem) = (kind, stem)
        self.merchant = merchant == .operators ? nil : merchant
    }

    public init(_ payment: Payment) { self.init(.payment, payment.id.stem, of: payment.merchant) }

    public init(_ source: BalanceTransaction.Source) {
        switch source {
        case .payment(let payment): self.init(payment)
        case .payout(let payout): self.init(.payout, payout.id.stem, of: source.owner.merchant)
        case .adjustment(let one):
            let kind: Kind = one.isReserve ? .reserve : one.endsDebt ? .debt : .adjustment
            self.init(kind, one.stem, of: one.owner.merchant)
        }
    }

    /// Its id in the API. An adjustment has that of its balance transaction.
    public var description: String {
        switch kind {
        case .payment, .surplus: PaymentID(stem: stem).description
        case .payout: PayoutID(stem: stem).description
        case .adjustment, .reserve, .debt: BalanceTransactionID(stem: stem, place: 0).description
        }
    }
}

/// A posted ledger entry in the provider's journal. It names no payer.
public struct PostingLine: Hashable, Sendable {
    /// The time at which it reached the ledger, by the clock of its mode.
    public var at: Timestamp
    private let entryCause: LedgerEntry.Cause
    /// Nil for a processor's line about no payment.
    public let subject: PostingSubject?
    /// The link or bank; empty for an entry without one.
    public let link: String
    public let currency: Currency
    /// Without those of zero.
    public private(set) var postings = LedgerPostings()

    /// Nil for an entry that changes no posted sum.
    public init?(
        _ entry: LedgerEntry, of subject: PostingSubject?, with link: String, in currency: Currency
    ) {
        guard entry.isPosted else { return nil }
        (at, entryCause) = (entry.at, entry.cause)
        (self.subject, self.link, self.currency) = (subject, link, currency)
        for posting in entry.postings where posting.debit != 0 {
            postings.append(posting.account, debit: posting.debit)
        }
        if postings.isEmpty { return nil }
    }

    public var merchant: MerchantID? { subject?.merchant }

    public var parties: PostingParties {
        PostingParties(merchant: merchant, link: link, currency: currency)
    }

    public func party(of account: LedgerAccount) -> String { parties.party(of: account) }

    /// The word of the journal.
    public var cause: String {
        switch (subject?.kind, entryCause) {
        case (.adjustment, _): "adjustment"
        case (.reserve, _): "reserve"
        case (.debt, _): "debt"
        case (.surplus, _): "surplus"
        case (_, .charge): "charge"
        case (_, .captureReturned): "charge_returned"
        case (_, .refund): "refund"
        case (_, .refundReturned): "refund_returned"
        case (_, .dispute): "dispute"
        case (_, .disputeWon): "dispute_won"
        case (_, .disputeLost): "dispute_lost"
        case (_, .disputeCovered), (_, .disputeCorrected): "dispute_share"
        case (_, .settlement): "settlement"
        case (_, .payout(.left)): "payout"
        case (_, .payout(.arrived)): "payout_paid"
        case (_, .payout(.returned)): "payout_returned"
        case (_, .payout(.held)): "minimum_balance_hold"
        case (_, .payout(.released)): "minimum_balance_release"
        case (_, .batchLine): "processor_line"
        }
    }
}

extension PostingSubject: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(kind.rawValue, merchant, stem) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        kind = try reader.readEnum()
        merchant = try reader.field()
        stem = try reader.field()
    }
}

extension PostingLine: BinaryCodable {
    /// The last posting's amount follows from the others, so a decoded line always balances.
    public func encode(to writer: inout ByteWriter) {
        // Id and time differ from line to line. Side by side, they leave one run to pack.
        writer.fields(subject, at, link, currency)
        writer.fields(entryCause, UInt8(postings.count))
        for place in postings.indices {
            writer.fields(postings[place].account.rawValue)
            if place + 1 < postings.count { writer.fields(postings[place].debit) }
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        subject = try reader.field()
        at = try reader.field()
        link = try reader.field()
        currency = try reader.field()
        entryCause = try reader.field()
        let (start, count) = (reader.offset, Int(try reader.readByte()))
        guard (2...LedgerPostings.countMax).contains(count) else {
            throw .invalid(what: "count of postings", offset: start)
        }
        var sum: Int128 = 0
        for _ in 1..<count {
            let (account, debit): (LedgerAccount, Int64) = (
                try reader.readEnum(), try reader.field()
            )
            postings.append(account, debit: debit)
            sum += Int128(debit)
        }
        guard let last = Int64(exactly: -sum) else {
            throw .invalid(what: "amount of a posting", offset: start)
        }
        postings.append(try reader.readEnum(), debit: last)
    }
}
