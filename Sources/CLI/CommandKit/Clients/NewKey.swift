package import Admin
package import ConfigText
package import Payments
import Primitives
import Transport

/// A key that names its account.
package struct NewKey {
    package let text: String
    package let mode: ModeArgument
    package let merchant: MerchantID

    package var isPublishable: Bool { text.hasPrefix("pk_") }

    /// - Parameter merchant: `acct_…`.
    package init(of merchant: String, mode: ModeArgument, access: String = "all")
        throws(CommandFailure)
    {
        guard let id = MerchantID(merchant) else {
            throw CommandFailure(
                .usage, "\(merchant) is not a merchant",
                remedy: "a merchant id is acct_ and 17 characters; see sunny merchants list")
        }
        (self.mode, self.merchant) = (mode, id)
        let kind = ["all": "sk", "publishable": "pk"][access] ?? "rk"
        text =
            "\(kind)_\(mode.rawValue)_\(id.stem.text)"
            + Base62.random(24, from: SystemRandom())
    }

    package func input(
        of merchant: String, name: String?, access: String? = nil, replacing number: Int? = nil,
        keepSeconds: Int64? = nil
    ) -> KeyInput {
        KeyInput(
            merchant: merchant, number: number, name: name, access: access,
            keepSeconds: keepSeconds,
            digest: AdminCall.digest(of: Array(text.utf8)),
            hint: isPublishable ? text : String(text.suffix(4)), mode: mode.rawValue)
    }
}
