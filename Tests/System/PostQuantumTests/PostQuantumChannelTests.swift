import Environment
import NodeTLS
import PostQuantum
import Primitives
import Synchronization
import Testing

/// Real TLS as an attacker has it who has broken it: its plaintext can be read and changed.
private final class BrokenTLS: OuterChannel {
    let tls: any OuterChannel
    var seen: [[UInt8]] = []
    var change: ([UInt8]) -> [UInt8] = { $0 }
    var otherBinding: [UInt8]?

    init(_ tls: any OuterChannel) { self.tls = tls }

    var binding: [UInt8]? { otherBinding ?? tls.binding }
    var state: SecureChannelState { tls.state }
    var isClassical: Bool { true }
    func receive(_ ciphertext: [UInt8]) -> [SecureChannelEvent] { tls.receive(ciphertext) }
    func receiveEnd() -> [SecureChannelEvent] { tls.receiveEnd() }
    func takeOutgoing() -> [UInt8] { tls.takeOutgoing() }
    func close() { tls.close() }

    func send(_ plaintext: [UInt8]) -> Bool {
        seen.append(plaintext)
        return tls.send(change(plaintext))
    }
}

private final class Clock: Sendable {
    let now = Mutex(MonotonicInstant(nanoseconds: 0))
}

private struct Pair {
    let nodes: [TLSChannels]
    let clock = Clock()
    let outer: BrokenTLS
    let dialler: PostQuantumChannel
    let listener: PostQuantumChannel

    init(recordsPerKey: UInt64 = 1 << 20) throws {
        let today = Timestamp(milliseconds: 1_780_315_200_000)
        let authority = try ClusterAuthority.make(cluster: "shop", now: today)
        nodes = try ["one", "two"].map { name in
            let node = NodeIdentity(cluster: "shop", region: "eu", name: name)!
            return try TLSChannels(authority.issue(to: node, now: today)) { today }
        }
        let now: @Sendable () -> MonotonicInstant = { [clock] in clock.now.withLock { $0 } }
        outer = BrokenTLS(nodes[0].outer(to: "two"))
        dialler = PostQuantumChannel(outer, isDialler: true, recordsPerKey: recordsPerKey, now: now)
        listener = PostQuantumChannel(nodes[1].outer(to: nil), isDialler: false, now: now)
    }
}

/// Carries the outgoing bytes in portions, and returns the plaintext that arrives.
@discardableResult
private func carry(_ from: any SecureChannel, _ to: any SecureChannel) -> [UInt8] {
    let bytes = from.takeOutgoing()
    var arrived: [UInt8] = []
    for start in stride(from: 0, to: bytes.count, by: 997) {
        for case .received(let part) in to.receive(Array(bytes[start...].prefix(997))) {
            arrived += part
        }
    }
    return arrived
}

private func shakeHands(_ dialler: any SecureChannel, _ listener: any SecureChannel) {
    for _ in 0..<2 {
        carry(dialler, listener)
        carry(listener, dialler)
    }
}

private func hasFailed(_ channel: any SecureChannel) -> Bool {
    if case .failed = channel.state { true } else { false }
}

struct PostQuantumChannelTests {
    private let message = Array("a frame between two nodes".utf8)

    @Test("bytes pass both ways, and TLS does not see them")
    func passing() throws {
        let pair = try Pair()
        #expect(!pair.dialler.send(message))
        shakeHands(pair.dialler, pair.listener)
        #expect(!pair.dialler.isClassical && !pair.listener.isClassical)
        let large = [UInt8](repeating: 7, count: 4 << 20)
        #expect(
            pair.dialler.send(message) && pair.listener.send(large) && pair.listener.send(message))
        #expect(carry(pair.dialler, pair.listener) == message)
        #expect(carry(pair.listener, pair.dialler) == large + message)
        #expect(pair.outer.seen.map(\.count) == [1216, message.count + 20])
        #expect(!pair.outer.seen[1].contains(message[..<6]))
    }

    @Test("the key is renewed by count and by time")
    func rekeying() throws {
        let pair = try Pair(recordsPerKey: 3)
        shakeHands(pair.dialler, pair.listener)
        for _ in 0..<7 { #expect(pair.dialler.send(message)) }
        #expect(pair.dialler.rekeyCount == 2)
        pair.clock.now.withLock { $0 = $0 + .seconds(3600) }
        #expect(pair.dialler.send(message) && pair.dialler.rekeyCount == 3)
        #expect(carry(pair.dialler, pair.listener).count == 8 * message.count)
        #expect(Set(pair.outer.seen).count == 9)
    }

    @Test("a record that TLS rejects leaves no gap")
    func backPressure() throws {
        let pair = try Pair(recordsPerKey: 1)
        shakeHands(pair.dialler, pair.listener)
        let large = [UInt8](repeating: 7, count: 5 << 20)
        #expect(pair.dialler.send(large) && !pair.dialler.send(large) && pair.dialler.send(message))
        #expect(carry(pair.dialler, pair.listener) == large + message)
    }

    @Test("a changed, repeated or oversized record ends the channel", arguments: 0..<4)
    func tampering(kind: Int) throws {
        let pair = try Pair()
        shakeHands(pair.dialler, pair.listener)
        pair.outer.change = { record in
            var record = record
            switch kind {
            case 0: record[10] ^= 1
            case 1: record[3] ^= 0x80
            case 2: record[3] ^= 0x40
            default: record += record
            }
            return record
        }
        #expect(pair.dialler.send(message))
        #expect(carry(pair.dialler, pair.listener) == (kind == 3 ? message : []))
        #expect(hasFailed(pair.listener) && !pair.listener.send(message))
    }

    @Test(
        "an exchange of another TLS connection, or without a public key, opens nothing",
        arguments: [true, false])
    func exchange(isRelayed: Bool) throws {
        let pair = try Pair()
        if isRelayed {
            pair.outer.otherBinding = Array(0..<32)
        } else {
            pair.outer.change = { $0.map { _ in 0xFF } }
        }
        shakeHands(pair.dialler, pair.listener)
        _ = pair.dialler.send(message)
        #expect(carry(pair.dialler, pair.listener).isEmpty && hasFailed(pair.listener))
    }

    @Test("with an older release the channel is TLS alone, whichever side dials")
    func olderPeers() throws {
        let pair = try Pair()
        let ends: [(any SecureChannel, any SecureChannel)] = [
            (pair.dialler, pair.nodes[1].server()),
            (pair.nodes[0].client(to: "two"), pair.listener),
        ]
        for (dialler, listener) in ends {
            shakeHands(dialler, listener)
            #expect(dialler.isClassical && listener.isClassical && dialler.send(message))
            #expect(carry(dialler, listener) == message)
        }
    }
}
