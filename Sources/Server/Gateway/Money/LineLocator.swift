import Clearing
import Cluster
import Connectors
import Environment
import Links
import Payments
import Primitives

/// Finds the shards of a file's lines. Our references and ids name their shard. A host's own do
/// not: the shards are asked, first the one that the line's STAN suggests, and then all.
///
/// The first shard keeps the breaks of lines that no shard knows.
struct LineLocator: Sendable {
    private let source: ClearingSource
    private let shards: [MerchantShard]
    private let loop: any NodeLoop

    /// An election and a read.
    private static let patience = Duration.seconds(3)
    /// Some 30 KB.
    private static let askedCountMax = 500

    init(_ source: ClearingSource, shards: [MerchantShard], loop: any NodeLoop) {
        self.source = source
        self.shards = shards
        self.loop = loop
    }

    /// One shard for each line; nil while a shard that has to be asked does not answer.
    func places(of lines: [ClearingLine]) async -> [Int]? {
        guard shards.count > 1, !source.isBank,
            shards[0].links.connector(of: source.name).abilities.assignsReferences,
            shards[0].host.clusterVersion.supports(.acquirerIdentities)
        else { return lines.map(namedShard) }
        let likely = lines.map { MessageName($0)?.shards(of: shards.count) ?? [] }
        var found = [(place: Int, begun: Timestamp)?](repeating: nil, count: lines.count)
        for isLikely in [true, false] {
            let open = lines.indices.filter { found[$0] == nil }
            for place in shards.indices {
                var asked = open.filter { likely[$0].contains(place) == isLikely }[...]
                while !asked.isEmpty {
                    let portion = asked.prefix(Self.askedCountMax)
                    asked = asked.dropFirst(portion.count)
                    let answer = await shards[place].ask(
                        .find(source: source.name, portion.map { lines[$0] }),
                        deadline: loop.now + Self.patience)
                    guard case .found(let times)? = answer, times.count == portion.count else {
                        return nil
                    }
                    // A host may use a reference again: the line is about the newest payment.
                    for case (let line, let begun?) in zip(portion, times)
                    where found[line].map({ $0.begun < begun }) ?? true {
                        found[line] = (place, begun)
                    }
                }
            }
        }
        return found.map { $0?.place ?? 0 }
    }

    private func namedShard(of line: ClearingLine) -> Int {
        let place =
            source.isBank
            ? PayoutID(line.reference)?.stem.slot.shard(of: shards.count)
            : AcquirerTrace.shard(ofReference: line.reference).map { Int($0) }
        return place.flatMap { shards.indices.contains($0) ? $0 : nil } ?? 0
    }
}
