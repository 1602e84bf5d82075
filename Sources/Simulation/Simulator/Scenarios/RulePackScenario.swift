import Environment
import Gateway
import Law
import Node
import Primitives

/// One seeded run in which nodes change the rule packs at once, and then start without the shard
/// that stores them. Only the first three of six nodes have that shard.
public enum RulePackScenario {
    /// The broken promises.
    public static func run(seed: UInt64) throws -> [String] {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    // Proof: a world and all its loops run on one thread.
    private final class Notes: @unchecked Sendable {
        var doneCount = 0
        var seen = ""
    }

    private static func play(_ world: World) throws -> [String] {
        let gateway = try GatewayWorld(
            world, nodeCount: 6, grows: false, jurisdictions: ["eu", "world"])
        gateway.start()
        guard try gateway.becomesReady(within: .seconds(30)) else { return ["no cluster"] }
        let (nodes, notes) = (gateway.nodes, Notes())
        var found: [String] = []
        func expect(_ allowed: [String], at places: Range<Int>, _ moment: String) throws {
            for place in places.reversed() {
                try gateway.persist(at: place) { node in
                    switch await RuleBookStore(node).law(in: "world") {
                    case .packs(let law): notes.seen = law.packs.map(\.text.name).joined()
                    case .noPack: notes.seen = "none"
                    case .loading: notes.seen = "loading"
                    }
                    return true
                }
                if allowed.contains(notes.seen) { continue }
                found.append("node\(place + 1) has \(notes.seen) \(moment)")
            }
        }
        func restart(_ places: Range<Int>) {
            for node in nodes where node.running != nil { node.crash(.powerLoss) }
            for node in nodes[places] { node.restart() }
        }

        try expect(["none"], at: 0..<6, "at first")
        for (place, name) in [(0, "a"), (3, "b"), (4, "c")] {
            var text = RulePackText(
                name: name, version: 1, jurisdiction: "world", from: "1970-01-01",
                until: "2999-01-01")
            text.examples = [.init([], expect: "nothing")]
            let pack = try RulePack(text, id: PackID(UInt64(place)))
            let changes: [LawBook.Change] = [
                .install(SignedRules(pack, signer: "operator")), .promote(pack.id),
            ]
            guard let running = nodes[place].running else { continue }
            nodes[place].process.incarnation?.loop.start(running) { node in
                for change in changes {
                    while (try? await RuleBookStore(node).changeRuleBook(change)) == nil {
                        await node.pause(for: .milliseconds(100))
                    }
                }
                notes.doneCount += 1
            }
        }
        _ = try world.run(limit: world.elapsed + .seconds(90)) { notes.doneCount == 3 }
        try world.run(for: .seconds(8))
        try expect(["abc"], at: 0..<6, "after three changes at once")

        restart(3..<6)
        try expect(["loading"], at: 3..<6, "at its start without the shard")
        try expect(["loading"], at: 3..<4, "later without the shard")
        nodes[0].restart()
        try world.run(for: .seconds(30))
        try expect(["abc"], at: 3..<6, "with one replica")
        restart(0..<6)
        try expect(["abc", "loading"], at: 0..<6, "at a start of all")
        try world.run(for: .seconds(10))
        try expect(["abc"], at: 0..<6, "after a start of all")
        return found + nodes.flatMap(\.process.haltReasons)
    }
}
