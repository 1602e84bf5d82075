import Gateway
import ISO8583Connector
package import Node
import Payments
import Primitives
import Records
import Settings

// `/admin/payment`: the life of payments, event by event, for support.
//
//   ?id=pi_…  ?id=ch_…  ?id=re_…      that payment, or the one that the charge or refund is of
//   ?id=req_…                         payments that the request changed
//   ?amount=1099                      payments of an amount in the smallest unit, newest first
//   ?metadata=order%3D17              payments with a pair of metadata

/// One payment with all that happened to it.
package struct PaymentStory: Codable, Sendable {
    package struct Step: Codable, Sendable {
        /// With milliseconds.
        package let at: String
        package let what: String
        /// The reasons of a decision, in lines.
        package var details: [String]?
        package var route: RouteStory?
        package var card: Card?
        package var law: [RuleStory]?
    }

    /// The facts of a card's range, and their source.
    package struct Card: Codable, Sendable {
        package let country: String?
        package let funding: String
        package let product: String?
        /// Left out for a test card.
        package let pack: String?
        /// These two are left out unless a route was priced by them.
        package let merchantCountry: String?
        package let origin: String?
    }

    package let id: String
    package let merchant: String
    package let isLive: Bool
    package let status: String
    package let amount: Int64
    package let currency: String
    /// Whether steps before the first are not known any more.
    package let isCut: Bool
    package let steps: [Step]
    /// The last attempt's card with its wallet and link, unless only the vault has it.
    package let processorCard: String?
    /// Those that the nodes still have in memory; nil from older releases, and in searches.
    package var traces: [TraceStory]?
}

package struct PaymentStories: Codable, Sendable {
    package private(set) var payments: [PaymentStory] = []

    /// Nil when this node cannot tell now.
    package init?(_ parameters: [String: String], _ node: Node) async {
        let id = parameters["id"].flatMap(Self.payment)
        let peers = await PaymentFinder(node).holders(ofShardsElsewhere: id?.stem.slot)
        if id == nil || peers.isEmpty {
            guard let own = await Self.stories(parameters, node) else { return nil }
            payments = own
        }
        let page = "payment/" + String(decoding: JSON.line(parameters), as: UTF8.self)
        for name in peers {
            guard let bytes = await node.pages.page(page, of: name),
                let found = JSON.decode([PaymentStory].self, bytes)
            else { return nil }
            payments += found.filter { story in !payments.contains { $0.id == story.id } }
            payments.sort { $0.steps.first?.at ?? "" > $1.steps.first?.at ?? "" }
        }
        guard payments.count == 1 else { return }
        var traces: [TraceStory] = []
        for name in await node.pages.nodes {
            traces +=
                await node.pages.page("traces/\(payments[0].id)", of: name).flatMap {
                    JSON.decode([TraceStory].self, $0)
                } ?? []
        }
        payments[0].traces = traces.sorted { $0.begun < $1.begun }
    }

    /// This node's part of a peer's search, whose parameters are in JSON.
    package static func part(_ search: String, _ node: Node) async -> [UInt8]? {
        guard let parameters = JSON.decode([String: String].self, Array(search.utf8)) else {
            return nil
        }
        return await stories(parameters, node).map(JSON.line)
    }

    private static func payment(_ text: String) -> PaymentID? {
        PaymentID(text) ?? (PartID(prefix: "ch_", text) ?? PartID(prefix: "re_", text))?.payment
    }

    /// Out of this node's replicas.
    private static func stories(_ parameters: [String: String], _ node: Node) async
        -> [PaymentStory]?
    {
        var ids: [PaymentID] = []
        if let text = parameters["id"], text.hasPrefix("req_") {
            guard let found = await PaymentFinder(node).payments(changedBy: text) else {
                return nil
            }
            ids = found
        } else if let text = parameters["id"] {
            if let id = payment(text) { ids = [id] }
        } else {
            let amount = parameters["amount"].flatMap { Int64($0) }
            let pair = parameters["metadata"]?.split(separator: "=", maxSplits: 1).map(String.init)
            guard
                let found = await PaymentFinder(node).findPayments({ payment in
                    if let amount { return payment.terms.amount.minorUnits == amount }
                    return payment.terms.metadata.contains { [$0.key, $0.value] == pair }
                })
            else { return nil }
            ids = found
        }
        var stories: [PaymentStory] = []
        for id in ids {
            switch await PaymentFinder(node).history(of: id) {
            case .found(let recorded): stories.append(PaymentStory(recorded))
            case .missing: continue
            case .unknown: return nil
            }
        }
        return stories
    }
}

