import Foundation
import Payments
import Primitives
import Testing

@Suite("The table of refusals")
struct RefusalTableTests {
    @Test("the manual has the rows of the schemes' codes")
    func manual() throws {
        let page = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "../../../docs/reference/money/refusals.md")
        let text = try String(contentsOf: page, encoding: .utf8)
        for (codes, row) in RefusalRow.ofCodes {
            let retry =
                switch row.retry {
                case .afterFault: "after the fault"
                case .later: "later"
                case .afterChange: "after a change"
                case .withPayer: "with the payer"
                case .never: "never"
                }
            let cells = [codes.joined(separator: ", "), retry, row.isAboutLink ? "yes" : "no"]
            #expect(text.contains("| \(cells.joined(separator: " | ")) |"))
        }
    }

    @Test("advice never loosens a code's rule, is stored, and stops older nodes too")
    func advice() throws {
        for advice in Decline.Advice.allCases {
            for code in ["03", "05", "51", "54", "91", "R1", "ZZ"] {
                let plain = Decline(reason: .generic, responseCode: code)
                let advised = Decline(reason: .generic, responseCode: code, advice: advice)
                let stops =
                    code == "R1" || [.stop, .stopRecurring, .processorStop].contains(advice)
                #expect((advised.row.retry == .never) == stops)
                #expect(
                    advised.row.allowsFallback == (code != "54" && !stops && advice == .tryLater))
                #expect(advised.isTransient == (plain.isTransient && advice == .tryLater))
                let older = advised.known(in: .twentyFifth)
                #expect(older.advice == nil && (older.row.retry == .never) == stops)
                #expect(advised.known(in: .twentySixth) == advised)
                var writer = ByteWriter()
                writer.fields(advised)
                var reader = ByteReader(writer.bytes)
                let read = try Decline(from: &reader)
                #expect(read == advised)
            }
        }
    }

    @Test("the gateway's and a processor account's refusals cost no attempt")
    func ownRefusals() throws {
        let currency = try #require(Currency(code: "chf"))
        let passing: [Refusal] = [.noLinkAvailable, .object(.rate(.missing(currency)))]
        #expect(passing.allSatisfy { $0.row.canPass && !$0.row.costsAttempt })
        for code in ["03", "30", "58"] {
            var decline = Decline(reason: .generic, responseCode: code)
            #expect(!decline.row.costsAttempt && decline.row.allowsFallback && !decline.isTransient)
            decline.advice = .stop
            #expect(decline.row.party == .issuer)
        }
        for cause in ProcessorRefusal.Cause.allCases {
            let row = ProcessorRefusal(status: 400, code: nil, cause: cause).row
            #expect(!row.costsAttempt && row.adviceCode == nil)
            #expect(row.canPass == (cause == .temporary || cause == .account))
        }
    }
}
