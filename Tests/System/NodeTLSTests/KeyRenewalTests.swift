import Environment
import NodeTLS
import Testing

/// Traffic keys within a connection.
@Suite struct KeyRenewalTests {
    /// The cost of a new key: a record with a KeyUpdate of five bytes.
    private static let updateByteCount = 5 + 5 + 1 + 16

    private func exchange(recordsPerKey: Int) throws -> (byteCount: Int, plaintext: [UInt8]) {
        let authority = try ClusterAuthority.testing()
        func channels(_ name: String) throws -> TLSChannels {
            try TLSChannels(
                try authority.issue(to: try node(name), now: noon), recordsPerKey: recordsPerKey
            ) { noon }
        }
        var pair = Pair(try channels("node-1"), to: "node-2", try channels("node-2"))
        pair.exchange()
        _ = pair.takeEvents()
        var byteCount = 0
        var received: [UInt8] = []
        for number in 0..<40 as Range<UInt8> {
            #expect(pair.client.send([number]))
            let bytes = pair.client.takeOutgoing()
            byteCount += bytes.count
            received += pair.server.receive(bytes).plaintext
            // The other direction has keys of its own.
            #expect(pair.server.send([number]))
            #expect(pair.client.receive(pair.server.takeOutgoing()).plaintext == [number])
        }
        return (byteCount, received)
    }

    @Test("a key is renewed after so many records, and nothing of what is sent is lost")
    func renewal() throws {
        let (plain, renewed) = (
            try exchange(recordsPerKey: 1000), try exchange(recordsPerKey: 10)
        )
        #expect(plain.plaintext == Array(0..<40))
        #expect(renewed.plaintext == plain.plaintext)
        #expect(renewed.byteCount == plain.byteCount + 4 * Self.updateByteCount)
    }
}
