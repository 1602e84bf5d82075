import ISO8583Connector
import Payments
import Primitives
import Testing

@Suite("Traces in data elements")
struct TraceElementTests {
    private func trace(_ shard: UInt32, _ sequence: UInt64) -> AcquirerTrace {
        AcquirerTrace(
            link: "east", shard: shard, sequence: sequence,
            transmittedAt: Timestamp(milliseconds: 0))
    }

    @Test("terminal and number together do not repeat over three million messages")
    func unique() {
        var seen: Set<String> = []
        var references: Set<String> = []
        var count = 0
        func take(_ sequence: UInt64) {
            let trace = trace(7, sequence)
            seen.insert("\(trace.terminal) \(trace.stan)")
            references.insert(trace.reference)
            count += 1
        }
        for sequence in stride(from: UInt64(0), to: 3_000_000, by: 101) { take(sequence) }
        // The numbers around each wrap are taken whole.
        for wrap in [UInt64(999_999), 1_999_998, 2_999_997] {
            for sequence in (wrap - 300)...(wrap + 300) where sequence % 101 != 0 {
                take(sequence)
            }
        }
        #expect(seen.count == count)
        #expect(references.count == count)
    }

    @Test("the parts have the widths of their fields")
    func parts() {
        #expect(trace(7, 0).stan == 1)
        #expect(trace(7, 0).terminal == "00700000")
        #expect(trace(7, 0).reference == "007000000000")
        #expect(trace(7, 999_998).stan == 999_999)
        #expect(trace(7, 999_999).stan == 1)
        #expect(trace(7, 999_999).terminal == "00700001")
        #expect(trace(46_655, 35).reference == "ZZZ00000000Z")
        for sequence in [UInt64(0), 1, 1_000_000_007, .max] {
            #expect(trace(46_655, sequence).terminal.utf8.count == 8)
            #expect(trace(46_655, sequence).reference.utf8.count == 12)
            #expect((1...999_999).contains(trace(1, sequence).stan))
        }
        #expect(trace(1, 5).terminal != trace(2, 5).terminal)
    }
}
