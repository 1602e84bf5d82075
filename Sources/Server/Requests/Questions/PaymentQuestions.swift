package import Payments
package import Records

extension ShardQuery {
    package static func payment(_ id: PaymentID) -> Self where Reply == Payment? {
        Self(.payment(id)) { reply, owner in
            guard case .payment(let found) = reply else { return nil }
            if let found, found.id != id || !owner.has(found) { return nil }
            return .some(found)
        }
    }

    package static func paymentMethod(_ id: PaymentMethodID) -> Self where Reply == PaymentMethod? {
        Self(.paymentMethod(id)) { reply, owner in
            guard case .paymentMethod(let found) = reply else { return nil }
            if let found, found.id != id || !owner.has(found) { return nil }
            return .some(found)
        }
    }

    package static func payments(_ page: PaymentPage) -> Self where Reply == Listed<Payment>? {
        Self(.payments(page)) { reply, owner in
            if case .noSuchCursor(let id) = reply, id == page.cursor?.position { return .some(nil) }
            guard case .payments(let found, let hasMore) = reply, found.count <= page.limit,
                found.allSatisfy(owner.has)
            else { return nil }
            return (found, hasMore)
        }
    }

    package static func parts(_ page: PartPage) -> Self where Reply == Listed<PaymentPart>? {
        parts(.parts(page), of: page.kind, limit: page.limit)
    }

    static func parts(_ message: MerchantQuery, of kind: PartList, limit: Int) -> Self
    where Reply == Listed<PaymentPart>? {
        Self(message) { reply, owner in
            if case .noSuchObject = reply { return .some(nil) }
            guard case .parts(let found, let hasMore) = reply, found.count <= limit,
                found.allSatisfy({ owner.has($0.payment) && $0.fits(kind) })
            else { return nil }
            return (found, hasMore)
        }
    }
}

extension ShardQuery<Bool> {
    /// Whether none of the merchant's links takes card numbers.
    package static var needsProcessorPage: ShardQuery<Bool> {
        Self(.offer) { reply, _ in if case .offer(let needsPage) = reply { needsPage } else { nil }
        }
    }
}

extension ShardQuery<MethodOffer> {
    package static var methods: ShardQuery<MethodOffer> {
        Self(.methods) { reply, _ in if case .methods(let offer) = reply { offer } else { nil } }
    }
}

extension ShardQuery<OfflineStanding> {
    package static var offline: ShardQuery<OfflineStanding> {
        Self(.offline) { reply, _ in if case .offline(let found) = reply { found } else { nil } }
    }
}

extension PaymentPart {
    /// Whether the payment has the part: rendering relies on it.
    fileprivate func fits(_ kind: PartPage.Kind) -> Bool {
        switch kind {
        case .charges: payment.attempts.indices.contains(number)
        case .refunds: payment.refunds.indices.contains(number)
        case .payments: true
        case .disputes: payment.disputes.indices.contains(number)
        case .fraudWarnings: payment.fraudWarning != nil
        case .reviews: payment.review != nil
        }
    }
}
