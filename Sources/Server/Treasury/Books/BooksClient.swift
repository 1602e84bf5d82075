package import Clearing
package import Connectors
import Gateway
import Links
import Payments
package import Primitives

/// The calls about one account at a processor, at a node that owns its link. Answers are too large
/// for the peer wire.
package struct BooksClient: Sendable {
    package let source: BookSource
    /// The time of the account's first credential.
    package let since: Timestamp
    let link: LinkOptions
    private let books: any ProcessorBooks
    private let directory: LinkDirectory

    /// The accounts of a link that have a credential; none where it has no books. Loop only.
    static func all(of link: LinkOptions, in directory: LinkDirectory) -> [BooksClient] {
        guard let books = directory.connector(of: link.name) as? any ProcessorBooks else {
            return []
        }
        return directory.credentials.accounts(of: link.name).map { merchant, since in
            BooksClient(
                source: BookSource(link: link.name, merchant: merchant), since: since, link: link,
                books: books, directory: directory)
        }
    }

    /// The account of a link that collects debits at a bank.
    static func of(_ books: StatementBooks, in directory: LinkDirectory) -> BooksClient? {
        directory.linksWithStatements.first { $0.name == books.source.name }.map {
            BooksClient(
                source: BookSource(link: $0.name, merchant: nil), since: Timestamp(milliseconds: 0),
                link: $0, books: books, directory: directory)
        }
    }

    /// Whether its listing is of money that is settled.
    package var isAtBank: Bool { books is StatementBooks }

    /// All sources of this account, if this is the link's own credential, which new payments do not
    /// use, and a merchant's names the same account; otherwise nil. Loop only.
    ///
    /// Such a copy is read only if one of them has met payments of the gateway, from before a
    /// change of `paid_to`. Any other would book the merchant's fees and payouts as the gateway's.
    package var sourcesOfCopy: [BookSource]? {
        guard link.payee == .merchant, source.merchant == nil else { return nil }
        let same = sharers
        return same.count > 1
            ? same.map { BookSource(link: link.name, merchant: $0.merchant) } : nil
    }

    /// The link's own credential, and the merchants' that have the same key.
    private var sharers: [(merchant: MerchantID?, since: Timestamp)] {
        let credentials = directory.credentials
        guard let own = credentials.credential(of: link.name, merchant: nil) else { return [] }
        return credentials.accounts(of: link.name).filter { merchant, _ in
            guard let other = credentials.credential(of: link.name, merchant: merchant)
            else { return false }
            return other.account == own.account
                && other.apiKey.reveal { key in own.apiKey.reveal { $0 == key } }
        }
    }

    /// A batch's lines as this source books them. Loop only.
    ///
    /// If the link and a merchant share an account, its fees and payouts are the merchant's. An
    /// older credential of the link keeps those through the first day of the merchant's. The rule
    /// ignores `paid_to`, as the two may read one batch on either side of a change.
    func lines(of batch: ProcessorBatch) -> [BookLine] {
        let same = sharers
        guard let start = same.first(where: { $0.merchant == nil })?.since,
            same.contains(where: { $0.merchant == source.merchant })
        else { return batch.lines }
        let isMerchants = same.contains { merchant, since in
            merchant != nil && (since <= start || CivilDay(since) < batch.day)
        }
        return isMerchants == (source.merchant != nil)
            ? batch.lines : batch.lines.map(\.leftToSibling)
    }

    package func batch(after last: String?, from start: Timestamp? = nil) async throws(BooksFault)
        -> ProcessorBatch?
    {
        try await books.batch(after: last, since: start ?? since, send: send)
    }

    /// The next batch of a shard, with the same lines as every other shard has of it.
    func batch(for account: BookAccount) async throws(BooksFault) -> ProcessorBatch? {
        let way = account.changeover
        if way.isAgreed, account.begun.map({ way.isFormer($0.file.header.day) }) != true {
            guard let found = try await batch(after: account.last) else { return nil }
            guard way.isFormer(found.day) else { return found }
        }
        return try await books.formerBatch(after: account.last, since: since, send: send)
    }

    /// The last batch that a shard has begun, if a skip has led it back before that one.
    func rewound(_ account: BookAccount) async throws(BooksFault) -> String? {
        try await account.rewound(in: books, since: since, send: send)
    }

    package func listing(of period: BookPeriod) async throws(BooksFault) -> BookListing? {
        guard let part = try await books.listing(of: period, send: send) else { return nil }
        guard part.rest != period else { throw .unreadable("its list does not end") }
        return BookListing(part.lines.filter(\.isWithinBounds), rest: part.rest)
    }

    /// All parts in one, the oldest first.
    package func lines(since: Timestamp) async throws(BooksFault) -> [BookLine]? {
        guard var part = try await listing(of: BookPeriod(start: since)) else { return nil }
        guard part.rest != nil else { return part.lines }
        var (lines, count) = (part.lines, 0)
        while let rest = part.rest, let next = try await listing(of: rest) {
            (part, count) = (next, count + 1)
            lines += next.lines
            guard max(lines.count, count * BookListing.pageCountMax) <= ProcessorBatch.lineCountMax
            else { throw .unreadable("its list is too long to be read at once") }
        }
        return lines.sorted { ($0.at ?? since, $0.kind.turn) < ($1.at ?? since, $1.kind.turn) }
    }

    func dailyReport(of day: CivilDay) async throws(BooksFault) -> [BookLine]? {
        try await books.dailyReport(of: day, send: send)?.filter(\.isWithinBounds)
    }

    var hasNumberedReports: Bool { books.hasNumberedReports }
    var needsPositiveBalance: Bool { books.needsPositiveBalance }

    func unpaidBalances() async throws(BooksFault) -> [UnpaidBalance] {
        try await books.unpaidBalances(since: since, send: send)
    }

    func disputes(since: Timestamp) async throws(BooksFault) -> [ProcessorNotice] {
        try await books.disputes(since: since, send: send)
    }

    func submit(_ evidence: DisputeEvidence) async throws(BooksFault) {
        try await books.submit(evidence, send: send)
    }

    private func send(_ given: WebCall) async throws(BooksFault) -> WebAnswer {
        var call = given
        call.merchant = source.merchant
        guard case .answered(let message, _)? = await directory.call(link.name, call.message),
            let answer = WebAnswer(message)
        else { throw .unavailable("no answer to \(call.name)") }
        guard (books as? any WebConnector)?.health(of: answer) ?? .fine == .fine else {
            throw .unavailable("\(answer)")
        }
        return answer
    }
}
