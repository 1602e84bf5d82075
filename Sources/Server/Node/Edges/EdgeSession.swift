import Cluster
import EdgeWire
import Environment
import Firewall
import MerchantAPI
import Primitives
import Synchronization
import Vault

/// Serves one connection of an edge. Its requests meet every check of the member's own listener:
/// the edge is believed only about the client's address and the origin.
actor EdgeSession: LoopActor, EdgeReader {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    nonisolated let edge: VerifiedPeer
    /// Nil before the hello.
    private(set) var report: EdgeReport?
    private let desk: EdgeDesk
    /// Nil once it has ended.
    private var line: (any EdgeLine)?
    private let receiver: IntakeReceiver
    private var frames = EdgeFrames()
    private var sent: (map: EdgeMap?, policy: FirewallPolicy?, scores: UInt64) = (nil, nil, 0)
    private var downloads = EdgeDownloads()

    /// Of a body that is no file, as at the member's own listener.
    private static let smallByteCountMax = 64 << 10
    /// Larger replies wait while so much is unsent, so that those of payments overtake them.
    private static let backlogByteCountMax = 1 << 20

    init(_ edge: VerifiedPeer, on line: any EdgeLine, at desk: EdgeDesk) {
        self.edge = edge
        self.line = line
        self.desk = desk
        loop = desk.loop
        receiver = IntakeReceiver(desk.intake, for: .edge)
    }

    var pendingByteCount: Int { frames.pendingByteCount }

    // MARK: The line

    nonisolated func received(_ bytes: [UInt8]) { onLoop { $0.read(bytes) } }
    nonisolated func lineEnded() { onLoop { $0.close() } }

    private func read(_ bytes: [UInt8]) {
        guard line != nil else { return }
        frames.feed(bytes)
        do {
            while line != nil, let call = try frames.next(EdgeCall.self) { take(call) }
        } catch {
            return dismiss(.malformed)
        }
        if pendingByteCount > 2 * Self.smallByteCountMax, !desk.onLoop({ $0.hasRoomToReceive }) {
            dismiss(.overloaded)
        }
    }

    func send(_ reply: EdgeReply) {
        if line?.write(EdgeFrames.frame(reply)) == false { close() }
    }

    func dismiss(_ refusal: EdgeRefusal) {
        desk.onLoop { $0.count(refusal) }
        send(.dismissed(refusal))
        // An edge that writes to a closed connection loses the reason with it.
        let lingering = line.take()
        frames = EdgeFrames()
        close()
        loop.schedule(after: .seconds(2)) { withExtendedLifetime(self) { _ = lingering?.close() } }
    }

    func close() {
        line?.close()
        line = nil
        desk.onLoop { $0.remove(self) }
    }

    private func refuse(_ id: UInt64, _ refusal: EdgeRefusal) {
        desk.onLoop { $0.count(refusal) }
        if refusal == .oldKey {
            sent.map = nil
            sendNews()
        }
        send(.refused(id: id, refusal))
    }

    private func sendInTurn(_ reply: EdgeReply, byteCount: Int) async {
        let end = loop.now + desk.service.limits.deadline
        while byteCount > Self.smallByteCountMax,
            (line?.unsentByteCount ?? 0) > Self.backlogByteCountMax
        {
            guard loop.now < end else { return close() }
            await loop.sleep(for: .milliseconds(5))
        }
        send(reply)
    }

    // MARK: Calls

    private func take(_ call: EdgeCall) {
        switch (call, report) {
        case (.hello(let instance, let release), nil):
            report = EdgeReport(
                edge: edge, instance: Self.shown(instance), release: Self.shown(release),
                connectedAt: loop.wallTime)
            sendNews()
        case (.hello, _?), (_, nil): dismiss(.malformed)
        case (.poll, _?):
            downloads.removeIdle(at: loop.now)
            sendNews()
        case (.check(let id, let head), _?):
            guard head.isSound else { return refuse(id, .malformed) }
            if begin(id, byteCount: 0) { loop.spawn { await self.check(id, head) } }
        case (.request(let id, let request), _?): open(id, request)
        case (.more(let id), _?):
            if begin(id, byteCount: 0) { loop.spawn { await self.sendPart(id) } }
        }
    }

    /// An edge's words end up on operators' terminals.
    private static func shown(_ text: String) -> String {
        let printable = text.utf8.prefix(NodeIdentity.partByteCountMax).map {
            (0x20...0x7E).contains($0) ? $0 : UInt8(ascii: "?")
        }
        return String(decoding: printable, as: UTF8.self)
    }

    private func sendNews() {
        let known = sent.scores
        let (map, policy, news) = desk.onLoop { ($0.map, $0.policy, $0.scores(after: known)) }
        if policy != sent.policy { send(.policy(policy)) }
        if !news.scores.isEmpty { send(.scores(news.scores)) }
        send(map == sent.map ? .unchanged : .map(map))
        sent = (map, policy, news.upTo)
    }

    private func begin(_ id: UInt64, byteCount: Int) -> Bool {
        guard let refusal = desk.onLoop({ $0.begin(byteCount: byteCount) }) else { return true }
        refuse(id, refusal)
        return false
    }

    private func check(_ id: UInt64, _ head: ForwardedHead) async {
        defer { desk.onLoop { $0.end(byteCount: 0) } }
        let request = head.request(body: SensitiveBytes(), at: loop.now)
        var answer = head.isUpload ? await desk.service.refusal(ofUpload: request) : nil
        if answer == nil { answer = await desk.service.misdirection(of: request) }
        guard let answer else { return send(.proceed(id: id)) }
        send(.response(id: id, ForwardedResponse(answer, byteCount: answer.body.count)))
    }

    private func open(_ id: UInt64, _ request: ForwardedRequest) {
        let (head, body): (ForwardedHead, SensitiveBytes)
        do {
            (head, body) = (request.head, try request.body(openedBy: receiver))
        } catch {
            return refuse(id, error)
        }
        let countMax = RelayAddress.bodyByteCountMax(at: head.path) ?? Self.smallByteCountMax
        guard head.isSound, body.count <= (head.isUpload ? Upload.bodyByteCountMax : countMax)
        else { return refuse(id, .malformed) }
        guard begin(id, byteCount: body.count) else { return }
        report?.requestCount += 1
        desk.onLoop { $0.countRequest() }
        loop.spawn { await self.serve(id, head, body) }
    }

    private func serve(_ id: UInt64, _ head: ForwardedHead, _ body: SensitiveBytes) async {
        let (byteCount, mark) = (body.count, AuthenticationMark())
        defer { desk.onLoop { $0.end(byteCount: byteCount) } }
        let request = head.request(body: body, at: loop.now) {
            mark.isSet.store(true, ordering: .relaxed)
        }
        let response = await desk.service.respond(to: request)
        var forwarded = downloads.begin(id, response, at: loop.now)
        forwarded.isAuthenticated = mark.isSet.load(ordering: .relaxed)
        forwarded.slot = response.slot
        await sendInTurn(.response(id: id, forwarded), byteCount: forwarded.response.body.count)
    }

    private func sendPart(_ id: UInt64) async {
        defer { desk.onLoop { $0.end(byteCount: 0) } }
        guard var download = downloads.take(id), let part = await download.nextPart() else {
            return refuse(id, .downloadEnded)
        }
        downloads.keep(download, at: loop.now)
        await sendInTurn(.part(id: id, part), byteCount: part.count)
    }
}

private final class AuthenticationMark: Sendable {
    let isSet = Atomic(false)
}