extension PaymentStory {
    fileprivate init(_ recorded: RecordedPayment) {
        let payment = recorded.payment
        id = "\(payment.id)"
        merchant = "\(payment.merchant)"
        isLive = payment.isLive
        status = payment.statusName.word
        amount = payment.terms.amount.minorUnits
        currency = payment.terms.amount.currency.code
        processorCard = payment.attempts.last?.method.instrument.card?.processorWords
        let events = recorded.events
        isCut = if case .created? = events.first { false } else { true }
        var last = payment.created
        var names: Set<String> = []
        steps = events.enumerated().compactMap { place, event -> Step? in
            // A rate is committed with the event behind it.
            if case .quoted = event { last = events.dropFirst(place + 1).first?.time ?? last }
            last = event.time ?? last
            let milliseconds = String(1000 + last.milliseconds % 1000).dropFirst()
            let text = CivilText.text(last).replacing(" UTC", with: ".\(milliseconds)")
            var step = Step(at: text, what: event.words(in: payment))
            // A later answer adds facts that are not shown, under the same name.
            if case .processor(.identified) = event, !names.insert(step.what).inserted {
                return nil
            }
            if case .attemptStarted(let start) = event { step.card = Card(start) }
            if case .attemptStarted(let start) = event, !start.isBlocked, let route = start.route {
                let currency = payment.terms.amount.currency
                step.details = route.lines(
                    chosen: start.trace.link, currency: currency,
                    custody: start.method.instrument.card?.custody)
                step.route = RouteStory(route)
                if start.isFallback, start.number > 0,
                    payment.attempts[start.number - 1].failure?.reason == .authenticationRequired
                {
                    step.details?.append("the issuer refused the exemption: 3-D Secure follows")
                }
                // A fallback has the screening of the attempt before.
                if start.isFallback { return step }
            }
            let confirmation = event.confirmation
            var details = step.card.map { [$0.line] } ?? []
            if case .attemptStarted(let start) = event,
                case .processor(let reference)? = start.method.instrument.card?.custody
            {
                details = [
                    "card by reference: it pays only at \(reference.link), which keeps it in the "
                        + "\(reference.payee.name)'s account, and has no fallback"
                ]
            }
            details += confirmation?.screening?.decision?.explanation ?? []
            if let law = confirmation?.law {
                step.law = law.rules.map { RuleStory($0, of: law) }
                details += law.lines
            }
            details += step.details ?? []
            step.details = details.isEmpty ? nil : details
            return step
        }
    }
}

extension PaymentStory.Card {
    fileprivate init?(_ start: AttemptStarted) {
        guard let card = start.method.instrument.card, card.issuance != .unknown else { return nil }
        let border = start.route?.border
        self.init(
            country: card.issuance.country?.code, funding: card.funding.name,
            product: card.issuance.product, pack: card.issuance.pack?.description,
            merchantCountry: border?.merchant.code, origin: border?.origin.name)
    }

    fileprivate var line: String {
        let facts = [country ?? "unknown country", funding == "unknown" ? nil : funding, product]
        let source = pack.map { "by card-ranges pack \($0)" } ?? "as a test card"
        let border = origin.map { "; \($0) for a merchant in \(merchantCountry ?? "")" } ?? ""
        return "card of \(facts.compactMap { $0 }.joined(separator: ", ")), \(source)\(border)"
    }
}

extension CardFacts {
    fileprivate var processorWords: String? {
        guard custody != .vault else { return nil }
        return Instrument.card(self).label(separator: " ")
            + (wallet.map { " from \($0.name)" } ?? "")
            + (custody.reference.map { ", kept at \($0.link)" } ?? "")
    }
}

