import Admin
import Clearing
import CommandKit
import ConfigText
import Connectors
import Gateway
import Glibc
import Payments
import Primitives
import Reconciliation
import Recovery
import Settings
import Vault

/// `sunny reconcile --adopt`. Every step may be repeated, so an interrupted run is started again.
/// A source whose journal or list is not at hand keeps a window of doubt.
///
///     the original is silent ─▶ take over ─▶ payments ─▶ payouts ─▶ shut out ─▶ open
struct Adoption {
    struct Report: Encodable {
        /// The period whose idempotency keys are lost.
        var keysLostFrom: String
        let keysLostUntil: String
        var revocationsAndErasures = 0
        var payments = 0
        var payouts = 0
        var conflicts: [String] = []
        /// Later fraud rules and settings that the cluster lacks.
        var dropped: [String] = []
        /// Refunds, payouts and deferred payments that wait for an operator.
        var held: [String] = []
        let warning = RestoreTasksPage.lostHolds
        var isOpen = false
        var original: OriginalFence.Report?
        /// The sources whose records have yet to pass the window of doubt.
        var doubts: [DoubtEntry] = []
        /// Those of them whose lost sales wait for `sunny backup confirm-identity`.
        var identitiesToConfirm: [String] = []

        private var opening: String {
            guard !doubts.isEmpty else {
                return "the cluster is open; sunny reconcile compares once the files are read"
            }
            let identities = identitiesToConfirm.map {
                "lost sales at \($0) wait in breaks: if the original had this cluster's identity "
                    + "there, run sunny backup confirm-identity \($0)\n"
            }
            return doubts.map {
                "window of doubt at \($0.source), from \($0.from) until \($0.until): "
                    + "it awaits \($0.awaits ?? "nothing")\n"
            }.joined() + identities.joined()
                + "the cluster is open; payouts, and refunds and captures of older payments, "
                + "may wait for those records: see sunny backup window"
        }

        var text: String {
            let end =
                isOpen
                ? opening
                : "the cluster stays closed: resolve the conflicts, or add --accept-conflicts"
            let remedy =
                """
                decide each held order with sunny settlement resend or fail, once the cluster is \
                open
                """
            let heldLines = held.map { "held: \($0)" } + (held.isEmpty ? [] : [remedy])
            let conflictLines = conflicts.map { "conflict: \($0)" }
            return
                ([
                    "adopted \(payments) payments, \(payouts) payouts, "
                        + "and \(revocationsAndErasures) changes of keys, settings and persons",
                    "idempotency keys are lost from \(keysLostFrom) until \(keysLostUntil)",
                    warning,
                ] + DroppedText.lines(dropped) + heldLines + conflictLines + (original?.lines ?? [])
                + [end])
                .joined(separator: "\n")
        }
    }

    private let node: AdminOption
    private let page: RestorePage
    /// Of the founding. A node passes records on to the descendants of the shard that they name.
    private let shardCount: Int
    /// The start of the records to adopt: the restored moment, or an earlier restore's open window.
    private let since: Timestamp
    private var books: BookFetcher?
    private let acquirers: [AdoptionJournal]
    private let banks: [AdoptionJournal]
    private var report: Report
    private var darkLinks: Set<String> = []

    /// They fit one step. The nodes read the lists of further accounts after the opening.
    private static let coveredCountMax = 1000
    /// More have one cause.
    private static let conflictCountMax = 1000

