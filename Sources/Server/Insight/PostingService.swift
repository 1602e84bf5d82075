package import Accounting
import Clearing
import Cluster
package import Environment
package import Gateway
import Links
import Payments
package import Primitives
import StateStore
import Topology

extension PostingAsk: ServiceAsk {
    package typealias Answer = PostingAnswer
    package static let tag: [UInt8] = [0xE7]
}

/// Hands out a shard's part of the provider's books, in portions that need no adding up.
package actor PostingService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let shard: ShardGateway
    /// The modes whose months are being added up.
    private var summing: Set<Bool> = []

    package init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    /// A leader that took the cluster for older would leave out the lines of processors.
    package func begin() async {
        if await PostingKeeper(shard, isLive: true).head() != nil {
            shard.host.noteInUse(.postings)
        }
    }

    /// After a restore the books are incomplete until the shard opens.
    package func answer(_ ask: PostingAsk, deadline: MonotonicInstant) async -> PostingAnswer? {
        let keeper = PostingKeeper(shard, isLive: ask.isLive)
        guard await shard.confirmLeadership(), let slots = shard.slots, slots.first == ask.slot,
            await !shard.isClosed, let part = await read(ask, keeper, slots),
            let head = await keeper.head(), await shard.replica.servedSlots() == slots
        else { return nil }
        return PostingAnswer(part, lastSlot: slots.last, head: head)
    }

    private func read(_ ask: PostingAsk, _ keeper: PostingKeeper, _ slots: SlotRange) async
        -> PostingAnswer.Part?
    {
        switch ask.part {
        case .close(let day):
            guard await keeper.close(before: day) else { return nil }
            // A period is called final only once a restore would bring it back.
            if await keeper.head()?.closedBefore ?? day >= day,
                await shard.services.first((any ArchiveRole).self)?.archiveApplied() == false
            {
                return nil
            }
            if summing.insert(ask.isLive).inserted {
                loop.spawn { await self.sumMonths(isLive: ask.isLive) }
            }
            return .closed
        case .openings(let id):
            return await shard.replica.keyedPage(.books, after: id) { keys, rows, next in
                Self.openings(zip(keys, rows), isLive: ask.isLive, slots, next: next)
            }
        case .accounts(let links): return await accounts(links, isLive: ask.isLive)
        case .pages(let place, let end, let count):
            let count = min(count, PostingAsk.pageCountMax)
            return await keeper.pages(from: place, before: end, count: count).map { .pages($0) }
        }
    }

    /// No reader waits for it. The next one finds less to read.
    private func sumMonths(isLive: Bool) async {
        await shard.run(job: "sums of postings") {
            await PostingKeeper(shard, isLive: isLive).sumMonths()
        }
        summing.remove(isLive)
    }

    /// The books that splits have carried cancel out over all shards.
    private static func openings(
        _ rows: some Sequence<(AggregateKey, GatewayAggregate)>, isLive: Bool, _ slots: SlotRange,
        next: String?
    ) -> PostingAnswer.Part {
        var (sums, links) = ([PostingSum?](), [String]())
        for case (let key, .books(let books, let owner)) in rows.sorted(by: { $0.0.id < $1.0.id }) {
            let words = key.id.split(separator: ":").suffix(2)
            guard words.last == (isLive ? "live" : "test"),
                let currency = words.first.flatMap({ Currency(code: String($0)) })
            else { continue }
            let merchant = MerchantID(owner)
            guard merchant.map({ slots.contains($0.stem.slot) }) ?? owner.hasPrefix("link:") else {
                continue
            }
            let link = merchant == nil ? String(owner.dropFirst("link:".count)) : ""
            if !link.isEmpty { links.append(link) }
            sums.append(
                PostingSum(
                    opening: books,
                    of: PostingParties(merchant: merchant, link: link, currency: currency)))
        }
        return .openings(sums.compactMap { $0 }, links: links, next: next)
    }

    /// - Parameter used: the links with books in this mode. They may have left the configuration,
    ///   and an account from before version 26 does not know its mode.
    private func accounts(_ used: [String], isLive: Bool) async -> PostingAnswer.Part {
        var modes = Dictionary(used.map { ($0, isLive) }) { $1 }
        for link in shard.routing.directory.allLinks { modes[link.name] = link.isLive }
        for source in shard.options.sources { modes[source.name] = source.isLive }
        var sums: [PostingSum?] = []
        for name in modes.keys.sorted() {
            guard let source = BookSource(name), source.merchant == nil else { continue }
            for empty in [
                MoneyRow.account(BookAccount(source)), .inbox(.books(BookAccount(source))),
            ] {
                guard case .money(let row)? = await shard.replica.fetch(empty.key(in: shard.group)),
                    let account = row.bookAccount, account.isLive ?? modes[name] == isLive
                else { continue }
                sums += account.books.sorted { $0.key < $1.key }.map {
                    PostingSum(
                        opening: $1, of: PostingParties(merchant: nil, link: name, currency: $0))
                }
            }
        }
        return .openings(sums.compactMap { $0 }, links: [], next: nil)
    }
}

extension GatewayRouter {
    package func answer(_ ask: PostingAsk, deadline: MonotonicInstant) async -> Result<
        PostingAnswer, BooksFailure
    > {
        guard clusterVersion.supports(.postings) else { return .failure(.oldVersion) }
        let shard = shards.shard(of: ask.slot)
        let answer = await within(deadline, else: nil) {
            await shard.ask(ask, about: ask.slot, deadline: deadline)
        }
        return answer.map { .success($0) } ?? .failure(.silent(shards.shard(of: ask.slot).group))
    }
}
