import MerchantAPI
import MerchantConsole
import Node
import Payments
import Requests
import Settings

/// All routes of a node's admin port.
package enum AdminRoutes {
    private static let inputs: [any AdminInput.Type] = [
        TransferInput.self, MemberInput.self, SwitchInput.self, VersionInput.self,
        RevocationInput.self, ShardInput.self, ReleaseInput.self, EdgeInput.self,
        LinkInput.self, LinkCredentialInput.self, LinkCheckInput.self, StopLiftInput.self,
        MerchantInput.self, IdentityInput.self, KeyInput.self, KeyRevocationInput.self,
        ExemptionInput.self, ControlInput.self, PriceInput.self,
        ClosingInput.self, TeamInput.self, OAuthInput.self,
        VaultKeyInput.self, ErasureInput.self, BackupInput.self, AdoptionInput.self,
        DoubtInput.self, RenewalWaitInput.self, DebtInput.self,
        ClockInput.self, BreakInput.self, SkipInput.self, PayoutPlanInput.self,
        PeriodInput.self, HoldInput.self, HitInput.self, AssessmentInput.self, TotalsInput.self,
        ModelInput.self, PackInput.self, PieceInput.self, RulePackInput.self, FeatureInput.self,
        FirewallModeInput.self, FirewallRuleInput.self, FirewallItemInput.self, DecoyInput.self,
        LimitInput.self, BanInput.self, ResumptionInput.self,
        RetryInput.self, TimersInput.self,
        CardBookInput.self, CardRunInput.self, CardPieceInput.self,
    ]

    package static let changes = inputs.flatMap { AdminChange.all(of: $0) }

    static let pages: [AdminPage] = [
        .page("assessments", .open) { host, _ in
            await host.assessments.page(of: host.node).map(JSON.line)
        },
        .page("audit", .init(needsSignature: AuditPage.needsSignature)) {
            await AuditPage($0.served, $1, signsReads: $0.file.operators.signReads).map(JSON.page)
        },
        .page("backups", .open) { host, _ in JSON.line(await BackupPage(host.node)) },
        .page("books", .closed) { await BooksPage($0.node, $1).map(JSON.line) },
        .page("card-files", .closed) { await CardFilesPage($0.node, $1).map(JSON.line) },
        .page("changes", .closed) { JSON.line(await ChangesPage($0.node, $1)) },
        .page("chart", .closed) { await ChartAnswers.page($0.console, $1) },
        .page("cluster", .open) { host, _ in JSON.page(await ClusterPage(host.served)) },
        .page("controls", .closed) { await ControlsPage($0.node, $1).map(JSON.line) },
        .page("credentials", .open) { host, _ in JSON.line(await CredentialsPage(host.node)) },
        .page("debts", .closed) { await DebtsPage($0.node, $1).map(JSON.line) },
        .page("edges", .open) { host, _ in JSON.line(await EdgesPage(host.node)) },
        .page("exposure", .closed) { await ExposurePage($0.node, $1).map(JSON.line) },
        .page("features", .open) { JSON.line(await FeaturesPage($0.node, $1)) },
        .page("fee-statement", .closed) { await FeeStatementPage($0.node, $1).map(JSON.line) },
        .page("filings", .closed) { await FilingsPage($0.node, $1).map(JSON.line) },
        .page("firewall", .open) { await FirewallPage.json($0.node, $1) },
        .page("link-check", .open) { JSON.line(await LinkCheckPage($0.node, $1)) },
        .page("links", .open) { host, _ in JSON.page(await LinksPage(host.node)) },
        .page("merchant-list", .closed) { await MerchantListPage($0.node, $1).map(JSON.line) },
        .page("merchants", .open) { host, _ in await MerchantsPage(host.node).map(JSON.page) },
        .page("oauth", .open) { await OAuthPage($0.node, $1).map(JSON.line) },
        .page("packs", .open) { host, _ in await PacksPage(host.node).map(JSON.line) },
        .page("payment", .closed) { await PaymentStories($1, $0.node).map(JSON.page) },
        .page("payout-list", .closed) { await PayoutListPage($0.node, $1).map(JSON.line) },
        .page("payout-overview", .closed) { await PayoutOverviewPage($0.node, $1).map(JSON.line) },
        .page("payout-plan", .open) { await PayoutPlanPage($0.node, $1).map(JSON.page) },
        .page("peer", peerAccess) {
            await $0.node.pages.page($1["page"] ?? "", of: $1["node"] ?? "")
        },
        .page("plan", planAccess) { JSON.line(await PlanPage($0.node, $1)) },
        .page("postings", .closed) { JSON.line(await PostingsPage($0.node, $1)) },
        .page("ranges", .open) { JSON.line(await RangesPage($0.node, $1)) },
        .page("rates", .open) { host, _ in JSON.line(await RatesPage(host.node)) },
        .page("release", .open) { host, _ in await ReleasePage(host.node).map(JSON.line) },
        .page("replica", .closed) { await ReplicaPage($0.node, $1).map(JSON.line) },
        .page("restore", .open) { host, _ in
            await RestorePage(host.node, host.file.configuration).map(JSON.line)
        },
        .page("restore-tasks", .closed) { host, _ in
            await RestoreTasksPage(host.node, host.file.configuration).map(JSON.line)
        },
        .page("retention", .closed) { await RetentionPage.json($0.node, $1) },
        .page("risk", .open) { host, _ in JSON.line(await RiskPage(host.node)) },
        .page("routes", .open) { _, _ in JSON.page(changes.map(Listing.init)) },
        .page("routing", .open) { host, _ in JSON.line(await RoutingPage(host.node)) },
        .page("rule-packs", .closed) { host, _ in await RulePacksPage(host.node).map(JSON.line) },
        .page("safeguards", .open) { host, _ in JSON.line(await host.safeguards()) },
        .page("sanctions", .closed) { await SanctionsPage($0.node, $1).map(JSON.line) },
        .page("settlement", .closed) { await SettlementPage($0.node, $1).map(JSON.page) },
        .page("slots", .open) { host, _ in await host.node.heldSlots().map(JSON.line) },
        .page("team", .open) { await TeamPage($0.node, $1).map(JSON.line) },
        .page("totals", .closed) { await TotalsPage.json($0.node, $1) },
        .page("vault", .open) { host, _ in
            JSON.page(VaultPage(await VaultOperations(host.node).vaultStatus()))
        },
        .page("work", .open) { host, _ in JSON.line(await WorkPage(host.node)) },
        .dump("attempts") { await RoutedAttempt.lines(of: $0.node, $0.file.configuration) },
        .dump("decisions") { await RiskPage.decisions(of: $0.node) },
        .dump("payments") { await $0.node.paymentLines { JSON.line(PaymentRecord($0)) } },
        .dump("payouts") {
            await MoneyOperations($0.node).recordLines(of: Payout.self) {
                JSON.line(PayoutRecord($0))
            }
        },
        .dump("adjustments") {
            await MoneyOperations($0.node).recordLines(of: Adjustment.self) {
                JSON.line(AdjustmentRecord($0))
            }
        },
    ]

    private static let peerPages = [
        PeerPage("activity", .closed) { $0.node.service.activity.page("activity/" + $1) },
        PeerPage("card-numbers", .open) { host, _ in JSON.line(await CardNumbersPage(host.node)) },
        PeerPage("cluster", .open) { host, _ in JSON.line(await ClusterPage(host.served)) },
        PeerPage("configuration", .open) { host, _ in
            Redaction.configuration(JSON.line(host.file.effective))
        },
        PeerPage("duties", .open) { host, _ in JSON.line(DutiesPage(host)) },
        PeerPage("edges", .closed) { host, _ in
            JSON.line(await EdgesPage.part(of: host.node, called: host.served.name))
        },
        PeerPage("firewall", .closed) { host, _ in JSON.line(await FirewallCounts(host.served)) },
        PeerPage("logs", .open) { Int($1).map($0.logLines) },
        PeerPage("metrics", .open) { host, _ in Array(await host.metrics().utf8) },
        PeerPage("payment", .closed) { await PaymentStories.part($1, $0.node) },
        PeerPage("routing", .open) { host, _ in
            JSON.line(await RoutingPage.Member(host.node, host.file.configuration))
        },
        PeerPage("safeguards", .open) { host, _ in JSON.line(await host.safeguards()) },
        PeerPage("setup", .open) { host, _ in JSON.line(await SetupPage(host)) },
        PeerPage("sources", .open) { host, _ in
            await DutiesPage.sourcesOfLeaders(host.node).map(JSON.line)
        },
        PeerPage("traces", .closed) {
            JSON.line(TraceStory.all(of: $1, in: $0.tracer, node: $0.served.name))
        },
        PeerPage("traps", .open) { host, _ in Array(host.trapTexts.utf8) },
    ]

    /// The plan of an action on a break, a debt or a control names its merchant and amount.
    private static let planAccess = AdminPage.Access { parameters, signsReads in
        signsReads
            && ["settlement/", "debts/", "controls/"].contains {
                parameters["change"]?.hasPrefix($0) == true
            }
    }

    private static let peerAccess = AdminPage.Access { parameters, signsReads in
        (peerPage(parameters["page"] ?? "")?.access ?? .closed).needsSignature([:], signsReads)
    }

    private static func peerPage(_ path: String) -> PeerPage? {
        peerPages.first { $0.name == path.prefix { $0 != "/" } }
    }

    /// Answers another node's request for a page.
    package static func answerPeer(_ path: String, _ host: AdminHost) async -> [UInt8]? {
        await peerPage(path)?.show(host, String(path.drop { $0 != "/" }.dropFirst()))
    }

    /// Whether a page needs no operator, even under `operators.signed_reads`.
    package static func isOpen(page name: String) -> Bool {
        pages.first { $0.name == name }?.access.needsSignature([:], true) == false
    }

    /// A line of `/admin/routes`.
    private struct Listing: Encodable {
        let path: String
        let rule: String
        let fields: [String]

        init(_ change: AdminChange) {
            (path, rule) = ("/admin/" + change.path, change.route.rule.rawValue)
            fields = change.fields
        }
    }
}
