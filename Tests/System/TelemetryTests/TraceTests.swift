import Primitives
import Telemetry
import Testing

@Suite("Traces")
struct TraceTests {
    static let header = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"

    private func at(_ milliseconds: Int64) -> MonotonicInstant {
        MonotonicInstant(nanoseconds: milliseconds * 1_000_000)
    }

    @Test("A traceparent is read, also of a later version, and an invalid one is ignored")
    func headers() {
        let header = Self.header
        #expect(TraceContext(header: header)?.header == header)
        #expect(TraceContext(header: "cc" + header.dropFirst(2) + "-more")?.header == header)
        let invalid = [
            "", "---", header + "-more", header.uppercased(), "ff\(header.dropFirst(2))",
            String(header.dropLast()),
            header.replacing("00f067aa0ba902b7", with: "0000000000000000"),
            header.replacing("4b", with: "ü"),
        ]
        for text in invalid { #expect(TraceContext(header: text) == nil, "\(text)") }
    }

    @Test("The first matching rule gives the share, alike on every node")
    func shares() {
        var sampling = Sampling()
        sampling.percent = 10
        sampling.rules = [
            .init(route: "a", merchant: "m", percent: 0),
            .init(route: "a", merchant: nil, percent: 100),
        ]
        func kept(_ route: String, _ merchant: String, seed: UInt64 = 1) -> [Int] {
            let tracer = Tracer(sampling, seed: seed)
            return (0..<2000).filter {
                tracer.context(of: "pi_\($0)", route: route, merchant: merchant).isSampled
            }
        }
        #expect(kept("a", "m").isEmpty)
        #expect(kept("a", "n").count == 2000)
        #expect((150...250).contains(kept("b", "m").count))
        #expect(kept("b", "m") == kept("b", "m", seed: 2))
    }

    @Test("A peer's spans lie in the middle of the round trip, whatever its clock says")
    func peers() {
        let (ours, theirs) = (Timeline(from: at(0)), Timeline(from: at(9000)))
        theirs.add("commit", from: at(9005), to: at(9010))
        theirs.end("serve", at: at(9020))
        for step in Int64(0)..<100 { ours.add("wait", from: at(step), to: at(step + 1)) }
        ours.add("forward", from: at(100), to: at(200))
        ours.attach(theirs.spans, of: "us-1")
        #expect(ours.spans.map { $0.start / 1_000_000 } == [0, 0, 100, 140, 145])
        #expect(ours.spans.map(\.parent) == [0, 0, 0, 2, 3])
    }

    @Test("Of 10,000 lines a second a few are kept, and the others are counted")
    func flood() {
        var throttle = LogThrottle<Int>(interval: .seconds(1), burst: 200)
        var ring = Ring<Int>(countMax: 300)
        for line in Int64(0)...20_000 {
            if let heldBack = throttle.admit(0, at: at(line / 10)) { ring.append(heldBack) }
        }
        let page = ring.page(from: 0, count: 1000)
        #expect((page.next, page.lostCount) == (401, 101))
        #expect(page.elements.filter { $0 > 0 } == [9800, 9800])
        #expect(ring.page(from: .max, count: 1).elements.isEmpty)
    }
}
