import HTTPClient
import Testing
import WebWire

struct URLTests {
    @Test("a URL is one of HTTP, in the bytes of a request line")
    func urls() throws {
        let plain = try #require(HTTPURL("https://Hooks.Example/a?b=c#d"))
        #expect(plain.isSecure && plain.host == "hooks.example" && plain.port == 443)
        #expect(plain.target == "/a?b=c" && plain.authority == "hooks.example")
        let bare = try #require(HTTPURL("http://[::1]:8080"))
        #expect(bare.host == "::1" && bare.target == "/" && bare.authority == "[::1]:8080")
        #expect(HTTPURL("http://a?b")?.target == "/?b")
        for bad in [
            "", "hooks.example", "ftp://a", "https://", "https://user@a/", "https://a:0/",
            "https://a:+80/", "https://a:99999/", "https://[::1/", "https://a\\@b/",
            "https://a/b c", "https://a/b\r\nHost: c", "https://é/",
        ] {
            #expect(HTTPURL(bad) == nil, "\(bad)")
        }
    }
}
