import Admin
import ArgumentParser
import Chaos
import CommandKit
import ConfigText
import Environment
import Glibc

/// Names a running cluster to play against, and the part of it that may be broken.
struct ForeignClusterOption: ParsableArguments {
    @Option(
        help: "Run against the demo in this folder. Its cluster flag chaos has to be on.",
        completion: .directory)
    var dir: String?

    @Option(help: "With --dir: the processes that faults may touch, such as eu-1,acquirer-1.")
    var mayTouch: String?

    var names: [String] {
        (mayTouch ?? "").split { $0 == "," || $0 == " " }.map(String.init)
    }

    func validate() throws {
        guard (dir == nil) == (mayTouch == nil) else {
            throw ValidationError("--dir and --may-touch go together")
        }
    }
}

/// A cluster that the harness did not start. Its operators have to allow chaos, and faults meet
/// only the processes that were named.
struct ForeignCluster: Sendable {
    let folder: DemoFolder
    let cluster: ChaosCluster
    /// The topology's epoch in which the flag `chaos` was seen on.
    private var allowedInEpoch: UInt64 = 0
    private let ids: [ChaosMachine: String]
    private let permitted: [String]

    init(dir: String, mayTouch permitted: [String]) throws(CommandFailure) {
        folder = DemoFolder(path: Files.absolute(dir))
        self.permitted = permitted
        let running = try ProcessCluster(attachingTo: folder)
        let kind = running.demo.acquirers.first?.kind.flatMap(ChaosCluster.AcquirerKind.init)
            .flatMap { $0.takesCards ? $0 : nil }
        cluster = ChaosCluster(
            places: running.demo.nodes.map { .init(region: $0.region) },
            acquirers: [kind ?? .iso8583])
        ids = Dictionary(
            uniqueKeysWithValues: running.machines.map { ($0, running.process($0).id) })
        for name in permitted { _ = try running.demo.process(name, in: folder) }
        for (node, address) in zip(running.demo.nodes, running.adminAddresses) {
            guard let page = Self.pageOnceReady(address) else {
                throw CommandFailure(
                    .tryAgain, "\(node.id) is not ready, and a scenario needs a healthy cluster",
                    at: dir, remedy: "look at it: sunny demo status --dir \(dir)")
            }
            guard page.allowsChaos else {
                throw CommandFailure(
                    .badConfiguration, "this cluster does not allow chaos", at: dir,
                    remedy: "allow it: sunny cluster flags set chaos on --dir \(dir)")
            }
            allowedInEpoch = max(allowedInEpoch, page.topologyEpoch)
        }
    }

    /// The epoch in which the cluster allows the next scenario, or else 0, so that any node whose
    /// flag is off ends it. The flag or the folder's cluster may have changed since the last one.
    func askForEpoch() -> UInt64 {
        (try? ForeignCluster(dir: folder.path, mayTouch: permitted))?.allowedInEpoch ?? 0
    }

    /// A healthy node is not ready either for the moment in which a leadership moves.
    static func pageOnceReady(_ admin: SocketAddress) -> ClusterPage? {
        for _ in 0..<20 {
            let page: ClusterPage? = ProcessMonitor.page("cluster", at: admin)
            if page?.isReady == true { return page }
            usleep(250_000)
        }
        return nil
    }

    var arguments: [String] {
        ["--dir", folder.path, "--may-touch", permitted.joined(separator: ",")]
    }

    /// The processes behind the names in reports.
    var legend: String {
        cluster.machines.map { "\($0.name) is \(ids[$0] ?? "")" }.joined(separator: ", ")
    }

    /// Why a step cannot be played here, as far as that is known before its time.
    func objection(to step: ChaosStep) -> String? {
        let fault = step.fault
        guard
            [.acquirer, .clients].contains(fault.subject)
                || [.kill, .stop, .pause, .restart].contains(fault)
        else { return "\(fault.rawValue) needs a cluster that the harness has started" }
        return objection(to: fault, of: step.target.fixedNodes(in: cluster)?.sorted() ?? [])
    }

    func objection(to fault: ChaosFault, of nodes: [Int]) -> String? {
        let machines: [ChaosMachine] =
            fault.subject == .acquirer ? [.acquirer] : nodes.map { .node($0) }
        return machines.compactMap { ids[$0] }.first { !permitted.contains($0) }
            .map { "\(fault.rawValue) would touch \($0), which --may-touch does not name" }
    }
}
