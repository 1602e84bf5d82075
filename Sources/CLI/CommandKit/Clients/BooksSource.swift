package import Accounting
package import Admin
package import Clearing
import ConfigText
import Payments

/// Reads the provider's books through a node, and adds them up in this process. Every call blocks.
package struct BooksSource {
    private let page: (_ name: String) throws -> PostingsPage?

    package init(node: AdminOption) { page = { try node.page($0) as PostingsPage } }

    /// - Parameter page: nil for an answer that is no such page.
    package init(page: @escaping (_ name: String) throws -> PostingsPage?) { self.page = page }

    package func books(_ period: BooksPeriod) throws -> ProviderBooks {
        try read(BooksReader(period, isJournal: false), { _ in }, { _ in })
    }

    /// Gives the balances at the period's start, and then its lines in the order of time.
    @discardableResult
    package func journal(
        _ period: BooksPeriod, opening: ([AccountBalance]) throws -> Void,
        line: (PostingLine) throws -> Void
    ) throws -> ProviderBooks {
        try read(BooksReader(period, isJournal: true), opening) { try $0.forEach(line) }
    }

    /// Each line balances by its form, but the openings come from many rows of all shards.
    private static func checked(_ books: ProviderBooks) throws(CommandFailure) -> ProviderBooks {
        let sums = Dictionary(
            books.balances.map { ($0.currency.code, $0.opening) }, uniquingKeysWith: +)
        guard let (code, sum) = sums.sorted(by: <).first(where: { $0.value != 0 }) else {
            return books
        }
        throw CommandFailure(
            .failed, "the opening balances in \(code) add up to \(sum), and not to 0",
            remedy: "run sunny reconcile, and report this with sunny debug bundle")
    }

    private func read(
        _ reader: consuming BooksReader, _ opening: ([AccountBalance]) throws -> Void,
        _ lines: ([PostingLine]) throws -> Void
    ) throws -> ProviderBooks {
        do {
            while true {
                switch try reader.next() {
                case .ask(let ask):
                    let now = CivilClock.now
                    guard let found = try page(PostingsPage.name(for: ask, at: now)) else {
                        throw BooksFailure.unreadable
                    }
                    if let time = found.timeAhead {
                        throw CommandFailure(
                            .tryAgain,
                            "the cluster's time is \(time), and this machine's is \(now), so the "
                                + "report could close days that have not ended",
                            remedy: "correct the wrong clock, or name an earlier period")
                    }
                    try reader.take(found.answer())
                case .opening(let balances): try opening(balances)
                case .lines(let found): try lines(found)
                case .done(let books): return try Self.checked(books)
                }
            }
        } catch let failure as BooksFailure {
            let status: ExitStatus =
                switch failure {
                case .silent, .unreadable: .unavailable
                case .oldVersion, .splitting: .tryAgain
                case .notItemized, .removed, .tooLarge: .usage
                }
            var remedy = failure.remedy
            if case .silent = failure {
                remedy += "; an ended period also needs the backups' archive"
            }
            throw CommandFailure(status, "\(failure)", remedy: remedy)
        }
    }
}
