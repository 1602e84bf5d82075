import Environment
import PeerWire
import Primitives

/// One connection to a peer, with its channel and frames. Notifies `PeerConnections` when it ends,
/// once.
actor PeerConnection: LoopActor, ByteStreamHandler, EdgeLine {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let stream: any ByteStream
    private let channel: any SecureChannel
    private let owner: PeerConnections
    private let handshakeTimeout: Duration
    private let silenceMax: Duration
    private var decoder = PeerFrameDecoder()
    private var verified: VerifiedPeer?
    private var memberID: MemberID?
    /// Takes the owner's place where the peer is an edge.
    private weak var edge: (any EdgeReader)?
    private var lastReceived: MonotonicInstant
    private var hasEnded = false
    /// The small frames of this turn, which are encrypted together.
    private var gathered: [UInt8] = []
    private var hasProgressed = false
    /// The last time that a large frame was sent or arriving.
    private(set) var bulkAt: MonotonicInstant?

    /// TCP may need several round trips for a frame of this size.
    private static let bulkByteCount = 64 << 10
    /// A record of TLS.
    private static let gatheredByteCountMax = 16 << 10

    /// The data that may wait to be written: a snapshot's chunks and the appends in flight to one
    /// peer. More messages are dropped, as a network does.
    private static let unsentByteCountMax = 32 << 20

    init(
        loop: any NodeLoop, stream: any ByteStream, channel: sending any SecureChannel,
        owner: PeerConnections, handshakeTimeout: Duration, silenceMax: Duration
    ) {
        self.loop = loop
        self.stream = stream
        self.channel = channel
        self.owner = owner
        self.handshakeTimeout = handshakeTimeout
        self.silenceMax = silenceMax
        lastReceived = loop.now
    }

    /// The peer, once it is verified and known.
    nonisolated var member: MemberID? {
        get { onLoop { $0.memberID } }
        set { onLoop { $0.memberID = newValue } }
    }

    nonisolated var isClassical: Bool { onLoop { $0.channel.isClassical } }
    nonisolated var unsentByteCount: Int { onLoop { $0.stream.unsentByteCount } }

    nonisolated func start() {
        onLoop { connection in
            connection.stream.start(self)
            connection.writeOutgoing()
            connection.loop.schedule(after: connection.handshakeTimeout) { [self] in
                onLoop { $0.checkHandshake() }
            }
        }
    }

    /// False when the frame was dropped.
    nonisolated func write(_ frame: [UInt8]) -> Bool {
        onLoop { connection in
            guard !connection.hasEnded, connection.verified != nil,
                connection.stream.unsentByteCount + frame.count <= Self.unsentByteCountMax
            else { return false }
            if frame.count >= Self.bulkByteCount { connection.bulkAt = loop.now }
            return connection.gather(frame)
        }
    }

    private func gather(_ frame: [UInt8]) -> Bool {
        guard gathered.count + frame.count <= Self.gatheredByteCountMax else {
            sendGathered()
            defer { writeOutgoing() }
            return channel.send(frame)
        }
        if gathered.isEmpty { loop.atEndOfTurn { [self] in onLoop { $0.sendGathered() } } }
        gathered += frame
        return true
    }

    /// A channel rejects so few bytes only when it has ended.
    private func sendGathered() {
        defer { gathered = [] }
        if !hasEnded, !gathered.isEmpty, channel.send(gathered) { writeOutgoing() }
    }

    /// Sends the frames of this turn before it ends.
    nonisolated func flush() {
        onLoop { connection in
            connection.sendGathered()
            connection.stream.sendNow()
        }
    }

    /// Tells the peer that nothing follows, and closes.
    nonisolated func close() {
        onLoop { connection in
            guard !connection.hasEnded else { return }
            connection.sendGathered()
            connection.hasEnded = true
            connection.channel.close()
            connection.writeOutgoing()
            connection.stream.close()
        }
    }

    nonisolated func abort() {
        onLoop { connection in
            connection.hasEnded = true
            connection.stream.abort()
        }
    }

    /// Ends the connection for a reason of this side.
    nonisolated func end(_ failure: PeerConnections.Failure) {
        onLoop { connection in
            guard !connection.hasEnded else { return }
            connection.sendGathered()
            connection.hasEnded = true
            connection.writeOutgoing()
            connection.stream.close()
            if let edge = connection.edge { return edge.lineEnded() }
            connection.owner.onLoop { $0.ended(self, failure) }
        }
    }

    private func writeOutgoing() {
        let bytes = channel.takeOutgoing()
        if !bytes.isEmpty { stream.write(bytes) }
    }

    private func checkHandshake() {
        guard !hasEnded else { return }
        guard memberID != nil || edge != nil else { return end(.handshakeTimedOut) }
        checkSilence()
    }

    private func checkSilence() {
        guard !hasEnded else { return }
        // Without liveness only reports come, five seconds apart.
        let hasLiveness = owner.onLoop { [memberID] in $0.hasLiveness(memberID) }
        let rest = lastReceived + silenceMax * (hasLiveness ? 1 : 2) - loop.now
        guard rest > .zero else { return end(.silent) }
        // A connection does not outlive the certificate that opened it.
        guard let verified, loop.wallTime < verified.validUntil else {
            return end(.certificateOver)
        }
        loop.schedule(after: rest) { [self] in onLoop { $0.checkSilence() } }
    }

    // MARK: The stream

    nonisolated func streamReceived(_ bytes: [UInt8]) {
        onLoop { connection in
            guard !connection.hasEnded else { return }
            connection.lastReceived = connection.loop.now
            connection.take(connection.channel.receive(bytes))
        }
    }

    nonisolated func streamDrained() {}

    nonisolated func streamEnded(_ end: StreamEnd) {
        onLoop { connection in
            guard !connection.hasEnded else { return }
            switch end {
            case .failed(let error): connection.end(.network(error))
            case .closedByPeer, .closedHere:
                connection.take(connection.channel.receiveEnd())
                connection.end(.network(.reset(reason: "closed by the peer")))
            }
        }
    }

    private func take(_ events: [SecureChannelEvent]) {
        writeOutgoing()
        for event in events {
            guard !hasEnded else { return }
            switch event {
            case .established(let peer) where peer.identity.isEdge:
                verified = peer
                edge = owner.onLoop { $0.handOver(self, toEdge: peer) }
            case .received(let bytes) where verified?.identity.isEdge == true:
                edge?.received(bytes)
            case .established(let peer):
                verified = peer
                owner.onLoop { $0.established(peer, self) }
            case .received(let bytes):
                takeFrames(bytes)
            case .closed:
                end(.network(.reset(reason: "closed by the peer")))
            case .failed(let error):
                end(.channel(error))
            }
        }
    }

    /// Whether any part of a frame has arrived since the last call.
    func takeProgress() -> Bool {
        defer { hasProgressed = false }
        return hasProgressed
    }

    private func takeFrames(_ bytes: [UInt8]) {
        decoder.feed(bytes)
        hasProgressed = true
        if decoder.pendingByteCount >= Self.bulkByteCount { bulkAt = loop.now }
        do {
            while !hasEnded, let frame = try decoder.next() {
                let message = try PeerMessage(frame)
                if let memberID {
                    owner.onLoop { $0.received(message, from: memberID) }
                } else if let verified {
                    owner.onLoop { $0.opened(by: message, verified, self) }
                }
            }
        } catch {
            end(.frame)
        }
    }
}
