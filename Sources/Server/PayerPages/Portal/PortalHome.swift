import MerchantAPI
import Payments
import Primitives
import Records
import Requests

/// The first page of the portal: subscriptions, the card, billing details and invoices.
struct PortalHome {
    private let portal: PortalVisit
    private let layout: BillingLayout

    /// A page of invoices is a year of a monthly subscription.
    private static let invoiceCount = 12

    init(portal: PortalVisit) { (self.portal, layout) = (portal, BillingLayout(portal.visit)) }

    private var visit: BillingVisit { portal.visit }
    private var access: PortalAccess { portal.access }
    private var words: BillingTexts { layout.words }
    private var ofCustomer: BillingFilter {
        BillingFilter(.customer, portal.session.terms.customer.description)
    }

    func response() async throws(APIError) -> APIResponse {
        let statuses = ["trialing", "active", "past_due", "unpaid", "paused"]
        let listed: [Subscription] = try await visit.list(
            [ofCustomer, BillingFilter(.status, anyOf: statuses)], limit: 100
        ).records
        let subscriptions = listed.filter(access.shows)
        let products: [Product] = try await visit.records(
            subscriptions.flatMap(\.items).map(\.price.productStem))
        let debts = try await debts(of: subscriptions)
        let plans = subscriptions.map { one in
            PortalPlan(portal: portal, subscription: one, products: products)
                .entry(owing: debts.first { $0.subscription == one.id && $0.reason != .manual })
        }
        // A declined first invoice is no debt: paying it would start a further subscription.
        let otherDebt = debts.filter { $0.reason != .creation }.first { debt in
            debt.reason == .manual || !listed.contains { $0.id == debt.subscription }
        }
        let none: HTMLText = #"<p class="soft">\#(words.noSubscriptions)</p>"#
        let saved: HTMLText =
            visit.query.result == .saved ? #"<p id="result" role="status">\#(words.saved)</p>"# : ""
        let sections = HTMLText([
            "<div><h1>\(words.title)</h1>\(saved)\(portal.alert(layout))</div>",
            section("subscriptions", words.subscriptions, plans.isEmpty ? none : HTMLText(plans)),
            try await methods(of: subscriptions), details, try await invoices(owing: otherDebt),
        ])
        return portal.page(words.title, sections: sections)
    }

    /// The overdue invoices, newest first. One may stay open after a later one is paid.
    private func debts(of subscriptions: [Subscription]) async throws(APIError) -> [Invoice] {
        let overdue = subscriptions.filter { $0.status == .pastDue || $0.status == .unpaid }
        let open: [Invoice] = try await visit.list(
            [ofCustomer, BillingFilter(.status, "open")], limit: 100
        ).records
        return open.filter { invoice in
            guard invoice.customer == portal.session.terms.customer, !invoice.isSubmitted
            else { return false }
            if let sending = invoice.sending, !invoice.lines.isEmpty { return sending.isOverdue }
            if invoice.failureCount > 0 { return true }
            guard invoice.reason != .manual else { return false }
            // The invoice for a returned debit has no lines.
            return invoice.lines.isEmpty || overdue.contains { $0.id == invoice.subscription }
        }
    }

    private func section(_ id: String, _ title: String, _ content: HTMLText) -> HTMLText {
        #"<section id="\#(id)" class="panel"><h2>\#(title)</h2>\#(content)</section>"#
    }

    /// The methods that renewals take.
    private func methods(of subscriptions: [Subscription]) async throws(APIError) -> HTMLText {
        guard access.maySaveCard else { return "" }
        let own = portal.customer.defaultMethod
        let used = subscriptions.isEmpty ? [own] : subscriptions.map { $0.defaultMethod ?? own }
        var (seen, labels) = (Set<PaymentMethodID?>(), [HTMLText]())
        for id in used where seen.insert(id).inserted {
            guard let method = try await visit.method(id, of: portal.session.terms.customer)
            else { continue }
            labels.append(#"<p class="method">\#(layout.label(method.instrument))</p>"#)
        }
        let text = labels.isEmpty ? layout.texts.setupHeading : layout.texts.otherCard
        let action = layout.link("action", portal.path(.card), text)
        return section("methods", layout.locale.methods.choose, HTMLText(labels + [action]))
    }

    private var details: HTMLText {
        guard !access.details.isEmpty else { return "" }
        var parts = [layout.lines(portal.customer.contact)]
        if access.details.contains(.shipping), let shipping = portal.customer.shipping {
            parts.append("<h3>\(layout.locale.questions.shipping)</h3>\(layout.lines(shipping))")
        }
        parts.append(layout.link("action", portal.path(.details), words.edit))
        return section("details", words.details, HTMLText(parts))
    }

    /// Without a history, only the invoices that wait for a payment.
    private func invoices(owing debt: Invoice?) async throws(APIError) -> HTMLText {
        let statuses =
            ["open", "uncollectible"] + (access.features.listsInvoices ? ["paid", "void"] : [])
        let (found, hasMore): ([Invoice], Bool) = try await visit.list(
            [ofCustomer, BillingFilter(.status, anyOf: statuses)], limit: Self.invoiceCount,
            after: visit.query.after?.description)
        let rows = found.compactMap { invoice -> HTMLText? in
            guard invoice.customer == portal.session.terms.customer,
                let path = portal.path(of: invoice)
            else { return nil }
            let day = layout.day(invoice.finalization?.at ?? invoice.created)
            return """
                <li><a href="\(path)"><span>\(day)
                <small><bdi>\(invoice.number ?? "")</bdi></small></span>
                \(layout.amount(invoice.total, invoice.currency))
                \(layout.badge(invoice.status))</a></li>
                """
        }
        guard !rows.isEmpty else { return "" }
        let older = hasMore ? portal.path(.home) { $0.after = found.last?.id } + "#invoices" : nil
        let more = layout.link("action", older, words.older)
        let pay: HTMLText =
            debt.map { layout.link("button", portal.path(of: $0), layout.payText($0)) } ?? ""
        return section("invoices", words.invoices, "\(pay)<ul>\(HTMLText(rows))</ul>\(more)")
    }
}
