package import CardText
package import Payments
import Primitives

/// The effect of a file's row on its payment method. Nothing that a method has is overwritten.
package enum RowVerdict: Hashable, Sendable {
    case create(PaymentMethod)
    /// With the method's next version.
    case join(PaymentMethod)
    case keep(PaymentMethod)

    package var method: PaymentMethod {
        switch self {
        case .create(let method), .join(let method), .keep(let method): method
        }
    }

    /// - Parameters:
    ///   - bare: the row's method, without its mandate and the network's transaction id.
    ///   - found: the owner's method that the row stands for.
    ///   - hasSameNumber: whether that has the row's number already.
    package static func decide(
        _ row: FileRow, as bare: PaymentMethod, found: PaymentMethod?, hasSameNumber: Bool
    ) throws(RowRefusal) -> RowVerdict {
        guard let found else { return .create(try completed(bare, by: row, at: bare.created)) }
        guard found.owner != .detached, found != found.erased else { throw .deleted }
        guard found.instrument.kind == bare.instrument.kind,
            found.customer == bare.customer || found.reference?.name.customer == row.customer
        else { throw .idTaken }
        guard found.sealedCard.isEmpty else {
            guard hasSameNumber else { throw .otherNumber }
            if case .debit(let reference, _, _) = row.kind, let own = found.mandate?.mandate,
                own.reference != reference
            {
                throw .otherMandate
            }
            guard found.networkTransactionID == nil, case .card(_, let id?) = row.kind else {
                return .keep(found)
            }
            return .join(found.setUp(for: nil, networkTransactionID: id))
        }
        let next: PaymentMethod? =
            switch bare.instrument {
            case .card(let card): try? found.adding(card, sealedCard: bare.sealedCard)
            case .regional(.sepaDebit(let account)):
                found.adding(account, sealedCard: bare.sealedCard)
            case .regional, .processorPage: nil
            }
        guard let next else { throw .otherNumber }
        return .join(try completed(next, by: row, at: bare.created))
    }

    /// The same version, with the facts of the row that it lacks.
    private static func completed(
        _ method: PaymentMethod, by row: FileRow, at now: Timestamp
    ) throws(RowRefusal) -> PaymentMethod {
        var next = method
        switch row.kind {
        case .card(_, let networkID):
            next.networkTransactionID = method.networkTransactionID ?? networkID
        case .debit(let reference, let signed, let creditor):
            // Banks reject a day in the future, though a time zone may be in tomorrow already.
            let latest = CivilDay(now).advanced(by: 1)
            let fresh = signed.flatMap { $0 <= latest ? $0 : nil }.map {
                MandateState(Mandate(reference: reference, accepted: $0.start, isMultiUse: true))
            }
            guard let state = method.mandate ?? fresh else { throw .needsMandateDate }
            next.mandate = state.with(formerCreditor: state.mandate.formerCreditor ?? creditor)
        }
        return next
    }
}