    init(
        _ node: AdminOption, books: () throws -> BookFetcher?, acquirers: [AdoptionJournal],
        banks: [AdoptionJournal]
    ) throws {
        let page: RestorePage = try node.page("restore")
        guard let time = page.restoredTo, !page.closedShards.isEmpty else {
            throw CommandFailure(
                .usage, "the cluster is open, and adopts nothing", remedy: "leave --adopt out")
        }
        for (option, names, given) in [
            ("journal", page.links, acquirers), ("bank", page.banks, banks),
        ] where page.doubts == nil {
            guard let missing = Set(names).subtracting(given.map(\.name)).min() else { continue }
            throw CommandFailure(
                .usage, "money may have moved at \(missing), and its journal is not named",
                remedy:
                    "name it: --\(option) \(missing)=FILE; or run sunny cluster version --raise, "
                    + "after which none is needed")
        }
        do { self.books = try books() } catch let failure as CommandFailure where page.doubts != nil
        {
            Console.complain("\(failure.what); their books are read after the opening")
            self.books = nil
        }
        (self.node, self.page, self.acquirers, self.banks) = (node, page, acquirers, banks)
        shardCount = try page.foundingShards ?? node.page().shards.count
        if !OutputOption.isJSONAsked,
            try node.page().version ?? 0 < ClusterFeature.restoreNotices.version.rawValue
        {
            Console.complain(
                "sunny: warning: in this cluster version no merchant is told of the restore, and "
                    + "no renewal waits: interrupt this, and run sunny cluster version --raise")
        }
        let earlier = (page.doubts ?? []).filter(\.isOpen).map(\.fromMilliseconds).min()
        since = Timestamp(milliseconds: min(time, earlier ?? time) - Doubt.marginMilliseconds)
        report = Report(
            keysLostFrom: CivilText.text(Timestamp(milliseconds: time)),
            keysLostUntil: CivilText.text(CivilClock.now))
    }

    /// - Parameter unknown: compares all sides, and names what only the others have. It reads all
    ///   payments, and is called only for a cluster that cannot keep a window of doubt.
    mutating func run(
        _ fence: OriginalFence, acceptsConflicts: Bool, unknown: () throws -> [String]
    ) throws -> Report {
        let last = try acquirers.map { try $0.lastMessage() }
        let listed = try listings()
        let journals = acquirers.map(\.name)
        try fence.checkWord(page, journals: journals, books: books, listed: Set(listed.keys))
        // This cluster sends nothing, and one that runs sends echo tests.
        let silence = page.echoMilliseconds * 3 / 2 + 1000
        Console.progress("listening for the original at the acquirers, for \(silence / 1000) s")
        for _ in 0..<silence / 100 {
            usleep(100_000)
            try checkSilence(since: last)
        }
        Console.progress("reading the original's later log")
        let steps = AdoptionSteps(closedShards: page.closedShards)
        try steps.takeOver {
            report.revocationsAndErasures += try send(
                $0 == .takeOver ? .takeOver : .check, $0, to: $1)
        }
        for journal in acquirers { try adoptPayments(of: journal) }
        try adoptPayments(listed)
        for journal in banks { try adoptPayouts(of: journal) }
        if page.doubts != nil { try summarize() }
        if report.conflicts.isEmpty, page.doubts == nil { note(try unknown()) }
        guard report.conflicts.isEmpty || acceptsConflicts else { return report }
        try checkSilence(since: last)
        let relisted = try listings()
        guard relisted.allSatisfy({ listed[$0]?.count ?? $1.count == $1.count }) else {
            throw CommandFailure(
                .tryAgain, "the original still runs: a processor lists new payments",
                remedy: Self.remedy)
        }
        // A processor may have gone dark meanwhile.
        try fence.checkWord(page, journals: journals, books: books, listed: Set(relisted.keys))
        try fence.shutOut { try checkSilence(since: last) }
        // A bank's statements so far lack the debits that it has yet to book.
        let covered =
            (acquirers + banks).map(\.name)
            + Set(listed.keys).subtracting(books?.bankAccounts ?? []).sorted()
        let named = page.doubts == nil ? nil : Array(covered.prefix(Self.coveredCountMax))
        try steps.open(covered: named) { _ = try send(.open, $0, to: $1) }
        report.isOpen = true
        nameWindow()
        return report
    }

