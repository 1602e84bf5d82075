import Primitives
import Testing

@Suite struct WrittenTimeTests {
    @Test(
        "reads a day in every form that has one meaning",
        arguments: [
            "2026-04-13", "2026/4/13", "2026.04.13", "20260413", "13.04.2026", "13. 4. 2026",
            "13-Apr-2026", "13-APR-26", "13Apr2026", "13 April 2026", "April 13th, 2026",
            "Monday, April 13, 2026", "2026-Apr-13", "2026年4月13日", "2026-04-13 00:00:00",
        ])
    func days(text: String) { #expect(CivilDay(written: text)?.description == "2026-04-13") }

    @Test(
        "needs an order for the others",
        arguments: [
            ("03/04/2026", .dmy), ("4/3/26", .mdy), ("26-04-03", .ymd), ("03.04.26", .dmy),
            ("030426", .dmy), ("040326", .mdy), ("260403", .ymd),
        ] as [(String, WrittenTime.Order)])
    func orders(text: String, order: WrittenTime.Order) throws {
        #expect(try WrittenTime(text, order: order).day.description == "2026-04-03")
        #expect(throws: WrittenTime.Fault.ambiguous) { try WrittenTime(text) }
    }

    @Test(
        "reads times and offsets",
        arguments: [
            "2026-04-13T18:30:00Z", "2026-04-13 18:30", "13.04.2026 18.30.00", "20260413183000",
            "20260413T183000Z", "13 Apr 2026 at 6:30 PM", "13 Apr 2026 6:30\u{202F}p.m.",
            "2026-04-13T20:30:00+02:00", "2026-04-13 10:30:00 -0800", "2026-04-14 00:00 UTC+5:30",
            "Mon, 13 Apr 2026 18:30:00 GMT", "2026-04-13 20:30 +0200 CEST",
        ])
    func times(text: String) throws {
        #expect(WebTime.rfc3339(try WrittenTime(text).instant()) == "2026-04-13T18:30:00Z")
    }

    @Test("keeps milliseconds, and tells a zone's name from its offset") func details() throws {
        #expect(try WrittenTime("2026-04-13 00:00:01.25").clock == 1250)
        #expect(try WrittenTime("2026-04-13 00:00:01,123456789012345678").clock == 1123)
        #expect(try WrittenTime("2026-04-13 12:05 AM").clock == 300_000)
        #expect(try WrittenTime("2026-04-13 18:30 CST").zone == .unknown)
        #expect(try WrittenTime("2026-04-13+02:00").clock == nil)
        #expect(CivilDay(written: "2026-04-13 18:30") == nil)
    }

    @Test(
        "refuses days that no calendar has, and other text",
        arguments: [
            "", "2026", "2026-04", "46125", "2026-02-30", "2026-13-01", "1969-12-31", "#N/A",
            "13 Foo 2026", "Apr May 2026", "18:30:00", "2026-04-13 25:00", "2026-04-13 18:60",
            "2026-04-13 18:30 7", "2026-04-13 18:30+15:00", "Mon Apr 13 18:30:00 2026",
            "2026-04-13 99999999999999999999", String(repeating: "9", count: 100),
        ])
    func malformed(text: String) {
        for order in [nil] + WrittenTime.Order.allCases {
            #expect(throws: WrittenTime.Fault.self) { try WrittenTime(text, order: order) }
        }
    }

    @Test("reads every day of four years as it is printed") func roundTrip() throws {
        let first = try #require(CivilDay("2027-01-01"))
        for day in (0..<1461).map(first.advanced) {
            #expect(CivilDay("\(day)") == day && CivilDay(written: "\(day)") == day)
            #expect(WebTime.time(header: WebTime.header(day.start)) == day.start)
        }
    }
}
