public import Environment
import PeerWire
public import Primitives
import Resilience

// One connection to each peer. Of two nodes the one with the lower id dials, so that there is one.
//
//   dialler    resting ── time ──▶ dialling ── stream ──▶ securing ── hello ──▶ up
//                 ▲                   │ refused              │ refused, silent    │ ended,
//                 └───────────────────┴──────────────────────┴────────────────────┘ silent
//   listener   absent ── stream, securing ── hello ──▶ up ── ended, silent, replaced ──▶ absent
//                                     └──── an ask of a guest ──▶ answered ──▶ absent
//
// A node also dials peers of lower ids that it is not connected to: they may dial an old address of
// it, and can tell it if it was removed. Where the topology's address of a peer does not answer,
// the configured one is tried, in turn: all nodes may have moved at once.
//
// In a large cluster that holds for neighbours only. Any other node is dialled on demand, from
// either side; of two dials that cross, that of the lower id wins.
//
// A connection is open once the channel has verified the peer's machine, and its hello has named
// the disk (`PeerHello`). A peer that dials again has lost the connection that this side still
// sees: the new one replaces it. Both sides send something in every liveness round, so a connection
// that is silent for long is half open, and is closed.

/// Receives messages of peers. Loop only.
package protocol PeerReceiver: AnyObject, Sendable {
    /// This node's first message.
    var hello: PeerHello { get }
    /// Whether peers need the post-quantum layer, as all nodes have it.
    var refusesClassical: Bool { get }
    /// Nil when the member may be a peer.
    func refusal(of hello: PeerHello) -> PeerRefusal?
    /// A peer's first message; before `connectionOpened`.
    func heard(_ hello: PeerHello)
    /// A peer rejected this node.
    func wasRefused(_ refusal: PeerRefusal, by member: MemberID)
    /// A node without a seat requests one.
    func guestAsked(_ ask: PeerAsk, by identity: NodeIdentity) async -> AskAnswer
    /// The member is connected; earlier messages may be lost.
    func connectionOpened(_ member: MemberID)
    func received(_ message: PeerMessage, from member: MemberID)
    /// Asks over this connection will not be answered.
    func connectionClosed(_ member: MemberID)
}

