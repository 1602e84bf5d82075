import Environment
import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import Risk
import Synchronization
import Vault

/// The way into an invoice's page and into the portal, and the commands that both send.
struct BillingPages: PageHandler {
    let context: PageContext
    let limits: PayerLimits

    static func route(_ request: APIRequest, _ limits: PayerLimits) -> Page? {
        guard let address = BillingAddress(request.path) else { return nil }
        var page = Page("\(request.shownMethod) \(address.template)", .payer(of: address.owner)) {
            await Self(context: $0, limits: limits).show(address)
        }
        page.textFields = textFields(at: address)
        page.misdirection = { Self(context: $0, limits: limits).misdirection(of: address) }
        page.hasSession = {
            (try? await Self(context: $0, limits: limits).hasSession(at: address)) == true
        }
        return page
    }

    private static func textFields(at address: BillingAddress) -> Set<String> {
        switch address {
        case .invoice: PayerFields.holderTexts
        case .comeBack: []
        case .portal(let portal):
            switch portal.part {
            case .card: PayerFields.holderTexts
            case .details: PayerFields.contactTexts
            case .cancel: ["comment"]
            case .change: ["promotion"]
            case .home, .resume, .confirm: []
            }
        }
    }

    private func hasSession(at address: BillingAddress) async throws(APIError) -> Bool {
        guard gateway.clusterVersion.supports(.billing) else { return false }
        var visit = visit(to: address)
        switch address {
        case .invoice(let invoice): return try await InvoiceVisit(invoice, &visit) != nil
        case .portal(let portal):
            guard let session = try await PortalVisit.session(at: portal, visit) else {
                return false
            }
            return try await PortalVisit(session, portal.part, &visit) != nil
        case .comeBack: return false
        }
    }

    private func show(_ address: BillingAddress) async -> APIResponse {
        var visit = visit(to: address)
        guard context.visits.begin() else { return visit.busy }
        defer { context.visits.end() }
        guard gateway.clusterVersion.supports(.billing) else { return visit.missing }
        do throws(APIError) {
            var response: APIResponse
            switch address {
            case .invoice(let invoice):
                guard let page = try await InvoiceVisit(invoice, &visit) else {
                    return visit.missing
                }
                response = try await page.response()
            case .portal(let portal):
                guard let session = try await PortalVisit.session(at: portal, visit) else {
                    return visit.missing
                }
                guard let page = try await PortalVisit(session, portal.part, &visit) else {
                    return visit.ended(backTo: session.terms.returnURL)
                }
                response = try await page.response()
            case .comeBack(let way): return try await comeBack(by: way, visit)
            }
            response.headers.append(
                address.wayBack.cookie(
                    leadingTo: address.path + visit.query.lasting.text,
                    isSecure: request.origin?.hasPrefix("https://") == true))
            return response
        } catch {
            return visit.busy
        }
    }

    private func visit(to address: BillingAddress) -> BillingVisit {
        BillingVisit(pages: self, address: address, query: VisitQuery(request.query))
    }

    private func misdirection(of address: BillingAddress) -> APIResponse? {
        do {
            guard let origin = try context.home(of: address.owner.merchant) else { return nil }
            var visit = visit(to: address)
            if visit.isForm { visit.query.problem = .retry }
            return visit.next(origin + address.path + visit.query.text)
        } catch { return visit(to: address).busy }
    }

    private func comeBack(by way: ReturnAddress, _ visit: BillingVisit) async throws(APIError)
        -> APIResponse
    {
        let wasSent = visit.query.wasSent
        if let (page, query) = way.page(in: visit.request) {
            guard case .portal(let portal) = page else {
                return visit.next(page.path + query.text { $0.wasSent = wasSent })
            }
            let path = portal.path(of: wasSent ? .card : .home)
            return visit.next(path + query.text { $0.wasSent = wasSent })
        }
        // A bank's app may come back in another browser. The customer has asked for this already.
        if case .session(let id) = way.subject,
            let session: PortalSession = try await visit.record(id.stem),
            let setup = session.setup, let intent: SetupIntent = try await visit.record(setup.stem),
            case .succeeded = intent.status,
            case .failure = await perform(.object(.portal(.act(id, .adoptCard))), for: visit)
        {
            throw .unavailable
        }
        return visit.farewell
    }

