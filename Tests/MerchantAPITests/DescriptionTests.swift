import Foundation
import Testing

/// The text of `openapi.yaml`, which the program embeds. The client tests compare its routes with
/// the features' lists, and its schemas with answers.
struct DescriptionTests {
    private static let file = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../Sources/Server/MerchantAPI/openapi.yaml")

    @Test("the description of the API is ASCII, and small enough to be embedded")
    func text() throws {
        let text = try Data(contentsOf: Self.file)
        #expect(text.starts(with: Data("openapi: 3.1.".utf8)))
        #expect(text.allSatisfy { $0 < 0x80 })
        #expect(text.count < 250_000)
    }
}
