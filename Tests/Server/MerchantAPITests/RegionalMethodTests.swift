import MerchantAPI
import Payments
import Primitives
import Requests
import Testing

struct RegionalMethodTests {
    private static let debit =
        "type=sepa_debit&billing_details[name]=A&billing_details[email]=a@b.ch&sepa_debit[iban]="
    private static let phone = "type=mobile_money&mobile_money[phone]="
    private static let pix = "type=pix&billing_details[tax_id]="
    private static let acceptance = "&mandate_data[customer_acceptance]"

    @Test(
        "a wrong method is refused by name, without its number",
        arguments: [
            (debit, "parameter_missing sepa_debit[iban]"),
            ("\(debit)NL92ABNA0417164300", "invalid_bank_account_iban sepa_debit[iban]"),
            ("\(debit)NL91%FF0417164300", "invalid_bank_account_iban sepa_debit[iban]"),
            ("\(debit)CH9300762011623852957", "parameter_missing billing_details[address][line1]"),
            ("type=sepa_debit&sepa_debit[iban]=NL91ABNA0417164300", "parameter_missing billing_"),
            ("type=upi&sepa_debit[iban]=NL91ABNA0417164300", "- sepa_debit[iban]"),
            ("type=upi&card[exp_month]=1", "- card[exp_month]"),
            ("type=upi&billing_details[tax_id]=04171643001", "- billing_details[tax_id]"),
            ("type=upi&upi[colour]=red", "parameter_unknown upi[colour]"),
            ("\(phone)0417164300", "- mobile_money[phone]"),
            ("\(phone)0717164300&mobile_money[provider]=mtn", "- mobile_money[provider]"),
            ("\(pix)04171643001", "tax_id_invalid billing_details[tax_id]"),
            ("\(pix)000.000.000-00", "tax_id_invalid billing_details[tax_id]"),
            ("type=ideal&ideal[bank]=mine", "- ideal[bank]"),
        ])
    func wrongMethod(_ body: String, _ expected: String) async {
        let answer = await TestWorld().post("/v1/payment_methods", body, key: TestWorld.liveKey)
        #expect(answer.errorLine.hasPrefix("400 " + expected))
        #expect(!answer.text.contains("17164300"))
    }

    @Test(
        "wrong terms are refused by name",
        arguments: [
            ("ideal", "ideal does not support the currency brl, only eur"),
            ("pix&capture_method=manual", "pix cannot hold money"),
            ("pix&setup_future_usage=off_session", "pix cannot be saved"),
            ("pix&allowed_payment_method_types[]=upi", "only specify one"),
            ("pix&payment_method_options[pix][expires_after_seconds]=59", "60 to 1209600"),
            ("pix&payment_method_options[pix][expires_at]=\(Int64.max)", "60 to 1209600"),
            ("pix&payment_method_options[pix][expires_at]=\(Int64.min)", "60 to 1209600"),
            ("pix&payment_method_options[wechat_pay][client]=ios", "must be one of web"),
            (
                "pix&payment_method_options[sepa_debit][mandate_options][reference_prefix]=<",
                "capitals"
            ),
            ("pix\(acceptance)[type]=offline", "only be used with confirm=true"),
            ("pix\(acceptance)[type]=online", "[online][ip_address]"),
            (
                "pix\(acceptance)[type]=offline\(acceptance)[accepted_at]=\(Int64.max)",
                "a past time"
            ),
        ])
    func wrongTerms(_ rest: String, _ expected: String) async {
        let body = "amount=1000&currency=brl&payment_method_types[]=" + rest
        let answer = await TestWorld().post("/v1/payment_intents", body)
        #expect(answer.status == 400 && answer.errorLine.contains(expected))
    }

    @Test(
        "details of the other kind of acceptance are misplaced, not unsupported",
        arguments: [
            ("/v1/payment_intents", "amount=1000&currency=eur"),
            ("/v1/setup_intents", "usage=off_session"),
        ])
    func misplacedAcceptance(_ path: String, _ terms: String) async {
        let body =
            "\(terms)&confirm=true&payment_method=pm_card_visa\(Self.acceptance)[type]=offline"
            + "\(Self.acceptance)[online][user_agent]=a"
        let answer = await TestWorld().post(path, body)
        #expect(answer.errorLine.contains("can only be used with type online"))
    }

    @Test(
        "a request's fingerprint follows the number, not its spelling",
        arguments: [
            (debit, ["NL91ABNA0417164300", "nl91+abna+0417164300", "AT611904300234573201"]),
            (phone, ["0712345678", "+254712345678", "0712345679"]),
            (pix, ["39053344705", "390.533.447-05", "16727230000197"]),
        ])
    func fingerprint(_ body: String, _ numbers: [String]) async throws {
        let world = TestWorld()
        for number in numbers {
            _ = await world.post(
                "/v1/payment_methods", body + number, headers: [("idempotency-key", "k")])
        }
        let prints = world.gateway.requests.map(\.claim.fingerprint)
        try #require(prints.count == 3)
        #expect(prints[0] == prints[1] && prints[0] != prints[2])
    }

    @Test("an IBAN whose digits look like a card's is taken") func likeCard() async {
        let (world, iban) = (TestWorld(), "AT60 4242 4242 4242 4242")
        #expect(CardNumber.appears(in: iban.dropFirst(5)))
        _ = await world.post("/v1/payment_methods", Self.debit + iban)
        #expect(world.gateway.requests.count == 1)
    }

    @Test("no number is taken from a URL, or without the vault") func guards() async {
        let world = TestWorld()
        let answer = await world.send(
            "POST", "/v1/payment_methods", query: Self.phone + "0712345678")
        #expect(answer.errorLine.hasPrefix("400 - mobile_money[phone] This number belongs"))
        world.tokenizer.fail()
        let unsealed = await world.post("/v1/payment_methods", Self.phone + "0712345678")
        #expect(unsealed.member("code") == "vault_unavailable" && world.gateway.requests.isEmpty)
    }

    @Test(
        "nothing new reaches an older cluster",
        arguments: [
            ("payment_methods", "type=pix"), ("setup_intents", "payment_method_types[]=sepa_debit"),
            ("payment_intents", "amount=100&currency=brl&payment_method_types[]=pix"),
            ("payment_intents", "amount=100&currency=brl&allowed_payment_method_types[]=pix"),
            (
                "setup_intents",
                "confirm=true&payment_method=pm_card_visa\(acceptance)[type]=offline"
            ),
        ])
    func olderCluster(_ route: String, _ body: String) async {
        let world = TestWorld(version: ClusterFeature.cardRanges.version)
        #expect(await world.post("/v1/" + route, body).status == 503)
        #expect(world.gateway.requests.isEmpty)
    }
}
