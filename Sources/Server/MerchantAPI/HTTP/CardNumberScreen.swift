import Payments
import Primitives
import Records
import Requests
import Telemetry

extension APIError {
    fileprivate static func cardNumber(inParameter name: String) -> APIError {
        cardNumber(in: "The parameter \(shown(name))", param: shown(name))
    }

    package static let cardNumbersOffCode = "card_numbers_not_accepted"

    /// The refusal of a cluster with `cluster.card_numbers: false`.
    static func cardNumbersOff(param: String?) -> APIError {
        invalid(
            "This gateway never takes card numbers. Let the customer enter the card on the "
                + "processor's page: use Checkout, a payment link or the Payment Element, or "
                + "confirm with payment_method_data[type]=processor_page and a return_url. In test "
                + "mode, tokens such as pm_card_visa work too.",
            code: cardNumbersOffCode, param: param)
    }
}

extension Parameters {
    /// Rejects the number and the code of a card on any route, before either is read.
    func refuseCardFields() throws(APIError) {
        for entry in entries {
            guard let group = entry.path.dropLast().last, ["card", "source"].contains(group),
                ["number", "cvc"].contains(entry.path.last)
            else { continue }
            // The rest of the name is the caller's text, and may hold a number.
            let isKnown = CardDraft.secretNames.contains(entry.name)
            throw .cardNumbersOff(param: isKnown ? entry.name : group)
        }
    }

    /// Rejects card numbers in any value but the number of a card, and the card of this very
    /// request anywhere else.
    ///
    /// - Parameter key: the request's idempotency key.
    package func refuseCardNumbers(key: String?) throws(APIError) {
        try refuseOwnCard(key: key)
        if let name = cardLikeTexts().evident.first { throw .cardNumber(inParameter: name) }
    }

    /// The parameters with an evident card number, and the count of those with a doubtful one.
    func cardLikeTexts() -> (evident: [String], doubtfulCount: Int) {
        var (evident, doubtfulCount) = ([String](), 0)
        for entry in entries where entry.secret == nil {
            let name = entry.path.last ?? ""
            guard CardNumber.appears(in: entry.value, named: name) else { continue }
            if CardNumber.isEvident(in: entry.value, named: name) {
                evident.append(entry.name)
            } else {
                doubtfulCount += 1
            }
        }
        return (evident, doubtfulCount)
    }

    fileprivate func refuseOwnCard(key: String?) throws(APIError) {
        var cards: [CardNumber] = []
        for entry in entries where entry.secret != nil && CardDraft.numberNames.contains(entry.name)
        {
            if let card = entry.secret?.read({ try? CardNumber($0) }) { cards.append(card) }
        }
        for entry in entries where entry.secret == nil {
            guard !cards.contains(where: { $0.isWritten(in: entry.name) }) else {
                throw .cardNumber(in: "The name of a parameter", param: nil)
            }
            guard !cards.contains(where: { $0.isWritten(in: entry.value) }) else {
                throw .cardNumber(inParameter: entry.name)
            }
        }
        if let key, cards.contains(where: { $0.isWritten(in: key) }) {
            throw .cardNumber(in: "The Idempotency-Key header", param: nil)
        }
    }
}

extension MerchantService {
    /// Rejects the request's own card outside its place, and counts the doubtful texts.
    ///
    /// - Returns: the parameters that pass only with an exemption.
    @inline(never)
    func screenTexts(of parameters: Parameters, key: String?) throws(APIError) -> [String] {
        try parameters.refuseOwnCard(key: key)
        let found = parameters.cardLikeTexts()
        let isKeyDoubtful = CardNumber.appears(in: key ?? "", named: "id")
        countDoubtful(found.doubtfulCount + (isKeyDoubtful ? 1 : 0))
        return found.evident
    }

    /// Counts the doubtful texts of a payer's form. Its page refuses the evident ones.
    @inline(never)
    func countTexts(inForm body: SensitiveBytes) {
        guard let form = body.read({ try? FormDecoder.decode($0) }) else { return }
        countDoubtful(form.cardLikeTexts().doubtfulCount)
        form.wipeSecrets()
    }

    private func countDoubtful(_ count: Int) {
        for _ in 0..<count { cardLikeTexts.add(1, "doubtful") }
    }

    /// Asks the account each time, so that an exemption begins and ends at once on every node.
    /// A publishable key has none: its texts are a payer's, who may type a real card into them.
    @inline(never)
    func requireExemptions(
        for names: [String], of caller: Caller, by deadline: MonotonicInstant
    ) async throws(APIError) {
        let reader = MerchantReader(service: self, caller: caller, deadline: deadline)
        guard !gateway.isVersionBehind else { throw .beingUpdated }
        var exempt: [ExemptField] = []
        if caller.access != .publishable, gateway.clusterVersion.supports(.textExemptions),
            let account = try await reader.ask(.account)
        {
            exempt = account.exemptFields
        }
        for name in names where !exempt.contains(where: { $0.covers(name) }) {
            cardLikeTexts.add(1, "refused")
            throw .cardNumber(inParameter: name)
        }
        for _ in names { cardLikeTexts.add(1, "exempt") }
    }
}
