import AdyenConnector
import Bank
import Clearing
import Connectors
import DebitLink
import Environment
import Gateway
import ISO20022
import Links
import Node
import Payments
import PaystackConnector
import PixConnector
import Primitives
import ProcessorHost
import Processors
import Records
import StripeConnector
import WebWire

/// A simulated processor or bank on a machine of its own, with the link that leads to it.
// Proof: a world and all its loops run on one thread.
final class WorldProcessor: @unchecked Sendable {
    let kind: ProcessorKind
    let process: SimulatedProcess
    var link: LinkOptions
    /// A bank for debits has a folder, and no credential.
    private(set) var source: ClearingSource?
    private(set) var credential: CredentialChange?
    /// Set before the start: the time between two looks of its host at the clock.
    var tick = Duration.milliseconds(500)
    /// Set before the start: takes the place of its kind's processor.
    var own: (any SimulatedProcessor)?
    /// As of the last `look` or `peek`.
    private(set) var lines: [ProcessorLine] = []
    private(set) var acts: [(act: ProcessorAct, payment: String)] = []
    private(set) var waitingNoticeCount = 0
    private(set) var savedCards: [SimulatedSavedCard] = []
    /// May be changed before the start.
    var account: ProcessorAccount
    /// Further accounts, with the credentials of those that the gateway uses.
    private(set) var others: [(account: ProcessorAccount, credential: CredentialChange?)] = []
    private unowned let gateway: GatewayWorld
    private var host: ProcessorHost?
    /// The lines that its control port was sent.
    private(set) var told: [String] = []
    /// Whether a fault may have dropped a notice.
    private(set) var hasLostNotices = false
    var isLive: Bool { account.isLive }

    init(
        _ kind: ProcessorKind, name: String? = nil, payee: Payee, takesCardNumbers: Bool,
        isLive: Bool = false,
        _ gateway: GatewayWorld
    ) throws {
        let name = name ?? kind.rawValue
        let merchant = payee == .merchant ? gateway.merchant : nil
        self.kind = kind
        self.gateway = gateway
        process = gateway.world.addProcess(name)
        account = kind.account
        if isLive { (account.isLive, account.apiKey) = (true, Self.liveKey(of: kind)) }
        if kind != .pix { account.name = "Shop" }
        account.takesCardNumbers = takesCardNumbers
        account.settings.managedPayments = derivedSeed(gateway.world.seed, "managed") % 2 == 0
        account.noticeURLs = [
            "\(WorldBalancer.origin)/notices/\(name)" + (merchant.map { "/\($0)" } ?? "")
        ]
        if let connector = Self.connector(of: kind) {
            link = LinkOptions(
                name: name, kind: kind.rawValue, connector, isLive: isLive,
                addresses: [.payments: HTTPURL("http://\(name):80")!])!
            credential = CredentialChange(
                link: name, merchant: merchant, by: "operator", .set(kind.credential(of: account)))
        } else {
            (link, source) = try Self.debits(name)
        }
        link.payee = payee
        link.takesCardNumbers = takesCardNumbers
        // Short, so that a close and a fallback fit into a caller's deadline.
        link.answerTimeout = .seconds(3)
        link.quietPeriod = .seconds(1)
    }

    private static func liveKey(of kind: ProcessorKind) -> String {
        kind == .stripe ? "sk_live_simulated" : kind.account.apiKey + "Live"
    }

    /// Opens a further account at a Stripe or an Adyen, before the start.
    ///
    /// - Parameter merchant: nil for an account in test mode that the gateway does not know.
    func addAccount(of merchant: MerchantID?) {
        if let merchant, account(of: merchant) != nil { return }
        var other = merchant == nil ? kind.account : account
        let number = others.count + 2
        (other.name, other.apiKey) = ("Shop\(number)", other.apiKey + "\(number)")
        other.noticeSecret = other.noticeSecret.dropLast() + "\(number)"
        other.noticeURLs =
            merchant.map { ["\(WorldBalancer.origin)/notices/\(link.name)/\($0)"] } ?? []
        let credential = merchant.map {
            CredentialChange(
                link: link.name, merchant: $0, by: "operator", .set(kind.credential(of: other)))
        }
        others.append((other, credential))
    }

    /// Nil for a merchant without an account of its own.
    func account(of merchant: MerchantID) -> ProcessorAccount? {
        credential?.merchant == merchant
            ? account : others.first { $0.credential?.merchant == merchant }?.account
    }

