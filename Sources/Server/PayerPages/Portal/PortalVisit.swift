import MerchantAPI
import Payments
import Primitives
import Records
import Requests

// The customer portal.
//
//   home ─┬─▶ card ─▶ (bank, processor) ─┐        A flow opens one of these pages, and no other.
//         ├─▶ details, cancel, resume ───┼─▶ home, or the flow's ending
//         ├─▶ change ─▶ confirm ─────────┤
//         └─▶ an invoice's page ◀── unpaid
//
// The pages offer what `PortalAccess` allows, and the shard checks each action against it again.

/// A request to the portal of a session that has not ended.
struct PortalVisit {
    let visit: BillingVisit
    let access: PortalAccess
    let customer: Customer.Details
    /// By the clock of the mode.
    let now: Timestamp
    private let part: PortalAddress.Part

    /// Nil for a wrong address.
    static func session(at address: PortalAddress, _ visit: BillingVisit) async throws(APIError)
        -> PortalSession?
    {
        let session: PortalSession? = try await visit.record(address.session.stem)
        return session?.secret.isEqualInConstantTime(to: address.secret) == true ? session : nil
    }

    /// Nil for a session that has ended.
    init?(_ session: PortalSession, _ part: PortalAddress.Part, _ visit: inout BillingVisit)
        async throws(APIError)
    {
        visit.chosenLocale = session.terms.locale
        (now, self.part) = (try await visit.now(), part)
        try await visit.readShop()
        guard !visit.shop.isClosed,
            let configuration: PortalConfiguration = try await visit.record(
                session.configuration.stem),
            let access = PortalAccess(session, configuration, at: now),
            let customer = try await (visit.record(session.terms.customer.stem) as Customer?)?
                .details
        else { return nil }
        (self.visit, self.access, self.customer) = (visit, access, customer)
    }

    var session: PortalSession { access.session }

    func response() async throws(APIError) -> APIResponse {
        let entry = visit.isForm ? CardEntry(visit.request.body) : nil
        defer { entry?.wipe() }
        if visit.isForm, entry == nil { return visit.retry(.retry) }
        let response: APIResponse?
        switch part {
        case .home: return visit.isForm ? go(to: .home) : try await home()
        case .card: response = try await PortalCard(portal: self).response(to: entry)
        case .details: response = await PortalDetails(portal: self).response(to: entry)
        case .cancel(let id): response = try await plan(id)?.cancellation(entry)
        case .resume(let id): response = try await plan(id)?.resumption(entry)
        case .change(let id): response = try await plan(id).map(PortalChange.init)?.choice(entry)
        case .confirm(let id):
            response = try await plan(id).map(PortalChange.init)?.confirmation(entry)
        }
        if let response { return response }
        // The home of a flow would lead here again.
        guard access.task == nil || visit.isForm else { return impossible }
        return go(to: .home)
    }

    private func plan(_ id: SubscriptionID) async throws(APIError) -> PortalPlan? {
        guard let one: Subscription = try await visit.record(id.stem), access.shows(one) else {
            return nil
        }
        let products: [Product] = try await visit.records(one.items.map(\.price.productStem))
        return PortalPlan(portal: self, subscription: one, products: products)
    }

    private func home() async throws(APIError) -> APIResponse {
        switch access.task {
        case .updateCustomer?: return go(to: .details)
        case .updateMethod?: return go(to: .card)
        case .cancel(let id)?: return go(to: .cancel(id))
        case .change(let id)?: return go(to: .change(id))
        case .confirm(let item, _, _, _)?: return go(to: .confirm(item.subscription))
        case nil: break
        }
        let layout = BillingLayout(visit)
        let (title, texts) = (layout.words.saved, layout.texts)
        switch session.terms.flow?.ending {
        case nil, .home?: return try await PortalHome(portal: self).response()
        case .confirmation(let message)?:
            let back = layout.link("button", session.terms.returnURL, texts.back)
            return page(title, layout.notice(.done, title, message ?? texts.thanks, back))
        case .redirect(let url)?:
            // A redirect to another site would be held to the policy's `form-action`.
            let ascii = url.utf8.map {
                $0 < 0x80 ? String(Unicode.Scalar($0)) : "%" + String($0, radix: 16)
            }
            let notice = layout.notice(.done, title, "", layout.link("button", url, texts.proceed))
            return page(title, notice, refresh: "0; url=\(ascii.joined())")
        }
    }

    // MARK: For the pages

    func path(_ part: PortalAddress.Part, _ change: (inout VisitQuery) -> Void = { _ in }) -> String
    {
        PortalAddress(session).path(of: part) + visit.query.text(change)
    }

    func go(to part: PortalAddress.Part, _ change: (inout VisitQuery) -> Void = { _ in })
        -> APIResponse
    {
        visit.next(path(part, change))
    }

    /// The page of an invoice, with a way back that has no secret of the session.
    func path(of invoice: Invoice) -> String? {
        let query = visit.query.text {
            ($0.from, $0.locale) = (session.id, $0.locale ?? session.terms.locale)
        }
        return InvoiceAddress(invoice).map { $0.path + query }
    }

    /// The message about the last form.
    func alert(_ layout: BillingLayout) -> HTMLText {
        let query = visit.query
        let problem = query.problem == .entry ? nil : query.problem.map(layout.locale.message)
        return layout.alert(query.result == .impossible ? layout.words.impossible : problem)
    }

    var impossible: APIResponse {
        let layout = BillingLayout(visit)
        return page(
            layout.words.title, layout.notice(.end, layout.words.title, layout.words.impossible))
    }

    /// A page with one panel.
    func page(_ title: String, _ content: HTMLText, refresh: String? = nil) -> APIResponse {
        page(title, sections: #"<section class="panel">\#(content)</section>"#, refresh: refresh)
    }

    func page(_ title: String, sections: HTMLText, refresh: String? = nil) -> APIResponse {
        let (layout, configuration) = (BillingLayout(visit), access.configuration)
        let back =
            access.isWhole && part != .home
            ? layout.link("back", path(.home), layout.words.title)
            : layout.link("back", session.terms.returnURL, layout.texts.back)
        let headline: HTMLText =
            configuration.headline.map { #"<p id="headline"><bdi>\#($0)</bdi></p>"# } ?? ""
        let links = [
            layout.link("legal", configuration.termsURL, layout.words.terms),
            layout.link("legal", configuration.privacyURL, layout.words.privacy),
        ].filter { !$0.text.isEmpty }
        let footer: HTMLText = links.isEmpty ? "" : "<footer>\(HTMLText(links))</footer>"
        let content: HTMLText =
            "<header>\(back)\(layout.shop)\(headline)</header>\(sections)\(footer)"
        return layout.page(title, kind: "portal", content, refresh: refresh)
    }

    // MARK: Actions

    func perform(_ action: PortalAction, by entry: CardEntry?) async -> CommandReply {
        // A form that comes again with other entries is another request.
        let form = entry.map { "\($0.name) \(action.encoded)" }
        return await visit.pages.perform(
            .object(.portal(.act(session.id, action))), for: visit, form: form)
    }

    /// The answer to a form, which leads home after a success.
    func answer(_ reply: CommandReply) -> APIResponse {
        switch reply {
        case .outcome(.record, _): go(to: .home) { $0.result = .saved }
        case .outcome: go(to: access.isWhole ? .home : part) { $0.result = .impossible }
        case .failure: visit.retry(.busy)
        }
    }
}
