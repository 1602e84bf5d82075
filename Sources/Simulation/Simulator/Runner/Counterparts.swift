import BackOffice
import Bank
import Chaos
import Clearing
import Connectors
import Links
import Node
import Payments
import Primitives
import ProcessorHost
import Processors
import Treasury
import WebWire

/// The other parties of a plan's links, and the bank, with their journals.
final class Counterparts {
    let processors: [WorldProcessor]
    /// May be changed before the start. Unused in a plan without an ISO 8583 host.
    var hostLink: LinkOptions
    let witness = ProcessorWitness()
    let balancer: WorldBalancer
    let folders: SimulatedFolders
    let bank: SimulatedProcess
    /// Nil for a bank with the gateway's own format.
    let style: MessageStyle?
    /// Each claims the requests for which its workload plays the payers.
    var ownPayers: [(ProcessorLine) -> Bool] = []
    private let plans: [LinkPlan]
    private let gateway: GatewayWorld
    private let bankJournal: FileJournal
    private var requests: Set<String> = []

    /// More than all refunds and disputes together.
    static let largeAmount: Int64 = 2_000_000

    init(_ cluster: ChaosCluster, _ gateway: GatewayWorld) throws {
        let (world, host) = (gateway.world, cluster.host)
        (self.gateway, plans) = (gateway, cluster.links)
        var link = gateway.link()
        processors = try cluster.links.compactMap { plan in
            guard let kind = ProcessorKind(rawValue: plan.kind.rawValue) else { return nil }
            let processor = try WorldProcessor(
                kind, name: plan.name, payee: plan.paysMerchant ? .merchant : .gateway,
                takesCardNumbers: plan.takesCardNumbers, isLive: plan.isLive, gateway)
            // As with real processes.
            processor.link.answerTimeout = link.answerTimeout
            if !plan.kind.takesCards, let connector = WorldProcessor.connector(of: kind) {
                processor.link.methods = connector.abilities.methods.filter { $0 != .card }
            }
            processor.link.take(plan.options)
            processor.account.settings.hasDailyReports =
                processor.link.hasExternalSettlement == true
            return processor
        }
        link.take(host?.options ?? [:])
        hostLink = link
        style =
            cluster.options.flag("iso20022")
            ? MessageStyle(isOld: world.seed & 1 == 1, batches: world.seed & 2 == 2) : nil
        folders = try SimulatedFolders(
            world, isMapped: host?.options.flag("mapped") ?? false, speaksISO20022: style != nil)
        folders.isFaulty = false
        folders.otherSources =
            (host == nil ? [] : [folders.sources[0]]) + processors.compactMap(\.source)
        bankJournal = try FileJournal(path: nil)
        bank = world.addProcess("bank")
        balancer = WorldBalancer(gateway)
    }

    var hasHost: Bool { processors.count < plans.count }

    /// In the plan's order.
    var links: [LinkOptions] { plans.indices.map { processor(ofLink: $0)?.link ?? hostLink } }

    /// The first of its kind.
    func processor(_ kind: ProcessorKind) -> WorldProcessor? {
        processors.first { $0.kind == kind }
    }

    /// By its place in the plan; nil for the host.
    func processor(ofLink place: Int) -> WorldProcessor? {
        processors.first { $0.process.name == plans[place].name }
    }

    func start() {
        balancer.start()
        folders.startBank(on: bank, bankJournal, style: style)
        for processor in processors {
            processor.boot(witness, seed: derivedSeed(gateway.world.seed, processor.process.name))
        }
    }

    /// Pays each request once. Every other debit stays under way until its bank settles.
    func playPayers() {
        for processor in processors where !processor.link.takesCardNumbers {
            processor.peek()
            for line in processor.lines
            where line.kind == .request && requests.insert(line.reference).inserted {
                if processor.kind == .sepa, line.amount % 800 == 0 { continue }
                if ownPayers.contains(where: { $0(line) }) { continue }
                let path = PayerPage.url(of: line.reference, at: "")
                processor.take(WebRequest("POST", path, body: Array("act=pay".utf8)))
            }
        }
    }

    /// A sale of another system at the same account.
    func sellBesideGateway(at processor: WorldProcessor, _ amount: Int64, currency: String) {
        let key = processor.account.apiKey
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

    func bankLines() throws -> [ClearingLine] { try bankJournal.files().flatMap(\.lines) }

    func openBreaks() throws -> [ClearingBreak] {
        var breaks: [ClearingBreak] = []
        for case .breaks(let all) in try SimulatedOperator(gateway: gateway).operate({
            try await MoneyOperations($0).ask(.breaks(areOpen: true))
        }) {
            breaks += all
        }
        return breaks
    }
}

extension LinkOptions {
    fileprivate mutating func take(_ options: PlanOptions) {
        answerTimeout = options.time("timeout") ?? answerTimeout
        quietPeriod = options.time("quiet") ?? quietPeriod
        archivesFirst = options.flag("archive_first")
        hasExternalSettlement = Bool(options["external_settlement"] ?? "false")
    }
}
