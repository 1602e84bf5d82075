import Cluster
import Connectors
import Environment
import Gateway
import Links
import Payments
import Primitives
import Records
import StateStore

/// Removes released cards at their processors. The scheduler repeats a removal whose entry stays.
///
///     released ─▶ no payment or setup is in flight with it ─▶ remove ─▶ gone ─▶ no entry
actor CardRemover: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let shard: ShardGateway
    /// The first failure of each removal in this term.
    private var failures: [PaymentMethodID: MonotonicInstant] = [:]
    /// The methods of payments and setups in flight, and the start of the read that found them.
    private var inUse: (methods: Set<PaymentMethodID>, read: Int) = ([], 0)
    private var readCount = 0
    private var isReading = false

    /// A challenge has ended by then. A payment that is undecided for longer is being reversed.
    private static let useMillisecondsMax = CivilDay.milliseconds
    /// The time that an operator has to bring a link or a credential back.
    private static let unreachableMillisecondsMax = 7 * CivilDay.milliseconds
    /// Some hundred kilobytes. Only the oldest failure is shown.
    private static let failureCountMax = 4096

    init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    var longestFailure: Duration { failures.values.min().map { loop.now - $0 } ?? .zero }

    func forget(_ method: PaymentMethodID) { failures[method] = nil }

    func remove(_ entry: StoredCardEntry) async {
        guard let released = entry.released else { return forget(entry.method) }
        let age = shard.clock.now(isLive: entry.owner.isLive).milliseconds - released.milliseconds
        if age < Self.useMillisecondsMax, await isInUse(entry) { return }
        let (link, name) = (entry.reference.link, entry.reference.name)
        // A payment that was adopted after a restore has a method of its own for a card that pays.
        if await shard.replica.storedCards(named: name).contains(where: { $0.released == nil }) {
            return await drop(entry)
        }
        guard await isReachable(entry) else {
            guard age >= Self.unreachableMillisecondsMax else { return fail(entry) }
            shard.onNotice(.cardLeft(entry.method, link: link, card: name.method))
            return await end(entry)
        }
        let order = StoredCardOrder(.remove(name), account: entry.account)
        switch await ProcessorCards(shard).send(order, to: link) {
        case .gone: await end(entry)
        case .found, .unknown: fail(entry)
        }
    }

    private func fail(_ entry: StoredCardEntry) {
        guard !shard.hasEnded, failures[entry.method] == nil, failures.count < Self.failureCountMax
        else { return }
        failures[entry.method] = loop.now
        shard.onNotice(.cardNotRemoved(entry.method, link: entry.reference.link))
    }

    /// From here on the trail, and no longer the entry, leads a card file's row to the method.
    private func end(_ entry: StoredCardEntry) async {
        let trail = CardTrail(entry.reference.name, of: entry.owner)
        if await trail.lead(to: entry.method, in: shard) { await drop(entry) }
    }

    private func drop(_ entry: StoredCardEntry) async {
        forget(entry.method)
        await shard.remove(.storedCard(entry), in: .method(entry.method))
    }

    /// Whether the link and the account's credential still exist.
    private func isReachable(_ entry: StoredCardEntry) async -> Bool {
        let (directory, link) = (shard.routing.directory, entry.reference.link)
        guard directory.cardLink(link, isLive: entry.owner.isLive) != nil else { return false }
        return await directory.hasCredential(at: link, of: entry.account)
    }

    // MARK: Payments in flight

    private func isInUse(_ entry: StoredCardEntry) async -> Bool {
        // A command may have read the method before its release, and not have committed yet.
        await shard.finishCommands(of: entry.owner.merchant)
        // Removals that wait together share the next read.
        let needed = readCount + 1
        while inUse.read < needed, !shard.hasEnded {
            if isReading { await loop.sleep(for: .milliseconds(20)) } else { await readUses() }
        }
        return shard.hasEnded || inUse.methods.contains(entry.method)
    }

    private func readUses() async {
        (isReading, readCount) = (true, readCount + 1)
        var methods: Set<PaymentMethodID> = []
        for case .payment(let recorded) in await shard.replica.openAggregates(.payment) {
            let payment = recorded.payment
            if case .processing(let number) = payment.status {
                methods.insert(payment.attempts[number].method.id)
            }
        }
        let setups = await shard.replica.openAggregates(AggregateKind(.setupIntent))
        for case .record(.setupIntent(let intent)) in setups {
            if let method = intent.method { methods.insert(method.id) }
        }
        (inUse, isReading) = ((methods, readCount), false)
    }
}

extension ShardGateway {
    /// Removes a finished order, unless it has changed meanwhile.
    nonisolated func remove(_ order: MerchantRecord, in lane: Lane) async {
        let key = AggregateKey.record(order, in: group)
        await lanes.holding {
            [lane]
        } _: {
            guard await replica.fetch(key)?.record == order else { return }
            _ = await proposeCertainly([.removed([RowName(key)])])
        }
    }
}

extension LinkDirectory {
    /// The link of this name and mode, if its processor keeps cards.
    nonisolated func cardLink(_ name: String, isLive: Bool) -> LinkOptions? {
        allLinks.first {
            $0.name == name && $0.isLive == isLive
                && (connector(of: name) as? any WebConnector)?.storedCards != nil
        }
    }
}
