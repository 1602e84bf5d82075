import Connectors
import Links
import Payments
import Testing

/// The confirmations that the links of a mode can serve.
struct LinkOfferTests {
    private enum Link { case host, cleared, uncleared }

    private static let present = ConfirmationContext(
        redirect: Redirect(origin: "https://a", returnURL: nil))

    private func offer(_ links: [Link], isLive: Bool = true) -> LinkOffer {
        var offer = LinkOffer(isLive: isLive)
        for link in links {
            var abilities = LinkAbilities()
            (abilities.challenges, abilities.hostsPage) = (link != .host, link != .host)
            offer.add(abilities, takesCardNumbers: link != .uncleared)
        }
        return offer
    }

    private func confirm(
        _ links: [Link], isLive: Bool = true, _ instrument: Instrument = Samples.method.instrument,
        _ presence: ConfirmationContext = present, requests: Bool = false, saves: Bool = false
    ) -> Result<PaymentCommand, UnservedConfirmation> {
        var details = TermsDetails(futureUsage: saves ? .offSession : nil)
        if requests { details.challengeRequest = .any }
        return offer(links, isLive: isLive).confirmation(
            nil, charging: instrument, presence, details)
    }

    @Test("a live card needs a link that is cleared for its number") func numbers() throws {
        #expect(confirm([.uncleared]) == .failure(.noLinkForCardNumbers))
        _ = try confirm([.uncleared], isLive: false).get()
        _ = try confirm([.uncleared, .host]).get()
        #expect(offer([.uncleared]).needsProcessorPage)
        #expect(!offer([.uncleared, .host]).needsProcessorPage && !offer([]).needsProcessorPage)
    }

    @Test("a processor's page needs a link that has one") func page() throws {
        #expect(confirm([.host], .processorPage) == .failure(.noLinkWithPage))
        _ = try confirm([.host, .uncleared], .processorPage).get()
    }

    @Test("a page saves a card only where every node can read the reference") func saving() throws {
        _ = try confirm([.uncleared], .processorPage, saves: true).get()
        let older = offer([.uncleared]).confirmation(
            nil, charging: .processorPage, Self.present, TermsDetails(futureUsage: .offSession),
            pagesSaveCards: false)
        #expect(older == .failure(.pageSavesNoCard))
    }

    @Test("a card by reference is challenged without card numbers, and an unsaved one never pays")
    func references() throws {
        var card = try #require(Samples.method.instrument.card)
        let name = try #require(StoredCardName(customer: "cus_1", method: "pm_1"))
        card.custody = .processor(
            CardReference(link: "a", payee: .gateway, name: name, origin: .saved))
        #expect(
            confirm([.uncleared], .card(card), requests: true)
                == .success(.confirm(method: nil, Self.present, authenticates: true)))
        card.custody = .unsaved
        #expect(confirm([.cleared], .card(card)) == .failure(.cardOutOfReach))
    }

    @Test("a requested challenge is never left out") func request() {
        let asked = PaymentCommand.confirm(method: nil, Self.present, authenticates: true)
        #expect(confirm([.host, .cleared], requests: true) == .success(asked))
        #expect(confirm([.host], isLive: false, requests: true) == .success(asked))
        #expect(confirm([.host, .uncleared], requests: true) == .failure(.noLinkWithChallenge))
        let absent = ConfirmationContext(isOffSession: true)
        #expect(
            confirm([.cleared], Samples.method.instrument, absent, requests: true)
                == .failure(.cardholderAbsent))
    }

    @Test("with ISO 8583 hosts alone, a live cardholder cannot be asked") func hosts() {
        let presence = ConfirmationContext(declinesOnAction: true)
        #expect(confirm([.host]) == .success(.confirm(method: nil, presence, authenticates: false)))
    }
}
