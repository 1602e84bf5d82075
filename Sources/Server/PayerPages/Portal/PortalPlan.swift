import MerchantAPI
import Payments
import Primitives
import Records
import Requests

/// A subscription in the portal: its entry on the first page, and the pages that cancel and resume
/// it. A page is nil where the session does not allow it.
struct PortalPlan {
    let portal: PortalVisit
    let subscription: Subscription
    let layout: BillingLayout
    private let products: [Product]

    /// As Stripe allows.
    private static let commentLengthMax = 500

    init(portal: PortalVisit, subscription: Subscription, products: [Product]) {
        (self.portal, self.subscription, self.products) = (portal, subscription, products)
        layout = BillingLayout(portal.visit)
    }

    private var access: PortalAccess { portal.access }
    private var words: BillingTexts { layout.words }

    /// The product's name, and the price for a period before discounts and taxes.
    func label(_ price: Price, _ quantity: Int64, among products: [Product]) -> HTMLText {
        let name = products.first { $0.stem == price.productStem }?.name ?? ""
        let count = quantity == 1 ? "" : " × \(layout.locale.amounts.count(quantity))"
        let (whole, fraction) = price.unitAmount.parts
        let parts = Int128(whole) * Int128(DecimalAmount.partCount) + Int128(fraction)
        let (product, overflows) = parts.multipliedReportingOverflow(by: Int128(quantity))
        let total =
            (product + Int128(DecimalAmount.partCount / 2)) / Int128(DecimalAmount.partCount)
        var cost = ""
        if let recurring = price.recurring, !overflows, let amount = Int64(exactly: total) {
            cost = layout.locale.recurring(
                Money(minorUnits: amount, currency: price.currency), recurring)
        }
        return "<span><b><bdi>\(name)</bdi>\(count)</b> <small><bdi>\(cost)</bdi></small></span>"
    }

    private var items: HTMLText {
        HTMLText(
            subscription.items.map {
                #"<p class="plan">\#(label($0.price, $0.quantity, among: products))</p>"#
            })
    }

    private var standing: HTMLText {
        func dated(_ pattern: String, _ time: Timestamp) -> HTMLText {
            #"<p class="standing">\#(layout.filled(pattern, layout.day(time)))</p>"#
        }
        let badge: String
        switch subscription.status {
        case .pastDue, .unpaid: badge = words.overdue
        case .paused: badge = words.paused
        case .trialing, .active, .incomplete, .incompleteExpired, .canceled:
            if let end = subscription.cancellation?.at { return dated(words.ends, end) }
            let isTrial = subscription.status == .trialing
            return dated(isTrial ? words.trialEnds : words.renews, subscription.period.end)
        }
        let end: HTMLText = subscription.cancellation.map { dated(words.ends, $0.at) } ?? ""
        return #"<p class="standing"><span class="badge">\#(badge)</span></p>\#(end)"#
    }

    func entry(owing debt: Invoice?) -> HTMLText {
        let pay: HTMLText =
            debt.map { layout.link("button", portal.path(of: $0), layout.payText($0)) } ?? ""
        let (one, id) = (subscription, subscription.id)
        let actions = [
            (access.mayChange(one), PortalAddress.Part.change(id), words.change),
            (access.mayCancel(one), .cancel(id), words.cancel),
            (access.mayResume(one), .resume(id), words.resume),
        ].filter(\.0).map { layout.link("action", portal.path($0.1), $0.2) }
        return
            #"<div class="subscription">\#(items)\#(standing)\#(HTMLText([pay] + actions))</div>"#
    }

    // MARK: Cancelling and resuming

    func cancellation(_ entry: CardEntry?) async -> APIResponse? {
        guard access.mayCancel(subscription) else { return nil }
        guard let entry else {
            let end =
                access.cancelsAtOnce(subscription)
                ? "\(words.endsNow)"
                : layout.filled(words.ends, layout.day(subscription.period.end))
            return page(words.cancel, #"<p class="standing">\#(end)</p>"#, fields: reasons)
        }
        let comment = entry.text("comment")
        guard comment.unicodeScalars.count <= Self.commentLengthMax,
            !CardNumber.isEvident(in: TypedText.withASCIIDigits(comment))
        else { return portal.go(to: .cancel(subscription.id)) { $0.problem = .entry } }
        let reason = PortalFeatures.Reason(rawValue: entry.text("reason"))
        let action = PortalAction.cancel(
            subscription.id, reason, comment: comment.isEmpty ? nil : comment)
        return portal.answer(await portal.perform(action, by: entry))
    }

    func resumption(_ entry: CardEntry?) async -> APIResponse? {
        guard access.mayResume(subscription) else { return nil }
        guard let entry else {
            let next = layout.filled(words.renews, layout.day(subscription.period.end))
            return page(words.resume, #"<p class="standing">\#(next)</p>"#, fields: "")
        }
        return portal.answer(await portal.perform(.resume(subscription.id), by: entry))
    }

    private func page(_ title: String, _ effect: HTMLText, fields: HTMLText) -> APIResponse {
        let form = layout.form("", #"\#(fields)<button id="confirm">\#(title)</button>"#)
        return portal.page(
            title, "<h1>\(title)</h1>\(portal.alert(layout))\(items)\(effect)\(form)")
    }

    /// No answer is required: a customer may always leave.
    private var reasons: HTMLText {
        guard access.features.asksReason else { return "" }
        let questions = layout.locale.questions
        let options = access.features.reasons.map { reason -> HTMLText in
            """
            <label class="option"><input type="radio" name="reason" value="\(reason.rawValue)">
            <span>\(layout.locale.name(of: reason))</span></label>
            """
        }
        let error = portal.visit.query.problem == .entry ? questions.badEntry : ""
        return """
            <fieldset><legend>\(words.why) (\(questions.optional))</legend>
            \(HTMLText(options))</fieldset>
            <div class="field"><label for="comment">\(words.comment) (\(questions.optional))</label>
            <input id="comment" name="comment" maxlength="\(String(Self.commentLengthMax))" \
            aria-describedby="comment-error">
            <p id="comment-error" class="error">\(error)</p></div>
            """
    }
}
