import Cluster
import Gateway
import Payments
import Primitives
import StateStore

// Lists payments and their parts.

extension Replica where Machine == GatewayMachine {
    func answer(_ page: PaymentPage, of owner: MerchantMode) async -> QueryReply {
        var start: ListPosition?
        if let id = page.cursor?.position {
            guard let payment = await payment(id), payment.merchant == owner.merchant,
                payment.isLive == owner.isLive
            else { return .noSuchCursor(id) }
            start = ListPosition(created: payment.created.milliseconds, id: id.stem.text)
        }
        let found = await rows(of: page, .payment, owner: owner.listText, beyond: start)
            .compactMap { if case .payment(let recorded) = $0 { recorded.payment } else { nil } }
        let (payments, hasMore) = page.trim(found)
        return .payments(payments, hasMore: hasMore)
    }

    func answer(_ page: PartPage, of owner: MerchantMode) async -> QueryReply {
        var page = page
        while true {
            guard let found = await list(page, of: owner) else { return .noSuchObject }
            let (places, hasMore) = page.trim(found)
            var parts: [PaymentPart] = []
            for place in places {
                guard let payment = await payment(place.payment) else { continue }
                // An attempt is a charge once it has an answer.
                if case .charges = page.kind, !payment.attempts[place.number].isCharge { continue }
                parts.append(PaymentPart(payment: payment, number: place.number))
            }
            // An empty page would end a caller's paging.
            guard parts.isEmpty, hasMore, let end = page.isBefore ? places.first : places.last
            else {
                return .parts(parts, hasMore: hasMore)
            }
            page = page.continued(from: PartID(payment: end.payment, number: end.number))
        }
    }

    /// The index entries of a page, and one more if there are more; nil when the cursor is not in
    /// the list.
    private func list(_ page: PartPage, of owner: MerchantMode) async -> [PaymentIndexEntry]? {
        let (kind, customer): (AggregateKind, CustomerID?) =
            switch page.kind {
            case .charges: (.attempt, nil)
            case .refunds: (.refundPlace, nil)
            case .disputes: (.disputePlace, nil)
            case .fraudWarnings: (.warningPlace, nil)
            case .reviews: (.reviewPlace, nil)
            case .payments(let customer): (.customerPayment, customer)
            }
        let column = objectOwner(owner.merchant, isLive: owner.isLive, of: customer)
        var start: ListPosition?
        if let part = page.cursor?.position {
            guard let key = await key(of: part, page.kind),
                let row = await fetch(key)?.row(key: key)
            else { return nil }
            // The cursor's review may have been closed since the previous page.
            let closed = page.kind == .reviews ? await payment(part.payment) : nil
            guard closed.map({ objectOwner($0.merchant, isLive: $0.isLive) }) ?? row.owner == column
            else { return nil }
            start = ListPosition(created: row.created, id: key.id)
        }
        return await rows(of: page, kind, owner: column, beyond: start).compactMap { aggregate in
            switch aggregate {
            case .attempt(let place), .place(let place): place
            default: nil
            }
        }
    }

    private func key(of part: PartID, _ kind: PartPage.Kind) async -> AggregateKey? {
        switch kind {
        case .refunds: return .place(.refundPlace, part, in: group)
        case .disputes: return .place(.disputePlace, part, in: group)
        case .fraudWarnings: return .place(.warningPlace, part, in: group)
        case .reviews: return .place(.reviewPlace, part, in: group)
        case .payments: return .customerPayment(part.payment, in: group)
        case .charges:
            guard let payment = await payment(part.payment),
                payment.attempts.indices.contains(part.number)
            else { return nil }
            let attempt = payment.attempts[part.number]
            return .attempt(attempt.trace, attempt.arrangement, of: payment.merchant, in: group)
        }
    }
}
