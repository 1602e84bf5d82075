import Links
import MerchantAPI
import Primitives
import ProcessorHost
import Processors
import WebWire

/// The browsers of payers, who follow their addresses by chance.
///
///     Checkout ─▶ the way out ─▶ the processor's page ─▶ its challenge ─▶ back: 0, 1 or 2 times
// Proof: a world and all its loops run on one thread.
final class CardPayers: @unchecked Sendable {
    private unowned let gateway: GatewayWorld
    private let balancer: WorldBalancer
    private let book: CardBook
    private var random: SeededRandom
    /// The steps of the payers who wait until their time is over.
    private var late: [() -> Void] = []
    /// Whether some payers are late, or leave.
    var hesitates = true

    /// One payer's way.
    // Proof: a world and all its loops run on one thread.
    private final class Visit: @unchecked Sendable {
        let card: String
        let done: () -> Void
        var hasEnteredCard = false
        var requestCount = 0

        init(card: String, done: @escaping () -> Void) { (self.card, self.done) = (card, done) }
    }

    /// A payer gives up on a gateway that stays busy.
    private static let requestCountMax = 12

    init(_ gateway: GatewayWorld, _ balancer: WorldBalancer, _ book: CardBook) {
        (self.gateway, self.balancer, self.book) = (gateway, balancer, book)
        random = SeededRandom(seed: derivedSeed(gateway.world.seed, "payers"))
    }

    /// - Parameter done: called after each return to the gateway.
    func send(_ card: PayerCard, to address: String, done: @escaping () -> Void) {
        open(address, Visit(card: card.form(number: book[card]?.number ?? ""), done: done))
    }

    /// Follows a jump of the clock, so that the payers race with the ends of their pages.
    func goOnLate() {
        hesitates = false
        for step in late { soon(within: 4000, step) }
        late = []
    }

    private func soon(within milliseconds: Int64 = 300, _ step: @escaping () -> Void) {
        gateway.schedule(
            after: .milliseconds(Int64.random(in: 0...milliseconds, using: &random)), step)
    }

    private func byChance(_ name: String, _ step: @escaping () -> Void) {
        switch hesitates ? Int.random(in: 0..<14, using: &random) : .max {
        case 0: book.count("\(name)_never")
        case 1:
            book.count("\(name)_late")
            late.append(step)
        default: soon(step)
        }
    }

    private func open(_ address: String, _ visit: Visit) {
        visit.requestCount += 1
        guard visit.requestCount <= Self.requestCountMax,
            let url = HTTPURL(address.hasPrefix("/") ? WorldBalancer.origin + address : address)
        else { return }
        gateway.note("payer: \(address)")
        let path = url.target
        if url.host == "shop.example" { return }
        if path.hasPrefix("/processor_return/") { return comeBack(path, visit) }
        if path.hasPrefix("/processor_action/") { return ask(WebRequest("GET", path), visit) }
        if path.hasPrefix("/pay/") {
            guard !visit.hasEnteredCard else { return }
            let form = "form=\(String(repeating: "f", count: 22))&name=Ada&email=ada@example.com"
            let request = WebRequest(
                "POST", path, headers: [WorldBalancer.formType], body: Array(form.utf8))
            return ask(request, visit)
        }
        var form = random.chance(5, in: 6) ? "result=pass" : "result=fail"
        let isPage = path.hasPrefix("/c/pay/") || path.hasPrefix("/link/")
        if isPage {
            // A page comes again after a failed challenge.
            guard !visit.hasEnteredCard else { return }
            visit.hasEnteredCard = true
            form = visit.card + (random.chance(1, in: 6) ? "&result=apple_pay" : "&result=pay")
        }
        byChance(isPage ? "page" : "challenge") { [self, form] in
            balancer.post(form, to: address) { [self] response in
                guard let next = response.header("location") else { return }
                soon(within: 0) { self.open(next, visit) }
            }
        }
    }

    private func comeBack(_ path: String, _ visit: Visit) {
        let count = random.chance(1, in: 4) ? 2 : 1
        byChance("return") { [self] in
            book.count(count == 2 ? "return_twice" : "return_once")
            for _ in 0..<count {
                soon(within: 20) { [self] in
                    balancer.ask(WebRequest("GET", path)) { [self] response in
                        expectPage(response, at: path)
                        soon(visit.done)
                    }
                }
            }
        }
    }

    private func ask(_ request: WebRequest, _ visit: Visit) {
        balancer.ask(request) { [self] response in
            expectPage(response, at: request.path)
            let headers = response?.headers ?? []
            let refresh = headers.first { $0.0 == "Refresh" }?.1.drop { $0 != "=" }.dropFirst()
            let next = headers.first { $0.0 == "Location" }?.1 ?? refresh.map(String.init)
            let isBusy = (response?.status ?? 503) == 503
            guard let address = isBusy ? request.path : next else { return }
            soon(within: isBusy ? 2000 : 0) { self.open(address, visit) }
        }
    }

    /// A restored copy may lack the intent.
    private func expectPage(_ response: APIResponse?, at path: String) {
        guard let status = response?.status, ![200, 303, 503].contains(status),
            status != 404 || book.copyCount == 0
        else { return }
        gateway.fail("P1 \(path) was answered \(status)")
    }

    /// Saves a card in a processor's account as another system does: it makes a page, and the payer
    /// enters the card there.
    func saveOutside(_ card: PayerCard, in account: ProcessorAccount, at processor: WorldProcessor)
    {
        let link: JSONValue = [
            "merchantAccount": .string(account.name), "reference": "till",
            "amount": ["value": 0, "currency": "USD"], "storePaymentMethodMode": "enabled",
            "shopperReference": "shopper \(card.mark)", "recurringProcessingModel": "CardOnFile",
        ]
        let form = card.form(number: book[card]?.number ?? "") + "&result=pay"
        let enter: @Sendable (WebResponse) -> Void = { [self] response in
            guard let page = JSONText(response.body)?["url"]?.text else {
                return gateway.fail("no page: \(String(decoding: response.body, as: UTF8.self))")
            }
            balancer.post(form, to: page) { _ in }
        }
        let origin = "http://\(processor.link.name):80"
        if processor.kind == .stripe {
            balancer.post(
                "mode=setup&currency=usd&customer_creation=always&success_url=https://shop.example"
                    + "&managed_payments[enabled]=false",
                to: origin + "/v1/checkout/sessions",
                headers: [WorldBalancer.formType, ("Authorization", "Bearer \(account.apiKey)")],
                enter)
        } else {
            balancer.post(
                String(decoding: link.bytes, as: UTF8.self), to: origin + "/v72/paymentLinks",
                headers: [("Content-Type", "application/json"), ("X-API-Key", account.apiKey)],
                enter)
        }
    }
}
