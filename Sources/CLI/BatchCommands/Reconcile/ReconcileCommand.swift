import Acquirer
import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Connectors
import Environment
import Glibc
import Payments
import Primitives
import Reconciliation
import Topology

struct ReconcileCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reconcile",
        abstract: "Compare the ledger with acquirers, processors and bank.",
        discussion: """
            EXAMPLE:
              sunny reconcile --dir /tmp/shop
              sunny reconcile --from 2026-12-01 --to 2026-12-31 --dir /tmp/shop
              sunny reconcile --admin 127.0.0.1:8081
              sunny reconcile --admin 127.0.0.1:8081 --journal acquirer=acquirer.sqlite

            If the nodes hold different shards, name all of them with --admin. An ISO 8583 host or \
            a bank is compared by its settlement files or statements. A simulated one is also \
            compared by its journal. The node that owns a processor's link fetches that \
            processor's records, so name that node too. Only --adopt changes anything: see sunny \
            backup window.

            Exit code 0 when all records agree; 1 when there is a mismatch (a break); 75 when \
            there is no break, but payments are still in flight after --timeout or a restore's \
            window of doubt is open; 69 when a node does not answer.
            """)

    @Option(help: "A demo's folder.", completion: .directory)
    var dir: String?

    @Option(parsing: .singleValue, help: "The admin addresses of nodes, separated by commas.")
    var admin: [String] = []

    @Option(
        parsing: .singleValue,
        help: "A simulated acquirer's journal: LINK=FILE.")
    var journal: [JournalArgument] = []

    @Option(parsing: .singleValue, help: "A simulated bank's journal: NAME=FILE.")
    var bank: [JournalArgument] = []

    @Option(
        help: "Write the result to this file, for Prometheus' textfile collector.",
        completion: .file())
    var metricsFile: String?

    @OptionGroup var output: OutputOption

    @Option(help: "How long to wait for requests in flight.")
    var timeout = DurationArgument.seconds(60)

    @Option(help: "Compare only the payments from this day on, such as 2026-12-01.")
    var from: String?
    @Option(help: "Compare only the payments through this day.")
    var to: String?

    @Flag(
        help: "After a restore, record the activity since the restored time, and open the cluster.")
    var adopt = false
    @Flag(help: "With --adopt: open the cluster even if some records conflict.")
    var acceptConflicts = false
    @Flag(
        help:
            """
            With --adopt: confirm that the original cluster can no longer send, if Sunny cannot \
            verify it.
            """
    )
    var originalIsOff = false
    @Option(
        name: .customLong("operator"),
        help: "The folder with your operator's certificate. [default: $SUNNY_OPERATOR]",
        completion: .directory)
    var operatorFolder: String?

    private var reader: AdminReader { AdminReader(as: .find(named: operatorFolder, demo: dir)) }

    /// In milliseconds since 1970, by days at UTC; nil for all time.
    private var period: Range<Int64>? {
        guard from != nil || to != nil else { return nil }
        let start = from.flatMap { CivilDay(written: $0) }?.start.milliseconds ?? 0
        let end = to.flatMap { CivilDay(written: $0) }?.advanced(by: 1).start.milliseconds ?? .max
        return start..<max(start, end)
    }

    mutating func validate() throws {
        guard [from, to].allSatisfy({ $0.map { CivilDay(written: $0) != nil } ?? true }),
            period?.isEmpty != true
        else {
            throw ValidationError("--from and --to take days such as 2026-12-01, in this order")
        }
        guard !adopt || period == nil else {
            throw ValidationError("--adopt takes no period: remove --from and --to")
        }
        guard adopt || !acceptConflicts else {
            throw ValidationError("--accept-conflicts goes with --adopt")
        }
        guard adopt || !originalIsOff else {
            throw ValidationError("--original-is-off goes with --adopt")
        }
        if dir == nil, admin.isEmpty, let usual = environmentValue("SUNNY_ADMIN") {
            admin = [usual]
        }
        try timeout.check("--timeout", from: .seconds(0), to: .hours(1))
        guard (dir == nil) != (admin.isEmpty && journal.isEmpty),
            dir != nil || !admin.isEmpty
        else {
            throw ValidationError(
                "name what is to be compared: --dir FOLDER, or --admin ADDRESS")
        }
    }

    func run() throws {
        if adopt {
            let report = try adoption()
            output.tell(report, report.text)
            guard report.isOpen else { throw ExitCode(ExitStatus.failed.rawValue) }
            return
        }
        let sides = try sides()
        let end = CivilClock.now.advanced(byMilliseconds: timeout.milliseconds)
        var report = try compare(sides, until: end)
        // Work in flight resolves by itself; a break may exist only for a moment.
        while report.verdict != .balanced, CivilClock.now < end {
            // A window of doubt closes by a file of the next day.
            if report.verdict == .inFlight, report.inFlightCount == report.doubts.count { break }
            usleep(Self.pauseMicroseconds)
            report = try compare(sides, until: end)
            // A payment that has been in flight for days will not end within the wait.
            let stuck = Set(
                report.breaks.filter { $0.reference.contains(":unconfirmed") }.map(\.payment))
            if report.verdict == .broken,
                report.inFlight.allSatisfy({ stuck.contains($0.payment) })
                    || report.breaks.contains(where: { $0.kind == .file })
            {
                break
            }
        }
        if let metricsFile {
            try Files.write(ReconcileText.metrics(report, at: CivilClock.now), to: metricsFile)
            // The collector has a user of its own.
            chmod(metricsFile, 0o644)
        }
        switch output.format {
        case .json: Console.print(ReconcileText.json(report))
        case .text: Console.print(ReconcileText.table(report))
        }
        switch report.verdict {
        case .balanced: return
        case .inFlight: throw ExitCode(ExitStatus.tryAgain.rawValue)
        case .broken: throw ExitCode(ExitStatus.failed.rawValue)
        }
    }

    func adoption() throws -> Adoption.Report {
        let sides = try sides()
        let end = CivilClock.now.advanced(byMilliseconds: timeout.milliseconds)
        let node = try AdminOption.parse(
            (dir.map { ["--dir", $0] } ?? ["--admin", admin.joined(separator: ",")])
                + (operatorFolder.map { ["--operator", $0] } ?? [])
        ).pinned()
        if let absent = (sides.journals + sides.banks).first(where: { !Files.exists($0.path) }) {
            throw CommandFailure(
                .unavailable, "there is no such file", at: absent.path,
                remedy: "name the journal of \(absent.name)")
        }
        let hasBooks = try settlement(sides)?.linksWithBooks != nil
        let fence = OriginalFence(node, hasWord: originalIsOff)
        var report: Adoption.Report
        do {
            var adoption = try Adoption(
                node,
                books: {
                    hasBooks ? try BookFetcher(nodes: sides.nodes.map(\.address), reader) : nil
                },
                acquirers: sides.journals.map(AdoptionJournal.init),
                banks: sides.banks.map(AdoptionJournal.init))
            report = try adoption.run(fence, acceptsConflicts: acceptConflicts) {
                try compare(sides, until: end).breaks.filter { $0.kind == .missingWithUs }.map {
                    "\($0.acquirer) \($0.reference): \($0.detail)"
                }
            }
        } catch {
            let unread = CommandFailure(
                .unavailable, "a journal cannot be read: \(error)",
                remedy: "name the files that sunny acquirer and sunny bank of this release write")
            throw fence.end(by: error as? CommandFailure ?? unread)
        }
        report.original = fence.end(isOpen: report.isOpen)
        return report
    }

    private static let pauseMicroseconds: UInt32 = 500_000

    /// The nodes to ask, and the journals to read.
    private struct Sides {
        let nodes: [(name: String, address: SocketAddress)]
        let journals: [(name: String, path: String)]
        let banks: [(name: String, path: String)]
        /// The remedy when no node answers.
        let remedy: String
    }

    private func sides() throws(CommandFailure) -> Sides {
        guard let dir else {
            let named = try AddressArgument.list(admin.joined(separator: ","), of: "--admin")
            return Sides(
                nodes: named.map { ("\($0)", $0) },
                journals: journal.map { ($0.name, $0.path) },
                banks: bank.map { ($0.name, $0.path) },
                remedy: "check that these are the admin ports of running nodes")
        }
        let folder = DemoFolder(path: Files.absolute(dir))
        let demo = try folder.readDemo()
        return Sides(
            nodes: demo.nodes.compactMap { node in node.adminAddress.map { (node.id, $0) } },
            journals: demo.acquirers.filter { $0.kind == nil }.map { ($0.id, $0.journal) },
            banks: demo.bank.map { [($0.id, $0.journal)] } ?? [],
            remedy: "start them: sunny demo restart "
                + demo.nodes.map(\.id).joined(separator: " ") + " --dir \(folder.path)")
    }

    /// Compares once; again, while there is time, where the nodes did not have the present state.
    private func compare(
        _ sides: Sides, until end: Timestamp
    ) throws(CommandFailure) -> ReconciliationReport {
        while true {
            do throws(CommandFailure) {
                return try compare(sides)
            } catch {
                guard error.status == .tryAgain, CivilClock.now < end else { throw error }
                Console.progress("\(error.what)")
                usleep(Self.pauseMicroseconds)
            }
        }
    }

    private func compare(_ sides: Sides) throws(CommandFailure) -> ReconciliationReport {
        let page = try settlement(sides)
        let readThrough = Dictionary((page?.sources ?? []).map { ($0.name, $0.readThrough) }) { $1 }
        do {
            var report = try Spool.run(readThrough: readThrough, period: period) { spool in
                try fill(spool, sides, page)
                Console.progress("comparing")
                return try spool.compare()
            }
            let journals = Set((sides.journals + sides.banks).map(\.name))
            if let page { report.add(page, journals: journals) }
            return report
        } catch let failure as CommandFailure {
            throw failure
        } catch {
            throw CommandFailure(
                .unavailable, "\(error)",
                remedy:
                    "check the journals for damage, and that $TMPDIR has 1 kB free for each payment"
            )
        }
    }

    private func settlement(_ sides: Sides) throws(CommandFailure) -> SettlementPage? {
        try read("settlement?breaks=all", sides)
    }

    /// Nil where the nodes run a release without the page, or none answers.
    private func read<Page: Decodable>(_ page: String, _ sides: Sides) throws(CommandFailure)
        -> Page?
    {
        for (name, address) in sides.nodes {
            guard let answer = try reader.get("/admin/" + page, from: address)
            else { continue }
            guard answer.status != 503 else {
                throw CommandFailure(
                    .tryAgain, "a shard does not answer \(name)",
                    remedy: "check that a majority of the nodes is running: sunny cluster status")
            }
            return JSON.decode(Page.self, answer.body)
        }
        return nil
    }

    private func fill(_ spool: Spool, _ sides: Sides, _ settlement: SettlementPage?) throws {
        let hasPayouts =
            period == nil
            && settlement.map { !sides.banks.isEmpty || $0.sources.contains(where: \.isBank) }
                == true
        // The first reading tells which objects have changed while the other side was read.
        let readsOthers = !sides.journals.isEmpty || settlement?.linksWithBooks != nil
        let pages =
            (readsOthers ? ["payments"] : [])
            + (hasPayouts && !sides.banks.isEmpty ? ["payouts"] : [])
        for page in pages {
            Console.progress("reading the ledger's \(page)")
            try spool.together {
                try forEach(Version.self, in: page, of: sides) { found, _ in
                    try spool.noteBefore(found.id, version: found.version)
                }
            }
        }
        for (place, journal) in (sides.banks + sides.journals).enumerated() {
            Console.progress("reading the journal of \(journal.name)")
            do {
                let isBank = place < sides.banks.count
                if !isBank { _ = try AcquirerJournalReader(path: journal.path) }
                try spool.copyJournal(of: journal.name, at: journal.path, isBank: isBank)
            } catch {
                let missing = Permissions.missing(.read, journal.path)
                throw CommandFailure(
                    .unavailable, missing?.what ?? "\(error)", at: journal.path,
                    remedy: missing?.remedy
                        ?? "the journal of \(journal.name) must exist, running or not"
                )
            }
        }
        if let settlement, settlement.linksWithBooks != nil {
            try spool.together { try fill(spool.books, sides, settlement.accounts ?? []) }
        }
        Console.progress("reading the ledger")
        try spool.together {
            try forEach(PaymentRecord.self, in: "payments", of: sides, spool.add)
            if hasPayouts { try forEach(PayoutRecord.self, in: "payouts", of: sides, spool.add) }
            guard settlement?.hasAdjustments == true else { return }
            try forEach(AdjustmentRecord.self, in: "adjustments", of: sides) { found, _ in
                spool.add(found)
            }
        }
        if settlement != nil { spool.removed = try read("retention?removed=true", sides) }
        guard let missing = spool.missingJournal else { return }
        throw CommandFailure(
            .usage, "payments went to the acquirer \(missing), and its journal is not named",
            remedy: "name it, by the link's name: --journal \(missing)=FILE; "
                + "a real host needs a folder for its files instead")
    }

    private func fill(_ spool: BookSpool, _ sides: Sides, _ read: [SettlementPage.Account]) throws {
        let books = try BookFetcher(nodes: sides.nodes.map(\.address), reader)
        (spool.accounts, spool.bankAccounts) = (Set(books.accounts), Set(books.bankAccounts))
        for account in books.accounts {
            Console.progress("fetching the books of \(account)")
            // A payment's lines may be much later than its period, but only by a clock earlier.
            let start = period.map { max(0, $0.lowerBound - CivilDay.milliseconds) }
            let own = read.first { $0.name == account }
            var readCount = own?.readThrough ?? 0
            // The batches of a period cannot be counted from the first, only told by name.
            if start != nil, readCount > 0 { readCount = .max }
            _ = try books.forEachBatch(of: account, after: nil, from: start) { name, lines in
                try spool.add(batch: name, lines, of: account, isRead: readCount > 0)
                readCount = name == own?.lastBatch ? 0 : readCount - 1
            }
            // The last batch that the gateway has read is from before the period.
            if start != nil, readCount > 0 { try spool.markUnread(account) }
            try books.forEachPart(of: account, since: start ?? 0) { lines in
                if books.bankAccounts.contains(account) {
                    try spool.add(batch: "statements", lines, of: account, isRead: true)
                } else {
                    try spool.add(listing: lines, of: account)
                }
            }
        }
    }

    /// Passes every object once. An up-to-date node has all of its shards; as many nodes are asked
    /// as it takes for all shards.
    private func forEach<Record: LedgerRecord>(
        _: Record.Type, in name: String, of sides: Sides, _ body: (Record, [UInt8]) throws -> Void
    ) throws {
        let path = "/admin/\(name)"
        let names = sides.nodes.map(\.name).joined(separator: ", ")
        var open = RangeSet(0..<Slot.count)
        var isAnswered = false
        for (name, address) in sides.nodes where !open.isEmpty {
            guard let held = slots(at: address) else { continue }
            isAnswered = true
            let new = open.intersection(RangeSet(held))
            guard !new.isEmpty, try tell(path, new, by: name, at: address, body) else { continue }
            guard Set(slots(at: address) ?? []).isSuperset(of: held) else {
                throw CommandFailure(
                    .tryAgain, "a shard of \(name) has split or moved while it was read",
                    remedy: "run it again")
            }
            open.subtract(new)
        }
        guard isAnswered else {
            throw CommandFailure(
                .unavailable, "\(names): no node answers", remedy: sides.remedy)
        }
        guard open.isEmpty else {
            throw CommandFailure(
                .tryAgain, "shards are served by none of \(names)",
                remedy: "name all nodes, and check that a majority is running: sunny cluster status"
            )
        }
    }

    /// The slots whose present rows a node has; nil when it does not answer.
    private func slots(at address: SocketAddress) -> [Range<Int>]? {
        guard let answer = try? LocalHTTP.get("/admin/slots", from: address) else { return nil }
        if let held = JSON.decode([Range<Int>].self, answer.body) { return held }
        if answer.status == 503 { return [] }
        // An older release, whose shards do not split.
        guard let answer = try? LocalHTTP.get("/admin/cluster", from: address),
            let page = JSON.decode(ClusterPage.self, answer.body)
        else { return nil }
        let map = SlotMap(founding: min(page.shards.count, Slot.count))
        return page.shards.filter { $0.role != .elsewhere }.compactMap {
            map.range(of: GroupID($0.shard))?.numbers
        }
    }

    /// Passes the payments of some slots from a node; false when it does not have their present
    /// state.
    private func tell<Record: LedgerRecord>(
        _ path: String, _ slots: RangeSet<Int>, by name: String,
        at address: SocketAddress, _ body: (Record, [UInt8]) throws -> Void
    ) throws -> Bool {
        var result = Result<Void, any Error>.success(())
        var isReadable = true
        let status = try reader.getLines(path, from: address) { line in
            guard isReadable, case .success = result else { return }
            guard let record = JSON.decode(Record.self, line),
                let stem = IdentifierStem(record.id.dropFirst(3))
            else {
                isReadable = false
                return
            }
            if slots.contains(Int(stem.slot.rawValue)) {
                result = Result { try body(record, line) }
            }
        }
        guard let status else {
            throw CommandFailure(
                .tryAgain, "\(name) stopped answering", at: "\(address)",
                remedy: "check that the node is running: sunny cluster status")
        }
        try result.get()
        guard isReadable || status != 200 else {
            throw CommandFailure(
                .unavailable, "\(name) lists payments in an unknown format", at: "\(address)",
                remedy: "use the same release of sunny as the node")
        }
        return status == 200
    }
}

/// A line of a node's payments or payouts.
private protocol LedgerRecord: Decodable {
    var id: String { get }
}

extension PaymentRecord: LedgerRecord {}
extension PayoutRecord: LedgerRecord {}
extension AdjustmentRecord: LedgerRecord {}

private struct Version: LedgerRecord {
    let id: String
    let version: UInt64
}

/// `NAME=FILE`.
struct JournalArgument: ExpressibleByArgument {
    let name: String
    let path: String

    init?(argument: String) {
        guard let equals = argument.firstIndex(of: "="), equals != argument.startIndex else {
            return nil
        }
        name = String(argument[..<equals])
        path = String(argument[argument.index(after: equals)...])
        guard !path.isEmpty else { return nil }
    }
}
