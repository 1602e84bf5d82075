package import Payments
package import Primitives

/// A balance transaction, as reports to authorities need it. Of the payer it has only the country.
package struct FilingLine: Hashable, Sendable {
    package enum Kind: UInt8, Sendable {
        case payment = 0
        case refund
        /// A capture or a refund that has come back since, and the entry that books it back.
        case undone
        /// Money that a dispute takes or returns.
        case dispute
        /// Payouts, and differences of rates.
        case other
    }

    package var kind: Kind
    package var at: Timestamp
    /// The change of the merchant's balance before the fee.
    package var booked: Money
    package var fee: Int64 = 0
    /// The same in the payer's currency.
    package var amount: Money
    /// From `amount` to `booked`; nil without a conversion.
    package var rate: ExchangeRate?
    /// Of a payment or a refund; no other line has the same.
    package var reference = ""
    /// The reference of a refund's payment.
    package var refunded: String?
    package var method = Instrument.Kind.card
    package var funding = CardFunding.unknown
    package var payer: Country?
    package var isAuthenticated = false
    package var exemption: Exemption?
    /// A mail order, or a debit whose mandate is on paper.
    package var isOffline = false
    package var isFraud = false
    /// The gateway's part of a dispute, in the payer's currency.
    package var ownLoss: Int64 = 0

    package init(_ kind: Kind, at: Timestamp, _ amount: Money) {
        (self.kind, self.at, self.amount, booked) = (kind, at, amount, amount)
    }

    package init(_ transaction: BalanceTransaction, isFraud: (Payment) -> Bool) {
        let entry = transaction.entry
        self.init(
            .other, at: entry.at,
            Money(minorUnits: entry.merchantGross, currency: transaction.source.currency))
        (fee, amount, rate) = (entry.fee, transaction.presentedAmount ?? booked, transaction.rate)
        // No attempt follows one that has taken money.
        guard case .payment(let payment) = transaction.source, let attempt = payment.attempts.last
        else { return }
        describe(attempt)
        func name(ofCapture number: Int) -> String {
            payment.chargeID(attempt) + (number == 0 ? "" : "-\(number + 1)")
        }
        let kept = attempt.hold?.captures.filter { $0.refusalCode == nil }.map(\.number) ?? []
        switch entry.cause {
        case .charge(_, let number):
            (kind, reference) = (
                kept.contains(number) ? .payment : .undone, name(ofCapture: number)
            )
            self.isFraud = isFraud(payment) || payment.disputes.contains(where: Self.isOfFraud)
        case .refund(let number):
            let refund = payment.refunds[number]
            (kind, reference) = (refund.counts ? .refund : .undone, payment.refundID(refund))
            refunded = kept.first.map(name)
        case .captureReturned, .refundReturned: kind = .undone
        case .dispute(let number), .disputeWon(let number), .disputeCovered(let number, _),
            .disputeCorrected(let number, _):
            (kind, self.isFraud) = (.dispute, Self.isOfFraud(payment.disputes[number]))
            ownLoss = payment.ledger.filter(\.isPosted)[transaction.id.place].sum(of: .losses)
        case .disputeLost, .settlement, .payout, .batchLine: break
        }
    }

    var isByCard: Bool { method == .card || method == .processorPage }

    private static func isOfFraud(_ dispute: Dispute) -> Bool {
        dispute.reason == .fraudulent || dispute.reason == .debitNotAuthorized
    }

    private mutating func describe(_ attempt: Attempt) {
        let (instrument, presence) = (attempt.method.instrument, attempt.presence)
        (method, funding) = (instrument.kind, instrument.card?.funding ?? .unknown)
        isAuthenticated = attempt.isAuthenticated
        exemption = attempt.exemption ?? (presence.isMerchantInitiated ? .merchantInitiated : nil)
        isOffline = presence.regional?.mandate.map { $0.ipAddress == nil } ?? presence.isMailOrder
        payer =
            switch instrument {
            case .card(let card): card.issuance.country
            case .regional(.sepaDebit(let account)): account.country
            case .regional(.mobileMoney(let phone)): phone.country
            case .regional, .processorPage: Self.homes[method].flatMap(Country.init(code:))
            }
    }

    /// Methods that serve the accounts of one country.
    private static let homes: [Instrument.Kind: String] = [.ideal: "NL", .pix: "BR", .upi: "IN"]
}

extension FilingLine: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(kind.rawValue, at, booked, fee)
        writer.fields(amount, rate, reference, refunded)
        writer.fields(method, funding.rawValue, payer, isAuthenticated)
        writer.fields(exemption?.rawValue, isOffline, isFraud, ownLoss)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        (kind, at) = (try reader.readEnum(), try reader.field())
        (booked, fee, amount) = (try reader.field(), try reader.field(), try reader.field())
        rate = try reader.field()
        reference = try reader.field()
        refunded = try reader.field()
        (method, funding) = (try reader.field(), try reader.readEnum())
        payer = try reader.field()
        isAuthenticated = try reader.field()
        if try reader.field(Bool.self) { exemption = try reader.readEnum() as Exemption }
        (isOffline, isFraud, ownLoss) = (try reader.field(), try reader.field(), try reader.field())
    }
}
