import ConfigText
import Environment
import Settings
import Testing

/// Values and files as people write them.
@Suite struct WrittenFormTests {
    @Test("addresses are read, and what is none is refused with its right form")
    func addresses() throws {
        #expect(try AddressText.read("10.0.0.1:80") == SocketAddress(host: "10.0.0.1", port: 80))
        #expect(try AddressText.read("[fd00::1]:80") == SocketAddress(host: "fd00::1", port: 80))
        #expect(try AddressText.read("db_1.shop:0") == SocketAddress(host: "db_1.shop", port: 0))
        let wrong = [
            ("http://127.0.0.1:8583", "write 127.0.0.1:8583"),
            ("https://shop.example/x", "write shop.example:PORT"),
            ("fd00::8583", "write [fd00::8583]:PORT"),
            ("acquirer one:8583", "write HOST:PORT"),
            ("10.0.0.1:80,10.0.0.2:80", "write one HOST:PORT"),
            ("[10.0.0.1:80]", "write HOST:PORT, such as 127.0.0.1:8080"),
            ("localhost", "write HOST:PORT, such as 127.0.0.1:8080"),
            ("localhost:99999", "write HOST:PORT, such as 127.0.0.1:8080"),
            ("", "write HOST:PORT, such as 127.0.0.1:8080"),
        ]
        for (text, remedy) in wrong {
            do throws(AddressText.Mistake) {
                _ = try AddressText.read(text)
                Issue.record("\(text) was read")
            } catch {
                #expect(error.remedy == remedy, "\(text)")
            }
        }
    }

}
