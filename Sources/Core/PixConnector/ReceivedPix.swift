import Connectors
import Payments
import Primitives
import WebWire

/// Money that has reached the account, and the parts of it that go back.
struct ReceivedPix {
    let credit: PayerCredit
    /// Nil for a Pix that pays no charge of this gateway.
    private let attempt: ProcessorReference?
    let at: Timestamp
    private let returns: [PixReturn]

    /// Nil unless all of it can be read.
    ///
    /// - Parameter charge: the one that lists it, where its txid may be left out.
    init?(_ json: JSONValue, paying charge: ProcessorReference? = nil) {
        // One example of the specification has an object in place of the list.
        let given = json["devolucoes"]
        let listed = given.members.isEmpty ? given.elements : [given]
        returns = listed.compactMap(PixReturn.init)
        attempt = json["txid"].text.map { ProcessorReference($0) } ?? charge
        guard let id = json["endToEndId"].transferID,
            let amount = PixAmount.centavos(json["valor"]), let at = json["horario"].time,
            returns.count == listed.count, charge == nil || attempt == charge
        else { return nil }
        credit = PayerCredit(id: id, amount: amount, currency: PixAmount.currency)
        self.at = at
    }

    /// The results of our refunds, the refunds that were made elsewhere, and its disputes.
    var notices: [ProcessorNotice] {
        returns.compactMap { one in
            guard let reference = reference(of: one) else { return nil }
            switch (one.status, one.disputeReason) {
            // A return ends within seconds, and then for good: it is adopted once it is done.
            case (_, nil) where reference == attempt:
                let refund = ProcessorMovement(
                    id: one.transferID, amount: BookAmount(one.amount, PixAmount.currency),
                    attemptID: credit.id)
                guard let refund, one.status == .done else { return nil }
                return ProcessorNotice(reference, .refunded(refund))
            case (.processing, _), (.failed, .some): return nil
            case (.done, nil): return ProcessorNotice(reference, .done)
            case (.failed, nil):
                return ProcessorNotice(reference, .refused(code: PixReturn.failureCode))
            case (.done, let reason?):
                let dispute = ProcessorDispute(
                    id: one.transferID, stage: .lost,
                    amount: BookAmount(one.amount, PixAmount.currency), reason: reason,
                    credit: credit.id)
                return ProcessorNotice(reference, .disputed(dispute))
            }
        }
    }

    /// Its own line, and one for each return that is done. The API tells no fees.
    ///
    /// - Parameter isFormer: version 19 gives no reference to a refund that was made elsewhere.
    func lines(withPending: Bool, isFormer: Bool) -> [BookLine] {
        let own = BookLine(
            .capture, reference: attempt, id: credit.id,
            net: BookAmount(credit.amount, PixAmount.currency), attemptID: credit.id, at: at)
        let listed = returns.filter {
            $0.status == .done
                || withPending && $0.status == .processing && reference(of: $0) != attempt
        }
        return [own]
            + listed.map { one -> BookLine in
                let (isRefund, named) = (one.disputeReason == nil, reference(of: one))
                return BookLine(
                    isRefund ? .refund : .chargeback,
                    reference: isFormer && isRefund && named == attempt ? nil : named,
                    id: one.transferID, net: BookAmount(-one.amount, PixAmount.currency),
                    attemptID: credit.id, at: one.at ?? at)
            }
    }

    /// The attempt's own for a dispute, and for a refund that was made elsewhere.
    private func reference(of one: PixReturn) -> ProcessorReference? {
        guard let attempt, one.disputeReason == nil else { return attempt }
        return ProcessorReference(one.id).flatMap { $0.isOfAttempt(of: attempt) ? $0 : nil }
            ?? attempt
    }
}

/// A "devolução": a refund, or money that the payer's bank has taken back by the central bank's
/// special return mechanism, MED.
struct PixReturn {
    enum Status: String {
        case processing = "EM_PROCESSAMENTO"
        case done = "DEVOLVIDO"
        case failed = "NAO_REALIZADO"
    }

    static let failureCode = "nao_realizado"

    let id: String
    /// The `rtrId`; it may be empty while no money has moved.
    let transferID: String
    let amount: Int64
    let status: Status
    /// Nil for a refund.
    let disputeReason: Dispute.Reason?
    let at: Timestamp?

    init?(_ json: JSONValue) {
        guard let status = json["status"].text.flatMap(Status.init),
            let amount = PixAmount.centavos(json["valor"]),
            let transferID = json["rtrId"].transferID ?? (status == .done ? nil : "")
        else { return nil }
        id = json["id"].text ?? ""
        self.transferID = transferID
        self.amount = amount
        self.status = status
        let nature = json["natureza"].text ?? ""
        disputeReason =
            nature == "MED_FRAUDE" ? .fraudulent : nature.hasPrefix("MED_") ? .general : nil
        at = json["horario"]["liquidacao"].time ?? json["horario"]["solicitacao"].time
    }
}

extension JSONValue {
    fileprivate var time: Timestamp? { text.flatMap { WebTime.time(rfc3339: $0) } }

    /// An id of the payment system has 32 letters and digits.
    fileprivate var transferID: String? {
        text.flatMap { $0.utf8.count <= 32 ? ProcessorFacts(id: $0)?.id : nil }
    }
}
