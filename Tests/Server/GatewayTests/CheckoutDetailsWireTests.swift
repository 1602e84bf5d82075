import Foundation
import Gateway
import Payments
import Primitives
import Records
import Testing

/// The forms of sessions and links that need version 10 of the cluster.
@Suite struct CheckoutDetailsWireTests {
    private static let file = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "Golden/merchant_checkout_details.txt")

    private let id = SessionID(stem: Samples.payment(1).stem)
    private let link = PaymentLinkID(stem: Samples.payment(2).stem)
    private let owner = MerchantMode(merchant: Samples.merchant, isLive: false)
    private let productID = ProductID("mug-1")!
    private var questions = QuestionsUpdate()
    private var answers = Answers()
    private var draft = OrderDraft(currency: Samples.usd)
    private var terms = CheckoutTerms(.payment(WireSamples.terms, []), origin: "https://a.example")

    init() {
        var size = CustomField(key: "size", label: "Size", kind: .dropdown)
        (size.options, size.defaultValue) = ([.init(label: "Large", value: "l")], "l")
        var member = CustomField(key: "member", label: "Number", kind: .numeric)
        (member.isOptional, member.lengthMin, member.lengthMax) = (true, 2, 4)
        (questions.asksBillingAddress, questions.asksPhone) = (true, false)
        (questions.shippingCountries, questions.fields) = (["DE"], [size, member])
        terms.questions = questions.applied(to: Questions())
        (answers.shipping, answers.values) = (WireSamples.billing, ["l", nil])
        let sources: [OrderDraft.Source] = [
            .product(productID, Money(minorUnits: 250, currency: Samples.usd)),
            .inline(LineItem(name: "Tea", unitAmount: 100, quantity: 1), Samples.usd),
            .price(PriceID(stem: link.stem)),
        ]
        draft.lines = sources.map { source in
            var line = OrderDraft.Line()
            (line.source, line.quantity) = (source, 2)
            return line
        }
    }

    private var asks: [MerchantAsk] {
        var (ofSession, ofLink) = (SessionUpdate(), PaymentLinkUpdate())
        (ofSession.order, ofLink.questions) = (draft, questions)
        ofSession.order?.lines[0].id = "li_1"
        var form = CheckoutForm(.session(id), name: "form", presence: ConfirmationContext())
        (form.revision, form.answers) = (3, answers)
        let commands: [CheckoutCommand] = [
            .createSession(terms, expires: nil, order: draft), .updateSession(id, ofSession),
            .createLink(terms, inactiveMessage: nil, order: draft), .updateLink(link, ofLink),
            .pay(form, WireSamples.newMethod(code: nil)),
            .complete(form, payer: WireSamples.billing),
        ]
        #expect(commands.allSatisfy { $0.hasDetails })
        return commands.map { .command(WireSamples.request(.object(.checkout($0)))) }
    }

    private func view() throws -> CheckoutView {
        var (details, known) = (ProductUpdate(), draft)
        details.name = "Mug"
        known.lines.removeLast()
        let product = Product(
            NewProduct(details), id: productID, stem: link.stem, owner: owner, at: Samples.now,
            hasPrices: false)
        let new = CheckoutSession(
            id: id, owner: owner, created: Samples.now,
            expires: Samples.now.advanced(byMilliseconds: 1), link: nil, intent: link.stem,
            terms: terms)
        let session = try new.updated(.none, Order(known, products: [product], replacing: new))
            .get().admitting(
                Samples.method.snapshot, form: "form", answers: answers, customer: nil,
                isNew: false, at: Samples.now)
        var view = CheckoutView(.session(try session.get()))
        view.awaitsWebhook = true
        return view
    }

    private var regionalView: CheckoutView {
        var terms = terms
        terms.methods = MethodTerms(kinds: [.pix, .sepaDebit])
        var view = CheckoutView(
            .link(
                PaymentLink(
                    id: link, owner: owner, created: Samples.now, terms: terms, inactiveMessage: nil
                )))
        (view.methods, view.progress) = ([.sepaDebit], .debiting)
        view.creditor = Creditor(name: "Sunny", identifier: "DE98ZZZ09999999999")
        view.attempt = PayerAttempt(
            .regional(.upi), mandate: Mandate(reference: "M1", accepted: Samples.now))
        return view
    }

    private var regionalUpdate: PaymentLinkUpdate {
        var update = PaymentLinkUpdate()
        update.methods = []
        return update
    }

    private let refusals: [ObjectRefusal] = [
        .order(OrderRefusal(.total, at: 1, Money(minorUnits: 5, currency: Samples.usd))),
        .checkout(.formOutdated),
    ]

    @Test("the bytes stay as they are")
    func golden() throws {
        let forms =
            asks.map { ("ask checkout", $0.encoded()) } + [("view", try view().encoded)]
            + refusals.map { ("refusal", $0.encoded) }
        let regional = [("view", regionalView.encoded), ("update", regionalUpdate.encoded)]
        let found = (forms + regional).map { name, bytes in
            "\(name) \(bytes.map { String(format: "%02x", $0) }.joined())\n"
        }.joined()
        if ProcessInfo.processInfo.environment["SUNNY_RECORD"] == "1" {
            try Data(found.utf8).write(to: Self.file, options: .atomic)
        }
        #expect(try String(contentsOf: Self.file, encoding: .utf8) == found)
    }

    @Test("the query for a line's session has a tag of its own")
    func lines() throws {
        let query = CheckoutQuery.withLines(id.stem)
        #expect(query.encoded == [84] + id.stem.text.utf8)
        #expect(try CheckoutQuery(encoded: query.encoded) == query)
    }

    @Test("each form comes back as it was")
    func roundTrip() throws {
        for ask in asks {
            let read = try MerchantAsk(encoded: ask.encoded(), deadline: WireSamples.deadline)
            #expect(String(reflecting: read) == String(reflecting: ask))
        }
        #expect(try CheckoutView(encoded: view().encoded) == view())
        #expect(try CheckoutView(encoded: regionalView.encoded) == regionalView)
        #expect(try PaymentLinkUpdate(encoded: regionalUpdate.encoded) == regionalUpdate)
        for refusal in refusals { #expect(try ObjectRefusal(encoded: refusal.encoded) == refusal) }
    }
}
