import Clearing
import Connectors
import Payments
import Primitives
import Testing

@Suite("An account that a link and a merchant share")
struct SharedAccountTests {
    private let source = BookSource(
        link: "east", merchant: MerchantID(stem: IdentifierStem("00000000000000zzz")!))

    private func books(ofSiblings lines: [BookLine]) throws -> BookAccount {
        var account = BookAccount(source)
        for line in lines.map(\.leftToSibling) {
            try account.post(
                line, against: line.kind.account ?? source.account(ofSiblings: line),
                .standard, at: Timestamp(milliseconds: 0))
        }
        return account
    }

    @Test("a refund in the same batch leaves the mark of the gateway's payment")
    func refund() throws {
        let account = try books(ofSiblings: [
            BookLine(.capture, net: BookAmount(1000, "usd")),
            BookLine(.refund, net: BookAmount(-1000, "usd")),
        ])
        #expect(account.hasGatewaysPayments)
    }

    @Test("the sibling's fees and payout are not booked again")
    func fees() throws {
        let account = try books(ofSiblings: [
            BookLine(.capture, net: BookAmount(970, "usd"), fee: 30),
            BookLine(.fee, net: BookAmount(-70, "usd")),
            BookLine(.payout, net: BookAmount(-900, "usd"), fee: 5),
        ])
        let sums = try #require(account.books.values.first)
        #expect(LedgerAccount.allCases.filter { sums[$0] != 0 }.count == 2)
        #expect(sums[.carried] == 970)
        #expect(sums[.merchantPending] == -970)
    }
}