    /// Adds what the shards have replayed. The journals come first, as they confirm held orders.
    private mutating func summarize() throws {
        var ends: [Int64] = []
        for shard in page.closedShards {
            guard let replay = try step(.takeOver, .summary, to: shard).replay else { continue }
            ends.append(replay.through)
            report.payments += replay.payments
            report.payouts += replay.payouts
            report.held += replay.held
        }
        if let end = ends.min() {
            report.keysLostFrom = CivilText.text(Timestamp(milliseconds: end))
        }
    }

    /// The cluster is open by now, so a shard that does not answer is no failure of the command.
    private mutating func nameWindow() {
        guard page.doubts != nil else { return }
        guard let doubts = (try? node.page("restore") as RestorePage)?.doubts else {
            return Console.complain("the window of doubt cannot be shown: run sunny backup window")
        }
        report.doubts = doubts.filter(\.isOpen)
        let links = page.linksWithTerminals ?? []
        report.identitiesToConfirm = report.doubts.map(\.source).filter { links.contains($0) }
    }

    private static let remedy = "a copy never opens beside its original: stop that, and try again"

    private func checkSilence(since last: [Int64]) throws {
        for (journal, number) in zip(acquirers, last) where try journal.lastMessage() != number {
            throw CommandFailure(
                .tryAgain, "the original still runs: \(journal.name) gets its messages",
                remedy: Self.remedy)
        }
    }

    private mutating func adoptPayments(of journal: AdoptionJournal) throws {
        let shardCountNow = try node.page().shards.count
        let hasTerminals = page.linksWithTerminals?.contains(journal.name) == true
        // First, as an adopted payment may need a STAN for a message that was never sent.
        if hasTerminals { try keepSTANs(of: journal) }
        var batches: [Int: (records: [HostRecord], byteCount: Int)] = [:]
        func flush(_ shard: Int) throws {
            let records = batches.removeValue(forKey: shard)?.records ?? []
            let ask: BackupAsk =
                records.allSatisfy(\.isPlain)
                ? .adopt(records.map(\.record), payouts: []) : .adoptNamed(records)
            report.payments += try send(.payments, ask, to: shard)
            Console.progress("\(journal.name): \(report.payments) payments adopted")
        }
        try journal.forEachRecord(since: since, hasTerminals: hasTerminals) { found in
            let own =
                found.names.first.map { TerminalBook.shard(ofSTAN: $0.stan, of: shardCount) }
                ?? AcquirerTrace.shard(ofReference: found.record.reference).map(Int.init)
            guard let own, own < shardCountNow else {
                return note(["\(journal.name) \(found.record.reference): it is not this cluster's"])
            }
            guard page.closedShards.contains(own) else { return }
            batches[own, default: ([], 0)].records.append(found)
            batches[own]?.byteCount += found.encoded.count
            if batches[own]?.byteCount ?? 0 >= AdoptionSteps.batchByteCount { try flush(own) }
        }
        for shard in batches.keys.sorted() { try flush(shard) }
    }

    /// Tells the shards which STANs of assigned terminals the original has used lately.
    private mutating func keepSTANs(of journal: AdoptionJournal) throws {
        let window = Int64(TerminalBook.windowHours) * 3_600_000
        let start = max(since, CivilClock.now.advanced(byMilliseconds: -window))
        let sent = try journal.stans(since: start, shardCount: shardCount)
        for shard in page.closedShards {
            var rest = sent[shard, default: []][...]
            while !rest.isEmpty {
                // Each may change the row of a terminal, and all go into one entry.
                let batch = Array(rest.prefix(200))
                rest = rest.dropFirst(batch.count)
                _ = try send(.terminals, .keepSTANs(link: journal.name, batch), to: shard)
            }
        }
    }

    /// Merchants' own accounts keep their windows of doubt. A merchant writes what it likes there,
    /// which must not keep the cluster closed.
    private var accounts: [String] {
        (books?.accounts ?? []).filter { page.doubts == nil || BookSource($0)?.merchant == nil }
    }

