import Gateway
import Payments
import Primitives
import Records

// Messages of the payment page, of version 7.
extension WireSamples {
    private static let sessionID = SessionID(stem: Samples.payment(1).stem)
    private static let linkID = PaymentLinkID(stem: Samples.payment(2).stem)
    private static let owner = MerchantMode(merchant: Samples.merchant, isLive: false)

    private static let order: CheckoutTerms = {
        var item = LineItem(name: "Ticket", unitAmount: 1099, quantity: 1)
        (item.description, item.images, item.metadata) = ("Row 7", ["https://a.example"], metadata)
        var order = CheckoutTerms(.payment(terms, [item]), origin: "https://pay.example")
        (order.email, order.reference, order.locale, order.submit) = ("a@b.c", "17", "de", .book)
        (order.successURL, order.cancelURL) = ("https://a.example/yes", "https://a.example/no")
        return order
    }()

    private static let session = CheckoutSession(
        id: sessionID, owner: owner, created: Samples.now, expires: Samples.now, link: linkID,
        intent: Samples.payment(3).stem, terms: order)

    static let checkoutCommands: [(name: String, command: MerchantCommand)] = {
        var update = PaymentLinkUpdate()
        (update.isActive, update.inactiveMessage) = (false, .set("Sold out"))
        let setup = CheckoutTerms(.setup(description: "Rent", metadata, Samples.usd), origin: "")
        let sources: [CheckoutForm.Source] = [.session(sessionID), .link(linkID, reference: "17")]
        let commands: [CheckoutCommand] =
            [
                .createSession(order, expires: Samples.now), .createSession(setup, expires: nil),
                .expireSession(sessionID), .createLink(order, inactiveMessage: "Later"),
                .updateLink(linkID, update),
            ]
            + sources.map {
                .pay(
                    CheckoutForm($0, name: "form", presence: ConfirmationContext()),
                    newMethod(code: "987"))
            }
        return commands.map { ("checkout", .object(.checkout($0))) }
    }()

    static let checkoutQueries: [(name: String, query: MerchantQuery)] = {
        var page = CheckoutPage(isOfLinks: false, limit: 10)
        (page.cursor, page.status, page.link, page.email) = (sessionID.stem, .open, linkID, "a@b.c")
        let queries: [CheckoutQuery] = [
            .record(.link(linkID)), .view(.session(sessionID)), .list(page),
        ]
        return queries.map { ("checkout", .checkout($0)) }
    }()

    static let checkoutReplies: [(name: String, reply: QueryReply)] = {
        let link = PaymentLink(
            id: linkID, owner: owner, created: Samples.now, terms: order, inactiveMessage: nil)
        var view = CheckoutView(.session(session))
        (view.merchantName, view.progress) = ("Shop", .challenged(3, clientSecret: "secret"))
        return [("checkout", .checkout(view)), ("link", .object(.checkout(.link(link))))]
    }()
}
