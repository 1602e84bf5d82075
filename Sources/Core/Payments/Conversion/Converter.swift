public import Primitives

// Chooses the rate of a decision, which is committed in front of its events.
//
//   decision                         with a fresh rate   without one
//   -------------------------------  ------------------  -----------------------------------------
//   starts an attempt                that rate           refused
//   the same, adopted after a loss   that rate           a stale one, or else it is not converted
//   captures, refunds, disputes      that rate           the newer of a stale one and the payment's

/// A merchant's terms and the cluster's rates, as a leader knows them at one decision.
public final class Converter: Sendable {
    private let terms: SettlementTerms?
    private let table: RateTable
    private let pack: PackID?
    private let today: CivilDay
    private let adopts: Bool

    /// - Parameters:
    ///   - pack: nil where the table is invented, and never stale.
    ///   - today: by real time, as no pack can follow the test clock.
    ///   - adopts: whether the attempts have been made already.
    public init(
        _ terms: SettlementTerms?, table: RateTable, pack: PackID?, today: CivilDay,
        adopts: Bool = false
    ) {
        self.terms = terms
        self.table = table
        self.pack = pack
        self.today = today
        self.adopts = adopts
    }

    /// The decision with its rate.
    func priced(
        _ decision: Result<[PaymentEvent], Refusal>, on payment: Payment, _ fees: FeeSchedule
    )
        -> Result<[PaymentEvent], Refusal>
    {
        guard case .success(let events) = decision, !events.isEmpty else { return decision }
        var quote = payment.conversion?.latest
        do throws(RateRefusal) {
            if case .attemptStarted(let start) = events[0] {
                guard !start.isBlocked else { return decision }
                quote = try self.quote(forNew: payment.terms.amount).map { adding(fees, to: $0) }
            } else if case .actionRequired = events[0] {
                // A cardholder is not asked for a charge that would then be refused.
                _ = try self.quote(forNew: payment.terms.amount)
            } else if case .deferral(.begun(let deferral)) = events[0] {
                // Nor does one leave with the goods, unless a device has sold them already.
                guard deferral.presence.offline?.device == nil else { return decision }
                _ = try self.quote(forNew: payment.terms.amount)
            } else if let present = self.quote(for: payment, fees), present != quote,
                Self.needsRate(events, on: payment)
            {
                quote = present
            }
        } catch {
            guard adopts else { return .failure(.object(.rate(error))) }
            quote = nil
        }
        return quote == payment.conversion?.latest ? decision : .success([.quoted(quote)] + events)
    }

    /// The rate of a further movement; nil for a payment that is not converted.
    public func quote(for payment: Payment) -> Quote? {
        guard let last = payment.conversion?.latest else { return nil }
        guard let found = try? table.rate(from: payment.terms.amount.currency, to: last.currency)
        else { return last }
        if isStale(found.oldest) {
            guard case .pack(_, let day) = last.source, day < found.oldest.day else { return last }
        }
        return Quote(
            to: last.currency, at: found.rate, feeBasisPoints: last.feeBasisPoints,
            source(of: found.oldest), fixedFees: last.fixedFees)
    }

    /// The same with the merchant's present fixed fees.
    func quote(for payment: Payment, _ fees: FeeSchedule) -> Quote? {
        quote(for: payment).map { adding(fees, to: $0) }
    }

    /// The rate at which a new charge would be converted; nil where it is missing or stale.
    package func freshRate(from source: Currency, to target: Currency) -> ExchangeRate? {
        guard source != target else { return ExchangeRate(1, over: 1) }
        guard let found = try? table.rate(from: source, to: target) else { return nil }
        return isStale(found.oldest) ? nil : found.rate
    }

    /// An amount in another currency at any rate that there is; nil without one.
    package func estimate(_ amount: Money, in target: Currency) -> Int64? {
        guard amount.currency != target else { return amount.minorUnits }
        let rate = try? table.rate(from: amount.currency, to: target).rate
        return rate?.convert(amount.minorUnits, to: target)
    }

    /// A schedule's fixed fees in another currency, at any rate that there is; nil without one.
    func fixedFees(_ fees: FeeSchedule, in target: Currency) -> FixedFees? {
        guard let source = fees.currency else { return nil }
        guard source != target else {
            return FixedFees(
                charge: FeeSchedule.onStep(fees.fixedMinorUnits, of: target),
                dispute: fees.disputeFee(in: target))
        }
        let rate = try? table.rate(from: source, to: target).rate
        return rate.map { fees.fixed.converted(at: $0, to: target) }
    }

    private func adding(_ fees: FeeSchedule, to quote: Quote) -> Quote {
        let fixed = fixedFees(fees, in: quote.currency)
        return Quote(
            to: quote.currency, at: quote.rate, feeBasisPoints: quote.feeBasisPoints, quote.source,
            fixedFees: fees.currency == nil ? nil : fixed ?? quote.fixedFees ?? fees.fixed)
    }

    private func quote(forNew amount: Money) throws(RateRefusal) -> Quote? {
        guard let terms, terms.converts(amount.currency) else { return nil }
        let target = terms.defaultCurrency
        let (rate, oldest) = try table.rate(from: amount.currency, to: target)
        guard adopts || !isStale(oldest) else { throw .stale(oldest.currency, oldest.day) }
        let converted = rate.convert(amount.minorUnits, to: target)
        guard converted > 0 else { throw .tooSmall(target) }
        guard converted <= Money.chargeMaximum else { throw .tooLarge(target) }
        return Quote(to: target, at: rate, feeBasisPoints: terms.feeBasisPoints, source(of: oldest))
    }

    private func isStale(_ rate: EuroRate) -> Bool { pack != nil && rate.isStale(on: today) }

    private func source(of rate: EuroRate) -> Quote.Source {
        pack.map { .pack($0, rate.day) } ?? .invented
    }

    private static func needsRate(_ events: [PaymentEvent], on payment: Payment) -> Bool {
        var after = payment
        for event in events {
            guard (try? after.evolve(event)) != nil else { return false }
        }
        return after.ledger[payment.ledger.count...].contains { $0.hasOwnRate }
    }
}
