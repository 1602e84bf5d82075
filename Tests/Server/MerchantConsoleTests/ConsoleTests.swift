import MerchantConsole
import Payments
import Primitives
import Records
import Requests
import Testing

@Suite("The console's formats")
struct ConsoleTests {
    /// RFC 6238, appendix B: the last six digits for SHA-1.
    @Test(
        "codes are those of the standard, a step early or late",
        arguments: [
            (59, "287082"), (1_111_111_109, "081804"), (1_234_567_890, "005924"),
            (20_000_000_000, "353 130"),
        ] as [(Int64, String)])
    func codes(seconds: Int64, code: String) {
        let steps = [-30, 0, 30, 60].map { shift in
            TOTP.step(
                of: code, secret: "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ",
                at: Timestamp(milliseconds: (seconds + shift) * 1000))
        }
        let step = seconds / 30
        #expect(steps == [step, step, step, nil])
    }

    @Test("client data is JSON, with its escapes, spaces and nested members")
    func clientData() throws {
        let text = #"""
            { "more": {"origin": "inner", "list": [-1.5e+3, 0, null, [], {}]},
              "or\u0069gin" : "https:\/\/a.example", "text": "é\ud83d\ude00\"\\\n", "is": false }
            """#
        let object = try #require(JSONObject(Array(text.utf8)))
        #expect(object.text("origin") == "https://a.example")
        #expect(object.text("text") == "é😀\"\\\n")
        #expect(object["is"] == .bool(false) && object["more"] == .other && object["list"] == nil)
        for count in 0..<text.utf8.count {
            #expect(JSONObject(Array(text.utf8.prefix(count))) == nil)
        }
        let wrong = [
            "[]", "{} {}", #"{"a":1,"a":2}"#, #"{"a":1,}"#, #"{"a":01}"#, #"{"a":1.}"#,
            #"{"a":"\x"}"#, #"{"a":"\u+123"}"#, "{\"a\":\"\n\"}",
            #"{"a":"# + String(repeating: "[", count: 3000),
        ]
        for text in wrong { #expect(JSONObject(Array(text.utf8)) == nil, "\(text.prefix(20))") }
    }

    @Test("no cell is a formula, whichever separator a spreadsheet assumes")
    func cells() {
        var random = SeededRandom(seed: 1)
        let characters = Array("=+-@;,\t\r\n\" a".unicodeScalars)
        for _ in 0..<5000 {
            var (text, csv) = ("", CSVWriter())
            for _ in 0..<6 { text.unicodeScalars.append(characters.randomElement(using: &random)!) }
            csv.text(text)
            for cell in csv.bytes.split(whereSeparator: { ";\t\r\n".utf8.contains($0) }) {
                let first = cell.first { !" \"".utf8.contains($0) }
                #expect(first.map { "=+-@".utf8.contains($0) } != true, "\(text.debugDescription)")
            }
        }
    }

    @Test("percentiles of two nodes are those of all requests, to an eighth")
    func percentiles() throws {
        var minutes = [TrafficMinute(0), TrafficMinute(0)]
        for number in 1...1000 {
            minutes[number % 2].add(request(microseconds: Int64(number) * 1000))
        }
        minutes[0].add(minutes[1])
        for percent: Int64 in [1, 50, 99, 100] {
            let found = try #require(minutes[0].microseconds(atPercentile: percent))
            #expect(abs(found - percent * 10_000) <= percent * 10_000 / 8)
        }
        #expect(TrafficMinute(0).microseconds(atPercentile: 50) == nil)
    }

    @Test("a node keeps the last requests of a bounded number of merchants")
    func activityBounds() throws {
        let activity = MerchantActivity()
        let owners = (1...2000).map {
            MerchantMode(merchant: MerchantID(stem: AuditLine.stem(of: $0)), isLive: true)
        }
        for owner in owners {
            activity.add(request(microseconds: 1), of: owner)
            activity.add(request(microseconds: 1), of: owners[0])
        }
        let counts = try owners.map { owner in
            var reader = ByteReader(activity.page(MerchantActivity.pageName(.requests, of: owner))!)
            return try [LoggedRequest](from: &reader).count
        }
        #expect((counts[0], counts[1], counts[1999]) == (100, 0, 1))
        #expect(counts.count { $0 > 0 } <= 1000)
    }

    private func request(microseconds: Int64) -> LoggedRequest {
        LoggedRequest(
            id: "req_1", at: Timestamp(milliseconds: 0), template: "GET /v1/balance", object: nil,
            status: 200, errorCode: nil, microseconds: microseconds, key: "sk_test_…")
    }
}
