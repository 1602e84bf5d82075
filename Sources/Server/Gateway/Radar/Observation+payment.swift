package import Payments
import Primitives
import Risk

extension Observation {
    /// The subjects of an attempt; one that was erased has no card.
    init(_ attempt: Attempt, of payment: Payment) {
        self.init(
            payment, amount: attempt.amount, instrument: attempt.method.instrument,
            attempt.presence.screening?.payer ?? Payer())
    }

    init(_ payment: Payment, amount: Int64, instrument: Instrument, _ payer: Payer) {
        self.init(
            of: MerchantMode(merchant: payment.merchant, isLive: payment.isLive),
            instrument: instrument,
            customer: payment.terms.details.customer)
        self.amount = amount
        currency = UInt32(payment.terms.amount.currency.number)
        address = payer.address.flatMap { PayerAddress($0) }.map { digest(of: $0.network) }
        device = payer.device.map { digest(of: $0.utf8) }
        rhythm = payer.robotScore.map { Int($0) }
    }

    package init(of owner: MerchantMode, instrument: Instrument, customer: CustomerID?) {
        let expiry = instrument.card.map { UInt64($0.expiry.year * 12 + $0.expiry.month) }
        self.init(amount: 0, expiry: expiry)
        merchant = owner.merchant.stem.withBytes { digest(of: $0) } ^ (owner.isLive ? 1 : 0)
        card = instrument.fingerprint.isEmpty ? nil : digest(of: instrument.fingerprint.utf8)
        historyKey = instrument.card.flatMap { $0.historyKey == 0 ? nil : $0.historyKey }
        isTest = !owner.isLive
        self.customer = customer?.stem.withBytes { digest(of: $0) }
    }

    /// FNV-1a, which goes on from the merchant's. It only names a profile among those of one
    /// merchant, in rows that are sealed.
    func digest(of bytes: some Sequence<UInt8>) -> UInt64 {
        bytes.reduce(merchant ?? 0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
    }
}