    // MARK: Commands

    /// Sends a page's command. A form's name becomes its idempotency key, so that a form that is
    /// sent twice acts once, and both requests get the answer.
    func perform(_ command: MerchantCommand, for visit: BillingVisit, form: String? = nil) async
        -> CommandReply
    {
        let digest = form.map { sha256Digest(of: Array("form \(visit.address.path) \($0)".utf8)) }
        let claim = digest.map {
            IdempotencyClaim(keyDigest: Array($0.prefix(16)), fingerprint: $0)
        }
        while true {
            var request = MerchantRequest(
                merchant: visit.owner.merchant, isLive: visit.owner.isLive,
                requestID: "req_" + Base62.random(14, from: random),
                claim: claim ?? .minted(from: random), command: command, deadline: deadline)
            if case .confirmPayment(_, _, let presence?) = command, presence.keepsCard {
                var update = PaymentUpdate()
                update.futureUsage = .set(.offSession)
                request.browser = .update(update)
            }
            let reply = await gateway.perform(request)
            guard case .failure(.keyInUse) = reply, loop.now < deadline else { return reply }
            await loop.sleep(for: .milliseconds(100))
        }
    }

    /// The sealed card of a form, or the method for a processor's page. Wipes the form.
    func newMethod(from entry: CardEntry, _ form: CardForm, _ visit: BillingVisit)
        async throws(PageProblem) -> NewPaymentMethod
    {
        defer { entry.wipe() }
        let caller = payer(of: visit)
        guard !form.usesProcessorPage else {
            let payer = try entry.payer(email: form.email, hasName: false)
            return await context.processorPage(for: caller, payer)
        }
        let card = try entry.card(email: form.email, in: context.reading(for: caller))
        guard let sealed = try? await context.seal(card, for: caller) else { throw .busy }
        return sealed
    }

    /// Has a card tried for a payer who is present, within the limits against card testing.
    ///
    /// - Returns: the state of the intent; nil where another request has moved it.
    func tryCard(
        _ entry: CardEntry, _ visit: BillingVisit, keepsCard: Bool = false,
        _ command: (ConfirmationContext) -> MerchantCommand
    ) async throws(PageProblem) -> CheckoutProgress? {
        let caller = payer(of: visit)
        guard await context.mayTryCard(of: caller) else { throw .tooMany }
        let redirect = request.origin.map {
            Redirect(origin: $0, returnURL: $0 + visit.address.wayBack.path + "?sent=1")
        }
        let visitor = Payer(
            address: request.payerAddress(isLive: visit.owner.isLive), rhythm: Rhythm(entry.rhythm),
            gateway.clusterVersion)
        var presence = ConfirmationContext(
            declinesOnAction: redirect == nil, redirect: redirect, screening: Screening(visitor))
        presence.keepsCard = keepsCard
        let reply = await perform(command(presence), for: visit, form: "card " + entry.name)
        // The invoice takes no money now, and its page tells why.
        if case .outcome(.refused(.object(.billing(let refusal)), _), _) = reply,
            refusal != .restoreUnconfirmed
        {
            return nil
        }
        let progress = try reply.progress(isCard: true)
        if case .declined? = progress, case .outcome(_, replayOf: nil) = reply {
            await context.countDecline(of: caller)
        }
        return progress
    }

    /// Counts every code that a customer enters: the portal needs few.
    func mayGuessCode(in session: PortalSession) -> Bool {
        let guess = CodeGuesses.Guess(session.id.stem, of: session.owner, by: request)
        return limits.codeGuesses.withLock { $0.begin(guess, at: loop.now) }
    }

    private func payer(of visit: BillingVisit) -> Caller {
        context.payer(of: visit.owner, shop: visit.shop.name, visit.shop.limits)
    }
}
