import Acquirer
import BackOffice
import Bank
import Clearing
import Links
import Node
import Primitives
import ProcessorHost
import Processors
import Treasury
import WebWire

/// The processors and the bank of a world with one currency: their payers, days and journals.
final class Counterparts {
    let processors: [WorldProcessor]
    private(set) var clockLead: Int64 = 0
    private let gateway: GatewayWorld
    private let currency: String
    let balancer: WorldBalancer
    private let bankJournal: FileJournal
    private var requests: Set<String> = []
    private var world: World { gateway.world }
    private var desk: SimulatedOperator {
        SimulatedOperator(gateway: gateway, pauseMax: .milliseconds(500))
    }

    /// More than all refunds and disputes together.
    static let largeAmount: Int64 = 2_000_000

    init(_ gateway: GatewayWorld, _ processors: [WorldProcessor], currency: String) throws {
        (self.gateway, self.processors, self.currency) = (gateway, processors, currency)
        bankJournal = try FileJournal(path: nil)
        balancer = WorldBalancer(gateway)
    }

    /// - Parameter style: of a bank that speaks ISO 20022.
    func start(style: MessageStyle? = nil) throws {
        balancer.start()
        gateway.folders?.startBank(on: world.addProcess("bank"), bankJournal, style: style)
        for processor in processors { try processor.start(seed: world.random.next()) }
    }

    /// Pays each request once. Every other debit stays under way until its bank settles.
    func playPayers() {
        for processor in processors where !processor.link.takesCardNumbers {
            processor.peek()
            for line in processor.lines
            where line.kind == .request && requests.insert(line.reference).inserted {
                if processor.kind == .sepa, line.amount % 800 == 0 { continue }
                let path = PayerPage.url(of: line.reference, at: "")
                processor.take(WebRequest("POST", path, body: Array("act=pay".utf8)))
            }
        }
    }

    /// A sale of another system at the same account.
    func sellBesideGateway(at processor: WorldProcessor, _ amount: Int64) {
        let key = processor.kind.account.apiKey
        let card: JSONValue = [
            "type": "scheme", "number": "4242424242424242", "expiryMonth": "12",
            "expiryYear": "2034",
        ]
        let sale: JSONValue = [
            "merchantAccount": "Shop", "reference": "till", "returnUrl": "https://shop.example",
            "amount": ["value": JSONValue(amount), "currency": .string(currency.uppercased())],
            "paymentMethod": card,
        ]
        let form = "amount=\(amount)&currency=\(currency)&confirm=true&payment_method=pm_card_visa"
        processor.take(
            processor.kind == .stripe
                ? WebRequest(
                    "POST", "/v1/payment_intents?" + form,
                    headers: [("Authorization", "Bearer \(key)")])
                : WebRequest(
                    "POST", "/v72/payments",
                    headers: [("X-API-Key", key), ("Content-Type", "application/json")],
                    body: sale.bytes))
    }

    /// Whether every notice is acknowledged.
    var isQuiet: Bool {
        for processor in processors { processor.peek() }
        return processors.allSatisfy { $0.waitingNoticeCount == 0 }
    }

    /// A processor pays out no negative balance, so a large sale brings the last rows into a batch.
    func closeBatches(afterDays days: Int64) throws {
        try pass(days: days)
        for processor in processors where processor.link.takesCardNumbers {
            sellBesideGateway(at: processor, Self.largeAmount)
        }
        try world.run(for: .milliseconds(1))
        for processor in processors { processor.tell("settle") }
        // Each day is a batch of Pix. A world begins at midnight, and lasts for seconds.
        let yesterday = CivilDay(world.parameters.wallStart.advanced(byMilliseconds: clockLead))
            .advanced(by: -1)
        try desk.wait("the last batches") {
            var names: [String?] = []
            for case .accounts(let all) in try desk.operate({
                try await MoneyOperations($0).ask(.books(.accounts))
            }) {
                names += all.map(\.last)
            }
            return isQuiet
                && processors.allSatisfy { processor in
                    // Statements come as files, and are no batches.
                    if processor.kind == .sepa { return true }
                    let payout = processor.lines.last { $0.kind == .payout }?.payment
                    let last = processor.kind == .pix ? "\(yesterday)" : payout
                    return last != nil && names.contains(last)
                }
        }
    }

    /// Moves the clocks of the processors, and returns their lead.
    func lead(days: Int64) -> Int64 {
        clockLead += days * CivilDay.milliseconds
        for processor in processors {
            processor.perform { [clockLead] in $0.set(clockLead: clockLead) }
        }
        return clockLead
    }

    func pass(days: Int64) throws {
        let lead = lead(days: days)
        _ = try desk.operate {
            try await MoneyOperations($0).setTestClock(lead: lead)
            return []
        }
    }

    func bankLines() throws -> [ClearingLine] { try bankJournal.files().flatMap(\.lines) }

    func openBreaks() throws -> [ClearingBreak] {
        var breaks: [ClearingBreak] = []
        for case .breaks(let all) in try desk.operate({
            try await MoneyOperations($0).ask(.breaks(areOpen: true))
        }) {
            breaks += all
        }
        return breaks
    }

    func check(_ shops: [ShopClient], losesNotices: Bool, isRestored: Bool = false) throws
        -> ActChecks
    {
        let breaks = try openBreaks()
        var held: Int64 = 0
        for shop in shops {
            let balance = try shop.get("/v1/balance")
            held += ["available", "pending"].flatMap { balance[$0]?.elements ?? [] }.sum("amount")
        }
        let books = try GatewaySnapshot.read(gateway)
        for processor in processors { processor.peek() }
        return ActChecks(
            books, breaks: breaks, held: held, processors,

            host: try gateway.acquirerJournal.files.files().flatMap(\.lines), bank: try bankLines(),
            losesNotices: losesNotices, isRestored: isRestored)
    }
}