extension AcquirerTrace {
    fileprivate var words: String {
        guard let assigned else { return "to \(link) as STAN \(stan), reference \(reference)" }
        let wait = assigned.notBefore.map { ", which is free from \(CivilText.text($0))" } ?? ""
        return "to \(link) for merchant \(assigned.merchantNumber), terminal \(terminal), "
            + "as STAN \(stan)\(wait), reference \(reference)"
    }
}

extension AcquirerRequest {
    fileprivate var words: String {
        switch self {
        case .authorization(let attempt): "attempt \(attempt)"
        case .increment(let attempt, let number): "increment \(number) of attempt \(attempt)"
        }
    }
}

extension PaymentEvent {
    /// Nil for events that have no time of their own.
    fileprivate var time: Timestamp? {
        switch self {
        case .created(let facts): facts.at
        case .attemptStarted(let start): start.at
        case .processor(.effectAccepted(_, let at)), .processor(.overtaken(_, let at)): at
        case .processor(.onlyRefused(_, _, let at)): at
        case .processor(.reopened(_, _, let at)), .processor(.refused(_, _, _, let at)): at
        case .processor(.surplus(let event)): event.at
        case .deferral(.begun(let deferral)): deferral.stamp
        case .deferral(.continued(let at)), .deferral(.ended(_, let at)): at
        case .deferral(.extended(let at)): at
        case .deferral(.closeProven(_, let at)), .deferral(.closeWaived(_, let at)): at
        case .processor: nil
        case .actionRequired(let challenge), .challengePassed(let challenge): challenge.created
        case .disputeCovered(_, _, _, let at), .captureFailed(let at): at
        case .approved(_, let approval, _, _, _): approval.at
        case .captured(let capture): capture.at
        case .refundCreated(let refund): refund.created
        case .disputeOpened(let dispute, _): dispute.opened
        case .lost(_, _, let reversal), .lateApproval(_, let reversal): reversal.transmittedAt
        case .authenticationFailed(let at), .incrementStarted(_, _, _, let at),
            .declined(_, _, let at), .notSent(_, let at), .released(let at, _),
            .canceled(_, let at, _), .refundCanceled(_, let at), .refundConcluded(_, _, let at),
            .effectAcknowledged(_, let at, _), .effectRefused(_, _, let at),
            .disputeEscalated(_, _, _, let at), .disputeClosed(_, _, let at), .settled(_, let at):
            at
        case .cleared(.sold(_, let at)), .cleared(.fraudWarned(let at)),
            .cleared(.shareLowered(_, _, let at)),
            .cleared(.captureReturned(_, _, let at)):
            at
        case .disputeAnswered, .updated, .refundUpdated, .disputeUpdated, .cleared, .quoted: nil
        }
    }

    /// A confirmation with the decisions about it, at the first event that has it.
    fileprivate var confirmation: ConfirmationContext? {
        switch self {
        case .attemptStarted(let start) where !start.presence.followsOwnChallenge: start.presence
        case .actionRequired(let challenge) where challenge.attempt == nil: challenge.presence
        default: nil
        }
    }

