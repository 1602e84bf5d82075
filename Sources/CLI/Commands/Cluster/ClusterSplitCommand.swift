import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Primitives
import Topology

/// The parts of a placement rule that can change.
struct RuleOptions: ParsableArguments {
    enum Goal: String, CaseIterable, ExpressibleByArgument { case zone, region, none }

    @Option(help: "The home region, which has the shard's leader, or none.")
    var home: String?

    @Option(help: "The survival goal: the outage in which the shard keeps its quorum.")
    var survive: Goal?

    var isEmpty: Bool { home == nil && survive == nil }
}

struct ClusterSplitCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "split", abstract: "Split a shard, while it serves payments.",
        discussion: """
            EXAMPLE:
              sunny cluster split 3 --admin 127.0.0.1:8081
              sunny cluster split --to 32 --admin 127.0.0.1:8081
              sunny cluster split 3 --jurisdiction br --admin 127.0.0.1:8081

            A new shard takes the upper slots, with their merchants. A new shard in another \
            jurisdiction can take only slots without merchants. Shards never merge. The command \
            waits until the split has ended. If you interrupt it, the split continues.
            """)

    @Argument(help: "The shard's number, as `sunny cluster shards` lists it.")
    var shard: UInt32?

    @Option(help: "The first slot of the new shard. [default: the middle]")
    var at: Int?

    @Option(help: "The number of shards to reach, by halving those with the most slots.")
    var to: Int?

    @Option(help: "The new shard's jurisdiction. [default: the same]")
    var jurisdiction: String?

    @OptionGroup var rule: RuleOptions

    @Flag(inversion: .prefixedNo, help: "Wait until the new shard serves.")
    var wait = true

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        /// The splits of this command.
        let splits: [SplitEntry]
        /// The shards that serve slots.
        let shards: Int
    }

    private static let lookMicroseconds: UInt32 = 200_000
    /// Refusals in a row after which --to gives up: ten seconds, several elections.
    private static let refusalCountMax = 50

    func validate() throws {
        guard (shard == nil) != (to == nil) else {
            throw ValidationError("name a shard, or the number of shards: --to COUNT")
        }
        guard at.map((1..<Slot.count).contains) ?? true else {
            throw ValidationError("--at takes 1 to \(Slot.count - 1)")
        }
        guard let to else { return }
        guard (1...Topology.shardCountMax).contains(to) else {
            throw ValidationError("--to takes 1 to \(Topology.shardCountMax)")
        }
        guard at == nil, jurisdiction == nil, rule.isEmpty, wait else {
            throw ValidationError("--to takes no option about a single split")
        }
    }

    func run() throws {
        var page = try node.page()
        let needed = ClusterFeature.splits.version
        guard page.version ?? 1 >= needed.rawValue else {
            let (what, remedy) = TopologyText.explain(.needsVersion(needed))
            throw CommandFailure(.tryAgain, "the cluster cannot split: \(what)", remedy: remedy)
        }
        if let to, to < page.ranges.count {
            throw CommandFailure(
                .usage, "the cluster has \(page.ranges.count) shards, and shards never merge",
                remedy: "name a larger number")
        }
        var begun = try shard.map { [try begin($0, at: at)] } ?? []
        var (open, refusalCount) = (begun, 0)
        while wait, !open.isEmpty || page.ranges.count < to ?? 0 {
            do throws(CommandFailure) {
                if let next = next(in: page, after: begun.last) {
                    let split = try begin(next.shard, at: next.slot)
                    begun.append(split)
                    open.append(split)
                }
                refusalCount = 0
            } catch {
                refusalCount += 1
                guard error.status == .tryAgain, refusalCount < Self.refusalCountMax else {
                    throw error
                }
            }
            usleep(Self.lookMicroseconds)
            page = try node.page()
            open = try open.filter { try !hasEnded($0, in: page) }
        }
        output.tell(
            Report(splits: begun, shards: page.ranges.count),
            wait
                ? "the cluster has \(Plural.text(page.ranges.count, "shard"))"
                : "sunny cluster status shows the progress")
    }

    /// The next shard to halve for --to, if one may begin now.
    private func next(in page: ClusterPage, after last: SplitEntry?) -> (shard: UInt32, slot: Int)?
    {
        let (ranges, running) = (page.ranges, page.splits ?? [])
        // The page may be older than the last answer.
        guard let to, last.map({ $0.child < page.shards.count }) ?? true,
            ranges.count + running.count < to, running.count < Topology.splitCountMax
        else { return nil }
        let free = ranges.filter { range in !running.contains { $0.parent == range.shard } }
        guard let widest = free.max(by: { $0.slots.count < $1.slots.count }),
            // Otherwise a half of a running split is wider.
            ranges.allSatisfy({ $0.slots.count / 2 <= widest.slots.count })
        else { return nil }
        return (widest.shard, widest.slots.lowerBound + widest.slots.count / 2)
    }

    private func begin(_ shard: UInt32, at slot: Int?) throws(CommandFailure) -> SplitEntry {
        let input = ShardInput(
            shard: "\(shard)", at: slot, jurisdiction: jurisdiction, home: rule.home,
            survive: rule.survive?.rawValue)
        let remedy = "sunny cluster shards lists the shards and their slots"
        let answer = try node.change(.split, input, remedy: remedy)
        guard let split = JSON.decode(SplitEntry.self, Array(answer.line.utf8)) else {
            throw CommandFailure(.unavailable, "the node's answer names no split", remedy: remedy)
        }
        output.tellProgress(ClusterText.line(split))
        return split
    }

    private func hasEnded(_ split: SplitEntry, in page: ClusterPage) throws -> Bool {
        guard let child = page.shards.first(where: { $0.shard == split.child }),
            page.splits?.contains(split) == false
        else { return false }
        guard child.slots != nil else {
            throw CommandFailure(
                .tryAgain, "shard \(split.parent) has cancelled the split, and keeps its slots",
                remedy: "slots for another jurisdiction must have no merchant, and each half "
                    + "needs two STANs of every link's stan_max")
        }
        output.tellProgress("shard \(split.child) serves slots \(split.slots)")
        return true
    }
}

