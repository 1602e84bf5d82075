import Environment
import Payments
import Primitives
import Records

/// Decides the commands that rule packs bind. Loop only.
///
///     confirm ─▶ ruling ─▶ screening ─▶ ruling again, if in doubt ─▶ challenge, attempt or block
struct LawfulDecisions {
    let decider: Decider
    let screener: Screener
    let routing: LinkChooser
    private var law: LawClerk { decider.law }

    /// Nil where rule packs leave the command as it is.
    @inline(never)
    func decide(
        _ payment: Payment, _ command: PaymentCommand, _ deferring: DeferralSteps?
    ) async -> Result<[PaymentEvent], Refusal>? {
        let owner = MerchantMode(merchant: payment.merchant, isLive: payment.isLive)
        do throws(Refusal) {
            if case .increment(let total) = command, let hold = payment.openHold,
                total > hold.authorized, total <= Money.chargeMaximum,
                let attempt = payment.attempts.last,
                var question = try await law.question(
                    about: attempt.method.instrument, of: owner, attempt.presence,
                    amount: Money(minorUnits: total, currency: payment.terms.amount.currency),
                    storesCard: false)
            {
                // Otherwise a small hold would carry its exemption to any amount.
                if let risk = attempt.risk { question.weigh(risk) }
                let isCleared = attempt.isAuthenticated
                return law.conclude(question, of: payment.id, canAuthenticate: isCleared)
                    .map { .failure($0) }
            }
            guard case .confirm(let given, let presence, let isAsked) = command,
                payment.status.name.takesMethod, let method = given ?? payment.method,
                let question = try await law.question(
                    about: method.instrument, of: owner, presence, amount: payment.terms.amount,
                    // A renewal uses a card that is stored already.
                    storesCard: payment.terms.details.futureUsage != nil
                        && (payment.terms.details.invoice == nil || !presence.isOffSession))
            else { return nil }
            guard let passed = payment.passedChallenge(of: method), question.time < passed.expires
            else {
                return await confirm(
                    payment, method, presence, isAsked: isAsked, question, deferring)
            }
            // The terms may have changed since the challenge, whose ruling the attempt keeps.
            if let rule = question.applied(canAuthenticate: true)?.unmet {
                return .failure(.object(.law(rule)))
            }
            return await decider.decideWithinBalance(payment, command, at: question.time)
        } catch { return .failure(error) }
    }

    /// Screens a confirmation, and then holds it to the law, which no merchant's rule overrides.
    private func confirm(
        _ payment: Payment, _ method: PaymentMethodSnapshot, _ given: ConfirmationContext,
        isAsked: Bool, _ asked: LawQuestion, _ deferring: DeferralSteps?
    ) async -> Result<[PaymentEvent], Refusal> {
        // Merchants' rules see that 3-D Secure follows.
        let first = PaymentCommand.confirm(
            method: method, given, authenticates: isAsked || asked.requiresAuthentication)
        guard let screened = await screener.screen(first, of: payment),
            case .confirm(_, let presence, let isChallenged) = screened.command,
            let risk = presence.screening?.decision
        else { return .failure(.noLinkAvailable) }
        var question = asked
        question.weigh(risk)
        let challenges = isChallenged || question.requiresAuthentication && risk.action != .block
        func command(_ applied: AppliedLaw?) -> PaymentCommand {
            var ruled = presence
            ruled.law = applied
            return .confirm(
                method: method, ruled, authenticates: challenges && applied?.unmet == nil)
        }
        var applied = question.applied(
            canAuthenticate: presence.canAuthenticate || presence.isAuthenticated)
        var decision = await decider.decideWithinBalance(
            payment, command(applied), deferring, at: question.time)
        if case .failure(.noLinkAvailable) = decision, let blocked = applied?.withoutLink,
            routing.rulesOut(command(applied), of: payment)
        {
            applied = blocked
            decision = await decider.decideWithinBalance(
                payment, command(blocked), deferring, at: question.time)
        }
        guard case .success(let events) = decision else { return decision }
        law.record(question, applied, of: payment.id)
        return .success(decider.count(screened, of: payment, events))
    }

    /// The command of a setup intent with its ruling.
    func ruled(_ command: SetupCommand, of intent: SetupIntent) async throws(Refusal)
        -> SetupCommand
    {
        guard case .confirm(let given, var presence, let isAsked) = command,
            intent.status.name.takesMethod, let method = given ?? intent.method,
            let question = try await law.question(
                about: method.instrument, of: intent.header.owner, presence, amount: nil,
                storesCard: true)
        else { return command }
        presence.law = question.applied(
            canAuthenticate: presence.canAuthenticate || presence.isAuthenticated)
        let ruled = SetupCommand.confirm(
            method: given, presence, authenticates: isAsked || question.requiresAuthentication)
        var applied = presence.law
        if method.instrument.regional == nil, routing.rulesOut(ruled, of: intent),
            !routing.rulesOut(command, of: intent)
        {
            applied = applied?.withoutLink
        }
        law.record(question, applied, of: intent.facts.id)
        if let rule = applied?.unmet { throw .object(.law(rule)) }
        return ruled
    }
}