/// The node's connections to its peers.
public actor PeerConnections: LoopActor {
    /// Timeouts of connections.
    public struct Options: Sendable {
        /// For the connection, and again for the channel's handshake.
        public var connectTimeout: Duration = .seconds(5)
        /// A connection without any message for this long is closed: several liveness rounds.
        public var silenceMax: Duration = .seconds(6)
        /// The bounds of the pause before dialling again.
        public var retryBase: Duration = .milliseconds(50)
        public var retryMax: Duration = .seconds(1)

        public init() {}
    }

    /// The data sent to one peer since the start.
    public struct Sent: Hashable, Sendable {
        public fileprivate(set) var frames = 0
        /// Bytes of frames, before encryption.
        public fileprivate(set) var bytes = 0

        public init() {}
    }

    private enum Dial {
        case resting(any LoopTimer)
        case dialling
        case securing(PeerConnection)
        case up(PeerConnection)
    }

    public nonisolated let loop: any NodeLoop
    public nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private var members: ClusterMembers
    private let network: any Network
    private let channels: any SecureChannels
    private let random: any RandomSource
    private let options: Options
    /// The configured addresses of the peers, by name.
    private let configured: [String: SocketAddress]
    /// Failed attempts to dial a peer since it was last connected.
    private var dialFailureCounts: [MemberID: Int] = [:]
    private let onFailure: @Sendable (ClusterMember?, Failure) -> Void

    /// Nil where all peers stay connected.
    private var neighbours: Neighbours?
    /// The last failure of each peer that is not connected.
    private var failedAt: [MemberID: MonotonicInstant] = [:]
    /// Until when callers wait for a dial on demand.
    private var awaitedUntil: [MemberID: MonotonicInstant] = [:]
    /// Peers that were asked to close their unused connection: its end is no failure.
    var parting: Set<MemberID> = []
    /// Four round trips to the farthest region, and a reserve.
    private static let dialPatience = Duration.seconds(2)

    private var dials: [MemberID: Dial] = [:]
    private var backoffs: [MemberID: Backoff] = [:]
    private var accepted: [MemberID: PeerConnection] = [:]
    /// Connections whose peer is not verified yet.
    private var securing: [PeerConnection] = []
    /// Those that requested a seat: their end is no failure.
    private var guests: Set<ObjectIdentifier> = []
    /// Their requests that are being served.
    private var guestCount = 0
    private var listener: (any StreamListener)?
    private weak var receiver: (any PeerReceiver)?
    private weak var edges: (any EdgeAcceptor)?
    private var isStopped = false
    /// Data sent, by peer; without peers that got none.
    public private(set) var sent: [MemberID: Sent] = [:]

    /// Handshakes with unverified peers at a time: each needs a few kilobytes and, for a moment, a
    /// core.
    private static let securingCountMax = 64

    /// Connections that failed or ended, by `Failure.reason`.
    public private(set) var failureCounts: [String: Int] = [:]

    /// - Parameters:
    ///   - configured: the configured addresses of the peers, by name.
    ///   - onFailure: notified when a connection fails or ends; with the member, if it is known.
    public init(
        members: ClusterMembers, configured: [String: SocketAddress] = [:], loop: any NodeLoop,
        network: any Network, channels: any SecureChannels, random: any RandomSource,
        options: Options = Options(),
        onFailure: @escaping @Sendable (ClusterMember?, Failure) -> Void
    ) {
        self.members = members
        self.configured = configured
        self.loop = loop
        self.network = network
        self.channels = channels
        self.random = random
        self.options = options
        self.onFailure = onFailure
    }

    /// Accepts connections of peers, before `ClusterNode.start` dials them. Loop only.
    public nonisolated func listen(on address: SocketAddress) throws(NetworkError) {
        let problem = onLoop { connections -> NetworkError? in
            do throws(NetworkError) {
                connections.listener = try connections.network.listen(on: address) {
                    [self] stream in
                    onLoop { $0.accept(stream) }
                }
                return nil
            } catch {
                return error
            }
        }
        if let problem { throw problem }
    }

    package func start(receiver: any PeerReceiver) {
        self.receiver = receiver
        dialPeers()
        scheduleDialing()
    }

    package func serveEdges(by acceptor: any EdgeAcceptor) { edges = acceptor }

    private func scheduleDialing() {
        loop.schedule(after: options.silenceMax) { [self] in
            onLoop { connections in
                guard !connections.isStopped else { return }
                connections.dialLowerPeers()
                connections.scheduleDialing()
            }
        }
    }

    /// Dials peers that should dial this node, and have not.
    private func dialLowerPeers() {
        for peer in members.peers
        where peer.id < members.own && isKept(peer.id) && dials[peer.id] == nil
            && connection(to: peer.id) == nil
        {
            dial(peer.id)
        }
    }

    /// Adopts other members: closes connections to removed ones, and opens those to new ones.
    package nonisolated func update(_ members: ClusterMembers, neighbours: Neighbours? = nil) {
        onLoop { connections in
            for peer in connections.members.peers where members[peer.id] == nil {
                connections.drop(peer.id)
            }
            connections.members = members
            connections.neighbours = neighbours
            if connections.receiver != nil { connections.dialPeers() }
        }
    }

    private func dialPeers() {
        for peer in members.peers where peer.id > members.own && dials[peer.id] == nil {
            if isKept(peer.id), accepted[peer.id] == nil { dial(peer.id) }
        }
    }

    private func isKept(_ member: MemberID) -> Bool { neighbours?.all.contains(member) ?? true }

    func hasLiveness(_ member: MemberID?) -> Bool {
        neighbours?.partners.contains { $0 == member } ?? true
    }

    /// Dials a peer that is no neighbour, unless that has just failed.
    func reach(_ member: MemberID) {
        guard dials[member] == nil, accepted[member] == nil, !isKept(member), member != members.own,
            receiver != nil
        else { return }
        let sinceFailure = failedAt[member].map { loop.now - $0 } ?? options.connectTimeout
        guard sinceFailure >= options.retryMax else { return }
        // No caller waits for a peer that is probably down.
        awaitedUntil[member] =
            sinceFailure >= options.connectTimeout ? loop.now + Self.dialPatience : nil
        dial(member)
    }

    /// Whether a connection on demand is about to open, or to close.
    func isChanging(_ member: MemberID) -> Bool {
        guard !isConnected(member) else { return parting.contains(member) }
        return dials[member] != nil && awaitedUntil[member].map { loop.now < $0 } ?? false
    }

    /// Closes an unused connection.
    func part(_ member: MemberID) {
        guard let connection = connection(to: member) else { return }
        parting.insert(member)
        connection.end(.dropped)
    }

    private func drop(_ member: MemberID) {
        (failedAt[member], awaitedUntil[member]) = (nil, nil)
        backoffs[member] = nil
        dialFailureCounts[member] = nil
        let dial = dials.removeValue(forKey: member)
        switch dial {
        case .resting(let timer)?: timer.cancel()
        case .dialling?, nil: break
        case .securing(let connection)?, .up(let connection)?: connection.end(.dropped)
        }
        accepted.removeValue(forKey: member)?.end(.dropped)
    }

    func stop() {
        isStopped = true
        listener?.close()
        // In a fixed order, so that a seed is reproducible.
        for member in dials.keys.sorted() {
            switch dials[member]! {
            case .resting(let timer): timer.cancel()
            case .dialling: break
            case .securing(let connection), .up(let connection): connection.close()
            }
        }
        for member in accepted.keys.sorted() { accepted[member]?.close() }
        for connection in securing { connection.abort() }
        dials = [:]
        accepted = [:]
        securing = []
    }

    /// Connected peers, sorted by id.
    package var connected: [MemberID] {
        (dials.keys.filter { accepted[$0] == nil && isConnected($0) } + accepted.keys).sorted()
    }

    func isConnected(_ member: MemberID) -> Bool { connection(to: member) != nil }

    /// Sends a message; false when the peer is not connected, or too much waits to be written.
    package nonisolated func post(_ message: PeerMessage, to member: MemberID) -> Bool {
        onLoop { connections in
            guard connections.connection(to: member) != nil, let frame = try? message.frame() else {
                return false
            }
            return connections.post(frame, to: member)
        }
    }

    /// The same for a message that is already a frame.
    nonisolated func post(_ frame: [UInt8], to member: MemberID) -> Bool {
        onLoop { connections in
            guard let connection = connections.connection(to: member), connection.write(frame)
            else {
                return false
            }
            connections.sent[member, default: Sent()].frames += 1
            connections.sent[member, default: Sent()].bytes += frame.count
            return true
        }
    }

    func flush(to member: MemberID) { connection(to: member)?.flush() }

    func connection(to member: MemberID) -> PeerConnection? {
        if let connection = accepted[member] { return connection }
        guard case .up(let connection)? = dials[member] else { return nil }
        return connection
    }

    // MARK: Dialling

    private func dial(_ member: MemberID) {
        guard !isStopped, let peer = members[member] else { return }
        dials[member] = .dialling
        network.connect(to: address(of: peer), timeout: options.connectTimeout) { [self] result in
            onLoop { $0.dialled(member, result) }
        }
    }

    /// The topology's address and the configured one, in turn.
    private func address(of peer: ClusterMember) -> SocketAddress {
        guard let other = configured[peer.name], other != peer.address else { return peer.address }
        return dialFailureCounts[peer.id, default: 0].isMultiple(of: 2) ? peer.address : other
    }

    private func dialled(_ member: MemberID, _ result: Result<any ByteStream, NetworkError>) {
        guard !isStopped, case .dialling? = dials[member], let peer = members[member] else {
            if case .success(let stream) = result { stream.abort() }
            return
        }
        switch result {
        case .failure(let error):
            tell(peer, .network(error))
            rest(member)
        case .success(let stream):
            let connection = PeerConnection(
                loop: loop, stream: stream, channel: channels.client(to: peer.name), owner: self,
                handshakeTimeout: options.connectTimeout, silenceMax: options.silenceMax)
            dials[member] = .securing(connection)
            connection.start()
        }
    }

    private func rest(_ member: MemberID) {
        dialFailureCounts[member, default: 0] += 1
        guard !isStopped, member > members.own, isKept(member) else {
            // This node has dialled a peer of a lower id, or on demand, once.
            dials[member] = nil
            return
        }
        var backoff = backoffs[member] ?? Backoff(base: options.retryBase, cap: options.retryMax)!
        // At least half the base, so that a peer that rejects at once is not dialled without a
        // pause.
        let pause = options.retryBase / 2 + backoff.next(chance: random.next())
        backoffs[member] = backoff
        dials[member] = .resting(
            loop.schedule(after: pause) { [self] in
                onLoop { connections in
                    if case .resting? = connections.dials[member] { connections.dial(member) }
                }
            })
    }

    // MARK: Accepting

    private func accept(_ stream: any ByteStream) {
        guard !isStopped else { return stream.abort() }
        // All nodes of a large cluster may dial one leader at once.
        if securing.count >= Self.securingCountMax + (neighbours?.successors.count ?? 0) {
            // The oldest unverified connection makes room: a peer is verified soon, and must not be
            // kept out.
            guard let oldest = securing.first(where: { !guests.contains(ObjectIdentifier($0)) })
            else { return stream.abort() }
            oldest.end(.tooManyHandshakes)
        }
        let connection = PeerConnection(
            loop: loop, stream: stream, channel: channels.server(), owner: self,
            handshakeTimeout: options.connectTimeout, silenceMax: options.silenceMax)
        securing.append(connection)
        connection.start()
    }

    private func isSecuring(_ connection: PeerConnection) -> Bool {
        securing.contains { $0 === connection }
    }

    // MARK: Events of connections

    /// The peer's machine is verified. The side that dialled sends its hello first.
    func established(_ peer: VerifiedPeer, _ connection: PeerConnection) {
        guard !isStopped, let receiver else { return connection.end(.stranger(peer.identity)) }
        guard !isSecuring(connection) else { return }
        guard let member = members.member(of: peer.identity),
            case .securing(let current)? = dials[member.id], current === connection
        else { return connection.end(.stranger(peer.identity)) }
        say(.hello(receiver.hello), on: connection)
    }

    /// The peer is an edge. Returns its reader, unless the connection has ended.
    func handOver(_ connection: PeerConnection, toEdge peer: VerifiedPeer) -> (any EdgeReader)? {
        guard let edges, isSecuring(connection), !connection.isClassical else {
            connection.end(
                connection.isClassical ? .classical(peer.identity) : .stranger(peer.identity))
            return nil
        }
        securing.removeAll { $0 === connection }
        return edges.accept(connection, of: peer)
    }

    /// The first message on a connection.
    func opened(
        by message: PeerMessage, _ peer: VerifiedPeer, _ connection: PeerConnection
    ) {
        guard !isStopped, let receiver else { return connection.end(.stranger(peer.identity)) }
        if case .hello = message, connection.isClassical, receiver.refusesClassical {
            connection.end(.classical(peer.identity))
        } else if isSecuring(connection) {
            accept(message, of: peer.identity, on: connection, receiver)
        } else if let member = members.member(of: peer.identity) {
            answered(by: message, of: member, on: connection, receiver)
        } else {
            connection.end(.stranger(peer.identity))
        }
    }

    private func accept(
        _ message: PeerMessage, of identity: NodeIdentity, on connection: PeerConnection,
        _ receiver: any PeerReceiver
    ) {
        switch message {
        case .hello where guests.contains(ObjectIdentifier(connection)):
            connection.end(.frame)
        case .hello(let hello):
            let refusal = receiver.refusal(of: hello)
            guard refusal == nil, let member = members[hello.member],
                member == members.member(of: identity)
            else {
                let refusal = refusal ?? .unknownMember
                say(.refusal(refusal), on: connection)
                return connection.end(.refused(identity, refusal))
            }
            // A peer of a higher id has dialled: it may have moved, so that this node cannot find
            // it.
            guard member.id < members.own || self.connection(to: member.id) == nil,
                neighbours == nil || yieldDial(to: member.id)
            else {
                return connection.end(.wrongDirection(identity))
            }
            securing.removeAll { $0 === connection }
            let old = accepted.updateValue(connection, forKey: member.id)
            connection.member = member.id
            old?.end(.replaced)
            failedAt[member.id] = nil
            say(.hello(receiver.hello), on: connection)
            receiver.heard(hello)
            receiver.connectionOpened(member.id)
        case .ask(let ask):
            guard guestCount < Self.securingCountMax,
                guests.insert(ObjectIdentifier(connection)).inserted
            else { return connection.end(.frame) }
            guestCount += 1
            let bounded = PeerAsk(
                id: ask.id, group: ask.group, budget: min(ask.budget, options.connectTimeout),
                payload: ask.payload)
            loop.spawn {
                let answer = await receiver.guestAsked(bounded, by: identity)
                self.guestCount -= 1
                self.say(.answer(ask.id, answer), on: connection)
            }
        case .groups, .liveness, .gossip, .answer, .refusal, .topology:
            connection.end(.frame)
        }
    }

    /// Gives up this side's dial for the peer's, so that no connection with asks in flight is
    /// replaced later. False when this side's wins.
    private func yieldDial(to member: MemberID) -> Bool {
        switch dials[member] {
        case .securing(let own)?, .up(let own)?:
            guard member < members.own else { return false }
            own.end(.replaced)
        case .resting(let timer)?: timer.cancel()
        case .dialling?, nil: break
        }
        dials[member] = nil
        return true
    }

    private func answered(
        by message: PeerMessage, of member: ClusterMember, on connection: PeerConnection,
        _ receiver: any PeerReceiver
    ) {
        guard case .securing(let current)? = dials[member.id], current === connection else {
            return connection.end(.frame)
        }
        switch message {
        case .hello(let hello):
            let refusal = receiver.refusal(of: hello)
            guard hello.member == member.id, refusal == nil else {
                return connection.end(.refusedByPeer(refusal ?? .unknownMember))
            }
            dials[member.id] = .up(connection)
            connection.member = member.id
            // That peer had dialled, and this side has now reached it too.
            if member.id > members.own { accepted.removeValue(forKey: member.id)?.end(.replaced) }
            backoffs[member.id]?.reset()
            failedAt[member.id] = nil
            // The end of this connection will not count as a failure.
            dialFailureCounts[member.id] = -1
            receiver.heard(hello)
            receiver.connectionOpened(member.id)
        case .refusal(let refusal):
            connection.end(.refusedByPeer(refusal))
            receiver.wasRefused(refusal, by: member.id)
        case .groups, .liveness, .gossip, .ask, .answer, .topology:
            connection.end(.frame)
        }
    }

    private func say(_ message: PeerMessage, on connection: PeerConnection) {
        guard let frame = try? message.frame() else { return }
        _ = connection.write(frame)
    }

    func received(_ message: PeerMessage, from member: MemberID) {
        receiver?.received(message, from: member)
    }

    private func tell(_ member: ClusterMember?, _ failure: Failure) {
        failureCounts[failure.reason, default: 0] += 1
        if let member { failedAt[member.id] = loop.now }
        onFailure(member, failure)
    }

    /// A connection has ended. Called once for each.
    func ended(_ connection: PeerConnection, _ failure: Failure) {
        securing.removeAll { $0 === connection }
        let dialled = dials.first { _, dial in
            switch dial {
            case .securing(let current), .up(let current): current === connection
            case .resting, .dialling: false
            }
        }?.key
        guard guests.remove(ObjectIdentifier(connection)) == nil else { return }
        if connection.member.flatMap({ parting.remove($0) }) == nil {
            tell((connection.member ?? dialled).flatMap { members[$0] }, failure)
        }
        if let dialled, members[dialled] != nil { rest(dialled) }
        guard let member = connection.member else { return }
        if accepted[member] === connection {
            accepted[member] = nil
            // This side had given up its dial for that connection.
            if dials[member] == nil, member > members.own, isKept(member) { rest(member) }
        }
        receiver?.connectionClosed(member)
    }
}
