public import Payments

/// Chooses and sorts the methods that a payer is shown.
public enum MethodOrder {
    /// The kinds that can pay the amount: the usual ones of the payer's place, then cards, then the
    /// others. The country is often a guess from a browser's language, so it hides none.
    public static func offered(
        among kinds: [Instrument.Kind], for amount: Money, country: Country?
    ) -> [Instrument.Kind] {
        let order =
            usual(in: country?.code) + usual(in: home(of: amount.currency))
            + Instrument.Kind.allCases
        var offered: [Instrument.Kind] = []
        for kind in order where kinds.contains(kind) && !offered.contains(kind) {
            let fits = kind.rules.map {
                $0.amounts(in: amount.currency)?.contains(amount.minorUnits) == true
            }
            if fits ?? true { offered.append(kind) }
        }
        return offered
    }

    /// The methods that come before cards.
    private static func usual(in country: String?) -> [Instrument.Kind] {
        switch country {
        case "BR": [.pix]
        case "NL": [.ideal]
        case "DE", "AT": [.sepaDebit]
        case "CN": [.alipay, .wechatPay]
        case "IN": [.upi]
        case "KE", "GH": [.mobileMoney]
        default: []
        }
    }

    /// The country of most who pay in a currency with one of these methods.
    private static func home(of currency: Currency) -> String? {
        switch currency.code {
        case "brl": "BR"
        case "cny": "CN"
        case "inr": "IN"
        case "kes": "KE"
        case "ghs": "GH"
        default: nil
        }
    }
}