    fileprivate func words(in payment: Payment) -> String {
        func money(_ amount: Int64) -> String {
            "\(amount) \(payment.terms.amount.currency.code)"
        }
        func isOverHTTPS(_ trace: AcquirerTrace) -> Bool {
            payment.attempts.contains { $0.trace.link == trace.link && $0.arrangement != nil }
        }
        func sent(_ trace: AcquirerTrace) -> String {
            isOverHTTPS(trace) ? "to \(trace.link)" : trace.words
        }
        func effect(_ number: Int) -> String {
            guard payment.effects.indices.contains(number) else { return "message \(number)" }
            let effect = payment.effects[number]
            let kind = PaymentRecord.Effect.Kind(effect)
            return isOverHTTPS(effect.trace) ? "\(kind)" : "\(kind), STAN \(effect.trace.stan),"
        }
        switch self {
        case .created(let facts): return "created for \(money(facts.terms.amount.minorUnits))"
        case .attemptStarted(let start):
            let card = start.method.instrument.label(separator: " …")
            if start.isBlocked { return "attempt \(start.number) with \(card)" }
            return "attempt \(start.number) with \(card), sent \(sent(start.trace))"
        case .actionRequired: return "the cardholder has to authenticate"
        case .authenticationFailed: return "the cardholder did not authenticate"
        case .incrementStarted(let attempt, let amount, let trace, _):
            return
                "hold of attempt \(attempt) to be raised by \(money(amount)), sent \(trace.words)"
        case .approved(let request, let approval, let amount, _, _)
        where payment.attempts[request.attempt].isRegional:
            return "\(request.words) was paid: \(money(amount)) came as \(approval.code)"
        case .declined(let request, let decline, _)
        where payment.attempts[request.attempt].isRegional:
            return "\(request.words) failed: \(decline.reason.declineCode)"
        case .approved(let request, let approval, let amount, _, _):
            return "\(request.words) approved for \(money(amount)), code \(approval.code)"
        case .declined(let request, let decline, _):
            return "\(request.words) declined with response code \(decline.responseCode)"
        case .notSent(let request, _) where payment.attempts[request.attempt].isBlocked:
            return "\(request.words) was blocked: no acquirer has seen it"
        case .notSent(let request, _) where payment.attempts[request.attempt].refusal != nil:
            return "\(request.words) has failed: the processor has done nothing"
        case .notSent(let request, _): return "\(request.words) was not sent: no link took it"
        case .lost(let request, .blocked(let check), let reversal):
            return "\(request.words) approved with cvc_check \(check.name ?? "absent"), and "
                + "blocked: reversal \(sent(reversal))"
        case .lost(let request, .abandoned, let reversal):
            return "\(request.words) was abandoned: reversal \(sent(reversal))"
        case .lost(let request, let reason, let reversal):
            return "no certain answer to \(request.words) (\(reason)): reversal \(sent(reversal))"
        case .lateApproval(let request, let reversal):
            return "\(request.words) approved too late: reversal \(sent(reversal))"
        case .captured(let capture)
        where capture.advice.sequence == payment.attempts[capture.attempt].trace.sequence:
            return "captured \(money(capture.amount)) at the processor"
        case .captured(let capture):
            return "captured \(money(capture.amount)), advice \(sent(capture.advice))"
        case .released: return "the rest of the hold was released"
        case .canceled(let reason, _, _):
            return "canceled" + (reason.map { " (\($0))" } ?? "")
        case .refundCreated(let refund) where refund.isAdopted:
            return "refund \(refund.number) of \(money(refund.amount)), made at the processor as "
                + CardNumber.masked(in: refund.processorID ?? "")
        case .refundCreated(let refund):
            return "refund \(refund.number) of \(money(refund.amount)), sent \(sent(refund.trace))"
        case .refundCanceled(let number, _): return "refund \(number) canceled before it was sent"
        case .refundConcluded(let number, let conclusion, _):
            return "refund \(number) ended: \(conclusion)"
        case .effectAcknowledged(let number, _, let isDeferred):
            return "\(effect(number)) acknowledged" + (isDeferred ? ", the money follows" : "")
        case .effectRefused(let number, let code, _):
            return "\(effect(number)) refused with response code \(code)"
        case .disputeOpened(let dispute, _):
            return "dispute \(dispute.caseNumber) over \(money(dispute.amount))"
        case .disputeEscalated(let number, _, _, _): return "dispute \(number) escalated"
        case .disputeAnswered(let number, _, let isSubmitted):
            return "evidence for dispute \(number) \(isSubmitted ? "submitted" : "kept")"
        case .disputeClosed(let number, let resolution, _):
            return "dispute \(number) closed: \(resolution)"
        case .settled(let item, _): return "settled: \(item)"
        case .updated(_, let method):
            return "terms changed" + (method == nil ? "" : ", and the card")
        case .refundUpdated(let number, _): return "metadata of refund \(number) changed"
        case .disputeUpdated(let number, _): return "metadata of dispute \(number) changed"
        case .disputeCovered(let number, let total, let isCorrection, _):
            return (isCorrection ? "corrected by an operator: " : "")
                + "the merchant's share of dispute \(number) rose to \(money(total))"
        case .captureFailed: return "canceled: the acquirer refused every capture"
        case .quoted(let quote): return quote?.words ?? "not converted any more"
        case .deferral(let event): return event.words(effect)
        case .challengePassed: return "the cardholder authenticated: the merchant has to confirm"
        case .processor(let event): return event.words(in: payment, effect)
        case .cleared(let event): return event.words
        }
    }
}

