import Chaos
import Environment
import Gateway
import Node
import Primitives
import Simulator
import StateStore
import Testing

/// The calls that the services "a" and "b" of each gateway have got.
//
// Proof of `Sendable`: a simulation runs on one thread, and the test reads this after its end.
private final class CallRecorder: @unchecked Sendable {
    var calls: [[String]] = []

    func services(of shard: ShardGateway) -> [any ShardService] {
        let gateway = calls.count
        calls.append([])
        return ["a", "b"].map { name in
            RecordedService(shard.loop) { self.calls[gateway].append("\($0) \(name)") }
        }
    }
}

private actor RecordedService: ShardService {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let note: @Sendable (String) -> Void

    init(_ loop: any NodeLoop, note: @escaping @Sendable (String) -> Void) {
        (self.loop, self.note) = (loop, note)
    }

    func begin() { note("begin") }
    func open() { note("open") }
    nonisolated func end() { note("end") }
    func flush() { note("flush") }
}

/// Its chore is an entry that no log takes.
private actor OversizedService: ShardService {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let shard: ShardGateway
    private let recorder: CallRecorder

    init(_ shard: ShardGateway, _ recorder: CallRecorder) {
        (self.shard, self.recorder, loop) = (shard, recorder, shard.loop)
    }

    func doChores() async {
        let bytes = [UInt8](repeating: 1, count: 1 << 20)
        let row = OpaqueRow(kind: .models, id: "large", created: 0, bytes: bytes)
        let isCommitted = await shard.proposeCertainly([.opaque([row])])
        recorder.calls.append(["\(shard.group)", "\(isCommitted)"])
    }
}

@Suite struct ShardServiceTests {
    private func bill(with services: @escaping @Sendable (ShardGateway) -> [any ShardService])
        throws -> MoneyScenario.Verdict
    {
        try SimulatedChaos.verdict(
            .billing(seed: 1, stepCount: 4), plantedDefect: "OversizedService",
            adjust: { configuration in
                configuration.furtherServices = { [own = configuration.furtherServices] in
                    own($0) + services($0)
                }
            })
    }

    @Test(
        "a chore whose entry is too large is set aside at all nodes, and billing goes on",
        .tags(.long))
    func oversizedEntry() throws {
        let recorder = CallRecorder()
        let verdict = try bill { [OversizedService($0, recorder)] }
        #expect(verdict.violations == [])
        #expect(Set(recorder.calls.map { $0[1] }) == ["false"])
        // Once under all leaders of a shard, and once more in the restored cluster.
        #expect(Dictionary(grouping: recorder.calls) { $0[0] }.values.allSatisfy { $0.count <= 2 })
    }

    @Test("services begin and open in the list's order, and end in reverse", .tags(.long))
    func order() throws {
        let recorder = CallRecorder()
        let verdict = try bill { recorder.services(of: $0) }
        #expect(verdict.violations == [])
        let steps = [
            ("begin a, begin b", "B"), ("open a, open b", "O"), ("flush a, flush b", "F"),
            ("end b, end a", "E"),
        ]
        let lives = Set(
            recorder.calls.map { calls in
                steps.reduce(calls.joined(separator: ", ")) { $0.replacing($1.0, with: $1.1) }
                    .replacing(", ", with: "")
            })
        // A node that is killed ends nothing, and a fence may fail.
        #expect(lives.filter { $0.wholeMatch(of: /B(B?OF*)?E?/) == nil } == [])
        #expect(lives.contains("BOFE"), "a split's parent commits its progress before it ends")
        #expect(lives.contains("BE"), "a child without slots does not open")
        #expect(lives.contains { $0.hasPrefix("BBO") }, "a restored shard opens after adoption")
    }
}
