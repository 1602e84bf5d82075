import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Payments

struct LinksCheckCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check", abstract: "Run test payments against a link's processor.",
        discussion: """
            EXAMPLE:
              sunny links check stripe --admin 127.0.0.1:8081
              sunny links check adyen --currency eur --timeout 2min --admin 127.0.0.1:8081

            The payments go through the links of the asked node's region, belong to no merchant, \
            and are canceled or refunded in the end. On a live link only the credential is \
            checked, and on an ISO 8583 link only the sign-on. For a regional method it prints the \
            code or page to pay in the sandbox, unless the link has a payer_page.

            Exit code 1 when a case has failed.
            """)

    @OptionGroup var account: LinkAccountOptions

    @Option(help: "The currency of the payments, for each method that has it.")
    var currency = "usd"

    @Option(help: "How long to wait for each notification or payer; 0s where none can come.")
    var timeout = DurationArgument.seconds(60)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private static let lookMicroseconds: UInt32 = 100_000

    func validate() throws {
        guard Currency(code: currency.lowercased()) != nil else {
            throw ValidationError("--currency takes a code of ISO 4217, such as eur")
        }
        let timeoutMax = DurationArgument.seconds(UInt16(LinkCheckPage.waitSecondsMax))
        try timeout.check("--timeout", from: .seconds(0), to: timeoutMax)
    }

    func run() throws {
        let input = LinkCheckInput(
            link: account.link, merchant: account.merchant, currency: currency.lowercased(),
            wait: Int(timeout.seconds))
        let id = try node.change(.start, input, remedy: "sunny links list shows the links").line
        Console.progress("checking \(account.title)")
        let page = try end(of: id)
        var table = TextTable("CASE", "RESULT", "DETAIL")
        for one in page.cases ?? [] { table.add(one.name, one.result, one.detail) }
        output.tell(page, table.text)
        if page.passed != true { throw ExitCode(ExitStatus.failed.rawValue) }
    }

    private func end(of id: String) throws(CommandFailure) -> LinkCheckPage {
        var shownCount = 0
        while true {
            let page: LinkCheckPage = try node.page(
                "link-check?" + PercentCoding.query([("link", account.link)]))
            guard page.id == id else {
                throw CommandFailure(
                    .tryAgain, "the node has lost the check, as after a restart",
                    remedy: "cancel its holds at the processor, and run it again")
            }
            if page.cases != nil { return page }
            for prompt in (page.prompts ?? []).dropFirst(shownCount) {
                Console.complain(prompt)
                shownCount += 1
            }
            usleep(Self.lookMicroseconds)
        }
    }
}
