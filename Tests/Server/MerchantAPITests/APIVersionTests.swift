import Foundation
import MerchantAPI
import Records
import Requests
import Testing

struct APIVersionTests {
    private static let page = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../../docs/reference/api/versions.md")

    @Test("the manual's table is the list of changes; SUNNY_RECORD=1 writes it")
    func manual() throws {
        let dates = APIChange.allCases.map(\.date)
        #expect(dates == dates.sorted())
        let rows = APIChange.allCases.map { change in
            let date = change.date
            let day = String(format: "%d-%02d-%02d", date / 10_000, date / 100 % 100, date % 100)
            return "| \(day) | \(change.before) |"
        }
        var lines = try String(contentsOf: Self.page, encoding: .utf8).components(separatedBy: "\n")
        let first = try #require(lines.firstIndex(of: "| before | behaviour |")) + 2
        let table = first..<(try #require(lines[first...].firstIndex(of: "")))
        if ProcessInfo.processInfo.environment["SUNNY_RECORD"] == "1" {
            lines.replaceSubrange(table, with: rows)
            try lines.joined(separator: "\n").write(
                to: Self.page, atomically: true, encoding: .utf8)
        } else {
            #expect(Array(lines[table]) == rows)
        }
    }

    @Test(
        "a version is named without its beta features, and a text without a date is the newest",
        arguments: [
            ("2022-08-01", "2022-08-01", true), ("2022-11-14; a=v1", "2022-11-14", true),
            ("2022-11-15", "2022-11-15", false), ("2031-01-01.oak;a", "2031-01-01.oak", false),
            ("2022-8-1", "2026-10-28.endive", false), ("2022/08/01", "2026-10-28.endive", false),
            ("２０２２-08-01", "2026-10-28.endive", false), ("", "2026-10-28.endive", false),
        ])
    func names(text: String, name: String, hasCharges: Bool) {
        #expect(APIVersion(text).name == name)
        #expect(APIVersion(text).precedes(.latestCharge) == hasCharges)
    }

    @Test("an answer that an earlier release stored is replayed without older members")
    func storedAnswer() async {
        let world = TestWorld()
        var bodies: [[UInt8]] = []
        for first in [nil, "req_A1b2C3d4E5f6G7"] {
            world.gateway.reply(.outcome(.payment(Samples.created()), replayOf: first))
            let answer = await world.post(
                "/v1/payment_intents", "amount=1000&currency=usd",
                headers: [("idempotency-key", "k"), ("stripe-version", "2020-08-27")])
            #expect(answer.status == 200)
            bodies.append(answer.body)
        }
        let hasCharges = bodies.map { String(decoding: $0, as: UTF8.self).contains("\"charges\"") }
        #expect(hasCharges == [true, false])
        let replay = APIVersion("2020-08-27").replaying("req_A1b2C3d4E5f6G7")
        #expect(APIChange.allCases.filter(replay.precedes) == [.releasedHolds])
    }
}
