import Dialects
import Environment
import ISO8583
import Primitives

/// Watches the writes to the acquirer: only the node that owns a region's links writes, one at a
/// time. The nodes report when their ownership begins; writes are seen on their way to the network,
/// as they would leave the machine.
///
/// Leases promise it without any slack: an owner writes its last byte before the next one begins.
// Proof of `Sendable`: a world and all its loops run on one thread.
final class LinkWatch: @unchecked Sendable {
    private let world: World
    /// The newest term in which a region's links are owned, with the owner.
    private var newest: [String: (term: Term, node: String)] = [:]
    /// The newest term in which a node owned a region's links.
    private var terms: [String: [String: Term]] = [:]
    private var found: [String: Int] = [:]
    private(set) var writeCount = 0
    /// Gets each message of the standard dialect that a node writes.
    var onMessage: ((Message) -> Void)?

    init(_ world: World) {
        self.world = world
    }

    var violations: [String] {
        found.sorted { $0.key < $1.key }.map { "\($0.key), \($0.value) times" }
    }

    /// A node begins to own a region's links.
    func began(_ region: String, _ term: Term, node: String) {
        terms[node, default: [:]][region] = term
        if let owner = newest[region], owner.term >= term { return }
        newest[region] = (term, node)
        world.note("\(node) owns the links of \(region) in term \(term)")
    }

    /// The node's network, seen by the watch.
    func network(_ network: any Network, of node: String) -> any Network {
        WatchedNetwork(network: network, watch: self, node: node)
    }

    fileprivate func term(of region: String, at node: String) -> Term? {
        terms[node]?[region]
    }

    fileprivate func sawWrite(of node: String, region: String, term: Term) {
        writeCount += 1
        guard let owner = newest[region], owner.term > term else { return }
        let text =
            "P2 \(node) wrote to the links of \(region) in term \(term), "
            + "and \(owner.node) owns them in \(owner.term)"
        found[text, default: 0] += 1
    }
}

private struct WatchedNetwork: Network {
    let network: any Network
    let watch: LinkWatch
    let node: String

    func listen(
        on address: SocketAddress, onAccept: @escaping @Sendable (any ByteStream) -> Void
    ) throws(NetworkError) -> any StreamListener {
        try network.listen(on: address, onAccept: onAccept)
    }

    func connect(
        to address: SocketAddress, timeout: Duration,
        completion: @escaping @Sendable (Result<any ByteStream, NetworkError>) -> Void
    ) {
        guard address == GatewayWorld.acquirerAddress else {
            return network.connect(to: address, timeout: timeout, completion: completion)
        }
        network.connect(to: address, timeout: timeout) { [watch, node] result in
            completion(
                result.map { WatchedStream(stream: $0, watch: watch, node: node) })
        }
    }
}

/// A stream to the acquirer. The sign-on, with which it begins, names the region.
// Proof of `Sendable`: a world and all its loops run on one thread.
private final class WatchedStream: ByteStream, @unchecked Sendable {
    private let stream: any ByteStream
    private let watch: LinkWatch
    private let node: String
    /// Of the owner that opened the stream.
    private var place: (region: String, term: Term)?

    init(stream: any ByteStream, watch: LinkWatch, node: String) {
        self.stream = stream
        self.watch = watch
        self.node = node
    }

    func start(_ handler: any ByteStreamHandler) { stream.start(handler) }
    var unsentByteCount: Int { stream.unsentByteCount }
    func pauseReading() { stream.pauseReading() }
    func resumeReading() { stream.resumeReading() }
    func close() { stream.close() }
    func abort() { stream.abort() }

    func write(_ bytes: [UInt8]) {
        if place == nil, let region = Self.region(in: bytes),
            let term = watch.term(of: region, at: node)
        {
            place = (region, term)
        }
        if let place { watch.sawWrite(of: node, region: place.region, term: place.term) }
        if let onMessage = watch.onMessage { Self.messages(in: bytes).forEach(onMessage) }
        stream.write(bytes)
    }

    private static func messages(in bytes: [UInt8]) -> [Message] {
        var decoder = FrameDecoder(.link)
        decoder.feed(bytes)
        var messages: [Message] = []
        while case .message(let content)? = try? decoder.next(),
            let message = try? Codec.decode(content, specification: Dialect.standard.specification)
        {
            messages.append(message)
        }
        return messages
    }

    private static func region(in bytes: [UInt8]) -> String? {
        guard let element = messages(in: bytes).first?.text(.privateData), element.hasPrefix("91")
        else { return nil }
        return String(element.dropFirst(4))
    }
}
