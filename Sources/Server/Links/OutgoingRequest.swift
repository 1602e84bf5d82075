package import Connectors
package import Payments
package import Primitives

/// A request on its way from its payment to its link, and back. It is a class, so that the frames
/// of the task that waits for it hold one pointer.
package final class OutgoingRequest {
    package let request: AcquirerRequest
    package let payment: Payment
    package let links: RegionLinks
    package let link: String
    package let method: PaymentMethodID
    package var operation: LinkOperation
    private let card: SealedCard?
    private let connector: any Connector

    /// Nil for a request that cannot be sent.
    @inline(never)
    package init?(
        _ request: AcquirerRequest, of payment: Payment, _ stored: PaymentMethod,
        over links: RegionLinks
    ) {
        // A request cannot wait for its STAN.
        guard let made = LinkOperation(request, of: payment), made.trace.assigned?.notBefore == nil
        else { return nil }
        let attempt = payment.attempts[request.attempt]
        (self.request, self.payment, self.links) = (request, payment, links)
        (link, method) = (attempt.trace.link, stored.id)
        card = made.kind != .prepare && attempt.sendsNumber(of: stored) ? SealedCard(stored) : nil
        connector = links.connector(of: link)
        operation = made
    }

    package var isAttempt: Bool { operation.kind != .increment }

    /// Adds the receipt's address for a processor that may challenge the payer. Returns the
    /// customer whose address has to be read instead.
    @inline(never)
    package func addContact() -> CustomerID? {
        guard operation.arrangement != nil, operation.presence.canAuthenticate,
            operation.payerEmail == nil
        else { return nil }
        operation.contactEmail = payment.terms.receiptEmail
        return operation.contactEmail == nil ? payment.terms.details.customer : nil
    }

    /// Nil when the request cannot be sent.
    ///
    /// - Parameter proof: with the cryptogram that the log lacks.
    @inline(never)
    package func message(proof: CardholderAuthentication?) -> LinkMessage? {
        if isAttempt {
            guard let presence = operation.presence.restoring(proof) else { return nil }
            operation.presence = presence
        }
        let options = links.options(of: link)
        operation.mayCarryNumber = operation.isRegional || options?.takesCardNumbers ?? true
        operation.omittedParameters = options?.omittedParameters ?? []
        if operation.isRegional { operation.payerPage = options?.payerPage }
        return connector.message(for: operation)
    }

    @inline(never)
    package func order(_ message: LinkMessage, code: Secret<[UInt8]>?, fence: LinkFence)
        -> LinkOrder
    {
        let kind = isAttempt ? payment.kind(of: payment.attempts[request.attempt]) : nil
        return LinkOrder(
            link: link, message: message, fence: fence,
            kind: .request(
                LinkOrder.Request(
                    subject: LinkSubject(payment: payment.id, request: request), card: card,
                    code: code, followsAuthorization: !isAttempt, paymentKind: kind)))
    }

    /// The input that an answer means, and whether the processor has seen the request's key before.
    ///
    /// - Parameter opening: that of the last restore, by the payment's clock.
    package func read(
        _ answer: LinkMessage, sentCode: Bool, opening: @autoclosure () -> Timestamp?
    ) -> (input: PaymentInput, isKeyUsed: Bool) {
        var (reading, isOwnUse) = (connector.read(answer, to: operation), false)
        if reading == .keyUsed, let opening = opening(),
            let first = connector.firstUse(in: answer, to: operation),
            first.fitsEarlierAttempt(of: payment, since: opening)
        {
            // Only a name is proof. An unknown outcome keeps the key, and allows no fallback.
            if first == .running { reading = .unknown } else { isOwnUse = true }
        }
        var input = reading.input(
            for: request, operation, sentVerificationCode: sentCode,
            acceptedFor: connector.abilities.acceptedLifetime
        ).explained(by: connector.refusal(in: answer), of: operation)
        // No record has another use of a key that this copy was the first to use.
        if isOwnUse { input.command = .notSent(request) }
        return (input, reading == .keyUsed)
    }
}
