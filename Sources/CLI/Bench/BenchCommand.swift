package import ArgumentParser
import CommandKit
import Foundation
import Glibc

/// `sunny bench`: figures of this machine, each beside its limit.
package struct BenchCommand: ParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "bench",
        abstract: LabCommand.bench.abstract,
        discussion: """
            EXAMPLE:
              sunny bench
              sunny bench --payments 5000 --dir /mnt/disk/bench
              sunny bench --cluster-only
              sunny bench payments

            The journal and the cluster are measured beside a bare write and fdatasync in the same \
            run. Compare the ratios rather than the absolute figures. Payments run against a \
            separate demo in DIR. If etcd is on PATH, it is measured under a similar load.
            """,
        subcommands: [
            PaymentsBenchCommand.self, SubscriptionsBenchCommand.self, LakeBenchCommand.self,
            BenchMemberCommand.self, BenchEchoCommand.self,
        ])

    @OptionGroup var place: BenchFolderOption

    @Option(help: "The number of payments in each load test.")
    var payments = 2000

    @Flag(help: "Measure only the engine, codec, consensus and peer connections. Writes no files.")
    var memoryOnly = false

    @Flag(help: "Measure only the ISO 8583 codec, and print each message for comparison.")
    var codecOnly = false

    @Flag(help: "Measure only a cluster of three processes, and etcd.")
    var clusterOnly = false

    @Flag(help: "Measure only card encryption, and payments with each kind of vault.")
    var vaultOnly = false

    package init() {}

    package func validate() throws {
        guard (100...1_000_000).contains(payments) else {
            throw ValidationError("--payments takes 100 to 1000000")
        }
    }

    package func run() throws {
        if codecOnly { return try measureCodec() }
        try BenchCleanup.around { cleanup in
            let failure: (any Error)? = waitFor {
                do { try await measure(cleanup) } catch { return error }
                return nil
            }
            if let failure { throw failure }
        }
    }

    private func measure(_ cleanup: BenchCleanup) async throws {
        let folder =
            place.dir ?? NSTemporaryDirectory()
            + "sunny-bench-\(ProcessInfo.processInfo.processIdentifier)"
        if place.dir == nil { cleanup.add { Files.remove(folder) } }
        if clusterOnly { return try measureCluster(folder, cleanup) }
        if vaultOnly { return try measureVault(folder, cleanup) }
        try measureMemory()
        if memoryOnly { return }
        try await measureJournal(folder)
        try measureCluster(folder, cleanup)
        try measurePayments(folder, cleanup)
        try measureVault(folder, cleanup)
    }

    private func measureVault(_ folder: String, _ cleanup: BenchCleanup) throws {
        guard DemoVault.isInstalled else { return print("vault: skipped, libsofthsm2 is missing") }
        print("vault (one thread, SoftHSM2)")
        for row in try VaultBench(directory: folder + "/vault").run() {
            print(
                "  \(pad(row.name, 44)) \(format(row.perSecond, 0))/s, "
                    + "p99 \(format(row.p99Microseconds, 1)) µs")
        }
        let (hardware, software) = try GatewayBench(
            directory: folder + "/demo", paymentCount: payments
        ).compareVaults(cleanup)
        print("  \(pad("payments with the software vault", 44)) \(format(software, 0))/s")
        print(
            "  \(pad("payments with the HSM", 44)) \(format(hardware, 0))/s, "
                + "\(format(100 * hardware / software, 0)) %")
    }

    private func measureMemory() throws {
        print("engine (one thread, no I/O)")
        for row in EngineBench().run() {
            print("  \(pad(row.name, 28)) \(format(row.nanoseconds, 0)) ns")
        }
        try measureCodec()
        print("consensus (one thread, in memory)")
        for row in ConsensusBench().run() {
            print("  \(pad(row.name, 44)) \(format(row.perSecond, 0)) \(row.unit)/s")
        }
        print("links between nodes (one thread, in memory)")
        for row in try LinkBench().run() {
            print("  \(pad(row.name, 44)) \(format(row.value, 0))\(row.unit)")
        }
    }

    private func measureJournal(_ folder: String) async throws {
        print("journal (\(JournalBench.commitCount) commits each)")
        for row in try await JournalBench(directory: folder + "/journal").run() {
            print(
                "  \(pad(row.name, 44)) \(format(row.commitsPerSecond, 0)) commits/s, "
                    + "\(format(row.entriesPerSecond, 0)) entries/s, "
                    + "p50 \(format(row.p50Microseconds, 0)) µs, "
                    + "p99 \(format(row.p99Microseconds, 0)) µs")
        }
    }

    private func measureCluster(_ folder: String, _ cleanup: BenchCleanup) throws {
        // The next figure takes seconds, and the output may be a pipe.
        let tell = { (line: String) in Console.print(line) }
        fflush(nil)
        let path = folder + "/cluster"
        try ClusterBench(directory: path, cleanup: cleanup, tell: tell).run()
        try EtcdBench(directory: folder + "/etcd", cleanup: cleanup, tell: tell).run()
        Files.remove(path)
        Files.remove(folder + "/etcd")
    }

    private func measurePayments(_ folder: String, _ cleanup: BenchCleanup) throws {
        print("payments over HTTP: create and confirm, one node, one acquirer")
        let (rows, work) = try GatewayBench(
            directory: folder + "/demo", paymentCount: payments
        ).run(cleanup)
        for row in rows {
            print(
                "  \(pad(row.name, 44)) \(format(row.perSecond, 0)) payments/s, "
                    + "p50 \(row.p50Microseconds) µs, p99 \(row.p99Microseconds) µs, "
                    + "\(row.failures) failed")
        }
        print(
            "work per payment: \(format(work.fsyncs, 3)) fsyncs, "
                + "\(format(work.statements, 2)) SQL statements, "
                + "\(format(work.journalBytes, 0)) bytes of journal")
    }

    private func measureCodec() throws {
        print("ISO 8583 (one thread, no I/O)")
        for row in try CodecBench().run() {
            let bytes = codecOnly ? row.bytes.map { " " + hexadecimal($0) } ?? "" : ""
            print("  \(pad(row.name, 28)) \(format(row.nanoseconds, 0)) ns\(bytes)")
        }
    }

    private func hexadecimal(_ bytes: [UInt8]) -> String {
        bytes.map { String(format: "%02x", $0) }.joined()
    }

    private func pad(_ text: String, _ width: Int) -> String { BenchText.pad(text, width) }

    private func format(_ value: Double, _ digits: Int) -> String {
        BenchText.format(value, digits)
    }
}

/// Shared with the subcommand, as the command above takes `--dir` wherever it stands.
struct BenchFolderOption: ParsableArguments {
    @Option(help: "The folder for all files; by default a temporary one.", completion: .directory)
    var dir: String?
}