    /// By account, the captures and refunds with a reference since the restored moment.
    private mutating func listings() throws -> [String: [BookLine]] {
        var all: [String: [BookLine]] = [:]
        let since = since
        for account in accounts {
            all[account] = try fetch(account) {
                try $0.listing(of: account, since: since.milliseconds)
            }?.filter {
                $0.reference != nil
            }
        }
        return all
    }

    /// Nil for books that are not at hand. A link that has failed is not asked again, as each of
    /// its accounts would wait for a timeout.
    private mutating func fetch(_ account: String, _ read: (BookFetcher) throws -> [BookLine]?)
        throws -> [BookLine]?
    {
        let link = BookSource(account)?.link ?? account
        guard let books, !darkLinks.contains(link) else { return nil }
        do { return try read(books) } catch let failure as CommandFailure where page.doubts != nil {
            Console.complain("\(failure.what); the nodes read them after the opening")
            darkLinks.insert(link)
            return nil
        }
    }

    /// From an account's listing, or else from the batches that the restored cluster has not read.
    private mutating func adoptPayments(_ listed: [String: [BookLine]]) throws {
        guard books != nil else { return }
        let read = try (node.page("settlement") as SettlementPage).accounts ?? []
        for account in accounts {
            guard let source = BookSource(account) else { continue }
            var lines = listed[account] ?? []
            if listed[account] == nil {
                let last = read.first { $0.name == account }?.lastBatch
                var fault: String?
                _ = try fetch(account) { books in
                    fault = try books.forEachBatch(of: account, after: last) { lines += $1 }
                    return nil
                }
                // The window of doubt outlasts it.
                if page.doubts != nil { fault = nil }
                note(fault.map { ["\(account): a batch is refused: \($0)"] } ?? [])
            }
            let steps = AdoptionSteps(closedShards: page.closedShards)
            try steps.adopt(ProcessorRecord.all(in: lines, of: source)) {
                report.payments += try send(.payments, $0, to: $1)
            }
        }
    }

    private mutating func adoptPayouts(of journal: AdoptionJournal) throws {
        var batches: [Int: [BankOrder]] = [:]
        func flush(_ shard: Int) throws {
            report.payouts += try send(
                .payouts, .adopt([], payouts: batches.removeValue(forKey: shard) ?? []), to: shard)
        }
        try journal.forEachPayout { line in
            guard let shard = PayoutID(line.reference)?.stem.slot.shard(of: shardCount) else {
                return
            }
            batches[shard, default: []].append(BankOrder(bank: journal.name, line: line))
            // Each takes two commits, which may cross an ocean.
            if batches[shard]?.count == 20 { try flush(shard) }
        }
        for shard in batches.keys.sorted() { try flush(shard) }
    }

    /// Returns the number of objects that the step has changed.
    private mutating func send(_ action: AdoptionInput.Action, _ ask: BackupAsk, to shard: Int)
        throws -> Int
    {
        try step(action, ask, to: shard).count
    }

    private mutating func step(_ action: AdoptionInput.Action, _ ask: BackupAsk, to shard: Int)
        throws -> RestorePage.Step
    {
        let body = Hexadecimal.text(ask.encoded)
        let input = AdoptionInput(shard: shard, digest: AdminCall.digest(of: Array(body.utf8)))
        while true {
            let answer = try node.change(
                action, input, body: body,
                remedy: ask == .checkOriginal ? Self.remedy : "run the same command again to resume"
            )
            guard let step = JSON.decode(RestorePage.Step.self, Array(answer.line.utf8)) else {
                throw node.noAnswer(try node.address())
            }
            note(step.conflicts)
            guard !step.isWorking else { continue }
            if ask == .takeOver {
                let unknown = "any later fraud rules, payment links and risk models"
                report.dropped = DroppedText.merged(report.dropped + (step.dropped ?? [unknown]))
            }
            return step
        }
    }

    private mutating func note(_ conflicts: [String]) {
        report.conflicts += conflicts.prefix(Self.conflictCountMax - report.conflicts.count)
    }
}
