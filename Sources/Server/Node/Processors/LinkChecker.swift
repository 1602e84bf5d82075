import Clearing
import Cluster
package import Environment
import Links
import MerchantAPI
package import Payments
import Primitives
import Records
import Treasury

/// The last check of a link at this node.
package struct LinkCheckRun: Sendable {
    package let id: String
    /// Nil while it runs.
    package fileprivate(set) var results: [CheckResult]?
    /// The payments that the operator has to make, the oldest first.
    package fileprivate(set) var prompts: [String] = []
}

/// Reasons not to start a check.
package enum LinkCheckRefusal: Error, Sendable {
    case noSuchLink, isRunning, noOwner
}

/// Runs checks of links, and keeps the last one of each.
package actor LinkChecker: LoopActor {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    /// By link.
    package private(set) var runs: [String: LinkCheckRun] = [:]

    init(loop: any NodeLoop) { self.loop = loop }

    /// Starts a check, and returns its id. It runs to its end whether or not an operator waits, so
    /// that it releases what it has held.
    ///
    /// - Parameter patience: the time for each notice.
    package func startCheck(
        of name: String, merchant: MerchantID?, currency: Currency, patience: Duration,
        isHarmless: Bool, on node: Node
    ) throws(LinkCheckRefusal) -> String {
        guard let region = node.links.links(of: CheckedAccount.group) else { throw .noOwner }
        guard region.options(of: name) != nil else { throw .noSuchLink }
        if let last = runs[name], last.results == nil { throw .isRunning }
        let id = Base62.random(14, from: node.random)
        runs[name] = LinkCheckRun(id: id)
        loop.spawn {
            let results: [CheckResult]
            if let link = node.webLinks[name] {
                results = await check(
                    CheckedAccount(
                        link: link, merchant: merchant, currency: currency, patience: patience,
                        way: .cluster(region, node.notices, node.service.tokenizer),
                        random: node.random,
                        onPrompt: { text in
                            self.onLoop { $0.runs[name]?.prompts.append(text) }
                        }), isHarmless: isHarmless, node)
            } else {
                results = await checkHost(name, in: region.region, node.links)
            }
            runs[name]?.results = results
        }
        return id
    }

    private func check(_ account: CheckedAccount, isHarmless: Bool, _ node: Node) async
        -> [CheckResult]
    {
        let credentials = node.credentials
        let (options, merchant) = (account.link.options, account.merchant)
        await credentials.refresh()
        guard await credentials.book.entry(of: options.name, merchant: merchant) != nil else {
            let remedy =
                merchant == nil && options.payee == .merchant
                ? "name an account by --merchant" : "sunny links credentials set"
            return [CheckResult("credentials", .failed, "none is set: \(remedy)")]
        }
        let source = BookSource(link: options.name, merchant: merchant).description
        let parts = (try? await MoneyOperations(node).accounts(.accounts)) ?? []
        // Each shard has a part, and the one that is furthest knows the newest report.
        let position = parts.filter { $0.cursor.source == source }.max {
            $0.cursor.next < $1.cursor.next
        }
        return await LinkCheck(account, in: node.cluster.version).run(
            from: position, isHarmless: isHarmless)
    }

    /// An ISO 8583 host has no common test cards, and would settle the payments as breaks.
    private func checkHost(_ name: String, in region: String, _ links: LinkDirectory) async
        -> [CheckResult]
    {
        let status = await links.statuses().first { $0.region == region }?.links?.first {
            $0.name == name
        }
        if status?.webKind != nil {
            return [
                status?.connection == .up
                    ? CheckResult("folder", .passed, "orders can be written")
                    : CheckResult("folder", .failed, "cannot be written: the owner's log says why"),
                CheckResult("payments", .skipped, "a bank gets none: debit an account of your own"),
            ]
        }
        return [
            status?.connection == .up
                ? CheckResult("connection", .passed, "signed on")
                : CheckResult("connection", .failed, "not signed on: the owner's log says why"),
            CheckResult("payments", .skipped, "an ISO 8583 host gets none: try sunny pay"),
        ]
    }
}
