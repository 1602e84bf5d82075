import ISO8583
import Testing

struct MACRuleTests {
    private static let mac: [UInt8] = Array(1...16)

    private func rule(_ coverage: MACRule.Coverage, byteCount: Int = 8) -> MACRule {
        MACRule(
            algorithm: .aesCMAC, coverage: coverage, byteCount: byteCount,
            coversNetworkMessages: false)
    }

    private func request() -> Message {
        var message = Message(.financialRequest)
        message.set(2, text: "424")
        message.set(11, text: "000007")
        return message
    }

    private func received(_ message: Message) throws -> Message {
        // Behind a length, as in a stream.
        let bytes = try [0, 0] + Codec.encode(message, specification: .packed)
        return try Codec.decode(bytes[2...], specification: .packed)
    }

    @Test("A MAC over the message covers all before it, with its own bit; it is the last element")
    func wholeMessage() throws {
        let rule = rule(.message)
        var message = request()
        let covered = try rule.prepare(&message, specification: .packed)
        #expect(hexadecimal(covered) == "0200" + "4020000000000001" + "030424" + "000007")
        rule.place(Self.mac, in: &message)
        #expect(try Codec.encode(message, specification: .packed) == covered + Self.mac.prefix(8))
        #expect(rule.coveredBytes(ofReceived: try received(message)) == covered)

        message.set(70, text: "301")
        _ = try rule.prepare(&message, specification: .packed)
        #expect(message.fieldNumbers == [2, 11, 70, 128])
    }

    @Test("A MAC over fields covers those that are present, in the list's order, without prefixes")
    func fields() throws {
        let rule = rule(.fields([11, 4, 2]))
        var message = request()
        let covered = try rule.prepare(&message, specification: .packed)
        #expect(hexadecimal(covered) == "000007" + "0424")
        #expect(rule.coveredBytes(ofReceived: try received(message)) == covered)
    }

    @Test("Every kept byte has to match, and a MAC in the wrong element is missing")
    func matching() throws {
        let rule = rule(.message, byteCount: 4)
        var message = request()
        #expect(rule.coveredBytes(ofReceived: try received(message)) == nil)
        #expect(!rule.matches(Self.mac, message))
        _ = try rule.prepare(&message, specification: .packed)
        rule.place(Self.mac, in: &message)
        #expect(message[64].map(hexadecimal) == "0102030400000000")
        for place in 0..<8 {
            var other = Self.mac
            other[place] ^= 1
            #expect(rule.matches(other, message) == (place >= 4))
        }
        // DE 70 would stand behind the covered bytes.
        message.set(70, text: "301")
        #expect(rule.coveredBytes(ofReceived: try received(message)) == nil)
        #expect(rule.applies(to: .reversalAdvice) && !rule.applies(to: .networkManagementRequest))
    }
}
