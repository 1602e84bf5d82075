import Admin
import ArgumentParser
import BatchCommands
import CommandKit
import ConfigText
import Glibc
import Node
import Primitives
import Recovery
import Settings

// The steps of `sunny restore`. A run that follows an interruption skips those that are done.
//
//   step        decision             it is done when
//   ----------  -------------------  ----------------------------------
//   1 files     the nodes            the copy's folder exists
//   2 data      the point in time    each machine has its state
//   3 start                          the copy answers in its version
//   4 opening   the original is off  the copy says that no shard is closed

/// Leads from the safe to an open cluster.
struct GuidedRestore {
    let options: RestoreRunCommand
    private var output: OutputOption { options.output }
    private var questions: RestoreQuestions { RestoreQuestions(output: output) }

    private struct Report: Encodable {
        let admin: String
        /// The file with the variables for further commands.
        let variables: String
        let isReady: Bool
        let dropped: [String]
        let conflicts: [String]
        let tasks: [RestoreTask]
        let warning = RestoreTasksPage.lostHolds
    }

    /// Founders compare their restores and elect leaders within seconds; slow disks take longer.
    private static let startTimeout = Duration.seconds(120)
    /// Links sign on within seconds, or are down.
    private static let readyTimeout = Duration.seconds(20)

    func run() throws {
        let isResumed = Files.exists(options.into)
        if !isResumed { try createFiles() }
        let copy = try CopyFolder(options.into)
        let nodes = copy.progress.nodes.joined(separator: " ")
        // The safe may have been put away by now.
        let named = options.sameNodes ? (try? Safe(options.safe[0]))?.nodes ?? [] : options.nodes
        guard named.isEmpty || Set(named) == Set(copy.progress.nodes) else { throw mismatch(nodes) }
        if isResumed {
            // The folder may be left from a drill.
            output.tellProgress(
                "going on with the restore in \(options.into), to \(nodes)\n"
                    + "for another restore, name a new folder with --into")
        }
        let machines = try copy.progress.nodes.map { try CopyMachine($0, in: copy) }
        if copy.progress.stage == .created { try restoreData(on: machines, copy) }
        try checkMoment(of: copy)
        if copy.progress.stage == .restored {
            output.tellProgress("3/4 starting the nodes")
            for machine in machines { try machine.start() }
        }
        let (address, admin) = try connect(to: machines[0], copy)
        if copy.progress.stage == .restored {
            let page = try wait(for: machines[0]) { try raiseVersion(at: admin) }
            if !page.closedShards.isEmpty { try open(copy, page, at: address) }
            try copy.record { $0.stage = .open }
        }
        try report(copy, address, admin, machines[0])
    }

    private func createFiles() throws {
        let safes = try options.safe.map { try Safe($0) }
        var nodes = options.sameNodes ? safes[0].nodes : options.nodes
        if nodes.isEmpty { nodes = try questions.nodes(like: safes[0].nodes) }
        output.tellProgress("1/4 creating the new cluster's files in \(options.into)")
        try CopyFolder.create(options.into, nodes: nodes, from: safes, operator: options.name)
    }

    // MARK: Data

    private func restoreData(on machines: [CopyMachine], _ copy: CopyFolder) throws {
        // All are checked before the first is changed.
        let empty = try machines.filter { try !$0.hasData() }
        let work = try empty.map { machine in
            let safe = try safe(of: machine)
            return (machine, safe, try safe.shares())
        }
        // The choice is free until a node has data, so that a refused time can be corrected.
        let fixed = empty.count < machines.count ? copy.progress.moment : nil
        let moment = try fixed ?? options.moment ?? questions.moment()
        try copy.record { $0.moment = moment }
        try checkMoment(of: copy)
        for (machine, safe, shares) in work {
            output.tellProgress("2/4 installing \(machine.name), and restoring its data")
            try machine.install(from: safe)
            if !shares.isEmpty { try machine.recoverKey(from: shares) }
            // A stopped original counts as silent after three rounds of archiving.
            let silence = machine.file.configuration.backup.interval * 3 + .seconds(5)
            let lines = try retry(
                for: silence, if: { $0.what.contains(BackupShelf.originalIsRecent) },
                { try machine.restore(moment) })
            for line in lines where line.hasPrefix(machine.name + ":") || line.hasPrefix("sunny:") {
                output.tellProgress("    " + line)
            }
            let mark = "dropped: "
            let dropped = lines.filter { $0.hasPrefix(mark) }.map { "\($0.dropFirst(mark.count))" }
            try copy.record { $0.dropped = DroppedText.merged($0.dropped + dropped) }
        }
        try copy.record { $0.stage = .restored }
    }

    private func safe(of machine: CopyMachine) throws -> Safe {
        let jurisdiction = machine.file.configuration.jurisdiction
        for safe in try options.safe.map({ try Safe($0) })
        where safe.model.file.configuration.jurisdiction == jurisdiction {
            return safe
        }
        throw CommandFailure(
            .usage, "\(machine.name) is in \(jurisdiction), and no safe is for it",
            remedy: "give --safe for each jurisdiction")
    }

    private func checkMoment(of copy: CopyFolder) throws {
        if let given = options.moment, let used = copy.progress.moment, given != used {
            throw mismatch(used)
        }
    }

    private func mismatch(_ earlier: String) -> CommandFailure {
        CommandFailure(
            .usage, "this restore has begun with \(earlier)", at: options.into,
            remedy: "leave the other choice out to go on. To begin again, stop its nodes, empty "
                + "their machines, and name a new folder with --into")
    }