    static func connector(of kind: ProcessorKind) -> (any WebConnector)? {
        switch kind {
        case .stripe: StripeConnector()
        case .adyen: AdyenConnector()
        case .pix: PixConnector()
        case .paystack: PaystackConnector()
        case .sepa: nil
        }
    }

    private static func debits(_ name: String) throws -> (LinkOptions, ClearingSource?) {
        var profile = try BankProfile(name: "Sunny", account: SimulatedDebitBank.account, bic: nil)
        profile.creditorID = SimulatedDebitBank.creditorID
        var connector = DebitConnector()
        (connector.folder, connector.profile) = ("/\(name)", profile)
        let creditor = Creditor(name: profile.name, identifier: SimulatedDebitBank.creditorID)!
        return (
            LinkOptions(name: name, isLive: false, connector, creditor: creditor),
            ClearingSource(
                name: name, isBank: false, isLive: false, folder: ClearingFolder("/\(name)"),
                profile: profile)
        )
    }

    func start(_ witness: ProcessorWitness? = nil, seed: UInt64) throws {
        boot(witness, seed: seed)
        try giveCredentials()
    }

    /// - Parameter witness: of a Stripe or an Adyen.
    func boot(_ witness: ProcessorWitness?, seed: UInt64) {
        process.start { [unowned self] incarnation in
            var options = ProcessorHost.Options(
                id: link.name, address: SocketAddress(host: link.name, port: 80),
                accounts: [account] + others.map(\.account), seed: seed)
            options.tick = tick
            let processor: any SimulatedProcessor =
                switch (kind, own == nil ? witness : nil) {
                case (.stripe, let witness?): Witnessed<SimulatedStripe>(by: witness)
                case (.adyen, let witness?): Witnessed<SimulatedAdyen>(by: witness)
                default: own ?? kind.processor
                }
            let host = ProcessorHost(
                processor, options: options, loop: incarnation.loop, network: incarnation.network)
            self.host = host
            incarnation.loop.start(host) { [unowned self] host in
                do { try host.start() } catch { incarnation.halt.halt("\(error)") }
                guard let source, let folders = gateway.folders else { return }
                FolderCourier(source.folder, in: folders, worker: incarnation.makeWorker())
                    .start(for: host, every: .milliseconds(300))
            }
        }
    }

    /// Waits until the cluster has them.
    func giveCredentials() throws {
        for case let change? in [credential] + others.map(\.credential) {
            _ = try SimulatedOperator(gateway: gateway).operate {
                try await CredentialStore($0).change(change)
                return []
            }
        }
    }

    /// Copies the host's journal, as soon as the world runs.
    func look() { perform { [unowned self] in copy($0) } }

    /// The same now, between two steps.
    func peek() {
        guard let host, let loop = process.incarnation?.loop else { return }
        gateway.world.peek(on: loop) { host.onLoop { copy($0) } }
    }

    private func copy(_ host: isolated ProcessorHost) {
        (lines, acts, waitingNoticeCount) = (host.lines, host.acts, host.waitingNoticeCount)
        savedCards = host.savedCards
    }

    /// As an operator does in Adyen's Customer Area, also for past days.
    func generateDailyReports() {
        guard !account.settings.hasDailyReports else { return }
        account.settings.hasDailyReports = true
        let accounts = [account] + others.map(\.account)
        perform { $0.set(accounts: accounts) }
    }

    /// Takes a request of another caller than the gateway.
    func take(_ request: WebRequest) {
        guard let host else { return }
        process.incarnation?.loop.start(host) { await $0.take([request]) { _ in } }
    }

    /// Its journal is in its memory, so it only closes its port and its connections.
    func takeDown() {
        hasLostNotices = true
        perform { $0.stop() }
    }

    func bringUp() {
        perform { [unowned self] host in
            guard host.address == nil else { return }
            do { try host.start() } catch { process.halted("\(error)") }
        }
    }

    /// Performs a line of its control port.
    func tell(_ line: String) {
        told.append(line)
        if line.hasPrefix("notices never") { hasLostNotices = true }
        perform { [unowned self] host in
            do { try host.perform(line: line) } catch { process.halted("\(line): \(error)") }
        }
    }

    func perform(_ work: @escaping @Sendable (isolated ProcessorHost) -> Void) {
        guard let host else { return }
        process.incarnation?.loop.start(host) { work($0) }
    }
}
