public import Payments
public import Primitives

/// Derives ids, so that a restored cluster makes the same ones as its original.
public struct BillingIDs: Sendable {
    private let owner: MerchantMode
    private let digest: @Sendable ([UInt8]) -> [UInt8]

    /// - Parameter digest: SHA-256.
    public init(of owner: MerchantMode, digest: @escaping @Sendable ([UInt8]) -> [UInt8]) {
        (self.owner, self.digest) = (owner, digest)
    }

    /// The invoice of the period that begins at `start`.
    public func renewal(of subscription: SubscriptionID, at start: Timestamp) -> InvoiceID {
        // As in other stems, four characters are the time, so that a night's rows share pages.
        var rest = start.milliseconds.magnitude / 4000
        var time: [UInt8] = []
        for _ in 0..<4 {
            time.insert(Base62.alphabet[Int(rest % 62)], at: 0)
            rest /= 62
        }
        // Two of the subscription's keep a night's invoices and payments in its order, so that the
        // scheduler changes neighbouring rows together.
        let order = subscription.stem.text.utf8.dropFirst(slot.count).prefix(2)
        let source = subscription.encoded + start.encoded
        return InvoiceID(stem: stem("renewal", source, beginning: slot + time + order))
    }

    /// The one payment that the finalization of an invoice creates.
    public func payment(of invoice: InvoiceID) -> PaymentID {
        PaymentID(stem: stem("payment", of: invoice))
    }

    /// Replaces that payment if a restore has brought it as a hold that has ended.
    public func secondPayment(of invoice: InvoiceID) -> PaymentID {
        PaymentID(stem: stem("second payment", of: invoice))
    }

    /// The invoice that asks again for the returned debit of another.
    func claim(_ number: UInt64, of invoice: InvoiceID) -> InvoiceID {
        InvoiceID(stem: stem("claim \(number)", of: invoice))
    }

    /// A stem beside the invoice's, for something that the invoice has at most once.
    func stem(_ purpose: String, of invoice: InvoiceID) -> IdentifierStem {
        stem(purpose, invoice.encoded, beginning: Array(invoice.stem.text.utf8.prefix(9)))
    }

    func stem(_ purpose: String, _ source: [UInt8]) -> IdentifierStem {
        stem(purpose, source, beginning: slot)
    }

    /// Thirty-two letters and digits: 190 bits.
    func secret(of stem: IdentifierStem, entropy: [UInt8]) -> String {
        String(decoding: characters("secret", entropy + stem.encoded), as: UTF8.self)
    }

    /// The beginning of invoice numbers for a merchant who has chosen none.
    var numberPrefix: String {
        let value = characters("prefix", []).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
        return Base36.text(value, width: 8)
    }

    private var slot: [UInt8] { Array(owner.merchant.stem.text.utf8.prefix(3)) }

    private func stem(_ purpose: String, _ source: [UInt8], beginning: [UInt8]) -> IdentifierStem {
        let text = (beginning + characters(purpose, source)).prefix(IdentifierStem.characterCount)
        guard let stem = IdentifierStem(utf8: text) else {
            preconditionFailure("a digest has fewer than 14 bytes")
        }
        return stem
    }

    private func characters(_ purpose: String, _ source: [UInt8]) -> [UInt8] {
        var writer = ByteWriter()
        writer.fields(purpose, owner.merchant, owner.isLive, source)
        return digest(writer.bytes).map { Base62.alphabet[Int($0) % 62] }
    }
}
