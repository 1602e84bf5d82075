import Gateway
import Payments
import Primitives
import Records
import Testing

/// Answers that fit their question, and pages that are too large.
@Suite struct MerchantWireFitTests {
    private static let held = WireSamples.held
    private static let stranger = MerchantID(
        stem: IdentifierStem(slot: Slot(6)!, random: Samples.Chance(seed: 9)))

    private func fits(_ outcome: Outcome, _ request: MerchantRequest) -> Bool {
        MerchantAnswer.command(.outcome(outcome, replayOf: nil)).fits(.command(request))
    }

    private func fits(
        _ reply: QueryReply, _ query: MerchantQuery, of merchant: MerchantID = held.merchant,
        isLive: Bool = true
    ) -> Bool {
        MerchantAnswer.query(reply)
            .fits(.query(query, by: MerchantAsker(merchant: merchant, isLive: isLive)))
    }

    @Test("an outcome answers a command on its payment, of its merchant and mode")
    func outcomes() {
        let capture = MerchantCommand.capturePayment(Self.held.id, amount: nil, isFinal: true)
        let other = MerchantCommand.capturePayment(
            Samples.payment(8), amount: nil, isFinal: true)
        let shown: [Outcome] = [
            .payment(Self.held), .declined(WireSamples.declined, attempt: 0),
            .incrementDeclined(Self.held, attempt: 0, number: 0),
            .refund(WireSamples.refunded, number: 0), .refused(.incrementPending, Self.held),
        ]
        for outcome in shown {
            #expect(fits(outcome, WireSamples.request(capture)))
            #expect(!fits(outcome, WireSamples.request(other)))
            #expect(!fits(outcome, WireSamples.request(capture, isLive: false)))
            #expect(!fits(outcome, WireSamples.request(capture, merchant: Self.stranger)))
        }
        let creation = MerchantCommand.createPayment(
            NewPayment(terms: WireSamples.terms, method: nil, confirm: false))
        #expect(fits(.payment(Self.held), WireSamples.request(creation)))
        #expect(
            !fits(.payment(Self.held), WireSamples.request(creation, merchant: Self.stranger)))
        let refusal = Outcome.refused(.noSuchPayment(Samples.payment(8)), nil)
        #expect(fits(refusal, WireSamples.request(other)))
    }

    @Test("a decline answers a billing command only if it is of the owner's invoice")
    func invoiceDeclines() {
        let id = BillingSamples.draft(1).id
        let command = MerchantCommand.object(.billing(.payInvoice(id, InvoiceAttempt())))
        var terms = WireSamples.terms
        terms.details.invoice = id
        let own = Payment(
            PaymentCreated(
                id: Self.held.id, merchant: Self.held.merchant, isLive: true, at: Samples.now,
                terms: terms, clientSecret: "secret", method: nil))
        #expect(fits(.declined(own, attempt: 0), WireSamples.request(command)))
        #expect(!fits(.declined(own, attempt: 0), WireSamples.request(command, isLive: false)))
        #expect(!fits(.declined(WireSamples.declined, attempt: 0), WireSamples.request(command)))
    }

    @Test("a payment method answers the command that makes one, and no other")
    func methods() {
        let creation = MerchantCommand.createPaymentMethod(WireSamples.newMethod(code: nil))
        let outcome = Outcome.paymentMethod(WireSamples.method)
        #expect(fits(outcome, WireSamples.request(creation)))
        #expect(!fits(outcome, WireSamples.request(creation, isLive: false)))
        #expect(!fits(outcome, WireSamples.request(creation, merchant: Self.stranger)))
        #expect(!fits(.payment(Self.held), WireSamples.request(creation)))
        let cancel = MerchantCommand.cancelPayment(Self.held.id, reason: nil)
        #expect(!fits(outcome, WireSamples.request(cancel)))
    }

    @Test("a reply answers the query that it is the reply to")
    func replies() {
        let payment = MerchantQuery.payment(Self.held.id)
        let method = MerchantQuery.paymentMethod(WireSamples.method.id)
        #expect(fits(.payment(Self.held), payment))
        #expect(fits(.payment(nil), payment))
        #expect(!fits(.payment(Self.held), .payment(Samples.payment(8))))
        #expect(!fits(.payment(Self.held), payment, isLive: false))
        #expect(!fits(.payment(Self.held), payment, of: Self.stranger))
        #expect(!fits(.payment(nil), method))
        #expect(fits(.paymentMethod(WireSamples.method), method))
        #expect(fits(.paymentMethod(nil), method))
        #expect(!fits(.paymentMethod(WireSamples.method), method, isLive: false))
        #expect(!fits(.paymentMethod(WireSamples.method), method, of: Self.stranger))
        #expect(!fits(.paymentMethod(nil), payment))
        let located = QueryReply.move(.located([], hasMove: true, .here, unpayable: []))
        #expect(fits(located, .move(.locate([], nil, at: Samples.now))))
    }

    @Test("a page answers a list of its merchant, and has no more than was asked for")
    func pages() {
        func list(_ limit: Int, _ cursor: PaymentPage.Cursor? = nil) -> MerchantQuery {
            .payments(
                PaymentPage(
                    limit: limit, cursor: cursor, createdFrom: nil, createdThrough: nil))
        }
        let two = QueryReply.payments([Self.held, WireSamples.declined], hasMore: true)
        #expect(fits(two, list(2)))
        #expect(!fits(two, list(1)))
        #expect(!fits(two, list(2), of: Self.stranger))
        #expect(!fits(two, list(2), isLive: false))
        #expect(!fits(two, .payment(Self.held.id)))
        let missing = QueryReply.noSuchCursor(Self.held.id)
        #expect(fits(missing, list(1, .after(Self.held.id))))
        #expect(fits(missing, list(1, .before(Self.held.id))))
        #expect(!fits(missing, list(1, .before(Samples.payment(8)))))
        #expect(!fits(missing, list(1)))
    }

    @Test("no question shows an object to another merchant")
    func strangers() {
        let shown = WireSamples.queryReplies.filter {
            switch $0.reply {
            case .payment(.some), .paymentMethod(.some), .object(.some), .checkout: true
            case .payments(let all, _): !all.isEmpty
            case .objects(let all, _): !all.isEmpty
            case .parts(let all, _): !all.isEmpty
            case .events(let all, _): !all.isEmpty
            case .transactions(let all, _): !all.isEmpty
            case .move(.names(let all)): !all.isEmpty
            default: false
            }
        }
        var answered: Set<String> = []
        for (question, query) in WireSamples.queries {
            // Only operators list accounts.
            if case .objects(let page) = query, page.kind == .all(.account) { continue }
            for (name, reply) in shown {
                for isLive in [false, true] {
                    if fits(reply, query, isLive: isLive) { answered.insert(question) }
                    #expect(
                        !fits(reply, query, of: Self.stranger, isLive: isLive),
                        "\(question), \(name)")
                }
            }
        }
        #expect(answered.count >= 10)
    }

    @Test("a failure answers everything of its kind")
    func failures() {
        for failure in WireSamples.failures {
            for (name, ask) in WireSamples.asks {
                let isCommand = if case .command = ask { true } else { false }
                let command = MerchantAnswer.command(.failure(failure))
                #expect(command.fits(ask) == isCommand, "\(name)")
                let query = MerchantAnswer.query(.failure(failure))
                #expect(query.fits(ask) != isCommand, "\(name)")
            }
        }
    }

    @Test("a page that is too large loses its far end, and says that there is more")
    func cut() {
        let payments = (1...5).map { WireSamples.walked(Samples.payment($0)) }
        let each = payments[0].encoded.count
        func cut(
            _ cursor: PaymentPage.Cursor?, _ byteCount: Int, hasMore: Bool = false
        ) -> ([PaymentID], Bool)? {
            let page = PaymentPage(
                limit: 5, cursor: cursor, createdFrom: nil, createdThrough: nil)
            let reply = QueryReply.payments(payments, hasMore: hasMore)
                .cut(for: .payments(page), toByteCount: byteCount)
            guard case .payments(let kept, let more) = reply else { return nil }
            return (kept.map(\.id), more)
        }
        let ids = payments.map(\.id)
        let older = PaymentPage.Cursor.after(Samples.payment(9))
        let newer = PaymentPage.Cursor.before(Samples.payment(9))
        #expect(cut(nil, 5 * each)! == (ids, false))
        #expect(cut(nil, 5 * each, hasMore: true)! == (ids, true))
        #expect(cut(nil, 5 * each - 1)! == (Array(ids[..<4]), true))
        #expect(cut(older, 2 * each)! == (Array(ids[..<2]), true))
        #expect(cut(newer, 2 * each)! == (Array(ids[3...]), true))
        #expect(cut(newer, 0)! == (Array(ids[4...]), true))
        #expect(cut(older, 0)! == (Array(ids[..<1]), true))
    }
}
