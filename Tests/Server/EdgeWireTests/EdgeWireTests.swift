import EdgeWire
import Firewall
import MerchantAPI
import Primitives
import Testing
import Vault

struct EdgeWireTests {
    private static let now = MonotonicInstant(nanoseconds: 7_000_000)

    private static func head(origin: String = "o") -> ForwardedHead {
        let request = APIRequest(
            method: "GET", path: "/", query: "q", headers: [("a", "b")],
            receivedAt: MonotonicInstant(nanoseconds: 0), remoteAddress: "::1", origin: origin)
        return ForwardedHead(request, at: now)
    }

    private let calls: [(EdgeCall, String)] = [
        (.hello(instance: "i", release: "r"), "010101690172"), (.poll, "02"),
        (.check(id: 9, head()), "030903474554012f0171010161016201033a3a3101016f07"),
        (.more(id: 9), "0509"),
    ]

    private let replies: [(EdgeReply, String)] = [
        (
            .map(
                EdgeMap(
                    revision: 5, members: [.init(name: "n", address: "a", url: "", isActive: true)],
                    shards: [.init(firstSlot: 0, isLocal: true, leader: "n")],
                    key: IntakeKey(publicKey: [4]), hasForeignMerchants: false)),
            "010501016e0161000101000101016e010400"
        ),
        (.unchanged, "02"), (.policy(FirewallPolicy()), "03010000000000"), (.scores([]), "0400"),
        (.proceed(id: 9), "0509"),
        (
            .response(
                id: 9,
                ForwardedResponse(
                    APIResponse(status: 200, headers: [("A", "b")], body: [7]), byteCount: 2)),
            "0609c80101014101620107020000"
        ),
        (.part(id: 9, [8]), "07090108"), (.refused(id: 9, .oldKey), "0809076f6c645f6b6579"),
        (.dismissed(.revoked), "09077265766f6b6564"),
    ]

    private func hex(_ message: some BinaryCodable) -> String {
        message.encoded.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }

    private func checkStream<Message: BinaryCodable>(_ samples: [(Message, String)]) throws {
        let stream = samples.flatMap { EdgeFrames.frame($0.0) }
        for portion in 1...stream.count {
            var (frames, read) = (EdgeFrames(), [String]())
            for start in stride(from: 0, to: stream.count, by: portion) {
                frames.feed(Array(stream[start...].prefix(portion)))
                while let message = try frames.next(Message.self) { read.append(hex(message)) }
            }
            try #require(read == samples.map(\.1) && frames.pendingByteCount == 0)
        }
    }

    @Test("Messages keep their bytes, as edges and members are upgraded apart")
    func bytes() throws {
        try checkStream(calls)
        try checkStream(replies)
    }

    private func checkDamage<Message: BinaryCodable>(_ samples: [(Message, String)]) throws {
        for whole in samples.map(\.0.encoded) {
            for place in whole.indices {
                #expect(throws: DecodingError.self) { try Message(encoded: Array(whole[..<place])) }
                for byte in UInt8.min...UInt8.max {
                    var changed = whole
                    changed[place] = byte
                    guard let read = try? Message(encoded: changed) else { continue }
                    #expect(try Message(encoded: read.encoded).encoded == read.encoded)
                }
            }
        }
    }

    @Test("A damaged message is refused, or read as another valid one")
    func damage() throws {
        try checkDamage(calls)
        try checkDamage(replies)
    }

    @Test("A length beyond the bound is refused before its bytes arrive")
    func length() {
        var frames = EdgeFrames()
        frames.feed([1, 0, 0x60, 0])
        #expect(throws: DecodingError.self) { try frames.next(EdgeCall.self) }
    }

    @Test("An origin with markup or a line break is refused", arguments: ["\"><b>", "a\r\nb"])
    func origin(text: String) {
        #expect(!Self.head(origin: text).isSound && Self.head(origin: "https://[::1]:1").isSound)
    }

    @Test("The time at the edge counts against the deadline, on the member's clock")
    func age() {
        let later = Self.now + .seconds(100)
        let request = Self.head().request(body: SensitiveBytes(), at: later)
        #expect(later - request.receivedAt == .milliseconds(7))
    }

    @Test("An edge learns no decoy, and nothing of merchants")
    func policy() throws {
        var policy = FirewallPolicy()
        let changes: [FirewallChange] = [
            .addRule("ours"), .addRule("theirs", owner: "acct"), .setLimit(name: "address", 5),
            .setLimit(name: "merchant", 9),
            .plant(Decoy(id: "d", kind: .path, place: "wiki", shown: "/old")),
        ]
        for change in changes { try policy.apply(change, at: Timestamp(milliseconds: 0)) }
        let part = policy.forEdges(mode: .block)
        #expect(part.rules.map(\.text) == ["ours"] && part.decoys.isEmpty && part.mode == .block)
        #expect(part.limits.all.map(\.name) == ["address"])
    }
}
