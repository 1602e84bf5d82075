import CardFiles
import Chaos
import Node
import Payments
import Primitives
import Vault

/// `sunny cards` at any node, where each call may cost that node or the shard's leader its life.
// Proof: a world and all its loops run on one thread.
final class CardFileOperator: @unchecked Sendable {
    /// A command at one node.
    // Proof: as above.
    final class Job<Value: Sendable>: @unchecked Sendable {
        fileprivate var result: Result<Value, RunFault>?
        fileprivate var isLost = { true }

        var isDone: Bool { result != nil || isLost() }
    }

    let owner: MerchantMode
    /// The kills that are left; each costs an election.
    var killCount = 0
    var counts: [String: Int] = [:]
    /// The exports that have begun.
    private(set) var exportCount = 0

    /// Set when the cluster dies ahead of a restore: the script ends at its next result.
    var isInterrupted = false
    var random: SeededRandom

    private unowned let run: SimulationRun
    private var gateway: GatewayWorld { run.gateway }
    private var desk: SimulatedOperator { run.desk }
    static let name = "ada"

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        (self.run, random) = (run, run.chance(for: plan))
        owner = MerchantMode(merchant: run.merchant(of: plan).id, isLive: false)
    }

    // MARK: Jobs

    func begin<Value>(
        _ work: @escaping @Sendable (isolated Node) async throws -> Value
    ) -> Job<Value> {
        let (job, node) = (Job<Value>(), gateway.nodes[gateway.pickNode(&random)])
        guard let running = node.running else { return job }
        job.isLost = { [weak running, node] in
            node.process.incarnation == nil || running == nil || node.running !== running
        }
        node.begin { node in
            do { job.result = .success(try await work(node)) } catch let fault as RunFault {
                job.result = .failure(fault)
            }
        }
        return job
    }

    /// Nil when its node has ended, lacks its HSM, or asks for a retry.
    func result<Value>(of job: Job<Value>) throws -> Result<Value, RunFault>? {
        try desk.wait("a command") { job.isDone }
        if isInterrupted { throw RestoreInterruption() }
        if case .failure(let fault)? = job.result, fault.kind == .unavailable {
            if fault.what.contains("version") { counts["version_unknown", default: 0] += 1 }
            return nil
        }
        if case .failure(let fault)? = job.result, "\(fault)".contains("vault"),
            run.scenario.has(.hsmUnplugged)
        {
            return nil
        }
        return job.result
    }

    /// Repeats a command until it has a result.
    func perform<Value: Sendable>(
        _ work: @escaping @Sendable (isolated Node) async throws -> Value
    ) throws -> Result<Value, RunFault> {
        var found: Result<Value, RunFault>?
        try desk.wait("a repeated command") {
            found = try result(of: begin(work))
            return found != nil
        }
        return found!
    }

    private func mayKill(_ own: Node) {
        guard killCount > 0, random.chance(1, in: 4) else { return }
        killCount -= 1
        let delay = Int64.random(in: 0...30_000, using: &random)
        let victim =
            random.chance(1, in: 3) ? gateway.nodes.firstIndex { $0.running === own } : nil
        run.world.schedule(after: .microseconds(delay)) { [self] in
            guard
                victim.map({ run.injector.crash($0, .kill) })
                    ?? run.injector.killLeader(of: owner.merchant)
            else { return }
            counts[victim == nil ? "leader_killed" : "node_killed", default: 0] += 1
        }
    }

    // MARK: Commands

    /// Returns the lines of the mapping file.
    func importing(_ file: [UInt8], at node: isolated Node) async throws -> [[String]] {
        let (desk, size) = (node.cardFiles, random.chance(1, in: 2) ? 1500 : 20_000)
        let ticket = try await desk.verify(
            owner, digest: sha256Digest(of: file), ImportOptions(), by: Self.name)
        var (number, mapping) = (0, [UInt8]())
        for isStoring in [false, true] {
            if isStoring {
                try await desk.store(run: ticket.run, of: owner, skipsInvalid: false, by: Self.name)
            }
            var (rest, next) = (file[...], RunAnswer.Next.wantsPiece)
            while next != .ended {
                let piece = next == .wantsPiece ? Array(rest.prefix(size)) : nil
                (rest, number) = (rest.dropFirst(piece?.count ?? 0), number + 1)
                if isStoring { mayKill(node) }
                let answer = try await desk.call(token: ticket.token, number: number, piece: piece)
                (next, mapping) = (answer.next, mapping + answer.bytes)
            }
        }
        try await desk.end(run: ticket.run, of: owner, by: Self.name)
        return Self.cells(mapping)
    }

    /// Returns the encrypted file of cards, or as much of it as so many calls bring.
    func exporting(
        to publicKey: [UInt8], callCount: Int = .max, at node: isolated Node
    ) async throws -> [UInt8] {
        let desk = node.cardFiles
        mayKill(node)
        let ticket = try await desk.export(owner, to: publicKey, by: Self.name)
        exportCount += 1
        var file: [UInt8] = []
        for number in 1...callCount {
            mayKill(node)
            let answer = try await desk.call(token: ticket.token, number: number, piece: nil)
            if answer.part == .cards { file += answer.bytes }
            if answer.next == .ended { break }
        }
        try await desk.end(run: ticket.run, of: owner, by: Self.name)
        return file
    }

    /// The lines of CSV without quotes.
    static func cells(_ text: [UInt8]) -> [[String]] {
        text.split { $0 == 10 || $0 == 13 }.map { line in
            line.split(separator: 44, omittingEmptySubsequences: false)
                .map { String(decoding: $0, as: UTF8.self) }
        }
    }
}
