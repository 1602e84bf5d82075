import Firewall
import Primitives
import Testing

@Suite("The firewall's policy and findings") struct PolicyTests {
    private let now = Timestamp(milliseconds: 1)

    @Test("has pinned bytes, and no part of them is a policy") func bytes() throws {
        var policy = FirewallPolicy()
        let changes: [FirewallChange] = [
            .setMode(.off), .addRule("a", owner: "m"), .addRule("a", owner: "m"),
            .enforceRule(id: "fwr_1", true, owner: "m"),
        ]
        for change in changes { try policy.apply(change, at: now) }
        let bytes: [UInt8] = [1, 1, 3, 111, 102, 102, 1, 1, 1, 1, 109, 1, 97, 2, 1, 0, 0, 1]
        #expect(policy.encoded == bytes)
        #expect(try FirewallPolicy(encoded: bytes) == policy)
        for count in bytes.indices {
            #expect((try? FirewallPolicy(encoded: Array(bytes[..<count]))) == nil)
        }
    }

    @Test("a rule is its owner's, and its id is never given again") func owners() throws {
        var policy = FirewallPolicy()
        try policy.apply(.addRule("a"), at: now)
        #expect(throws: FirewallMistake.self) {
            try policy.apply(.removeRule(id: "fwr_1", owner: "m"), at: now)
        }
        try policy.apply(.removeRule(id: "fwr_1"), at: now)
        try policy.apply(.addRule("a"), at: now)
        #expect(policy.rules.map(\.id) == ["fwr_2"])
    }

    @Test("merchants cannot take the operators' room") func room() throws {
        var policy = FirewallPolicy()
        for number in 0..<20 { try? policy.apply(.addRule("\(number)", owner: "m"), at: now) }
        #expect(policy.rules.count == 10)
        let long = String(repeating: "x", count: 2000)
        for number in 0..<200 { try? policy.apply(.addRule(long, owner: "\(number)"), at: now) }
        #expect(policy.encoded.count < 260 << 10)
        try policy.apply(.addRule(long), at: now)
    }

    @Test("a flood evicts only its own kind, and an id keeps its reason") func findings() {
        var log = FindingLog()
        let attack = Finding(
            .attack, .refused, number: 942_100, detail: nil, random: "abcdefghijkl")
        log.add(attack)
        for number in 0..<5000 {
            log.add(Finding(.ban, .refused, number: 0, detail: nil, random: "\(number)"))
        }
        #expect(log[attack.id] == attack)
        #expect(log["fw_b0_0"] == nil)
        #expect(log["fw_b0_4000"] != nil)
        #expect(Finding(id: attack.id, FirewallPolicy()) == attack)
        for text in ["", "fw__", "fw_a_abcdefghijkl", "x_a1_abcdefghijkl", "fw_a1_<b>defghijkl"] {
            #expect(Finding(id: text, FirewallPolicy()) == nil)
        }
    }
}
