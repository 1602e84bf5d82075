import Admin
import CommandKit
import ConfigText
import Environment
import MerchantConsole

/// Turns a bench merchant's automatic tax and mail on, as its staff would.
struct SellerSetup {
    let cluster: SunnyCluster
    let merchant: SunnyCluster.Merchant

    /// Test mode mails only the team, so all payers have a member's address.
    static let email = "owner@bench.example"

    /// A German seller in the one-stop shop.
    func register() throws {
        try post("/v1/tax/settings", [("head_office[address][country]", "DE")])
        try post(
            "/v1/tax/registrations",
            [("country", "DE"), ("active_from", "now"), ("country_options[de][type]", "oss_union")])
    }

    /// Each paid renewal then brings one mail.
    func sendReceipts() throws {
        struct Link: Decodable { let invitationUrl: String }
        struct Invitation: Decodable { let totpSecret: String }
        let output = try cluster.operate([
            "team", "invite", "\(merchant.id)", Self.email, "--role", "owner", "--output", "json",
            "--url", "http://\(cluster.address(of: 0, isTLS: false))",
        ])
        let link = JSON.decode(Link.self, Array(output.utf8))?.invitationUrl
        let token = ("token", String(link?.split(separator: "#").last ?? ""))
        let invitation = try post("/console/api/invitation", [token])
        let secret = JSON.decode(Invitation.self, invitation)?.totpSecret ?? ""
        try post(
            "/console/api/join",
            [
                token, ("name", "Bench"), ("password", secret), ("totp_secret", secret),
                ("code", TOTP.code(secret: secret, at: CivilClock.now) ?? ""),
            ])
        try post("/v1/mail_settings", [("payers[receipt]", "true")])
    }

    @discardableResult
    private func post(_ path: String, _ form: [(String, String)]) throws -> [UInt8] {
        let caller =
            path.hasPrefix("/v1/")
            ? ("Authorization", "Bearer \(merchant.shop.key)") : ("Sunny-Console", "test")
        let answer = try LocalHTTP.post(
            path, to: cluster.address(of: 0, isTLS: false),
            headers: [caller, ("Content-Type", "application/x-www-form-urlencoded")],
            body: PercentCoding.query(form))
        guard answer.status == 200 else {
            throw CommandFailure(
                .failed, "POST \(path) fails: \(String(decoding: answer.body, as: UTF8.self))",
                remedy: "run with --dir, which keeps the logs")
        }
        return answer.body
    }
}
