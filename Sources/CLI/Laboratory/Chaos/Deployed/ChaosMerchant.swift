import Admin
import CommandKit
import ConfigText
import Payments
import Primitives

/// A merchant that exists for one run on a deployed cluster. Its only key is a test key, which
/// never leaves the harness's memory but for requests.
struct ChaosMerchant {
    /// The way to a deployed cluster.
    struct Access {
        let admin: AdminOption
        let api: String
        let authority: String?
        let jurisdiction: String?
        /// For the links whose acquirers assign merchant numbers.
        let numbers: [(link: String, number: String)]
    }

    let id: MerchantID
    let key: String
    let api: APIClient
    private let admin: AdminOption

    /// Throws unless a first payment succeeds: faults would prove nothing then.
    init(_ access: Access) throws(CommandFailure) {
        admin = access.admin
        var input = MerchantInput()
        (input.name, input.jurisdiction) = ("Chaos", access.jurisdiction)
        // The load refunds whole payments, whose fees a new merchant cannot cover.
        input.testBalanceLimit = "none"
        let made = try admin.changeMerchant(.create, input).id
        let secret = try NewKey(of: made, mode: .test)
        (id, key) = (secret.merchant, secret.text)
        api = try MerchantOption.client(at: access.api, key: key, authority: access.authority)
        do throws(CommandFailure) {
            _ = try admin.changeMerchant(.add, secret.input(of: made, name: "chaos"))
            for (link, number) in access.numbers {
                _ = try admin.changeMerchant(
                    .assign,
                    IdentityInput(
                        merchant: made, link: link, merchantNumber: number, category: nil,
                        terminals: nil, remove: false))
            }
            try pay()
        } catch {
            close()
            throw error
        }
    }

    private func pay() throws(CommandFailure) {
        let form = [
            ("amount", "1000"), ("currency", "usd"), ("confirm", "true"),
            ("payment_method", "pm_card_visa"), ("metadata[order]", "trial"),
        ]
        let answer = try api.send("POST", "/v1/payment_intents", form)
        guard let refusal = answer.refusal else { return }
        throw CommandFailure(
            .unavailable, "a test payment fails before any fault: \(refusal.what)",
            at: refusal.place,
            remedy: answer.status == 401
                ? "give --api the address of the cluster that --admin names"
                : "a test link has to be up, and take cards in usd: sunny links list. If its "
                    + "acquirer assigns merchant numbers, add --merchant-number LINK=NUMBER")
    }

    func close() {
        guard (try? admin.changeMerchant(.close, ClosingInput(merchant: "\(id)"))) == nil else {
            return
        }
        Console.complain("sunny: warning: still to do: sunny merchants close --merchant \(id)")
    }

    func get<Object: Decodable>(
        _ path: String, _ parameters: [(String, String)] = []
    ) throws(CommandFailure) -> Object {
        let answer = try api.send("GET", path, parameters)
        if let refusal = answer.refusal { throw refusal }
        guard let object = JSON.decode(Object.self, answer.body) else {
            throw CommandFailure(
                .unavailable, "the answer of \(path) cannot be read",
                remedy: "use the nodes' release of sunny")
        }
        return object
    }

    private struct Page<Object: Decodable>: Decodable {
        let data: [Object]
        let hasMore: Bool
    }

    /// All pages of a list.
    func list<Object: Decodable & Identifiable<String>>(
        _ path: String, _ parameters: [(String, String)] = []
    ) throws(CommandFailure) -> [Object] {
        var all: [Object] = []
        while true {
            let cursor = all.suffix(1).map { ("starting_after", $0.id) }
            let page: Page<Object> = try get(path, parameters + [("limit", "100")] + cursor)
            let advances = !page.data.isEmpty && page.data.last?.id != all.last?.id
            all += page.data
            guard page.hasMore, advances else { return all }
        }
    }
}
