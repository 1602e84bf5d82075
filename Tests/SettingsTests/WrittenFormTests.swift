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

    @Test("a file is read in the forms of UTF that editors save, and no other code page")
    func codePages() throws {
        let text = "name: Käfer\n"
        let plain = Array(text.utf8)
        let wide = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        let other = text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }
        for bytes in [
            plain, [0xEF, 0xBB, 0xBF] + plain, [0xFF, 0xFE] + wide, [0xFE, 0xFF] + other,
        ] {
            #expect(try ConfigurationText.read(bytes, file: "node.yaml") == text)
        }
        let latin = Array("a: b\nname: K".utf8) + [0xE4] + Array("fer\n".utf8)
        for bytes in [latin, wide] {
            do throws(CommandFailure) {
                _ = try ConfigurationText.read(bytes, file: "node.yaml")
                Issue.record("it was read")
            } catch {
                #expect(error.place == (bytes == latin ? "node.yaml:2" : "node.yaml:1"))
                #expect(error.remedy.contains("UTF-8"))
            }
        }
    }
}
