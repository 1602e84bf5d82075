import Admin
import ArgumentParser
import CommandKit

struct MerchantsAssignCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "assign",
        abstract: "Enter the merchant number and terminals that an acquirer has assigned.",
        discussion: """
            EXAMPLE:
              sunny merchants assign --merchant acct_1a0… --link acquirer-1 \\
                --merchant-number 4711000123 --category 5942 --terminals T0000001..T0000004 \\
                --dir /tmp/shop

            The link needs the key identity in the nodes' files, which gives what is not entered \
            here. An empty value removes one part. Captures, refunds and reversals of earlier \
            payments keep the merchant number and terminal of their payment.
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @Option(help: "The link to the acquirer.")
    var link: String

    @Option(help: "The merchant's number there (DE 42).")
    var merchantNumber: String?

    @Option(help: "Its merchant category code (DE 18): four digits.")
    var category: String?

    @Option(help: "All of its terminals (DE 41), apart by commas; FIRST..LAST names a range.")
    var terminals: String?

    @Flag(help: "Remove all that was entered for this link.")
    var remove = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    /// The request is a line of the audit log, where a separator takes three bytes.
    private static let terminalsLengthMax = 2000

    func validate() throws {
        guard terminals?.utf8.count ?? 0 <= Self.terminalsLengthMax else {
            throw ValidationError(
                "--terminals takes up to \(Self.terminalsLengthMax) characters: write ranges as "
                    + "FIRST..LAST, or put the pool under identity in the nodes' files")
        }
        guard remove != [merchantNumber, category, terminals].contains(where: { $0 != nil }) else {
            throw ValidationError(
                "name --merchant-number, --category or --terminals; or else --remove alone")
        }
    }

    func run() throws {
        let changed = try node.changeMerchant(
            .assign,
            IdentityInput(
                merchant: merchant, link: link, merchantNumber: merchantNumber, category: category,
                terminals: terminals, remove: remove))
        output.tell(changed, MerchantText.text(changed))
    }
}

/// A merchant's country, address and tax id.
struct MerchantProfileOptions: ParsableArguments {
    @Option(help: "The merchant's country, by its code of ISO 3166, such as DE.")
    var country: String?

    @Option(help: "The street and number of its address.")
    var line1: String?

    @Option(help: "A second line of the address.")
    var line2: String?

    @Option(help: "The city.")
    var city: String?

    @Option(help: "The postal code.")
    var postalCode: String?

    @Option(help: "The state or province.")
    var state: String?

    @Option(help: "Its tax or VAT number. An empty value removes this, as each of those above.")
    var taxId: String?
}
