import Chaos
import Clearing
import Payments
import Primitives
import Records
import Topology

/// Compares each merchant's events of test mode with its payments. With `load.webhooks`, the shop's
/// server must also have received all of the shop's, and its back office works meanwhile.
final class EventChecks {
    private unowned let run: SimulationRun
    private let shop: SimulatedShop?
    private let clients: [ShopClient]
    /// For each merchant, the events that the API has listed, by their numbers.
    private var listed: [[UInt64: EventBook.Told]]
    /// Payments that may be older than the version with events, or than the shop's server.
    private var early: Set<PaymentID> = []
    /// Older payments may have events that expired before they were listed.
    private var horizon = Timestamp(milliseconds: 0)
    private var lastListing = Timestamp(milliseconds: 0)
    private var lastOpening = Timestamp(milliseconds: 0)
    private var isOpen = false
    /// From then on no restore can undo a listed event.
    private var isFinished = false
    private var book: EventBook { run.gateway.hooks.book }

    /// The API lists events for 30 days.
    private static let listedMilliseconds = 29 * CivilDay.milliseconds
    /// The closing's day has made every retry due. This leaves room for two more.
    private static let deliveryMax = Duration.seconds(120)

    init(_ run: SimulationRun) {
        self.run = run
        let takesCards = run.scenario.cluster.links.contains(where: \.takesTestCards)
        let roundCount = !takesCards ? 0 : run.scenario.load.duration < .seconds(60) ? 3 : 6
        let seed = derivedSeed(run.world.seed, "shop")
        shop =
            run.scenario.load.hasWebhooks
            ? SimulatedShop(run.gateway, roundCount: roundCount, seed: seed) : nil
        clients = run.gateway.merchants.map {
            ShopClient(run.gateway, secretKey: $0.secretKey, name: "events")
        }
        listed = clients.map { _ in [:] }
    }

    func open() throws {
        shop?.start()
        guard run.scenario.meetsFounding || !run.scenario.firstVersion.supports(.events) else {
            return try awaitEvents()
        }
        run.world.spawn("the events") { [self] in
            try awaitEvents()
            early = Set(try GatewaySnapshot.read(run.gateway).payments.map(\.id))
        }
    }

    private func awaitEvents() throws {
        try run.desk.wait("the start of events") {
            shop?.isListening != false && run.gateway.topology.isFounded
                && run.gateway.nodes.allSatisfy { $0.topology?.version.supports(.events) ?? true }
        }
        isOpen = true
    }

    func willRestore() { shop?.stop() }

    func didRestore() { lastOpening = run.calendar.now }

    func finish() throws {
        try run.desk.wait("the shop's back office", why: { shop?.lastRetry ?? "" }) {
            isOpen && shop?.isDone != false
        }
        isFinished = true
        try list()
    }

    /// Reads the new events. Called between the jumps of the clock, which let older ones expire.
    func list() throws {
        guard isFinished else { return }
        let oldest = run.calendar.now.advanced(byMilliseconds: -Self.listedMilliseconds)
        if lastListing < oldest { horizon = oldest }
        lastListing = run.calendar.now
        for place in clients.indices where place > 0 || !getsAllEvents { try list(at: place) }
    }

    private func list(at place: Int) throws {
        let known = listed[place].keys.max() ?? 0
        let types = EventBook.singleTypes.map { "&types[]=\($0)" }.joined()
        var query = "limit=\(known == 0 ? 100 : 1)"
        while true {
            let page = try clients[place].get("/v1/events", query + types)
            for event in page["data"]?.elements ?? [] {
                guard let id = event["id"]?.text, let number = EventID(id)?.number, number > known
                else { return }
                listed[place][number] = EventBook.Told(event)
                query = "limit=\(known == 0 ? 100 : 20)&starting_after=\(id)"
            }
            guard page["has_more"] == .bool(true) else { return }
        }
    }

    /// Whether the shop's server must get an unbroken sequence, which makes the list needless. A
    /// restore leaves a gap in the numbers, and so do events that expire within one jump.
    private var getsAllEvents: Bool {
        shop != nil && run.operations.restoreCount == 0 && horizon <= run.world.parameters.wallStart
    }

    func violations(in books: Books) throws -> [String] {
        try list()
        var found: [String] = []
        for (place, merchant) in run.gateway.merchants.enumerated() {
            let payments = books.payments.filter {
                $0.id.stem.slot == merchant.id.stem.slot && !$0.isLive
                    && !early.contains($0.id)
            }
            found +=
                try place == 0 && getsAllEvents
                ? sequenceFaults(payments)
                : EventBook.faults(of: listed[place], payments.filter { $0.created >= horizon }) {
                    $0.created < lastOpening || $0.isAdopted
                }
        }
        return try found + (shop == nil || getsAllEvents ? [] : deliveryFaults())
    }

    private func sequenceFaults(_ payments: [Payment]) throws -> [String] {
        let event = try clients[0].get("/v1/events", "limit=1")["data"]?.elements.first
        let listed = event?["id"]?.text.flatMap { EventID($0) }?.number
        guard let newest = listed ?? book.deliveries.keys.max() else {
            return EventBook.faults(of: [:], payments)
        }
        try awaitDeliveries { book.isWhole(through: newest) }
        return book.violations(newest: newest, payments: payments)
    }

    /// A copy owes the events that its original had not delivered, and those of its adoption.
    private func deliveryFaults() throws -> [String] {
        var missing = listed[0].keys.filter { $0 > book.first ?? 0 }.sorted()
        try awaitDeliveries {
            missing.removeAll { book.bodies[listed[0][$0]?.id ?? ""] != nil }
            return missing.isEmpty
        }
        let names = missing.prefix(5).map { "\($0) \(listed[0][$0]?.type ?? "")" }
        return book.faults.map { "P8 \($0)" }
            + (missing.isEmpty ? [] : ["P8 the listed events \(names) never came"])
    }

    private func awaitDeliveries(_ areDone: () -> Bool) throws {
        let end = run.world.elapsed + Self.deliveryMax
        while !areDone(), run.world.elapsed < end { try run.world.run(for: .milliseconds(250)) }
    }
}
