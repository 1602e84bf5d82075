import Admin
import CommandKit
import ConfigText
import Connectors
import Environment
import Glibc
import Primitives

/// Fetches the books of processors through a node that owns their links.
struct BookFetcher {
    let accounts: [String]
    /// Those whose listings are a bank's statements.
    let bankAccounts: [String]
    private let address: SocketAddress
    private let reader: AdminReader

    /// A large batch takes a processor thousands of pages.
    private static let patience = 600
    /// After a start or a failover the links have no owner until an election has ended.
    private static let ownerMilliseconds: Int64 = 10_000

    init(nodes: [SocketAddress], _ reader: AdminReader) throws(CommandFailure) {
        self.reader = reader
        let end = CivilClock.now.advanced(byMilliseconds: Self.ownerMilliseconds)
        repeat {
            for address in nodes {
                guard let answer = try reader.get("/admin/books", from: address),
                    let page = JSON.decode(BooksPage.self, answer.body)
                else { continue }
                (accounts, self.address) = (page.accounts, address)
                bankAccounts = page.bankAccounts ?? []
                return
            }
            usleep(100_000)
        } while CivilClock.now < end
        throw CommandFailure(
            .tryAgain, "none of these nodes owns the links to processors",
            remedy: "add the link owner's address to --admin: sunny links list shows the owner")
    }

    /// Passes the batches behind `last` in order. One that cannot be read ends them: the nodes
    /// have a break for it.
    ///
    /// - Returns: the reason for such an end.
    func forEachBatch(
        of account: String, after last: String?, from start: Int64? = nil,
        _ body: (String, [BookLine]) throws -> Void
    ) throws -> String? {
        var last = last
        while true {
            let place = last.map { ("after", $0) } ?? start.map { ("from", "\($0)") }
            let page = try page([("account", account)] + (place.map { [$0] } ?? []), account)
            guard let name = page.batch, name != last, let lines = try page.lines else {
                return page.fault
            }
            try body(name, lines)
            last = name
        }
    }

    /// Nil where the processor has no listing.
    func listing(of account: String, since milliseconds: Int64) throws -> [BookLine]? {
        let page = try page([("account", account), ("since", "\(milliseconds)")], account)
        return try lines(of: page, account)
    }

    /// Passes the listing in parts, which come in any order; none where the processor has none.
    func forEachPart(of account: String, since start: Int64, _ body: ([BookLine]) throws -> Void)
        throws
    {
        var rest: [String: String]? = ["since": "\(start)"]
        while let query = rest?.sorted(by: { $0.key < $1.key }).map({ ($0.key, $0.value) }) {
            let page = try page([("account", account), ("part", "1")] + query, account)
            if let lines = try lines(of: page, account) { try body(lines) }
            rest = page.rest
        }
    }

    private func lines(of page: BooksPage, _ account: String) throws -> [BookLine]? {
        guard let fault = page.fault else { return try page.lines }
        throw CommandFailure(
            .unavailable, "the listing of \(account) is \(fault)", remedy: "see sunny links check")
    }

    private func page(_ query: [(String, String)], _ account: String) throws(CommandFailure)
        -> BooksPage
    {
        let answer = try reader.get(
            "/admin/books?\(PercentCoding.query(query))", from: address, seconds: Self.patience)
        let page = answer.flatMap { JSON.decode(BooksPage.self, $0.body) }
        guard let page, !page.isPassing else {
            throw CommandFailure(
                .tryAgain, "the books of \(account) are \(page?.fault ?? "not fetched")",
                remedy: "check that the processor is reachable: sunny links list")
        }
        return page
    }
}
