import Archive
import CardFiles
import Cluster
import Deliveries
import Gateway
import Insight
import Invoicing
import Keyring
import Lifecycle
import Links
import Mailing
import MerchantAPI
import Mover
import PayerPages
import Payments
import Primitives
import Queries
import Recovery
import Setups
import StoredCards
import Telemetry
import Treasury
import Vault

/// The services of the merchants' shards.
struct ServiceList: ServiceSource {
    /// Nil on a node that sends no webhooks.
    private let webhooks: WebhookParts?
    private let mail: MailParts?
    private let exchange: ExchangeParts?
    private let further: @Sendable (ShardGateway) -> [any ShardService]
    /// Nil without a destination for backups.
    private let archive: NodeArchiver?
    private let cards: NodeCards

    init(
        _ configuration: NodeConfiguration, _ environment: NodeEnvironment, _ cluster: ClusterNode,
        activity: MerchantActivity, gate: StartGate, cards: NodeCards, metrics: MetricRegistry
    ) {
        self.cards = cards
        webhooks = environment.webhooks.map {
            WebhookParts(
                sender: $0,
                render: { [pdfs = environment.pdfs] in
                    EventRendering.body(of: $0, in: $1, access: $2, hasPDFs: pdfs?.works == true)
                }, activity: activity)
        }
        let watched = WatchedRelay(environment.mail, probe: environment.mailProbe, cluster.reach)
        let parts = MailParts(
            sender: watched ?? environment.mail, origin: configuration.api.mailOrigin,
            metrics: metrics, wording: MailText.wording, page: { $0.payerURL })
        mail = environment.hasOutbox ? parts : nil
        (exchange, further) = (environment.exchange, configuration.furtherServices)
        archive = Self.archiveParts(configuration, environment, gate).map {
            NodeArchiver($0, cluster)
        }
    }

    /// In the order in which they begin, and do their chores.
    func services(of shard: ShardGateway) -> [any ShardService] {
        let list: [(any ShardService)?] = [
            SearchService(shard),
            Scheduler(shard),
            ExpiryService(shard),
            SetupService(shard),
            InvoicingService(shard),
            SubscriberService(shard),
            RenewalWaitService(shard),
            LakeService(shard),
            FilingService(shard),
            PostingService(shard),
            ExposureService(shard),
            ModelService(shard),
            PackService(shard),
            SplitService(shard),
            BackupService(shard, exchange: exchange),
            ArchiveGuard(shard),
            ReportService(shard),
            RetentionService(shard),
            MentionService(shard),
            ErasureService(shard),
            PrivacyService(shard),
            NoticeService(shard),
            StoredCardService(shard),
            StopLiftService(shard),
            AccountUseService(shard),
            MoverService(shard),
            CardFileService(shard, vault: cards),
            Treasury(shard, exchange: exchange),
            AsideBreaks(shard),
            EarlyLineService(shard),
            mail.map { MailService(shard, parts: $0) },
            webhooks.map { DeliveryService(shard, parts: $0) },
        ]
        return further(shard) + list.compactMap { $0 }
    }

    func replicaServices(of shard: MerchantShard) -> [any ReplicaService] {
        [SplitStarter(shard)] + (archive.map { [Archiver($0, at: shard)] } ?? [])
    }

    func answer(
        _ query: MerchantQuery, by asker: MerchantAsker, from replica: Replica<GatewayMachine>,
        _ gateway: ShardGateway?, deadline: MonotonicInstant
    ) async -> QueryReply {
        let scan = ListScan(replica, gateway, deadline: deadline)
        guard case .move(let call) = query, call.reachesSource else {
            return await replica.answer(query, by: asker, scan)
        }
        // Any query checks the caller's key.
        if case .failure(let failure) = await replica.answer(.account, by: asker, scan) {
            return .failure(failure)
        }
        return await gateway?.services.first(MoverService.self)?
            .answer(call, of: MerchantMode(asker), deadline: deadline) ?? .failure(.unavailable)
    }

    private static func archiveParts(
        _ configuration: NodeConfiguration, _ environment: NodeEnvironment, _ gate: StartGate
    ) -> ArchiveParts? {
        guard let (objects, logs, bases) = environment.archive else { return nil }
        let keys = environment.vault.keys
        return ArchiveParts(
            objects: SealedStore(
                objects: objects, cluster: configuration.backup.cluster, sealer: keys,
                random: environment.random), logWorker: logs, baseWorker: bases,
            state: environment.store, files: environment.fileSystem,
            spool: configuration.dataDirectory + "/snapshots",
            interval: configuration.backup.interval,
            retention: Int64(configuration.keyPolicy.backupDays) * CivilDay.milliseconds,
            keysInUse: { keys.keyring.versionsInUse }, halt: environment.halt, gate: gate,
            linksArchivedFirst: Set(configuration.links.filter(\.archivesFirst).map(\.name)))
    }
}
