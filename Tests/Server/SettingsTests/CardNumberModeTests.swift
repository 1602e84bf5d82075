import ConfigText
import MerchantAPI
import Node
import Settings
import Testing

private let refusing = """
    cluster: {name: one, card_numbers: false}
    environment: production
    node: {name: eu-1, region: eu, jurisdiction: eu, data_directory: data}
    listen: {http: "127.0.0.1:8080", admin: "127.0.0.1:8081"}
    vault: {software: {key_file: key}}
    links:
      - {name: stripe, kind: stripe, mode: live}
    merchants: []
    """

struct CardNumberModeTests {
    @Test("a node without card numbers needs no HSM in production, and shows its mode")
    func needsNoHSM() throws {
        let file = try NodeFile(path: "node.yaml", text: refusing)
        #expect(!file.configuration.api.takesCardNumbers)
        // New nodes and restores take their files from this form.
        let copy = try NodeFile(path: "node.yaml", text: file.effective.yaml)
        #expect(!copy.configuration.takesCardNumbers)
    }

    @Test(
        "a file that contradicts the mode is refused",
        arguments: [
            ("mode: live", "mode: live, card_numbers: true", "no link gets card numbers"),
            ("kind: stripe", "address: \"127.0.0.1:8583\"", "ISO 8583 acquirer needs card numbers"),
            ("card_numbers: false", "card_numbers: true", "software"),
        ])
    func contradiction(old: String, new: String, words: String) {
        let failure = #expect(throws: CommandFailure.self) {
            try NodeFile(path: "node.yaml", text: refusing.replacing(old, with: new))
        }
        #expect(failure?.what.contains(words) == true)
    }
}
