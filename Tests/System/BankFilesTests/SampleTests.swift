import Clearing
import Foundation
import ISO20022
import Primitives
import Testing

private let outside = ProcessInfo.processInfo.environment["SUNNY_OUTSIDE_DATA"]

@Suite("Files that others wrote", .enabled(if: outside != nil, "SUNNY_OUTSIDE_DATA is not set"))
struct SampleTests {
    /// With the reference of a payout in place of one of the sample's own.
    private func reading(_ name: String, ours: String = "\0", profile: BankProfile? = nil) throws
        -> Reading
    {
        let url = URL(filePath: try #require(outside)).appending(
            path: "iso20022/samples/\(name).xml")
        let text = try String(contentsOf: url, encoding: .utf8)
        return try Reading(
            Array(text.replacing(ours, with: Sample.reference).utf8), profile: profile)
    }

    @Test func statuses() throws {
        let accepted = try reading("goldman-sachs-pain.002-accepted", ours: "GSDGFKfLURaHb")
        #expect(accepted.words == ["payout_accepted 0"])
        #expect(accepted.facts.format == "pain.002.001.03")
        #expect(
            try reading("nordea-pain.002-group-rejected", ours: "MSGID-PS-TEST-0708-01").words
                == ["payout_returned 0 duplicate"])
        #expect(
            try reading(
                "nordea-pain.002-transactions-rejected", ours: "ENDTOENDID-950-TEST2-2807-01"
            ).words == ["unclear", "payout_returned 0 could_not_process"])
    }

    @Test("ABN AMRO's statement fails its schema, and is read")
    func abnAmro() throws {
        let profile = try BankProfile(
            name: "Sunny", account: "NL77ABNA0574908765", bic: nil,
            payers: [BankProfile.Payer(link: "cards", account: nil, text: "omschrijving")])
        let statement = try reading(
            "abn-amro-camt.053.001.02", ours: "IB092112002", profile: profile)
        // 26 details, and three entries without.
        #expect(statement.lines.count == 29)
        #expect(statement.words.contains("payout_paid 100"))
        #expect(statement.words.contains("transfer cards 100"))
        // The batch of salaries.
        #expect(statement.words.count { $0 == "unclear" } == 1)
        #expect(statement.facts.day?.description == "2013-04-02")
        #expect(throws: ClearingError.self) {
            try reading("abn-amro-camt.053.001.02", profile: Sample.profile())
        }
    }

    @Test("Goldman Sachs's statement does not add up")
    func goldmanSachs() {
        let error = #expect(throws: ClearingError.self) {
            try reading("goldman-sachs-camt.053.001.02")
        }
        #expect(
            error?.description.contains("does not add up: it opens with -843686.20 USD") == true)
    }

    @Test func newVersions() throws {
        let statement = try reading("library-camt.053.001.08")
        #expect(statement.words == ["ignored"])
        #expect(statement.facts.format == "camt.053.001.08")
        let notification = try reading("library-camt.054.001.08")
        #expect(notification.words == ["ignored", "ignored", "ignored"])
        #expect(notification.facts.format == "camt.054.001.08")
    }
}
