import Cluster
package import Environment
package import Payments
package import Primitives
import Records

/// The services of one gateway, in the order of the node's list, and the rounds of their chores.
package actor ShardServices: LoopActor {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let host: ShardHost
    private let workGuard: WorkGuard
    /// Empty outside the gateway's life: services and their gateway hold each other.
    private var list: [any ShardService] = []
    private var isOpen = false
    /// Whether a round of chores runs, or waits for the cluster's time.
    package private(set) var isWorking = false
    private var hasChores = false

    init(_ host: ShardHost, _ workGuard: WorkGuard, loop: any NodeLoop) {
        (self.host, self.workGuard, self.loop) = (host, workGuard, loop)
    }

    /// Loop only.
    package nonisolated var all: [any ShardService] { onLoop { $0.list } }

    /// The service of a type, or with a role. Loop only.
    package nonisolated func first<Service>(_ type: Service.Type) -> Service? {
        all.lazy.compactMap { $0 as? Service }.first
    }

    func install(_ services: [any ShardService]) { list = services }

    func open() async {
        guard !list.isEmpty else { return }
        isOpen = true
        for service in list { await service.open() }
    }

    func end() {
        for service in list.reversed() { service.end() }
        (list, isOpen) = ([], false)
    }

    /// The service that answers a message.
    private func answerer(of message: [UInt8]) -> (any AnsweringService)? {
        list.lazy.compactMap { $0 as? any AnsweringService }
            .first { message.starts(with: $0.askTag) }
    }

    func answer<Ask: ServiceAsk>(_ ask: Ask, deadline: MonotonicInstant) async -> Ask.Answer? {
        guard let service = answerer(of: Ask.tag),
            let mark = workGuard.beginUnlessHeld(.ask(to: service, host.group, { ask.message }))
        else { return nil }
        defer { mark.end() }
        return await service.answer(local: ask, deadline: deadline)
    }

    package func answer(message: [UInt8], deadline: MonotonicInstant) async -> [UInt8]? {
        guard let service = answerer(of: message),
            let mark = workGuard.beginUnlessHeld(.ask(to: service, host.group, { message }))
        else { return nil }
        defer { mark.end() }
        return await service.answer(message: message, deadline: deadline)
    }

    package func eraseCopies(of owner: MerchantMode) async -> Bool {
        for service in list where await !service.eraseCopies(of: owner) { return false }
        return !list.isEmpty
    }

    func refusal(of record: MerchantRecord) async -> Refusal? {
        for service in list { if let found = await service.refusal(of: record) { return found } }
        return nil
    }

    func perform(_ command: MoneyCommand, _ request: MerchantRequest, _ key: KeyFacts) async
        -> CommandReply
    {
        for service in list {
            if let reply = await service.perform(command, request, key) { return reply }
        }
        return .failure(.unavailable)
    }

    func perform(due object: DueObject) async {
        if object.kind == nil {
            for service in list { await service.perform(due: PaymentID(stem: object.stem)) }
        }
        for id in object.records {
            await list.first { $0.dueKinds.contains(id.kind) }?.perform(due: id)
        }
    }

    /// The earliest time at which a service's chores may find work without a further entry.
    func nextWork() async -> Timestamp? {
        var times: [Timestamp] = []
        for service in list { if let time = await service.nextWork() { times.append(time) } }
        return times.min()
    }

    func testClockMoved() async {
        for service in list { await service.testClockMoved() }
        wake()
    }

    /// Starts a round of chores, or another after the present one. Loop only.
    package nonisolated func wake() {
        onLoop { services in
            services.hasChores = true
            guard !services.isWorking, services.isOpen else { return }
            services.isWorking = true
            services.loop.spawn { await services.work() }
        }
    }

    private func work() async {
        defer { isWorking = false }
        await first((any ArchiveRole).self)?.untilRead()
        while hasChores, isOpen {
            // Nothing is due by an uncertain clock, and the shard is not at rest meanwhile.
            guard host.clusterTime.isKnown else {
                await loop.sleep(for: .milliseconds(500))
                continue
            }
            hasChores = false
            for service in list {
                let mark = workGuard.beginUnlessHeld(.chores(of: service, host.group))
                if mark != nil { await service.doChores() }
                mark?.end()
            }
        }
    }
}
