import Clearing
import ConfigText
package import Connectors
import Gateway
package import Node
import Primitives
import Treasury

/// `/admin/books`: a processor's books, fetched through the link. Only an owner of links has them.
///
///     no parameters                   the accounts
///     account=NAME&after=BATCH        the next batch; without `after`, the first
///     account=NAME&from=TIME          the first batch since that time, in milliseconds
///     account=NAME&since=TIME         the listing since that time
///     account=NAME&since=TIME&part=1  its first part; `rest` has the parameters of the next
package struct BooksPage: Codable, Sendable {
    package private(set) var accounts: [String] = []
    /// Those at a bank, whose listings are its statements.
    package private(set) var bankAccounts: [String]?
    /// Nil behind the last one.
    package private(set) var batch: String?
    /// Encoded, in hexadecimal digits; nil without a batch or a listing.
    private var encodedLines: [String]?
    /// Nil behind the last part of a listing.
    package private(set) var rest: [String: String]?
    package private(set) var fault: String?
    /// Whether a later try may succeed.
    package private(set) var isPassing = false

    package var lines: [BookLine]? {
        get throws {
            try encodedLines?.map { try BookLine(encoded: Hexadecimal.bytes($0) ?? []) }
        }
    }

    /// Nil at a node that owns no links, or while a shard does not answer.
    package init?(_ node: Node, _ parameters: [String: String]) async {
        guard let clients = await MoneyOperations(node).booksClients() else { return nil }
        accounts = clients.map { "\($0.source)" }
        bankAccounts = clients.filter(\.isAtBank).map { "\($0.source)" }
        guard let client = clients.first(where: { "\($0.source)" == parameters["account"] }) else {
            return
        }
        guard let parts = try? await MoneyOperations(node).accounts(.account(client.source)) else {
            return nil
        }
        do throws(BooksFault) {
            let lines: [BookLine]?
            func time(_ name: String) -> Timestamp? {
                let given = parameters[name].flatMap { Int64($0) }
                // Until the year 3000: connectors count days from it.
                return given.map { max(client.since, Timestamp(milliseconds: min($0, 1 << 45))) }
            }
            if let since = time("since"), parameters["part"] != nil {
                let cursor = parameters["cursor"].flatMap { $0.isToken ? $0 : nil }
                let part = try await client.listing(
                    of: BookPeriod(start: since, cursor: cursor))
                lines = part?.lines
                if let next = part?.rest {
                    rest = ["since": "\(next.start.milliseconds)"]
                    rest?["cursor"] = next.cursor
                }
            } else if let since = time("since") {
                lines = try await client.lines(since: since)
            } else {
                let after = parameters["after"].flatMap { $0.isToken ? $0 : nil }
                let skipped = parts.lazy.compactMap { $0.skipped(after: after) }.first
                let found = try await client.batch(after: skipped ?? after, from: time("from"))
                (batch, lines) = (found?.name, found?.lines)
            }
            encodedLines = lines?.map { Hexadecimal.text($0.encoded) }
        } catch {
            fault = "\(error)"
            if case .unavailable = error { isPassing = true }
        }
    }
}
