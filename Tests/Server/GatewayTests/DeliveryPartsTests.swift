import Deliveries
import Gateway
import Payments
import Primitives
import Records
import Testing

/// The entries in which a shard commits its webhooks' progress.
@Suite struct DeliveryPartsTests {
    @Test("progress beyond the size of an entry is committed in parts, each endpoint's once")
    func parts() throws {
        let now = Timestamp(milliseconds: 1_800_000_000_000)
        let all = try (10..<34).map { number in
            let text = String(repeating: "0", count: IdentifierStem.characterCount - 2)
            let stem = try #require(IdentifierStem(utf8: Array("\(text)\(number)".utf8)))
            var progress = DeliveryProgress(endpoint: EndpointID(stem: stem), next: 1 << 40)
            while progress.hasRoomToResend { progress.take(isWanted: true, at: now) }
            return progress
        }
        var changed = Dictionary(uniqueKeysWithValues: all.map { ($0.endpoint, $0) })
        var rest = all.map(\.endpoint)[...]
        var parts: [[DeliveryProgress]] = []
        for _ in all where !rest.isEmpty {
            parts.append(DeliveryService.takePart(of: &rest) { changed.removeValue(forKey: $0) })
            // Another flush commits this one between two entries.
            changed[all[10].endpoint] = nil
        }
        let sizes = parts.map { ShardEvent.delivered($0).encoded.count }
        #expect(sizes.reduce(0, +) > 2 << 20)
        #expect(sizes.allSatisfy { $0 < 512 << 10 })
        #expect(parts.joined().map(\.endpoint) == (all[..<10] + all[11...]).map(\.endpoint))
    }
}
