import Gzip
import Ingress
import Primitives
import Testing

@Suite struct EncodingTests {
    private func expand(_ packed: [UInt8]) throws(GzipReader.Failure) -> [UInt8] {
        try GzipReader.expand(SensitiveBytes(copying: packed)) { _ in true }.read { Array($0) }
    }

    @Test("a guess at a secret changes the length only where the secret is not hidden")
    func breach() throws {
        func lengths(hiding: Bool) -> Set<Int?> {
            Set(
                ["k3Jx9QmZp27LwVb8", "k3Jx9QmZ00000000", "aaaaaaaaaaaaaaaa"].map { secret in
                    let guess = #""name": "k3Jx9QmZp27LwVb8""#
                    let text = Array(#"{\#(guess), "client_secret": "\#(secret)", \#(guess)}"#.utf8)
                    let secrets = hiding ? AnswerText(text).secrets : []
                    return GzipWriter.compress(text, hiding: secrets)?.count
                })
        }
        #expect(lengths(hiding: false).count > 1)
        #expect(lengths(hiding: true).count == 1 && lengths(hiding: true) != [nil])
    }

    @Test(
        "secrets of any length are read back, also beyond a window and a block",
        arguments: [1, 2, 40, 5000, 32_768, 70_000])
    func roundTrip(length: Int) throws {
        var random = SeededRandom(seed: UInt64(length))
        var (text, secrets) = ([UInt8](), [Range<Int>]())
        while text.count < 150_000 {
            let count = Int.random(in: 1...9, using: &random)
            text += String(repeating: "amount \(random.next() % 50), ", count: count).utf8
            secrets.append(text.count..<(text.count + length))
            text += repeatElement(UInt8.random(in: 32...126, using: &random), count: length)
        }
        #expect(try expand(#require(GzipWriter.compress(text, hiding: secrets))) == text)
    }

    @Test("a text with the filler is not compressed")
    func filler() {
        #expect(GzipWriter.compress([1, 2, 3, 4, 0xFF, 0xFF, 0xFF], hiding: [1..<4]) == nil)
    }

    @Test("secrets are found by their member's name or their prefix, and not within a text")
    func secrets() {
        let text = Array(
            #"""
            {"id": "cs_test_1", "note": "\"url\": \"no\\", "receipt_url": "a\"b", "email": null,
             "metadata": {"API-Key": "k", "url": ""}, "list": ["token", "no"], "secret": "s"}
            """#.utf8)
        let found = AnswerText(text).secrets.map { String(decoding: text[$0], as: UTF8.self) }
        #expect(found == ["cs_test_1", #"a\"b"#, "k", "s"])
    }

    @Test(
        "nulls go from members, and stay in arrays and among an event's earlier values",
        arguments: [
            (#"{"a": null, "b": null}"#, "{}"),
            (#"{"a": null, "b": -1.5e3, "c": null, "d": true}"#, #"{"b":-1.5e3,"d":true}"#),
            (
                #"{"a": [null, {"b": null}], "c": "\": null, {"}"#,
                #"{"a":[null,{}],"c":"\": null, {"}"#
            ),
            (
                #"{"previous_attributes": {"a": {"b": null}, "c": null}, "d": null}"#,
                #"{"previous_attributes":{"a":{"b":null},"c":null}}"#
            ),
        ])
    func nulls(text: String, expected: String) {
        #expect(AnswerText(Array(text.utf8)).compact(omittingNulls: true) == Array(expected.utf8))
    }

    @Test("any text gives secrets that can be hidden, and grows no longer")
    func noise() throws {
        var random = SeededRandom(seed: 1)
        let parts = ["\"", "\\", ":", ",", "{", "}", "null", "\"url\":", "cs_", " "]
        for _ in 0..<300 {
            let text = (0..<12).flatMap { _ in parts[Int(random.next() % 10)].utf8 }
            #expect(AnswerText(text).compact(omittingNulls: true).count <= text.count)
            let packed = try #require(GzipWriter.compress(text, hiding: AnswerText(text).secrets))
            #expect(try expand(packed) == text)
        }
    }

    @Test("members are joined; a cut, a wrong checksum and bytes behind the end are refused")
    func malformed() throws {
        let packed = try #require(GzipWriter.compress(Array("amount=1".utf8)))
        #expect(try expand(packed + packed) == Array("amount=1amount=1".utf8))
        var changed = packed
        changed[packed.count - 5] ^= 1
        for bytes in packed.indices.map({ Array(packed[..<$0]) }) + [changed, packed + [0]] {
            #expect(throws: GzipReader.Failure.malformed) { try expand(bytes) }
        }
    }

    @Test("expansion stops one portion behind the bound")
    func bomb() throws {
        let member = try #require(GzipWriter.compress([UInt8](repeating: 0, count: 200_000)))
        let bomb = SensitiveBytes(copying: Array(repeatElement(member, count: 200).joined()))
        var reached = 0
        #expect(throws: GzipReader.Failure.tooLarge) {
            try GzipReader.expand(bomb) { count in
                reached = count
                return count <= 64 << 10
            }
        }
        #expect(reached == 80 << 10)
    }
}
