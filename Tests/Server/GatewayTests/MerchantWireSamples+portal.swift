import Payments
import Primitives
import Records

/// The customer portal. Its personal texts name Ada Lovelace.
enum PortalSamples {
    private static let (stem, now) = (Samples.payment(3).stem, Samples.now)
    private static let offer = PortalFeatures.Offer(
        product: ProductID("news")!, prices: [PriceID(stem: stem)])

    static let configuration: PortalConfiguration = {
        var one = PortalConfiguration(
            id: PortalConfigurationID(stem: stem), owner: BillingSamples.owner, created: now,
            isDefault: true, updated: now)
        (one.features, one.headline) = (.standard, "Welcome")
        (one.features.changes, one.features.offers) = ([.price], [offer])
        return one
    }()

    static let session: PortalSession = {
        var terms = PortalTerms(customer: BillingSamples.customer, origin: "https://a.example")
        let item = SubscriptionItemID(subscription: SubscriptionID(stem: stem), number: 0)
        terms.flow = PortalFlow(
            task: .confirm(item, price: PriceID(stem: stem), quantity: 2, discounts: nil),
            ending: .confirmation(message: "Thank you, Ada Lovelace"))
        return PortalSession(
            id: PortalSessionID(stem: stem), owner: BillingSamples.owner, created: now,
            expires: now.advanced(byMilliseconds: 3_600_000), configuration: configuration.id,
            terms: terms, secret: "secret", quoteKey: [1, 2])
    }()

    static let commands: [PortalCommand] = {
        var update = PortalConfigurationUpdate()
        (update.cancels, update.offers, update.name) = (true, [offer], .set("Members"))
        let id = SubscriptionID(stem: stem)
        let quote = PortalQuote(
            choice: PortalChoice(subscription: id, price: PriceID(stem: stem), quantity: 2),
            version: 3, date: now, amountDue: 450)
        var contact = BillingDetails()
        contact.name = "Ada Lovelace"
        let actions: [PortalAction] = [
            .cancel(id, .unused, comment: "Later"), .resume(id), .change(quote, seal: [3, 4]),
            .updateDetails(contact, shipping: nil), .beginSetup, .adoptCard,
        ]
        return [
            .createConfiguration(update), .updateConfiguration(configuration.id, update),
            .createSession(session.terms, configuration: nil),
        ] + actions.map { .act(session.id, $0) }
    }()
}
