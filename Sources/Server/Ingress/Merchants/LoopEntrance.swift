package import Edge
import Environment
package import MerchantAPI
package import MerchantConsole
import NIOCore

/// The services behind the merchants' listener.
package enum MerchantDestination: Sendable {
    case member(MerchantService, ConsoleService)
    case edge(EdgeService)
}

/// Answers each request in a task of its own on the node's loop. A request changes threads twice:
///
///     the connection's thread: read, parse ─▶ the node's loop ─▶ the connection's thread: write
actor LoopEntrance: LoopActor, MerchantEntrance {
    /// The replies of this turn for one thread.
    private struct Outbox {
        let thread: any EventLoop
        var replies: [@Sendable () -> Void]
    }

    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let destination: MerchantDestination
    private var outboxes: [Outbox] = []

    init(_ destination: MerchantDestination) {
        switch destination {
        case .member(let service, _): loop = service.loop
        case .edge(let edge): loop = edge.loop
        }
        self.destination = destination
    }

    nonisolated var hasForeignMerchants: Bool {
        switch destination {
        case .member(let service, _): service.hasForeignMerchants
        case .edge(let edge): edge.hasForeignMerchants
        }
    }

    nonisolated func respond(
        to request: APIRequest, on thread: any EventLoop,
        reply: @escaping @Sendable (APIResponse) -> Void
    ) {
        loop.post { self.onLoop { $0.start(request, thread, reply) } }
    }

    nonisolated func check(
        _ head: APIRequest, isUpload: Bool, on thread: any EventLoop,
        reply: @escaping @Sendable (APIResponse?) -> Void
    ) {
        loop.post { self.onLoop { $0.start(head, isUpload: isUpload, thread, reply) } }
    }

    private func start(
        _ request: APIRequest, _ thread: any EventLoop,
        _ reply: @escaping @Sendable (APIResponse) -> Void
    ) {
        loop.spawn {
            let answer = await self.answer(request)
            self.send(to: thread) { reply(answer) }
        }
    }

    private func start(
        _ head: APIRequest, isUpload: Bool, _ thread: any EventLoop,
        _ reply: @escaping @Sendable (APIResponse?) -> Void
    ) {
        loop.spawn {
            let answer = await self.check(head, isUpload: isUpload)
            self.send(to: thread) { reply(answer) }
        }
    }

    /// Keeps a reply until the end of the turn: the answers to one commit then wake a thread once.
    private func send(to thread: any EventLoop, _ reply: @escaping @Sendable () -> Void) {
        if outboxes.isEmpty { loop.atEndOfTurn { self.onLoop { $0.flush() } } }
        if let place = outboxes.firstIndex(where: { $0.thread === thread }) {
            outboxes[place].replies.append(reply)
        } else {
            outboxes.append(Outbox(thread: thread, replies: [reply]))
        }
    }

    private func flush() {
        for outbox in outboxes {
            outbox.thread.execute { for reply in outbox.replies { reply() } }
        }
        outboxes.removeAll(keepingCapacity: true)
    }

    private func answer(_ request: APIRequest) async -> APIResponse {
        switch destination {
        case .member(let service, let console) where ConsoleService.serves(request.path):
            await answer(request, by: console, behind: service.firewall)
        case .member(let service, _): await service.respond(to: request)
        case .edge(let edge): await edge.respond(to: request)
        }
    }

    private func answer(
        _ request: APIRequest, by console: ConsoleService, behind firewall: FrontDoor?
    ) async -> APIResponse {
        guard let firewall, var passage = firewall.begin(request) else {
            return await console.respond(to: request)
        }
        defer { firewall.end(passage, request) }
        let exposure = FirewallAnswers.exposure(of: request)
        if let refusal = await firewall.refusal(&passage, request, exposure) { return refusal }
        let response = await console.respond(to: request)
        return await firewall.review(response, &passage, request, exposure)
    }

    private func check(_ head: APIRequest, isUpload: Bool) async -> APIResponse? {
        switch destination {
        case .member(let service, let console):
            if ConsoleService.serves(head.path) { return await console.refusal(ofHead: head) }
            if isUpload, let answer = await service.refusal(ofUpload: head) { return answer }
            return await service.misdirection(of: head)
        case .edge(let edge): return await edge.refusal(ofHead: head, isUpload: isUpload)
        }
    }
}
