package import Connectors
package import Environment
import ISO20022
package import Links
package import Payments
package import Primitives

/// Adds the payer's IBAN to an order, and delivers it to the bank's folder. The link is up while
/// that folder can be written.
package actor DebitTransport: LinkTransport {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let connector: DebitConnector
    private let parts: TransportParts
    package private(set) var state = LinkStatus.Connection.opening
    /// Also the calls that hang in the folder's mount, and were given up.
    package private(set) var inFlightCount = 0
    private var waiting: [UInt64: Resumption<Result<OrderFolder.Fate?, FileError>?>] = [:]
    private var callCount: UInt64 = 0
    private var isStopped = false
    /// Once it was seen, a missing folder is an unmounted volume, which no bank reads.
    private var hasSeenFolder = false
    /// Until then the same is assumed, so that a peer which has the folder takes over.
    private let mayCreateFrom: MonotonicInstant

    /// One thread writes them, with some syncs each: more would outlast their timeout.
    private static let inFlightCountMax = 256
    /// Time for two searches among the peers.
    private static let mountPatience = Duration.seconds(8)

    package init(_ connector: DebitConnector, _ parts: TransportParts) {
        self.connector = connector
        self.parts = parts
        loop = parts.loop
        mayCreateFrom = parts.loop.now + (parts.owner.term > 1 ? Self.mountPatience : .zero)
    }

    package func start() {
        loop.spawn {
            while !isStopped, state != .up {
                let token = Base62.random(16, from: parts.random)
                let fate = await run { folder throws(FileError) in
                    try folder.probe(token: token)
                    return .closed
                }
                guard fate == nil else { return set(.up) }
                await loop.sleep(for: .seconds(2))
            }
        }
    }

    package func stop() {
        (isStopped, state) = (true, .down)
        parts.metrics.linkIsUp(parts.options.name, parts.region, false)
    }

    package func probe() async -> Bool {
        guard let folders = parts.folders, let path = connector.folder else { return false }
        let token = Base62.random(16, from: parts.random)
        return await folders.worker.run(on: loop) {
            let folder = OrderFolder(path, in: folders.files)
            return (try? folder.isPresent()) == true && (try? folder.probe(token: token)) != nil
        }
    }

    /// The folder decides between an order and its close.
    package func timeToWait(behind original: LinkOrder.ReversedRequest) -> Duration? { nil }

    package func send(
        _ message: LinkMessage, card: OpenCard?, subject: LinkSubject?, sendBy: MonotonicInstant
    ) async -> LinkReply {
        guard inFlightCount < Self.inFlightCountMax else { return .notSent(.refused) }
        guard let profile = connector.profile, loop.now < sendBy,
            let request = try? DebitMessage(encoded: message.bytes)
        else { return .notSent(.impossible) }
        guard parts.mayWrite() else { return .notSent(.elsewhere) }
        let (id, bytes): (String, [UInt8]?)
        switch request {
        case .close(let debit): (id, bytes) = ("\(DebitReference(debit, isRefund: false))", nil)
        case .order(let order), .keyed(let order, _, _):
            // A refund to an erased account is closed, unless it was delivered before.
            let iban = card?.number.reveal { String(decoding: $0, as: UTF8.self) }
            id = "\(order.id)"
            bytes = iban.map { order.document(iban: $0, from: profile, at: loop.wallTime) }
        }
        let (token, now) = (Base62.random(16, from: parts.random), loop.wallTime.seconds)
        let fate = await run { folder throws(FileError) in
            guard let bytes else { return try folder.close(id) }
            guard case .keyed(_, let key, let reference) = request else {
                return try folder.deliver(bytes, id: id, token: token)
            }
            guard try folder.claim(key, for: id, at: now) else { return .repeated }
            // A restored cluster finds the payment of a lost debit by this beginning.
            return try folder.deliver(bytes, id: id, token: "\(reference)\(token)")
        }
        parts.metrics.messageSent(link: parts.options.name)
        let connection = LinkConnection(group: parts.owner.group, term: parts.owner.term, stream: 1)
        guard let fate else { return .unanswered(.connectionLost, connection: connection) }
        return .answered(LinkMessage(fate.encoded), connection: connection)
    }

    /// Nil after an error or the link's timeout. The link is then down until a probe succeeds.
    private func run(
        _ work: @escaping @Sendable (OrderFolder) throws(FileError) -> OrderFolder.Fate
    ) async -> OrderFolder.Fate? {
        guard let folders = parts.folders, let path = connector.folder,
            inFlightCount < Self.inFlightCountMax
        else { return nil }
        (callCount, inFlightCount) = (callCount + 1, inFlightCount + 1)
        let call = callCount
        let timer = loop.schedule(after: parts.options.answerTimeout) { [self] in
            onLoop { $0.waiting.removeValue(forKey: call)?.resume(returning: nil) }
        }
        defer { timer.cancel() }
        let mayCreate = !hasSeenFolder && loop.now >= mayCreateFrom
        let result = await loop.suspend { resumption in
            waiting[call] = resumption
            folders.worker.submit {
                let folder = OrderFolder(path, in: folders.files)
                let result = Result { () throws(FileError) -> OrderFolder.Fate? in
                    if !mayCreate, try !folder.isPresent() { return nil }
                    return try work(folder)
                }
                return (result, isPresent: (try? folder.isPresent()) == true)
            } then: { [self] result, isPresent in
                onLoop {
                    if isPresent { $0.hasSeenFolder = true }
                    $0.inFlightCount -= 1
                    $0.waiting.removeValue(forKey: call)?.resume(returning: result)
                }
            }
        }
        switch result {
        case .success(let fate?)?: return fate
        case .success(nil)?: set(.down, because: "\(path)/in is missing: mount or create it")
        case .failure(let error)?: set(.down, because: "\(error)")
        case nil: set(.down, because: "its folder does not answer")
        }
        return nil
    }

    private func set(_ next: LinkStatus.Connection, because reason: String = "") {
        guard !isStopped, next != state else { return }
        let (name, wasUp) = (parts.options.name, state == .up)
        state = next
        parts.metrics.linkIsUp(name, parts.region, next == .up)
        parts.onNotice(
            next == .up
                ? .up(link: name, region: parts.region)
                : .cannotConnect(link: name, region: parts.region, reason: reason))
        if wasUp { start() }
    }
}

extension LinkOptions {
    /// A link that collects debits at a bank.
    package init(name: String, isLive: Bool, _ debits: DebitConnector, creditor: Creditor) {
        self.init(name: name, address: SocketAddress(host: "folder", port: 0), isLive: isLive)
        (connector, ownConnector) = (DebitConnector.kind, debits)
        (methods, self.creditor) = ([.sepaDebit], creditor)
        (takesCardNumbers, wantsCardInAdvices) = (false, true)
    }
}
