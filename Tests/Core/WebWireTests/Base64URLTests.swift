import Testing
import WebWire

@Suite struct Base64URLTests {
    @Test("base64url has the vectors of RFC 4648, and refuses other characters")
    func base64URL() {
        for (plain, text) in [("", ""), ("f", "Zg"), ("fo", "Zm8"), ("foobar", "Zm9vYmFy")] {
            #expect(Base64URL.encoded(Array(plain.utf8)) == text)
            #expect(Base64URL.decoded(text) == Array(plain.utf8))
        }
        #expect(Base64URL.encoded([0xFB, 0xFF]) == "-_8")
        #expect(Base64URL.decoded("+/8") == nil)
    }
}
