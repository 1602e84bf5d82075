package import Clearing
import Cluster
import Environment
package import Gateway
import Links
import Primitives

/// A node's readers of acquirers' and banks' folders, and of processors' books. They feed the
/// shards whose links the node owns.
package struct ClearingReaders: Sendable {
    package let sources: [ClearingSource]
    package let exchange: ExchangeParts?
    private let router: GatewayRouter
    private let folders: [FolderReader]
    private let inboxes: [InboxReader]
    private let books: [BookReader]

    package init(
        _ router: GatewayRouter, sources: [ClearingSource], exchange: ExchangeParts?,
        onNotice: @escaping @Sendable (GatewayNotice) -> Void
    ) {
        (self.router, self.sources, self.exchange) = (router, sources, exchange)
        let node = router.node
        let view: @Sendable () -> ShardView = { router.shards.view }
        let served: @Sendable () -> [Int] = {
            guard node.version.supports(.settlement), !node.onLoop({ $0.isClosed }) else {
                return []
            }
            return router.survey.onLoop { $0.fed() }
        }
        books = router.links.linksWithBooks.map {
            BookReader(
                $0, router.links, shards: view,
                served: { node.version.supports(.processors) ? served() : [] }, onNotice: onNotice)
        }
        folders = sources.filter { $0.makeReader == nil }.compactMap { source in
            exchange.map {
                FolderReader(
                    source, $0, shards: view, isConfirmed: source.isConfirmed(among: sources),
                    reach: node.reach, served: served, onNotice: onNotice)
            }
        }
        inboxes = sources.compactMap { source in
            exchange.flatMap {
                InboxReader(
                    source, $0, shards: view, reach: node.reach, served: served, onNotice: onNotice)
            }
        }
    }

    package func start() async {
        if let exchange {
            for source in sources { source.addProbes(to: router.node, exchange) }
        }
        for reader in folders { await reader.start() }
        for reader in inboxes { await reader.start() }
        for reader in books { await reader.start() }
    }

    package func stop() async {
        for reader in folders { await reader.stop() }
        for reader in inboxes { await reader.stop() }
        for reader in books { await reader.stop() }
    }

    /// The longest time for which the books of an account could not be read.
    package func longestFailure() async -> Duration {
        var longest = Duration.zero
        for reader in books { longest = max(longest, await reader.fetches.longest) }
        return longest
    }

    /// The accounts at processors that have a credential. Loop only.
    package func booksClients() -> [BooksClient] {
        let links = router.links
        let statements = sources.compactMap { source in
            exchange.flatMap {
                BooksClient.of(
                    StatementBooks(source: source, exchange: $0, loop: router.loop), in: links)
            }
        }
        return links.linksWithBooks.flatMap { BooksClient.all(of: $0, in: links) } + statements
    }

    /// Records a lead before any shard acts on it. A restore that did not know it would take the
    /// lost work of those days, such as renewals, for work of the future.
    package func announceTestClock(lead: Int64) async throws(ClearingError) {
        for source in sources where !source.isLive {
            try await exchange?.run { files in
                let path = source.folder.nextClock
                if try files.revision(of: path) != nil {
                    let digits = try files.read(path, at: 0, count: 32).dropLast()
                    // An interrupted advance may have taken some shards further.
                    if let old = Int64(TextDecoder.lenientText(Array(digits))), old >= lead {
                        return
                    }
                }
                try files.write(Array("\(lead)\n".utf8), to: path)
            }.get()
        }
    }

    /// Tells the acquirers and the bank of test mode the clock's lead.
    package func tellTestClock(lead: Int64) async throws(ClearingError) {
        for source in sources where !source.isLive {
            try await exchange?.run { files in
                let path = source.folder.clock
                var highest = lead
                // Of two advances at once, the shorter may come last.
                if try files.revision(of: path) != nil {
                    let digits = try files.read(path, at: 0, count: 32).dropLast()
                    highest = max(lead, Int64(TextDecoder.lenientText(Array(digits))) ?? lead)
                }
                try files.write(Array("\(highest)\n".utf8), to: path)
            }.get()
        }
    }
}
