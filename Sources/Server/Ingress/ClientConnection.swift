import MerchantAPI
import NIOCore
import Synchronization

/// Why a listener closed a connection; a label of `sunny_http_connections_dropped_total`.
package enum ConnectionDrop: String, Sendable {
    case slowHead = "slow_head"
    case addressLimit = "address_limit"
    case listenerFull = "listener_full"
    case proxyHeader = "proxy_header"
    case untrustedProxy = "untrusted_proxy"
}

/// The state that the connections of one listener share, across the threads that read them.
package final class ListenerConnections: Sendable {
    let options: IngressOptions
    let proxies: Proxies
    let headTimeout: TimeAmount
    let idleTimeout: TimeAmount
    let onDrop: @Sendable (ConnectionDrop) -> Void
    fileprivate let table: Mutex<ConnectionTable<ChannelPipeline>>

    package init(_ options: IngressOptions, onDrop: @escaping @Sendable (ConnectionDrop) -> Void) {
        self.options = options
        proxies = options.proxies
        headTimeout = TimeAmount(options.headTimeout)
        idleTimeout = TimeAmount(options.idleTimeout)
        self.onDrop = onDrop
        table = Mutex(
            ConnectionTable(
                countMax: options.connectionCountMax, waitingCountMax: options.waitingCountMax))
    }
}

/// One connection as its gate and its responders know it.
package final class ClientConnection: Sendable {
    /// The connection whose requests the current task answers.
    @TaskLocal static var current: ClientConnection?

    let listener: ListenerConnections
    let peer: IPAddress?
    /// Whether the peer is a proxy, whose connections are those of many clients.
    private let isProxy: Bool
    private let peerText: String?
    /// The client that a PROXY header has named.
    private let relayed = Mutex<String?>(nil)
    /// In the listener's table; 0 until it is there.
    private let id = Atomic<UInt64>(0)
    private let isAuthenticated = Atomic(false)

    package init(from address: String?, to listener: ListenerConnections) {
        let peer = address.flatMap { IPAddress($0) }
        self.listener = listener
        self.peer = peer
        peerText = peer?.description ?? address
        isProxy = listener.proxies.sendHeader || listener.proxies.trusts(peer)
    }

    /// The address of a request's client, for every limit and for fraud screening.
    package func client(forwardedFor: @autoclosure () -> [String]) -> String? {
        guard isProxy else { return peerText }
        if listener.proxies.sendHeader { return relayed.withLock { $0 } ?? peerText }
        return listener.proxies.client(forwardedFor: forwardedFor())?.description ?? peerText
    }

    /// A request has shown valid credentials: the connection is never evicted from now on.
    package func authenticate() {
        guard !isAuthenticated.exchange(true, ordering: .relaxed) else { return }
        listener.table.withLock { $0.authenticate(id.load(ordering: .relaxed)) }
    }

    func relay(_ client: IPAddress) { relayed.withLock { $0 = client.description } }

    func open(_ channel: any Channel) {
        let pipeline = channel.pipeline
        let added = listener.table.withLock { $0.add(pipeline) }
        id.store(added.id, ordering: .relaxed)
        added.evicted?.fireUserInboundEventTriggered(ConnectionDrop.listenerFull)
    }

    /// Counts the connection against its client's address, where that is known before a head.
    func beginWait() {
        guard !isAuthenticated.load(ordering: .relaxed),
            let client = isProxy ? relayed.withLock({ $0 }) : peerText
        else { return }
        let address = IPAddress.subscriber(of: client)
        let evicted = listener.table.withLock {
            $0.beginWait(id.load(ordering: .relaxed), at: address)
        }
        evicted?.fireUserInboundEventTriggered(ConnectionDrop.addressLimit)
    }

    func endWait() { listener.table.withLock { $0.endWait(id.load(ordering: .relaxed)) } }

    func close() { _ = listener.table.withLock { $0.remove(id.load(ordering: .relaxed)) } }
}
