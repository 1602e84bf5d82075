import Primitives
import Testing
import Topology

@Suite struct RevocationTests {
    @Test("An operator is revoked from version 8 on, once, and in bytes too")
    func operators() throws {
        var driven = Driven("eu@eu us@us ap@ap")
        driven.perform(.raise(.seventh))
        let command = TopologyCommand.revoke(operator: "anna")
        let change = TopologyChange(base: driven.topology.epoch, event: .revoked(operator: "anna"))
        #expect(driven.perform(command) == .versionIsUnsupported(.seventh))
        #expect(driven.topology.apply(change) == false)
        driven.perform(.raise(.eighth))
        #expect(driven.perform(command) == nil)
        #expect(driven.topology.decide(command) == .success(.done))
        #expect(driven.perform(.revoke(operator: "")) == .unsoundProfile)
        #expect(driven.topology.revoked.operators == ["anna"])
        #expect(try Topology(encoded: driven.topology.encoded) == driven.topology)
        #expect(try TopologyCommand(encoded: command.encoded) == command)
        #expect(try TopologyChange(encoded: change.encoded) == change)
        #expect(driven.topology.decide(.read) == .success(.done))
    }

    @Test("A full list forgets no operator")
    func bound() throws {
        var driven = Driven("eu@eu")
        driven.perform(.raise(.eighth))
        for number in 0..<Revocations.countMax { driven.perform(.revoke(operator: "o\(number)")) }
        let refusal = TopologyRefusal.tooManyRevoked
        #expect(driven.perform(.revoke(operator: "one-more")) == refusal)
        #expect(try TopologyRefusal(encoded: refusal.encoded) == refusal)
        #expect(driven.topology.revoked.operators.first == "o0")
    }

    @Test("A removed name stays known, however often it joins again", arguments: [false, true])
    func nodes(isRemovedBeforeVersion8: Bool) throws {
        var driven = Driven("eu@eu us@us ap@ap sa@sa", replicaCount: 3)
        driven.perform(.raise(isRemovedBeforeVersion8 ? .seventh : .eighth))
        #expect(driven.perform(.leave(name: "sa", allowsFewer: true)) == nil)
        #expect(driven.topology.hasRemoved("sa"))
        driven.settle()
        #expect(driven.topology.node(called: "sa") == nil && driven.topology.hasRemoved("sa"))
        // Older nodes have to read it.
        #expect(driven.topology.encoded.first == (isRemovedBeforeVersion8 ? 3 : 4))
        driven.perform(.raise(.eighth))
        for token in 1...UInt64(Topology.departedCountMax + 2) {
            #expect(driven.join("sa@sa", token: token) == nil)
        }
        #expect(try Topology(encoded: driven.topology.encoded).hasRemoved("sa"))
        // A lost disk is no removal.
        #expect(driven.join("us@us") == nil)
        #expect(!driven.topology.hasRemoved("us"))
    }
}
