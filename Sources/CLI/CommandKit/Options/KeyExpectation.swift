import Admin
import ArgumentParser
import ConfigText
import Payments
import Primitives

/// `--merchant` and `--mode` of a merchant's own command. The key decides both, so these options
/// stop a command that was given another key than the intended one.
struct KeyExpectation: ParsableArguments {
    @Option(help: "Refuse to run unless the key belongs to this merchant: acct_…")
    var merchant: String?

    @Option(help: "Refuse to run unless the key has this mode.")
    var mode: ModeArgument?

    func validate() throws {
        guard let merchant, MerchantID(merchant) == nil else { return }
        throw ValidationError("--merchant takes acct_ and 17 characters: sunny merchants list")
    }

    func check(_ key: String, of client: APIClient) throws(CommandFailure) {
        if let mode, mode.isLive != client.isLive {
            throw CommandFailure(
                .usage, "the key is not for \(mode) mode",
                remedy: "give a \(mode) key with --key; sunny keys create --mode \(mode) makes one")
        }
        guard let merchant, try !Self.belongs(key, to: merchant, client) else { return }
        throw CommandFailure(
            .usage, "the key does not belong to \(merchant)",
            remedy: "give its key with --key; sunny keys create --merchant \(merchant) makes one")
    }

    /// A key that the cluster made names its merchant, and may lack the permission to read the
    /// account. A key of the configuration file names none, and has every permission.
    private static func belongs(
        _ key: String, to merchant: String, _ client: APIClient
    ) throws(CommandFailure) -> Bool {
        let body = key.split(separator: "_", maxSplits: 2).last ?? ""
        if let id = MerchantID(merchant), body.hasPrefix(id.stem.text) { return true }
        guard !key.hasPrefix("rk_") else { return false }
        struct Account: Decodable { let id: String }
        let answer = try client.send("GET", "/v1/account", [])
        if let refusal = answer.refusal { throw refusal }
        return JSON.decode(Account.self, answer.body)?.id == merchant
    }
}
