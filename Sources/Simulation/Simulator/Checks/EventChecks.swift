import Chaos
import Payments
import Primitives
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
    /// The shop's newest event when the last copy opened. A copy repeats no earlier delivery.
    private var newestAtOpening: UInt64?
    private var isOpen = false
    /// From then on no restore can undo a listed event.
    private var isFinished = false
    private var book: EventBook { run.gateway.hooks.book }

    /// The API lists events for 30 days.
    private static let listedMilliseconds = 29 * CivilDay.milliseconds
    /// As long as an event is retried that was refused three times.
    private static let deliveryMax = Duration.seconds(1000)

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
        guard !run.scenario.firstVersion.supports(.events) else { return try awaitEvents() }
        run.world.spawn("the events") { [self] in
            try awaitEvents()
            early = Set(try GatewaySnapshot.read(run.gateway).payments.map(\.id))
        }
    }

    private func awaitEvents() throws {
        try run.desk.wait("the start of events") {
            shop?.isListening != false
                && run.gateway.nodes.allSatisfy { $0.topology?.version.supports(.events) ?? true }
        }
        isOpen = true
    }

    func willRestore() { shop?.stop() }

    func didRestore() {
        newestAtOpening = .max
        shop?.newestEvent { [self] in newestAtOpening = $0 ?? 0 }
    }

    func finish() throws {
        try run.desk.wait("the shop's back office") { isOpen && shop?.isDone != false }
        isFinished = true
        try list()
    }

    /// Reads the new events. Called between the jumps of the clock, which let older ones expire.
    func list() throws {
        guard isFinished else { return }
        let oldest = run.calendar.now.advanced(byMilliseconds: -Self.listedMilliseconds)
        if lastListing < oldest { horizon = oldest }
        lastListing = run.calendar.now
        for (place, client) in clients.enumerated() {
            let known = listed[place].keys.max() ?? 0
            var cursor = ""
            pages: while true {
                let page = try client.get("/v1/events", "limit=\(cursor.isEmpty ? 5 : 50)" + cursor)
                for event in page["data"]?.elements ?? [] {
                    guard let id = event["id"]?.text, let number = EventID(id)?.number,
                        number > known
                    else { break pages }
                    (listed[place][number], cursor) = (
                        EventBook.Told(event), "&starting_after=\(id)"
                    )
                }
                if page["has_more"] != .bool(true) { break }
            }
        }
    }

    func violations(in books: Books) throws -> [String] {
        try list()
        var found: [String] = []
        for (place, merchant) in run.gateway.merchants.enumerated() {
            let payments = books.payments.filter {
                $0.id.stem.slot == merchant.id.stem.slot && !$0.isLive
                    && !early.contains($0.id)
            }
            found += EventBook.faults(of: listed[place], payments.filter { $0.created >= horizon })
            if place == 0, shop != nil { found += try deliveryFaults(payments) }
        }
        return found
    }

    private func deliveryFaults(_ payments: [Payment]) throws -> [String] {
        let newest = max(listed[0].keys.max() ?? 0, book.deliveries.keys.max() ?? 0)
        guard newest > 0 else { return [] }
        // A restore leaves a gap in the numbers, and so do events that expire within one jump.
        let floor = newestAtOpening ?? (horizon > run.world.parameters.wallStart ? book.first : nil)
        var missing: [UInt64] {
            listed[0].keys.filter { $0 > floor ?? 0 && book.deliveries[$0] == nil }.sorted()
        }
        let end = run.world.elapsed + Self.deliveryMax
        while floor == nil ? !book.isWhole(through: newest) : !missing.isEmpty,
            run.world.elapsed < end
        {
            try run.world.run(for: .milliseconds(500))
        }
        guard floor != nil else { return book.violations(newest: newest, payments: payments) }
        return book.faults.map { "P8 \($0)" }
            + (missing.isEmpty ? [] : ["P8 the listed events \(missing.prefix(5)) never came"])
    }
}
