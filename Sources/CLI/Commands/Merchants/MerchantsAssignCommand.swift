import Admin
import ArgumentParser
import CommandKit

struct MerchantsAssignCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "assign",
        abstract: "Enter the merchant number (MID) and terminals that an acquirer has assigned.",
        discussion: """
            EXAMPLE:
              sunny merchants assign --merchant acct_1a0… --link acquirer-1 \\
                --merchant-number 4711000123 --category 5942 --terminals T0000001..T0000004 \\
                --dir /tmp/shop

            The link must have an identity section in the nodes' configuration files. That section \
            supplies the values that you do not enter here. An empty value removes the value that \
            was entered. Captures, refunds and reversals of earlier payments keep the merchant \
            number and terminal of their payment.
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @Option(help: "The name of the link to the acquirer.")
    var link: String

    @Option(help: "The merchant number at that acquirer (MID, DE 42).")
    var merchantNumber: String?

    @Option(help: "The merchant category code (MCC, DE 18): four digits.")
    var category: String?

    @Option(help: "All terminal ids (TID, DE 41), comma-separated. FIRST..LAST is a range.")
    var terminals: String?

    @Flag(help: "Remove the merchant's entered values for this link.")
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
                "give --merchant-number, --category or --terminals, or give --remove alone")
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
    @Option(help: "The merchant's country, as an ISO 3166 code such as DE.")
    var country: String?

    @Option(help: "The street and number of the merchant's address.")
    var line1: String?

    @Option(help: "A second line of the address.")
    var line2: String?

    @Option(help: "The city.")
    var city: String?

    @Option(help: "The postal code.")
    var postalCode: String?

    @Option(help: "The state or province.")
    var state: String?

    @Option(help: "The tax or VAT number. An empty value removes it, or any part of the address.")
    var taxId: String?
}
