import Gateway
import Node
import Primitives
import Treasury

/// An operator of a world's cluster, who asks any node.
struct SimulatedOperator {
    let gateway: GatewayWorld
    /// The longest pause between two looks, which may read all books.
    var pauseMax = Duration.seconds(2)
    private var world: World { gateway.world }

    /// A request without an answer is repeated after this time at the earliest.
    static let patience = Duration.seconds(1)

    /// Runs the world until something is done; three calm minutes without that break P3.
    ///
    /// - Parameter why: the state at the timeout.
    func wait(_ what: String, why: () throws -> String = { "" }, _ isDone: () throws -> Bool) throws
    {
        let end = gateway.calmTime + .seconds(180)
        var pause = Duration.milliseconds(200)
        let (fiber, outer) = (world.fibers.current, world.fibers.current?.awaited)
        fiber?.awaited = outer ?? what
        defer { fiber?.awaited = outer }
        while try !isDone() {
            guard gateway.calmTime < end else {
                let words = [what + (fiber.map { " in \($0.name)" } ?? ""), try why()]
                throw WorldFailure.violated(
                    "P3 no end of " + words.filter { !$0.isEmpty }.joined(separator: ": "),
                    elapsed: world.elapsed)
            }
            try world.run(for: pause)
            pause = min(pause * 2, pauseMax)
        }
    }

    /// An operator's request at any node, which may fail.
    func begin(_ request: @escaping @Sendable (isolated Node) async throws -> Void) {
        gateway.nodes[gateway.pickNode(&world.random)].begin(request)
    }

    /// The same until it succeeds.
    func operate(
        _ request: @escaping @Sendable (isolated Node) async throws -> [ClearingAnswer]
    ) throws -> [ClearingAnswer] {
        try ask { try await request($0) }
    }

    /// The same for any answer. A try that gives nil is repeated too.
    func ask<Answer: Sendable>(
        _ request: @escaping @Sendable (isolated Node) async throws -> Answer?
    ) throws -> Answer {
        let box = AnswerBox<Answer>()
        try wait("an operator's request", why: { box.failure }) {
            if box.answer != nil { return true }
            begin {
                do { if let answer = try await request($0) { box.answer = answer } } catch {
                    box.failure = "\(error)"
                }
            }
            return try world.run(limit: world.elapsed + Self.patience) { box.answer != nil }
        }
        return box.answer!
    }

    /// Makes sure of one whole backup that begins after the call.
    func backUp() throws {
        let box = AnswerBox<Never>()
        _ = try operate { node in
            if let run = await node.backups.backupRun, case .done = run.state,
                box.backups.contains(run.id)
            {
                return []
            }
            if let id = await node.backups.beginBackup() { box.backups.insert(id) }
            throw MoneyObstacle.noLeader
        }
    }
}

// Proof: a world and all its loops run on one thread.
private final class AnswerBox<Answer>: @unchecked Sendable {
    var answer: Answer?
    var failure = "no answer"
    var backups: Set<String> = []
}