extension ProcessorEvent {
    fileprivate func words(in payment: Payment, _ effect: (_ number: Int) -> String) -> String {
        switch self {
        case .refused(let attempt, let number, let refusal, _):
            let call = number.map { "the \(effect($0))" } ?? "attempt \(attempt)"
            return "the processor refused \(call): \(refusal.text)"
        case .onlyRefused(let number, let since, let at):
            guard let since else { return "the \(effect(number)) is sent again" }
            let seconds = (at.milliseconds - since.milliseconds) / 1000
            return "the \(effect(number)) waits, after \(seconds) s of refusals"
        case .identified(let attempt, let facts):
            let party = payment.attempts[attempt].arrangement == nil ? "host" : "processor"
            return "the \(party) calls attempt \(attempt) \(facts.id)"
        case .accepted(let attempt, let acceptance):
            return "attempt \(attempt) waits for "
                + (acceptance.action == nil ? "a notice" : "the customer")
        case .effectAccepted(let number, _):
            return "the processor has received message \(number), and tells the result later"
        case .reopened(let attempt, let acceptance, _):
            return "the close of attempt \(attempt) is withdrawn"
                + (acceptance == nil ? "" : ": it is under way")
        case .surplus(let event): return event.words
        case .refundIdentified(let number, let identity):
            let id = CardNumber.masked(in: identity.id)
            return identity.origin == .matched
                ? "the processor's refund \(id) is taken for refund \(number)"
                : "the processor calls refund \(number) \(id)"
        case .cardEntered(let attempt, let card):
            let name = Instrument.card(card).label(separator: " ")
            return "the payer of attempt \(attempt) has entered \(name)"
                + (card.wallet.map { " from \($0.name)" } ?? "")
                + (card.custody.reference == nil ? "" : ", and the processor keeps it")
        case .cardSought(let attempt, let isSought):
            return "the search for the saved card of attempt \(attempt) "
                + (isSought ? "begins" : "ends")
        case .holdShortened: return "the processor ends the hold sooner"
        case .overtaken: return "the processor has captured the hold without our order"
        }
    }
}

extension DeferralEvent {
    fileprivate func words(_ effect: (_ number: Int) -> String) -> String {
        switch self {
        case .begun: "deferred: it waits for a link"
        case .continued: "deferred again: no issuer has decided"
        case .closeProven(let number, _): "\(effect(number)) confirmed after all"
        case .closeWaived(let number, _):
            "an operator has waived the proof of \(effect(number)): it is sent again"
        case .extended: "it waits for another day: a close has no proof"
        case .ended(let end, _): "the deferral ended unsent: \(end.code)"
        }
    }
}

extension ClearingEvent {
    fileprivate var words: String {
        switch self {
        case .sold: "the acquirer's file has the sale: it is not reversed"
        case .unsold: "the acquirer's file does not have the sale"
        case .captureReturned:
            "the capture has failed after all, and is booked back"
        case .fraudWarned: "the issuer reported fraud"
        case .retraced: "the acquirer has had this order since before the restore"
        case .shareLowered(let number, _, _):
            "the merchant's share of dispute \(number) fell: a lost refund had that money"
        case .caseNamed(let number, let name): "dispute \(number) is the case \(name)"
        case .evidenceDue(let number, let due):
            "evidence for dispute \(number) is due on \(CivilDay(due))"
        }
    }
}

extension PaymentRecord.Effect.Kind {
    fileprivate init(_ effect: Payments.Effect) {
        self =
            switch effect.kind {
            case .reversal: .reversal
            case .partialReversal: .partialReversal
            case .capture: .capture
            case .refund: .refund
            }
    }
}

extension ConfirmationContext {
    fileprivate var followsOwnChallenge: Bool { authentication.map { $0.imported == nil } ?? false }
}
