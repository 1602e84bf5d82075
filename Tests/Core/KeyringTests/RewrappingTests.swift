import Keyring
import Primitives
import Testing

private let now = Timestamp(milliseconds: 1000)

/// Wrapped keys sort in another order under each key-encryption key, as real ones do.
private func wrap(_ key: UInt8, under outer: UInt8) -> [UInt8] {
    [key ^ (outer &* 53), key] + [UInt8](repeating: outer, count: 38)
}

extension Keyring {
    fileprivate var outer: UInt8 { check[2] }

    fileprivate func moved(under outer: UInt8, version: Int) -> Keyring {
        rewrapped { wrap($0[1], under: outer) }.marked(wrappingVersion: version, at: now)
    }

    fileprivate func following(_ other: Keyring) -> Keyring {
        let own =
            other.supersedes(self)
            ? moved(under: other.outer, version: other.wrappingVersion) : self
        return own.merging(other, unneededThrough: 0)
    }
}

struct RewrappingTests {
    @Test("both kinds of keys rotate at once: all nodes have each sealing key, and come to agree")
    func races() {
        let first = Keyring(
            check: wrap(0, under: 1), lineage: 1, wrappedFingerprintKey: wrap(0, under: 1),
            wrappedKey: wrap(1, under: 1), created: now)
        var mixedCount = 0
        for seed in UInt64(0)..<200 {
            var random = SeededRandom(seed: seed)
            var nodes = [first, first, first]
            var heard = nodes.map { _ in nodes }
            for step in UInt8(2)..<250 {
                let own = Int.random(in: 0..<3, using: &random)
                let (peer, node) = (Int.random(in: 0..<3, using: &random), nodes[own])
                switch Int.random(in: 0..<40, using: &random) {
                case 0: nodes[own] = node.moved(under: step, version: node.wrappingVersion + 1)
                case 1..<4:
                    nodes[own] = node.staging(wrap(step, under: node.outer), at: now) ?? node
                case 4..<22: heard[own][peer] = nodes[peer]
                case 22..<34: nodes[own] = node.following(heard[own][peer])
                default:
                    let reports = heard[own].map {
                        KeyReport(keyring: $0, isConfirmed: true, count: nil)
                    }
                    nodes[own] = node.advanced(by: reports, at: now)
                }
                let sealing = nodes[own].sealing.wrappedKey[1]
                #expect(
                    nodes.allSatisfy { $0.versions.contains { $0.wrappedKey[1] == sealing } },
                    "\(seed)")
            }
            for own in [0, 1, 2, 0, 1, 2] {
                nodes[own] = nodes.reduce(nodes[own]) { $0.following($1) }
            }
            #expect(Set(nodes).count == 1, "\(seed)")
            if nodes[0].wrappingVersion > 1, nodes[0].sealing.number > 1 { mixedCount += 1 }
        }
        #expect(mixedCount > 50)
    }
}
