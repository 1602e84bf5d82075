import Payments
import Primitives
import Records

/// The methods that a payment element shows, in their order.
struct ElementMethods {
    private var kinds: [Instrument.Kind]
    /// Nil for a setup.
    private var amount: Money?
    private var creditor: Creditor?

    /// The facts of an intent that the shop makes only after its customer has filled in the form.
    struct Deferred {
        fileprivate var amount: Money?
        /// Empty for those that are switched on.
        fileprivate let named: [String]
        fileprivate let currency: Currency?
        fileprivate let savesMethod: Bool
        fileprivate let needsCard: Bool

        /// The intent's creation checks the values; here an unknown one leaves cards.
        init?(_ parameters: inout Parameters) throws(APIError) {
            let modes = [("payment", false), ("setup", true)]
            guard let isSetup = try parameters.choice("deferred_intent[mode]", of: modes) else {
                return nil
            }
            let units = try parameters.integer("deferred_intent[amount]")
            let currency = try parameters.text("deferred_intent[currency]").flatMap {
                Currency(code: $0)
            }
            self.currency = currency
            if !isSetup, let units, let currency {
                amount = Money(minorUnits: units, currency: currency)
            }
            let usage = try parameters.text("deferred_intent[setup_future_usage]")
            let capture = try parameters.text("deferred_intent[capture_method]")
            named = try parameters.takeArray("deferred_intent[payment_method_types]")
            savesMethod = isSetup || usage != nil
            needsCard = capture == "manual" || !isSetup && amount == nil
        }

        fileprivate func kinds(among available: [Instrument.Kind]) -> [Instrument.Kind] {
            ([.card] + Instrument.Kind.regional).filter { kind in
                guard named.isEmpty ? available.contains(kind) : named.contains(kind.name) else {
                    return false
                }
                guard let rules = kind.rules else { return true }
                if let currency, !rules.currencies.contains(currency) { return false }
                return !needsCard && (rules.isReusable || !savesMethod)
            }
        }
    }

    init(_ intent: BrowserIntent?, _ deferred: Deferred?, _ call: BrowserCall)
        async throws(APIError)
    {
        var offer: MethodOffer?
        switch (intent, deferred) {
        case (.payment(let payment)?, _):
            (kinds, amount) = (payment.terms.details.methods?.kinds ?? [], payment.terms.amount)
        case (.setup(let setup)?, _): kinds = setup.facts.methods?.kinds ?? []
        case (nil, let deferred?):
            offer = try await call.reader.methodOffer()
            (kinds, amount) = (deferred.kinds(among: offer?.available ?? []), deferred.amount)
        case (nil, nil): kinds = []
        }
        if let amount {
            let languages = call.exchange.request.header("accept-language") ?? ""
            let country = LanguageWishes(chosen: nil, accepted: languages).country
            kinds = MethodOrder.offered(among: kinds, for: amount, country: country)
        }
        if kinds.isEmpty { kinds = [.card] }
        guard kinds.contains(.sepaDebit) else { return }
        if offer == nil { offer = try await call.reader.methodOffer() }
        creditor = offer?.creditor
    }

    func write(to writer: inout JSONWriter) {
        writer.array("ordered_payment_method_types") { writer in
            for kind in kinds { writer.element(kind.name) }
        }
        if let creditor {
            writer.object("creditor") { writer in
                writer.member("identifier", creditor.identifier)
                writer.member("name", creditor.name)
            }
        }
        if kinds.contains(.mobileMoney),
            let market = amount.flatMap({ MobileMarket.of($0.currency) })
        {
            writer.array("mobile_money_providers") { writer in
                for provider in market.providers {
                    writer.object { writer in
                        writer.member("id", provider.name)
                        writer.member("name", provider.title)
                    }
                }
            }
        }
    }
}
