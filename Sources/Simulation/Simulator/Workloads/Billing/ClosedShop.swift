import Chaos
import Node
import Payments
import Primitives
import Records
import Vault

/// A merchant with a daily subscription, which is closed for three days and a crash. Its payer got
/// nothing meanwhile, so those periods are charged only if the merchant asks.
struct ClosedShop {
    private let run: SimulationRun
    /// A new one, because a closure revokes all keys.
    private let merchant: MerchantID

    init(beside other: MerchantID, _ run: SimulationRun) {
        let slot = Slot(Int(other.stem.slot.rawValue) ^ 1) ?? other.stem.slot
        (self.run, merchant) = (
            run, MerchantID(stem: IdentifierStem(slot: slot, random: WorldRandom(seed: 0)))
        )
    }

    /// Returns the violations. No other workload may let days pass meanwhile.
    func play() throws -> [String] {
        try order(.create(AccountSettings(name: "Closed", fees: MoneyChecks.fees), keys: []))
        var client = try makeClient("first")
        func ask(_ path: String, _ form: String, method: String = "POST") throws -> String {
            var id = ""
            client.send(method, "/v1/" + path, form) { id = $0["id"]?.text ?? "" }
            try run.desk.wait(path) { client.openCount == 0 }
            return id
        }
        let card = "pm_card_visa"
        let payer = try ask(
            "customers", "payment_method=\(card)&invoice_settings[default_payment_method]=\(card)")
        let plan = try ask("plans", "amount=700&currency=usd&interval=day&product[name]=News")
        let subscription = try ask("subscriptions", "customer=\(payer)&items[0][plan]=\(plan)")
        try order(.close(isForced: true))
        try run.calendar.pass(hours: 74)
        run.injector.killLeader(of: merchant)
        try run.world.run(for: .seconds(12))
        try order(.reopen)
        client = try makeClient("second")
        try run.calendar.pass(days: 1)
        var invoices: [JSONText] = []
        func expect(_ wanted: [String]) throws -> [String] {
            var statuses: [String] { invoices.compactMap { $0["status"]?.text } }
            try run.desk.wait("a reopened merchant's renewals", why: { "\(statuses)" }) {
                invoices = try client.list("/v1/invoices")
                return statuses == wanted
            }
            let count = try client.list("/v1/charges").count
            let advances = invoices.contains {
                $0["status"]?.text == "draft" && $0["auto_advance"] != .bool(false)
            }
            return
                (count == wanted.count { $0 == "paid" } ? [] : ["P2 \(count) charges: \(wanted)"])
                + (advances ? ["P2 a period of a closure will be charged"] : [])
        }
        var found = try expect(["paid", "draft", "draft", "draft", "paid"])
        _ = try ask("invoices/\(invoices[1]["id"]?.text ?? "")/pay", "")
        found += try expect(["paid", "paid", "draft", "draft", "paid"])
        _ = try ask("subscriptions/\(subscription)", "", method: "DELETE")
        return found
    }

    private func makeClient(_ name: String) throws -> ShopClient {
        let key =
            "sk_test_\(merchant.stem.text)" + (name + String(repeating: "0", count: 25)).prefix(25)
        let digest = sha256Digest(of: Array(key.utf8))
        try order(
            .addKey(
                APIKeyDraft(digest: digest, isLive: false, access: .all, name: "", hint: "0000")))
        return ShopClient(run.gateway, origin: WorldBalancer.origin, secretKey: key, name: name)
    }

    private func order(_ command: AccountCommand) throws {
        let orders = run.operations.orders
        orders.repeatUntilDone("\(command)") { [merchant] node in
            let reply = await MerchantAccounts(node).change(command, of: merchant)
            // The first answer was lost.
            if case .refused(.keyIsTaken) = reply { return true }
            return if case .done = reply { true } else { false }
        }
        try run.desk.wait("\(command)") { orders.isAtRest }
    }
}