extension ClusterPage {
    /// The shards that serve slots.
    fileprivate var ranges: [(shard: UInt32, slots: ClosedRange<Int>)] {
        shards.compactMap { shard in
            let ends = (shard.slots ?? "").split(separator: "-").compactMap { UInt16($0) }
            guard ends.count == 2, ends[0] <= ends[1] else { return nil }
            return (shard.shard, Int(ends[0])...Int(ends[1]))
        }
    }
}

struct ClusterPlaceCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "place", abstract: "Change the home region or the survival goal of shards.",
        discussion: """
            EXAMPLE:
              sunny cluster place 2 3 --home eu-north --survive region --admin 127.0.0.1:8081

            The cluster moves replicas and leaders in the background, as `sunny cluster shards` \
            shows. It refuses a rule that its nodes cannot satisfy. The configuration files do not \
            change. A shard keeps its jurisdiction. `sunny cluster split --jurisdiction` creates a \
            shard in another one.
            """)

    @Argument(help: "The shards' numbers.")
    var shards: [UInt32]

    @OptionGroup var rule: RuleOptions
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let shards: [UInt32]
        let home: String?
        let survive: String?
        let warning: String?
    }

    func validate() throws {
        guard !rule.isEmpty else { throw ValidationError("name --home, --survive or both") }
    }

    func run() throws {
        let numbers = shards.map { "\($0)" }.joined(separator: ",")
        let answer = try node.change(
            .place, ShardInput(shard: numbers, home: rule.home, survive: rule.survive?.rawValue),
            remedy: "sunny cluster status lists the nodes and the shards")
        output.tell(
            Report(
                shards: shards, home: rule.home, survive: rule.survive?.rawValue,
                warning: answer.warning),
            "the rule is changed; replicas and leaders move in the background",
            warning: answer.warning)
    }
}
