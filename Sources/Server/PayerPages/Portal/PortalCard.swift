import MerchantAPI
import Payments
import Primitives
import Records
import Requests

/// The page on which a customer sets a new card up, which then pays all renewals.
struct PortalCard {
    let portal: PortalVisit

    private var visit: BillingVisit { portal.visit }

    /// Nil where the session does not allow it.
    func response(to entry: CardEntry?) async throws(APIError) -> APIResponse? {
        guard portal.access.maySaveCard else { return nil }
        let intent = try await intent(portal.session.setup)
        let progress = intent.map { CheckoutProgress($0) } ?? .untried
        if case .succeeded = progress { return try await adopt() }
        let step = intent.flatMap { PayerStep($0) }
        guard let entry else {
            // Another request has made the card the default.
            if visit.query.wasSent, intent == nil { return portal.go(to: .home) }
            return try await page(progress, step)
        }
        if let step {
            guard entry.abandonsChallenge else { return visit.next(step.location(visit)) }
            _ = await visit.pages.perform(step.abandonment, for: visit)
        }
        guard step == nil, progress != .processing, !entry.abandonsChallenge else {
            return portal.go(to: .card) { $0.wasSent = true }
        }
        return try await save(entry)
    }

    private func intent(_ id: SetupIntentID?) async throws(APIError) -> SetupIntent? {
        guard let id else { return nil }
        return try await visit.record(id.stem)
    }

    private func page(_ progress: CheckoutProgress, _ step: PayerStep?) async throws(APIError)
        -> APIResponse
    {
        let layout = BillingLayout(visit)
        let texts = layout.texts
        if let step { return portal.page(texts.confirm, step.html(layout), refresh: step.refresh) }
        guard progress != .processing else {
            return portal.page(
                texts.waiting, layout.notice(.wait, texts.waiting, texts.reloads), refresh: "2")
        }
        guard portal.session.takesCards else {
            return portal.page(texts.ended, layout.notice(.end, texts.ended, texts.tooMany))
        }
        let problem = visit.query.problem ?? (visit.query.wasSent ? progress.problem : nil)
        let form = try await CardForm(for: portal.customer, visit)
            .html(layout, problem, button: texts.save, note: texts.consent)
        return portal.page(texts.setupHeading, "<h1>\(texts.setupHeading)</h1>\(form)")
    }

    private func save(_ entry: CardEntry) async throws(APIError) -> APIResponse {
        let form = try await CardForm(for: portal.customer, visit)
        let id: SetupIntentID
        let progress: CheckoutProgress?
        do throws(PageProblem) {
            guard portal.session.takesCards else { throw .tooMany }
            let method = try await visit.pages.newMethod(from: entry, form, visit)
            let reply = await portal.perform(.beginSetup, by: entry)
            guard case .outcome(let outcome, _) = reply else { throw .busy }
            guard case .record(.portalSession(let session)) = outcome, let setup = session.setup
            else { throw .tooMany }
            id = setup
            progress = try await visit.pages.tryCard(entry, visit) {
                .object(.setUp(SetupOrder(.confirm(setup, $0), method: .new(method))))
            }
        } catch { return visit.retry(error) }
        if let problem = progress?.problem { return visit.retry(problem) }
        if case .succeeded? = progress { return try await adopt() }
        let step = try await intent(id).flatMap { PayerStep($0) }
        return step.map { visit.next($0.location(visit)) }
            ?? portal.go(to: .card) { $0.wasSent = true }
    }

    private func adopt() async throws(APIError) -> APIResponse {
        switch await portal.perform(.adoptCard, by: nil) {
        case .failure: throw .unavailable
        case .outcome(.record, _): portal.go(to: .home) { $0.result = .saved }
        case .outcome: portal.go(to: .home) { $0.result = .impossible }
        }
    }
}