    // MARK: The cluster

    private func connect(to machine: CopyMachine, _ copy: CopyFolder) throws -> (
        String, AdminOption
    ) {
        func option(_ address: String) throws -> AdminOption {
            try .parse(["--admin", address, "--operator", copy.operatorFolder])
        }
        let known = copy.progress.admin.flatMap {
            (try? option($0).page().id) == machine.clusterID ? $0 : nil
        }
        let address = try known ?? machine.connect()
        try copy.record { $0.admin = address }
        let admin = try option(address)
        guard try wait(for: machine, { try admin.page().id }) == machine.clusterID else {
            throw CommandFailure(
                .badConfiguration, "another cluster answers at \(machine.name)'s admin port",
                at: address, remedy: "stop that node, and run the same command again")
        }
        try copy.writeVariables(admin: address)
        return (address, admin)
    }

    /// An opening in an older version would tell no merchant, and let no renewal wait.
    private func raiseVersion(at admin: AdminOption) throws -> RestorePage {
        try admin.change(.version, VersionInput(), remedy: "use this release on the nodes")
        let cluster = try admin.page()
        for member in cluster.members {
            let page = admin.page("cluster", of: member.name)
            let version = page.flatMap { JSON.decode(ClusterPage.self, $0) }?.version ?? 0
            guard version >= ClusterVersion.newest.rawValue else {
                throw CommandFailure(
                    .tryAgain, "\(member.name) is not at this release's cluster version",
                    remedy: "use this release on the nodes")
            }
        }
        _ = try admin.page("merchants") as MerchantsPage
        return try admin.page("restore")
    }

    private func open(_ copy: CopyFolder, _ page: RestorePage, at address: String) throws {
        output.tellProgress(
            "warning: \(RestoreTasksPage.lostHolds);\n    \(RestoreTasksPage.pauseRemedy)\n"
                + "    in a shell with: source \(DemoText.quoted(copy.path + "/env"))")
        if !options.originalIsOff {
            if page.original?.fence == .lasting {
                output.tellProgress(
                    "an earlier run has opened some shards: the original is shut out")
            }
            let time = CivilText.text(Timestamp(milliseconds: page.restoredTo ?? 0))
            try questions.confirmOriginalIsOff(restoredTo: time)
        }
        output.tellProgress("4/4 listening for the original, and opening the copy")
        func attempt(acceptsConflicts: Bool) throws -> CopyOpening {
            let opening = try CopyOpening(
                admin: address, operatorFolder: copy.operatorFolder,
                acceptsConflicts: acceptsConflicts)
            try copy.record { $0.dropped = DroppedText.merged($0.dropped + opening.dropped) }
            return opening
        }
        var opening = try attempt(acceptsConflicts: false)
        if !opening.isOpen {
            if !options.acceptConflicts { try questions.accept(opening.conflicts) }
            // An open copy no longer tells them.
            try copy.record { $0.conflicts = opening.conflicts }
            opening = try attempt(acceptsConflicts: true)
        }
        try copy.record { $0.conflicts = opening.conflicts }
        for line in opening.summary { output.tellProgress("    " + line) }
    }

    private func report(
        _ copy: CopyFolder, _ address: String, _ admin: AdminOption, _ machine: CopyMachine
    ) throws {
        let end = ContinuousClock.now + Self.readyTimeout
        while (try? admin.page().isReady) != true, .now < end { usleep(Self.pauseMicroseconds) }
        let (cluster, list) = try wait(for: machine) {
            (try admin.page(), try admin.page("restore-tasks") as RestoreTasksPage)
        }
        let (variables, progress) = (copy.path + "/env", copy.progress)
        let notes =
            DroppedText.lines(progress.dropped) + progress.conflicts.map { "conflict: \($0)" }
        let reasons = (cluster.reasons ?? []).joined(separator: "; ")
        output.tell(
            Report(
                admin: address, variables: variables, isReady: cluster.isReady,
                dropped: progress.dropped, conflicts: progress.conflicts, tasks: list.tasks),
            """
            \(notes.joined(separator: "\n"))

            \(list.text)

            The cluster is open. For further commands, and this list:
              source \(DemoText.quoted(variables))
              sunny restore status
            """, warning: cluster.isReady ? nil : "\(machine.name) is not ready: \(reasons)")
    }

    // MARK: Waiting

    private static let pauseMicroseconds: UInt32 = 500_000

    private func wait<Value>(for machine: CopyMachine, _ ask: () throws -> Value) throws -> Value {
        let isPassing = { (failure: CommandFailure) in
            failure.status == .unavailable || failure.status == .tryAgain
        }
        do {
            return try retry(for: Self.startTimeout, if: isPassing, ask)
        } catch let failure as CommandFailure where isPassing(failure) {
            throw CommandFailure(
                .tryAgain, "the copy does not answer: \(failure.what)", at: machine.name,
                remedy: "read each node's log (\(machine.log)), and run the same command again. "
                    + "If a machine is lost or the nodes' data differ, stop the nodes, empty their "
                    + "machines, and name a new folder with --into")
        }
    }

    private func retry<Value>(
        for time: Duration, if isPassing: (CommandFailure) -> Bool, _ work: () throws -> Value
    ) throws -> Value {
        let end = ContinuousClock.now + time
        while true {
            do { return try work() } catch let failure as CommandFailure {
                guard isPassing(failure), .now < end else { throw failure }
                usleep(Self.pauseMicroseconds)
            }
        }
    }
}
