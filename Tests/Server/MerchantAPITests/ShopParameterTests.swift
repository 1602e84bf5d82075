import MerchantAPI
import Primitives
import Records
import Requests
import Testing

struct ShopParameterTests {
    private static let payment = "/v1/payment_intents/pi_0a0BBBBBBBBBBBBBB"

    @Test(
        "a parameter that older nodes would lose waits for version 18",
        arguments: [
            ("/v1/customers", "preferred_locales[0]=de"), ("/v1/customers", "business_name=Mugs"),
            (
                "/v1/payment_intents",
                "amount=1000&currency=eur&payment_method_types[]=ideal&statement_descriptor=FEST"
            ),
            (payment, "capture_method=manual"), (payment, "statement_descriptor_suffix=A7"),
            (payment + "/confirm", "capture_method=manual"),
            (payment + "/capture", "metadata[a]=b"),
        ])
    func waiting(path: String, body: String) async {
        let (old, new) = (TestWorld(version: .seventeenth), TestWorld())
        #expect(await old.post(path, body).errorLine.contains("once all nodes"))
        _ = await new.post(path, body)
        #expect((old.gateway.requests.count, new.gateway.requests.count) == (0, 1))
    }

    @Test("an empty list of languages is sent in the form that older nodes read")
    func clearing() async {
        let world = TestWorld(version: .seventeenth)
        _ = await world.post("/v1/customers", "preferred_locales=&business_name=")
        guard case .object(.createCustomer(let update, _))? = world.gateway.requests.first?.command
        else {
            Issue.record("no customer was created")
            return
        }
        #expect(update == CustomerUpdate())
    }

    @Test(
        "a fate covers its own name at its own route, and no other",
        arguments: [
            ("/v1/customers", "transfer_group=a", "transfer_group"),
            ("/v1/customers", "invoice_settings[colour]=a", "invoice_settings[colour]"),
            (payment, "payment_method_options[crad][moto]=true", "payment_method_options[crad]"),
            (payment, "application_fee_amount[a]=0", "application_fee_amount"),
            (payment + "/cancel", "amount_details[tax]=1", "amount_details"),
        ])
    func neighbours(path: String, body: String, param: String) async {
        let line = await TestWorld().post(path, body).errorLine
        #expect(line.hasPrefix("400 parameter_unknown \(param)"), "\(line)")
    }
}
