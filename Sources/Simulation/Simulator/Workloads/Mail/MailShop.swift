import Gateway
import Node
import Payments
import Primitives
import Records

/// A merchant in test mode, whose payers are in its team so that they get mail.
struct MailShop {
    let merchant: MerchantID
    let client: ShopClient
    let desk: SimulatedOperator

    func post(_ path: String, _ form: String = "") throws -> JSONText {
        var answer: JSONText?
        client.send("POST", path, form) { answer = $0 }
        try desk.wait(path) {
            try desk.gateway.run(forCalm: .seconds(1)) { answer != nil }
        }
        return answer ?? .null
    }

    /// The id, or one of nothing where a restore has lost a part of the request.
    func create(_ path: String, _ form: String) throws -> String {
        try post(path, form)["id"]?.text ?? "lost"
    }

    /// The payment's id; nil unless it has succeeded at once.
    func sell(_ form: String) throws -> String? {
        // Below the amounts by which other workloads tell their orders.
        let amount = Int.random(in: 10...900, using: &client.random) * 100
        let answer = try post(
            "/v1/payment_intents",
            "amount=\(amount)&currency=usd&payment_method=pm_card_visa&confirm=true&" + form)
        return answer["status"]?.text == "succeeded" ? answer["id"]?.text : nil
    }

    func enroll(_ email: String) throws {
        let enrollment = TeamEnrollment(
            invitationDigest: email, name: "Ada",
            credential: .password(TeamPassword(hash: "", totpSecret: "", step: 0)),
            recoveryDigests: [], signIn: ConsoleSignIn(digest: email, address: "", agent: ""))
        _ = try desk.ask { [merchant] node -> Bool? in
            // Gives a merchant of the nodes' files its account.
            _ = await MerchantAccounts(node).account(merchant)
            let invitation = TeamCommand.invite(email: email, .viewer, digest: email, by: nil)
            switch await node.perform(.team(invitation), of: merchant) {
            case .outcome(.refused(.object(.team(.emailIsTaken)), _), _): return true
            case .outcome(.record(.teamMember(let member)), _):
                let reply = await node.perform(.team(.join(member.id, enrollment)), of: merchant)
                return reply.record.map { _ in true }
            case .outcome, .failure: return nil
            }
        }
    }

    /// The reason or else the status of each mail, by its object.
    func outcomes() throws -> [String: [(id: String, outcome: String)]] {
        Dictionary(grouping: try client.list("/v1/mails")) { $0["source"]?.text ?? "" }.mapValues {
            $0.map { ($0["id"]?.text ?? "", $0["reason"]?.text ?? $0["status"]?.text ?? "") }
        }
    }
}
