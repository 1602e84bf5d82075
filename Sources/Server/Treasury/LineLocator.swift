import Clearing
import Cluster
import Connectors
import Environment
import Gateway
import Links
import Payments
import Primitives
import Topology

/// Finds the shards of a file's lines. Our ids name their slot, and our references the shard that
/// sent the request: after its splits, it and its descendants are asked. A host's own references
/// name none: first the shards that the line's STAN suggests are asked, and then all.
///
/// The shard that a reference names, or else the first, keeps the breaks of unknown lines.
struct LineLocator: Sendable {
    let source: String
    let isBank: Bool
    let view: ShardView
    /// Whether the lines go to their shards now, so that every reader has to find the same ones.
    var isBinding = false
    private var first: MerchantShard { view.shards[0] }

    /// Time for an election and a read.
    private static let patience = Duration.seconds(3)
    /// Some 30 KB.
    private static let askedCountMax = 500

    private typealias Found = [(place: Int, begun: Timestamp)?]

    /// One shard for each line. Nil while a shard that has to be asked does not answer, and for an
    /// outdated view.
    func places(of lines: [ClearingLine]) async -> [Int]? {
        if isBank {
            return lines.map { PayoutID($0.reference).map { view.place(of: $0.stem.slot) } ?? 0 }
        }
        guard view.map.groups.count > 1,
            first.links.connector(of: source).abilities.assignsReferences,
            first.host.clusterVersion.supports(.acquirerIdentities)
        else { return await places(byOwnReferences: lines) }
        let likely = lines.map { line -> [Int] in
            guard let name = MessageName(line) else { return [] }
            let founder = TerminalBook.shard(ofSTAN: name.stan, of: view.map.foundingCount)
            let own = name.ownReference.flatMap { AcquirerTrace.shard(ofReference: $0) }
            return family(of: founder) + (own.map { family(of: Int($0)) } ?? [])
        }
        var found = Found(repeating: nil, count: lines.count)
        for isLikely in [true, false] {
            let open = lines.indices.filter { found[$0] == nil }
            for place in view.places {
                let asked = open.filter { likely[$0].contains(place) == isLikely }
                guard await find(asked, of: lines, at: place, &found) else { return nil }
            }
        }
        let unknown = lines.indices.filter { found[$0] == nil }.map { lines[$0] }
        guard await disown(unknown, at: view.places.filter { $0 != 0 }) else { return nil }
        return found.map { $0?.place ?? 0 }
    }

    private func places(byOwnReferences lines: [ClearingLine]) async -> [Int]? {
        let named = lines.map { Int(AcquirerTrace.shard(ofReference: $0.reference) ?? 0) }
        var found = Found(repeating: nil, count: lines.count)
        let byShard = Dictionary(grouping: lines.indices) { named[$0] }
        for (shard, own) in byShard.sorted(by: { $0.key < $1.key }) {
            let family = family(of: shard)
            for place in family where family.count > 1 {
                let open = own.filter { found[$0] == nil }
                guard await find(open, of: lines, at: place, &found) else { return nil }
            }
            let unknown = own.filter { found[$0] == nil }.map { lines[$0] }
            guard await disown(unknown, at: family.filter { $0 != shard }) else { return nil }
        }
        if let unknown = byShard.keys.filter({ !view.has($0) }).min(),
            await !view.isSureOfLacking(unknown)
        {
            return nil
        }
        return zip(found, named).map { $0?.place ?? (view.has($1) ? $1 : 0) }
    }

    /// See `LineClaims`.
    private func disown(_ lines: [ClearingLine], at places: [Int]) async -> Bool {
        guard isBinding, first.host.clusterVersion.supports(.adoptionFacts) else { return true }
        for portion in lines.chunks(of: Self.askedCountMax) {
            for place in places {
                let answer = await view.ask(.disown(Array(portion)), about: source, of: place)
                guard case .done? = answer else { return false }
            }
        }
        return true
    }

    private func family(of place: Int) -> [Int] {
        view.map.family(of: GroupID(UInt32(place))).map { Int($0.rawValue) }
    }

    private func find(_ asked: [Int], of lines: [ClearingLine], at place: Int, _ found: inout Found)
        async -> Bool
    {
        for portion in asked.chunks(of: Self.askedCountMax) {
            guard let times = await ask(portion.map { lines[$0] }, at: place) else { return false }
            // A host may use a reference again: the line is about the newest payment.
            for case (let line, let begun?) in zip(portion, times)
            where found[line].map({ $0.begun < begun }) ?? true {
                found[line] = (place, begun)
            }
        }
        return true
    }

    private func ask(_ lines: [ClearingLine], at place: Int) async -> [Timestamp?]? {
        let answer = await view.ask(
            .find(source: source, lines), of: place, deadline: first.loop.now + Self.patience)
        guard case .found(let times)? = answer, times.count == lines.count else { return nil }
        return times
    }
}
